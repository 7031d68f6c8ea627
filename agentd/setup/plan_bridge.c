/* SPDX-License-Identifier: Apache-2.0
 * Chooses the guests' bridge, and the tool that makes it. */
#include "setup.h"

#define WITNESS_S 1

static bool is_bridge(const struct nic *nic)
{
	return nic && g_str_equal(nic->kind, "bridge");
}

/* Guests name their bridge, so a newcomer needs the name that the cluster has. */
static const struct nic *find_bridge(const struct setup *s, const struct nic *chosen)
{
	const struct nic *nic;

	if (chosen) {
		nic = net_find(&s->nics, chosen->master) ?: chosen;
		return is_bridge(nic) ? nic : NULL;
	}
	vec_each(nic, &s->nics)
		if (is_bridge(nic) &&
		    (!*s->wishes.bridge || g_str_equal(nic->name, s->wishes.bridge)))
			return nic;
	return NULL;
}

static bool is_stacked(const struct setup *s, const struct nic *port)
{
	const struct nic *nic;

	vec_each(nic, &s->nics)
		if (g_str_equal(nic->master, port->name) || g_str_equal(nic->parent, port->name))
			return true;
	return false;
}

static const char *find_witness(const struct setup *s, const struct nic *port)
{
	const char *inviter = s->token.address;
	gint64 deadline = system_deadline(WITNESS_S);

	if (inviter && net_is_direct(inviter) && g_str_equal(net_source(inviter), port->address))
		return inviter;
	while (*port->gateway && !net_hears(port->name, port->gateway))
		if (!system_pause(deadline))
			return "";
	return port->gateway;
}

/* NULL if a short absence from the ring does no harm; else a remedy, or "". */
static const char *ring_forbids(const struct setup *s)
{
	if (!s->has_ring || s->conf.n_nodes < 2)
		return NULL;
	if (system_has("/var/lib/pacemaker/cib/cib.xml") || system_has("/etc/pve"))
		return "";
	if (json_is_object(json_object_get(s->status, "disarmed")) && look_is_current(s->status))
		return NULL;
	return " (setup makes it between domus disarm and domus arm)";
}

/* The way back leads to what the files say. So they have to say what the host runs with now. */
static int check_files_are_live(struct setup *s, struct err *ret_err)
{
	const struct nic *port = &s->bridge.port;
	const char *files = steps_text(&s->phases[PHASE_BRIDGE].forth);
	const char *live[] = { port->address, strchr(port->gateway, ':') ? "" : port->gateway };

	for (size_t i = 0; i < G_N_ELEMENTS(live); i++) {
		if (port->leased || !*live[i] ||
		    *capture(fmt("(?i)^[^#\\n]*\\b(\\Q%s\\E)\\b", live[i]), files))
			continue;
		phase_free(&s->phases[PHASE_BRIDGE]);
		return err_set(ret_err, -ENOTSUP,
			       "%s runs with %s, which its configuration does not name", port->name,
			       live[i]);
	}
	return 0;
}

static int plan_with_tool(struct setup *s, const char **ret_tool, struct err *ret_err)
{
	const struct bridge *b = &s->bridge;
	struct phase *p = &s->phases[PHASE_BRIDGE];
	int r;

	if (is_bridge(&b->port))
		return err_set(ret_err, -ENOTSUP, "this host's bridge is called %s", b->port.name);
	if (system_has(fmt("/sys/class/net/%s/wireless", b->port.name)))
		return err_set(ret_err, -ENOTSUP, "a wireless NIC cannot carry guests");
	if ((*b->port.address || b->stacked) && ring_forbids(s))
		return err_set(ret_err, -ENOTSUP, "the move could cut this host off its ring%s",
			       ring_forbids(s));
	*ret_tool = "systemd-networkd";
	r = networkd_plan(b, p, ret_err);
	if (r != -ENOENT)
		return r;
	*ret_tool = "ifupdown";
	r = ifupdown_plan(b, p, ret_err);
	if (r != -ENOENT)
		return r;
	return err_set(ret_err, r, "neither systemd-networkd nor ifupdown manages %s",
		       b->port.name);
}

