/* SPDX-License-Identifier: Apache-2.0
 * The plan for the first host, and what it shares with that of a newcomer. */
#include "ring.h"
#include "setup.h"

#include "policy/timing.h"

#define RING_S  15
#define AGENT_S 60
#define OLD_KEY CONF_KEY_PATH ".before-domus"

int plan_addresses(struct setup *s, struct conf_node *ret, struct err *ret_err)
{
	g_auto(GStrv) given = g_strsplit(s->options[OPTION_ADDRESS], ",", CONF_LINKS_MAX);

	for (int i = 0; given[i]; i++) {
		if (!g_hostname_is_ip_address(given[i]) || matches("|lo", net_owner(given[i])))
			return err_set(ret_err, -EINVAL, "--address: no NIC of this host has %s",
				       given[i]);
		if (g_strv_contains((const char *const *)given + i + 1, given[i]))
			return err_set(ret_err, -EINVAL, "--address: %s is named twice", given[i]);
		ret->links[i] = g_intern_string(given[i]);
	}
	return 0;
}

static int propose_addresses(struct setup *s, struct conf_node *ret, struct err *ret_err)
{
	const struct nic *nic;
	int n = 0;

	if (s->options[OPTION_ADDRESS])
		return plan_addresses(s, ret, ret_err);
	vec_each(nic, &s->nics)
		if (n < 2 && *nic->address && nic->carrier)
			ret->links[n++] = nic->address;
	return n ? 0 : err_set(ret_err, -ENODEV, "this host has no network with an address");
}

static void report_links(struct setup *s, const struct conf_node *self)
{
	const char *list = "";

	for (int i = 0; i < CONF_LINKS_MAX; i++) {
		const struct nic *nic;

		if (!self->links[i])
			continue;
		list = fmt("%s%s%s", list, *list ? " and " : "", self->links[i]);
		nic = net_find(&s->nics, net_owner(self->links[i]));
		if (nic && nic->leased)
			report_left(s, fmt("%s is leased, and the ring needs it to stay\n    "
					   "reserve it for this host in the DHCP server",
					   self->links[i]));
	}
	report_add(s->proposal, "ring", fmt("by %s [--address]", list));
}

void plan_new_ring(struct setup *s, const struct conf_node *self, const char *text, struct step key)
{
	struct phase *p = &s->phases[PHASE_RING];
	const char *cipher = conf_get(text, "totem.crypto_cipher");

	report_links(s, self);
	report_add(s->proposal, "encryption", *cipher ? cipher : "as corosync.conf says");
	steps_try(&p->back, "systemctl", "stop", "corosync");
	steps_write(&p->back, CONF_KEY_PATH, NULL);
	if (system_has(CONF_KEY_PATH)) {
		steps_run(&p->forth, "mv", "--backup=t", CONF_KEY_PATH, OLD_KEY);
		steps_run(&p->back, "mv", OLD_KEY, CONF_KEY_PATH);
	}
	vec_push(&p->forth, key);
	phase_replace(p, CONF_PATH, text);
	steps_run(&p->forth, "systemctl", "restart", "corosync");
}

/* A ring begins with this host alone, and would not show a cluster that the others have. */
static int await_others(struct setup *s, struct err *ret_err)
{
	gint64 deadline = system_deadline(RING_S);
	const struct conf_node *away;

	(void)ret_err;
	while ((away = ring_missing(&s->conf, 0)) && system_pause(deadline))
		continue;
	if (away)
		report_left(s, fmt("%s is not in the ring\n    start corosync there", away->name));
	return 0;
}

void plan_old_ring(struct setup *s)
{
	report_add(s->proposal, "ring", "the one in " CONF_PATH ", unchanged");
	if (s->is_member)
		return;
	steps_run(&s->phases[PHASE_RING].forth, "systemctl", "start", "corosync");
	steps_call(&s->phases[PHASE_RING].forth, await_others,
		   "wait for the other hosts in the ring");
}

