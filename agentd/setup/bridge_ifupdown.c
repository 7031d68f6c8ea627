/* SPDX-License-Identifier: Apache-2.0
 * The bridge in /etc/network/interfaces. */
#include "bridge.h"

#include <glob.h>

#define INTERFACES "/etc/network/interfaces"
#define FILES_MAX  256
#define STANZA "iface|mapping|auto|allow-.*|source|source-directory|rename|no-auto-down|no-scripts"
/* These options are about the cable and stay with the port. All others move with the address. */
#define OF_PORT \
	"(bond|vlan|ethernet|offload|link|hardware)[-_].*|slaves|mtu|hwaddress|pre-up|post-down"
#define OF_OTHER_KINDS "(wpa|wireless|ovs)[-_].*"

typedef VEC(const char *) paths;

struct rewrite {
	const struct bridge *b;
	GString *others, *port, *bridge;
	gssize place; /* in @others, of the port's first stanza; -1: none yet */
	bool inside;  /* one of the port's stanzas */
};

static const char *stanza_pattern(const char *name)
{
	return fmt("^[ \\t]*iface[ \\t]+\\Q%s\\E[ \\t]+(.*\\S)", name);
}

/* A NIC with a small VLAN table must not keep the host off the network. */
static const char *vlan_options(const struct bridge *b)
{
	if (b->ifupdown2)
		return "\tbridge-vlan-aware yes\n\tbridge-vids " BRIDGE_VLANS "\n";
	return fmt("\tbridge_vlan_aware yes\n\tup bridge vlan add dev %s vid " BRIDGE_VLANS
		   " || :\n",
		   b->port.name);
}

static void begin_stanza(struct rewrite *r, const char *method)
{
	const struct bridge *b = r->b;

	g_string_append_printf(r->bridge, "iface %s %s\n", b->name, method);
	if (r->place >= 0)
		return;
	r->place = (gssize)r->others->len;
	g_string_append_printf(r->bridge,
			       "\tbridge_ports %s\n\t%s %s\n\tbridge_stp off\n\tbridge_fd 0\n",
			       b->port.name, b->ifupdown2 ? "hwaddress" : "bridge_hw", b->port.mac);
	if (b->vlans)
		g_string_append(r->bridge, vlan_options(b));
}

static int sort_line(struct rewrite *r, const char *line, struct err *ret_err)
{
	const char *port = r->b->port.name, *word = capture("^\\s*([^#\\s]\\S*)", line);
	const char *method = capture(stanza_pattern(port), line);
	bool names_port = *capture(fmt("(\\b\\Q%s\\E\\b)", port), line);
	GString *to = r->others;

	if (matches(STANZA, word))
		r->inside = *method;
	if (r->inside && *word && !*method)
		to = matches(OF_PORT, word) ? r->port : r->bridge;
	if ((to == r->bridge && (names_port || matches(OF_OTHER_KINDS, word))) ||
	    strstr(method, "inherits") || (r->inside && *word && g_str_has_suffix(line, "\\")))
		return err_set(ret_err, -ENOTSUP, "the line \"%s ...\" of %s %s", word, port,
			       g_str_has_suffix(line, "\\") ? "is continued by a backslash"
							    : "may not fit a bridge");
	if (*method)
		begin_stanza(r, method);
	else
		g_string_append_printf(to, "%s\n", line);
	return 0;
}

int ifupdown_rewrite(const struct bridge *b, const char *text, const char **ret,
		     struct err *ret_err)
{
	g_autoptr(GString) others = g_string_new(""), port = g_string_new(""),
			   bridge = g_string_new("");
	struct rewrite r = { b, others, port, bridge, -1, false };
	g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

	for (char **line = lines; *line && (**line || line[1]); line++)
		if (sort_line(&r, g_strchomp(*line), ret_err) < 0)
			return ret_err->code;
	if (r.place < 0)
		begin_stanza(&r, "inet manual");
	g_string_insert(others, r.place,
			fmt("iface %s inet manual\n%s\nauto %s\n%s", b->port.name, port->str,
			    b->name, bridge->str));
	*ret = g_intern_string(others->str);
	return 0;
}

static void add_sourced(const char *folder, const char *line, paths *files)
{
	const char *pattern = capture("^\\s*source(?:-directory)?\\s+(\\S+)", line);
	bool directory = strstr(line, "source-directory");
	glob_t found;

	if (!*pattern)
		return;
	if (*pattern != '/')
		pattern = fmt("%s/%s", folder, pattern);
	if (glob(directory ? fmt("%s/*", pattern) : pattern, 0, NULL, &found) != 0)
		return;
	for (size_t i = 0; i < found.gl_pathc && files->n < FILES_MAX; i++)
		if (!directory || matches(".*/[\\w-]+", found.gl_pathv[i]))
			vec_push(files, g_intern_string(found.gl_pathv[i]));
	globfree(&found);
}

static void list_files(paths *files)
{
	vec_push(files, INTERFACES);
	for (size_t i = 0; i < files->n; i++) {
		g_auto(GStrv) lines = g_strsplit(system_read(files->v[i]), "\n", -1);
		g_autofree char *folder = g_path_get_dirname(files->v[i]);

		for (char **line = lines; *line; line++)
			add_sourced(folder, *line, files);
	}
}

