/* SPDX-License-Identifier: Apache-2.0
 * Fence devices become `domus fence set` lines without their secrets. */
#include "import_priv.h"

#include "spec/spec.h"
#include "policy/model.h"

/* Agents have many names for secrets, so only these parameters show their values. */
static const char harmless[] = "ip ipaddr ipport login username port plug lanplus cipher privlvl "
			       "method auth ssl ssl_insecure ssl_secure ssh secure identity_file "
			       "delay login_timeout power_timeout power_wait shell_timeout "
			       "retry_on devices snmp_version inet4_only inet6_only systems_uri";

static void add_parameter(struct import *im, xmlNode *device, xmlNode *pair, struct buf *out)
{
	const char *name = xml_attr(pair, "name"), *value = cib_value(pair), *file;

	if (!strncmp(name, "pcmk_", 5) || value_in(name, "action port plug") || !spec_name_ok(name))
		return;
	cib_take(pair);
	if (value_in(name, harmless) && !strchr(value, '@')) {
		buf_printf(out, " %s=%s", name, report_shell_word(im, value));
		return;
	}
	file = report_text(im, "/root/%s.%s", xml_attr(device, "id"), name);
	buf_printf(out, " %s=@%s", name, report_shell_word(im, file));
	report_difference(im, pair, "%s may be a secret and is not shown: write its value into %s",
			  name, file);
}

static const char *parameter(struct import *im, xmlNode *device, const char *name)
{
	return cib_value(cib_pair(im, device, "instance_attributes", name));
}

/* Adds the hosts of a list, or of a map ("n1:1;n2:2"), with their outlets. */
static void add_hosts(struct import *im, const char *text, const char *between, json_t *hosts)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(text);
	char *rest = copy, *outlet;

	while ((outlet = strsep(&rest, between))) {
		const char *host = strsep(&outlet, ":=");
		const struct import_node *n = nodes_find(im, host);

		if (*host)
			json_object_set_new(hosts, n ? n->name : host,
					    json_string(outlet ? outlet : ""));
	}
}

static void keep_outlets(struct import *im, const char *key, const char *outlets, const char *words)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(outlets);
	const char *list[MODEL_DEVICES_MAX + 2] = { 0 };
	char *rest = copy, *outlet;

	/* One more than a node can have is enough to refuse the level. */
	for (int i = 0; i <= MODEL_DEVICES_MAX && (outlet = strsep(&rest, ",")); i++)
		list[i] = *outlet ? report_text(im, "%s plug=%s", words,
						report_shell_word(im, outlet))
				  : words;
	map_put(im->outlets, key, mem_dup(list, sizeof(list)));
}

static void assign(struct import *im, xmlNode *device, const char *host, const char *outlet,
		   const char *words)
{
	struct import_node *n = nodes_find(im, host);

	if (!n) {
		report_difference(im, device, "the device fences %s, which is no node", host);
		return;
	}
	keep_outlets(im, report_text(im, "%s %s", n->name, xml_attr(device, "id")), outlet, words);
	n->devices += strchr(outlet, ',') ? 2 : 1;
	n->fence = *outlet ? report_text(im, "%s plug=%s", words, report_shell_word(im, outlet))
			   : words;
}

static void assign_all(struct import *im, xmlNode *device, json_t *hosts)
{
	_cleanup_(buf_free) struct buf words = { 0 };
	elements pairs = cib_pairs(im, device, "instance_attributes");
	const char *host, *fixed = parameter(im, device, "plug");
	json_t *mapped;

	if (!*fixed)
		fixed = parameter(im, device, "port");
	buf_str(&words, cib_agent(im, device, "type"));
	for (size_t i = 0; i < pairs.n; i++)
		add_parameter(im, device, pairs.v[i], &words);
	vec_free(&pairs);
	json_object_foreach(hosts, host, mapped) {
		const char *outlet = *fixed ? fixed : json_string_value(mapped);

		if (!*outlet && json_object_size(hosts) > 1)
			outlet = host;
		if (!*outlet)
			report_difference(im, device,
					  "Pacemaker passes the node's name to an agent that needs "
					  "a plug: add plug=%s for such an agent",
					  host);
		if (cib_spend(im, 1))
			assign(im, device, host, outlet, report_text(im, "%s", words.data));
	}
}

void fences_add(struct import *im, xmlNode *device)
{
	const char *agent = cib_agent(im, device, "type"), *why = NULL;
	json_auto_t *hosts = json_object();

	add_hosts(im, parameter(im, device, "pcmk_host_list"), " \t,;", hosts);
	add_hosts(im, parameter(im, device, "pcmk_host_map"), " \t;", hosts);
	if (strncmp(agent, "fence_", 6) || !spec_name_ok(agent))
		why = "Domus runs only agents of the package fence-agents";
	else if (value_in(agent, "fence_scsi fence_mpath fence_brocade fence_kdump fence_watchdog"))
		why = "the agent cannot prove that a node is off";
	else if (value_in(cib_value(cib_meta(im, device, "target-role")), "Stopped"))
		why = "the device is disabled";
	else if (!json_object_size(hosts))
		why = "the device names no nodes; see `domus fence set`";
	if (why)
		report_difference(im, cib_take(device), "%s is left out: %s", agent, why);
	else
		assign_all(im, device, hosts);
}

/* One of two outlets would prove "off" of a node that still has power, so neither is chosen. */
void fences_finish(struct import *im)
{
	for (XML_EACH(e, xml_child(im->conf, "nodes"), "node")) {
		const struct import_node *n = nodes_find(im, xml_attr(e, "uname"));

		if (!n || topology_import(im, n, xml_attr(e, "uname")))
			continue;
		if (n->devices == 1)
			report_command(im, "fence set %s %s", n->name, n->fence);
		else if (n->devices)
			report_difference(
				im, e,
				"the node has several fence devices or outlets, and "
				"no level says which belong together; see `domus fence add`");
		else
			report_difference(im, e,
					  "the node gets no fence device; see `domus fence set`");
	}
}