static int await_agent(struct setup *s, struct err *ret_err)
{
	gint64 deadline = system_deadline(AGENT_S);

	do {
		json_auto_t *status = look_ask_agent("status", NULL);

		if (number_at(status, "id")) {
			s->node = text_at(status, "node");
			return 0;
		}
	} while (system_pause(deadline));
	return err_set(ret_err, -EIO, "the agent has not come up: see: journalctl -u domus-agentd");
}

static void plan_entry(struct setup *s)
{
	steps *list = &s->phases[PHASE_CLUSTER].forth;
	bool arbiter = g_str_equal(s->wishes.role, "arbiter");

	steps_run(list, "systemctl", "enable", "--quiet", "corosync", "domus-agentd",
		  "domus-node-shutdown");
	/* One that ran already knows the host by the name in the old corosync.conf. */
	steps_run(list, "systemctl", "restart", "domus-agentd");
	steps_run(list, "systemctl", "start", "domus-node-shutdown");
	steps_call(list, await_agent, "wait for the agent");
	if (g_str_equal(s->wishes.role, "first"))
		vec_push(list, (struct step){ .argv = { "domus", "cluster", "init", s->cluster },
					      .quiet = true });
	else
		vec_push(list, (struct step){ .argv = { "domus", "cluster", "join",
							arbiter ? "--arbiter" : NULL },
					      .quiet = true });
}

static void plan_softdog(struct setup *s)
{
	steps *list = &s->phases[PHASE_CLUSTER].forth;

	steps_run(list, "modprobe", "softdog");
	steps_write(list, SETUP_SOFTDOG_PATH, "softdog\n");
}

/* Only the third host switches it on by itself: a later one would undo a person's "guard off". */
static void plan_guard(struct setup *s)
{
	const char *chosen = s->options[OPTION_GUARD], *fault = look_watchdog_fault();
	const char *option = s->options[OPTION_JOIN] ? "" : " [--guard]";
	steps *list = &s->phases[PHASE_CLUSTER].forth;
	bool soft;

	if (s->is_member && !chosen)
		return;
	if (chosen || (!*s->wishes.guard && !s->options[OPTION_JOIN]))
		s->wishes.guard = chosen ?: fault ? "off" : "on";
	soft = g_str_equal(s->wishes.guard, "soft");
	if (g_str_equal(s->wishes.guard, "off")) {
		if (chosen || s->options[OPTION_JOIN])
			fault = NULL;
		report_add(s->proposal, "guard",
			   fmt("off%s%s%s", fault ? ": " : "", fault ?: "", option));
		if (s->is_member)
			steps_run(list, "domus", "guard", "off");
	}
	if (!matches("on|soft", s->wishes.guard))
		return;
	report_add(s->proposal, "guard",
		   fmt("on%s from three hosts on; a host that is cut off freezes its guests%s",
		       soft ? ", with softdog," : "", option));
	if (soft && !system_has("/dev/watchdog0") && !g_str_equal(s->wishes.role, "arbiter"))
		plan_softdog(s);
	if (s->voters == SETUP_VOTERS || (chosen && s->voters > SETUP_VOTERS))
		steps_try(list, "domus", "guard", "on", soft ? "--softdog" : NULL);
}

/* A cluster that exists keeps its timings, unless its own setup was interrupted before this step. */
static void plan_timing(struct setup *s)
{
	const json_t *now = json_object_get(s->status, "timing");
	const char *asked = s->options[OPTION_TIMING];
	bool was_chosen = json_is_true(json_object_get(now, "chosen"));
	bool founds = g_str_equal(s->wishes.role, "first") && *s->wishes.timing && !was_chosen;
	bool sets_token = asked && s->is_member && !s->options[OPTION_RING_TIMEOUT];

	if (asked ? was_chosen && g_str_equal(asked, text_at(now, "profile")) : !founds)
		return;
	s->wishes.timing = asked ?: s->wishes.timing;
	report_add(s->proposal, "timing",
		   g_str_equal(s->wishes.timing, "steady")
			   ? "steady: waits out short network outages [--timing]"
			   : "fast: needs two dedicated links for the ring [--timing]");
	vec_push(&s->phases[PHASE_CLUSTER].forth,
		 (struct step){ .argv = { "domus", "cluster", "timing", s->wishes.timing,
					  sets_token ? NULL : "--keep-token" },
				.quiet = true });
}