/* The one file that has the port's stanzas; NULL if none has. */
static int find_file(const struct bridge *b, const char **ret, struct err *ret_err)
{
	const char *obstacle = NULL, **path;
	paths files = { 0 };

	list_files(&files);
	vec_each(path, &files) {
		const char *text = system_read(*path);

		if (*capture(stanza_pattern(b->name), text))
			obstacle = fmt("%s describes %s already", *path, b->name);
		if (*capture(fmt("^\\s*iface\\s+(\\Q%s\\E:)", b->port.name), text))
			obstacle = fmt("%s gives %s an alias", *path, b->port.name);
		if (!*capture(stanza_pattern(b->port.name), text))
			continue;
		if (*ret && !g_str_equal(*ret, *path))
			obstacle = fmt("both %s and %s describe %s", *ret, *path, b->port.name);
		if (matches(BRIDGE_GENERATED, *path))
			obstacle = fmt("another program writes %s", *path);
		*ret = *path;
	}
	vec_free(&files);
	return obstacle ? err_set(ret_err, -ENOTSUP, "%s", obstacle) : 0;
}

static void list_steps(const struct bridge *b, const char *path, const char *text, struct phase *p)
{
	const char *port = b->port.name, *leases = fmt("/var/lib/dhcp/dhclient.%s.leases", port);

	steps_try(&p->forth, "ifdown", port);
	steps_try(&p->forth, "ip", "address", "flush", "dev", port);
	steps_try(&p->back, "ifdown", "--force", b->name, port);
	steps_try(&p->back, "ip", "link", "delete", b->name);
	phase_replace(p, path, text);
	/* That file holds the identity by which the DHCP server knows the host. */
	if (system_has(leases))
		steps_run(&p->forth, "cp", leases,
			  fmt("/var/lib/dhcp/dhclient.%s.leases", b->name));
	if (b->stacked) {
		steps_try(&p->forth, "ifup", "--all");
		steps_try(&p->back, "ifup", "--all");
	}
	steps_run(&p->forth, "ifup", port, b->name);
	steps_run(&p->back, "ifup", port);
}

int ifupdown_plan(const struct bridge *b, struct phase *ret, struct err *ret_err)
{
	const char *path = NULL, *text = NULL;
	struct bridge here = *b;

	here.ifupdown2 = system_has("/etc/network/ifupdown2");
	if (!system_has(INTERFACES) || !system_has("/sbin/ifup"))
		return -ENOENT;
	if (find_file(b, &path, ret_err) < 0)
		return ret_err->code;
	if (!path && *b->port.address)
		return -ENOENT;
	if (!system_has("/etc/network/if-pre-up.d/bridge") && !here.ifupdown2)
		return err_set(ret_err, -ENOTSUP, "ifupdown lacks the package bridge-utils");
	path = path ?: INTERFACES;
	if (ifupdown_rewrite(&here, system_read(path), &text, ret_err) < 0)
		return ret_err->code;
	list_steps(b, path, text, ret);
	return 0;
}

/* A pattern: a stanza of the bridge, up to the start of any of its lines. */
static const char *stanza_start(const struct bridge *b)
{
	return fmt(
		"^[ \\t]*iface[ \\t]+\\Q%s\\E(?=\\s)[^\\n]*\\n(?:(?![ \\t]*(?:%s)\\s)[^\\n]*\\n)*?",
		b->name, STANZA);
}

/* All of @text before the line that names the bridge's ports; "" if it has none. */
static const char *up_to_ports(const struct bridge *b, const char *text)
{
	return capture(fmt("\\A((?s:.*?)%s)[ \\t]*bridge[-_]ports\\s", stanza_start(b)), text);
}

int ifupdown_add_vlans(const struct bridge *b, const char *text, const char **ret,
		       struct err *ret_err)
{
	const char *head = up_to_ports(b, text);
	const char *option =
		capture(fmt("%s[ \\t]*(bridge[-_](?:vlan|vids|pvid)\\S*)", stanza_start(b)), text);

	if (g_str_has_suffix(head, vlan_options(b))) /* a run that was killed has written them */
		*ret = text;
	else if (*option)
		return err_set(ret_err, -ENOTSUP, "the stanza of %s has %s; remove that line first",
			       b->name, option);
	else
		*ret = fmt("%s%s%s", head, vlan_options(b), text + strlen(head));
	return 0;
}

int ifupdown_plan_vlans(const struct bridge *b, struct phase *ret, struct err *ret_err)
{
	const char *found = NULL, *text = NULL, **path;
	struct bridge here = *b;
	paths files = { 0 };

	here.ifupdown2 = system_has("/etc/network/ifupdown2");
	list_files(&files);
	vec_each(path, &files)
		if (!found && *up_to_ports(b, system_read(*path)))
			found = *path;
	vec_free(&files);
	if (!found)
		return -ENOENT;
	if (matches(BRIDGE_GENERATED, found))
		return err_set(ret_err, -ENOTSUP, "another program writes %s", found);
	if (ifupdown_add_vlans(&here, system_read(found), &text, ret_err) < 0)
		return ret_err->code;
	phase_replace(ret, found, text);
	return 0;
}