static const char *advise(const struct bridge *b, const char *why)
{
	const char *name = b->name, *port = b->port.name;

	if (is_bridge(&b->port))
		return fmt("rename it to %s, as on the other hosts", name);
	if (strstr(why, "netplan"))
		return fmt("in /etc/netplan, write \"bridges: {%s: {interfaces: [%s], macaddress: "
			   "%s}}\",\n    move the addresses and routes of %s there, and run: "
			   "netplan try",
			   name, port, b->port.mac, port);
	if (system_has("/run/NetworkManager"))
		return fmt("nmcli connection add type bridge con-name %s ifname %s stp no "
			   "bridge.mac-address %s\n    nmcli connection add type ethernet con-name "
			   "%s-port ifname %s master %s\n    give %s the ipv4 and ipv6 settings of "
			   "%s, and run: nmcli connection up %s-port",
			   name, name, b->port.mac, name, port, name, name, port, name);
	return fmt("make it with %s as its port, without STP, with the MAC address %s,\n    and "
		   "move the addresses and routes of %s to it",
		   port, b->port.mac, port);
}

static void plan_new_bridge(struct setup *s, const struct nic *port)
{
	struct bridge *b = &s->bridge;
	const char *tool = "";
	struct err err;

	*b = (struct bridge){ .name = s->wishes.bridge,
			      .port = *port,
			      .stacked = is_stacked(s, port) };
	if (plan_with_tool(s, &tool, &err) < 0 || check_files_are_live(s, &err) < 0) {
		report_add(s->proposal, "bridge", fmt("left to you: %s [--bridge-on]", err.text));
		report_left(s, fmt("guests need a bridge %s, but %s\n    %s", b->name, err.text,
				   advise(b, err.text)));
		return;
	}
	b->witness = find_witness(s, port);
	report_add(s->proposal, "bridge",
		   fmt("%s on %s, by %s [--bridge-on]", b->name, port->name, tool));
}

/* @outlet: the bridge that is there, or the port of the new one. */
static void wish_port(struct setup *s, const struct nic *outlet)
{
	const struct nic *nic;

	s->wishes.port = outlet == s->nics.v ? "" : outlet->name;
	vec_each(nic, &s->nics)
		if (*s->wishes.port && is_bridge(outlet) && g_str_equal(nic->master, outlet->name))
			s->wishes.port = nic->name;
}

/* If the guests' network is not the default route's, a guess would cut off each guest that comes here. */
static int plan_on_port(struct setup *s, const struct nic *port, struct err *ret_err)
{
	if (!port)
		port = *s->wishes.port ? net_find(&s->nics, s->wishes.port) : s->nics.v;
	if (!port)
		return err_set(ret_err, -EINVAL,
			       "the inviting host has its guests on %s: name this host's way into "
			       "that network with --bridge-on",
			       s->wishes.port);
	if (*port->master)
		return err_set(ret_err, -EINVAL, "%s is a part of %s; use --bridge-on %s",
			       port->name, port->master, port->master);
	if (system_has(fmt("/sys/class/net/%s", s->wishes.bridge)))
		return err_set(ret_err, -EEXIST, "%s already exists, without %s", s->wishes.bridge,
			       port->name);
	plan_new_bridge(s, port);
	wish_port(s, port);
	return 0;
}

int plan_bridge(struct setup *s, struct err *ret_err)
{
	const char *option = s->options[OPTION_BRIDGE_ON];
	const struct nic *port = option ? net_find(&s->nics, option) : NULL,
			 *bridge = find_bridge(s, port);

	if (s->is_member && !option && !bridge)
		return 0;
	if (g_str_equal(option ?: s->wishes.bridge, "none") || !s->nics.n) {
		s->wishes.bridge = *s->wishes.bridge ? s->wishes.bridge : "none";
		report_add(s->proposal, "bridge", "none [--bridge-on]");
		return 0;
	}
	if (option && !port)
		return err_set(ret_err, -EINVAL,
			       "--bridge-on: this host has no NIC, bond or VLAN named %s", option);
	if (bridge) {
		s->wishes.bridge = bridge->name;
		wish_port(s, bridge);
		report_add(s->proposal, "bridge",
			   fmt("%s, which is there [--bridge-on]", bridge->name));
		return 0;
	}
	if (matches("|none", s->wishes.bridge))
		s->wishes.bridge = "br0";
	return plan_on_port(s, port, ret_err);
}