int plan_member(struct setup *s, struct err *ret_err)
{
	plan_xen(s);
	if (!s->is_member)
		plan_entry(s);
	plan_timing(s);
	if (!g_str_equal(s->wishes.role, "arbiter") &&
	    (plan_bridge(s, ret_err) < 0 || plan_pool(s, ret_err) < 0))
		return ret_err->code;
	plan_guard(s);
	plan_web(s);
	return 0;
}

static int plan_first_ring(struct setup *s, struct err *ret_err)
{
	unsigned token_ms = (unsigned)atoi(s->options[OPTION_RING_TIMEOUT] ?: "0")
				    ?: timing_of(profile_parse(s->wishes.timing))->token_ms;
	struct conf_node self = { .name = s->node, .id = 1 };

	if (propose_addresses(s, &self, ret_err) < 0)
		return ret_err->code;
	plan_new_ring(s, &self, conf_new(s->cluster, &self, token_ms),
		      (struct step){ .argv = { "corosync-keygen" }, .quiet = true });
	report_add(
		s->proposal, "timeout",
		fmt("%u ms; each join measures whether that will do [--ring-timeout]", token_ms));
	return 0;
}

/* A script may repeat its options, but they change no ring that exists. */
static int check_unchanged(struct setup *s, struct err *ret_err)
{
	const char *name = s->options[OPTION_NAME], *timeout = s->options[OPTION_RING_TIMEOUT];
	const struct conf_node *listed = conf_find(&s->conf, s->node);
	struct conf_node given = { 0 };

	if (name && s->is_member && !g_str_equal(name, s->cluster))
		return err_set(ret_err, -EEXIST,
			       "this host is a member of cluster %s, which cannot be renamed; to "
			       "start over: domus setup --leave",
			       s->cluster);
	if (s->options[OPTION_ADDRESS] && plan_addresses(s, &given, ret_err) < 0)
		return ret_err->code;
	if ((given.links[0] && !(listed && conf_same_links(listed, &given))) ||
	    (timeout && !g_str_equal(timeout, conf_get(s->conf.text, "totem.token"))))
		return err_set(ret_err, -EEXIST,
			       "the ring exists, and setup changes neither its addresses nor its "
			       "timeout: use --timing, edit " CONF_PATH
			       ", or start over with --leave");
	return 0;
}

int plan_host(struct setup *s, struct err *ret_err)
{
	const char *ring_name = s->has_ring ? conf_get(s->conf.text, "totem.cluster_name") : "";

	if (s->has_ring && check_unchanged(s, ret_err) < 0)
		return ret_err->code;
	if (!*s->wishes.role || !s->has_ring)
		s->wishes.role = "first";
	if (!s->is_member) {
		s->wishes.timing = s->options[OPTION_TIMING] ?: "steady";
		s->cluster = s->options[OPTION_NAME]
				     ?: matches(CONF_NAME, ring_name) ? ring_name
								      : "domus";
		s->voters = g_str_equal(s->wishes.role, "first") ? 1 : s->conf.n_nodes;
	}
	report_add(s->proposal, "cluster",
		   s->is_member ? s->cluster : fmt("%s [--name]", s->cluster));
	if (s->has_ring)
		plan_old_ring(s);
	else if (plan_first_ring(s, ret_err) < 0)
		return ret_err->code;
	return plan_member(s, ret_err);
}
