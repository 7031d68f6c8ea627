/* SPDX-License-Identifier: Apache-2.0
 * The bridge for systemd-networkd. The port's own file stays, since it may match other cards too;
 * networkd takes the first file that matches, and ours sort first. */
#include "bridge.h"

#define FOLDER           "/etc/systemd/network/"
#define PREFIX           "0-domus-"
/* These are about the cable and stay with the port. All others move with the address. */
#define SECTIONS_OF_PORT "Link|SR-IOV"
#define KEYS_OF_PORT     "\\s*(VLAN|BindCarrier|LLDP|EmitLLDP)\\s*=.*"

void networkd_divide(const struct bridge *b, const char *text, const char **ret_port,
		     const char **ret_bridge)
{
	const char *section = "Match", *sections = "", *keys = "", *rest = "";
	g_auto(GStrv) lines = g_strsplit(text, "\n", -1);

	for (char **line = lines; *line && (**line || line[1]); line++) {
		const char *opened = capture("^\\s*\\[(.*)\\]", g_strchomp(*line));

		section = *opened ? opened : section;
		if (matches("\\s*Required\\w+Online\\s*=.*", *line))
			continue; /* a port never becomes routable */
		if (matches(SECTIONS_OF_PORT, section))
			sections = fmt("%s%s\n", sections, *line);
		else if (g_str_equal(section, "Network") && matches(KEYS_OF_PORT, *line))
			keys = fmt("%s%s\n", keys, *line);
		else if (!g_str_equal(section, "Match"))
			rest = fmt("%s%s\n", rest, *line);
	}
	if (!*b->port.address)
		rest = "[Link]\nRequiredForOnline=no\n\n[Network]\nLinkLocalAddressing=no\n";
	*ret_port = fmt("[Match]\nName=%s\n\n%s[Network]\nBridge=%s\n%s", b->port.name, sections,
			b->name, keys);
	*ret_bridge = fmt("[Match]\nName=%s\n\n%s", b->name, rest);
}

/* networkd derives a part of the DHCP identity from the interface's name. The bridge keeps the port's. */
static const char *lease_identity(const struct nic *port)
{
	const char *lease = system_read(fmt("/run/systemd/netif/leases/%u", port->index));
	const char *iaid = capture("^CLIENTID=ff([0-9a-f]{8})", lease);

	return *iaid ? fmt("\n[DHCPv4]\nIAID=%lu\n", strtoul(iaid, NULL, 16)) : "";
}

static void list_steps(const struct bridge *b, const char *old, struct phase *p)
{
	const char *stem = fmt(FOLDER PREFIX "%s", b->name), *port, *bridge;

	networkd_divide(b, old, &port, &bridge);
	phase_replace(p, fmt("%s.netdev", stem),
		      fmt("[NetDev]\nName=%s\nKind=bridge\nMACAddress=%s\n", b->name, b->port.mac));
	phase_replace(p, fmt("%s.network", stem), fmt("%s%s", bridge, lease_identity(&b->port)));
	phase_replace(p, fmt("%s-port.network", stem), port);
	steps_run(&p->forth, "networkctl", "reload");
	steps_try(&p->back, "ip", "link", "delete", b->name);
	/* After a reload it would remember the deleted bridge, and not make it a second time. */
	steps_run(&p->back, "systemctl", "restart", "systemd-networkd");
}

int networkd_plan(const struct bridge *b, struct phase *ret, struct err *ret_err)
{
	json_auto_t *status =
		system_json(WORDS("networkctl", "status", "--json=short", b->port.name));
	const char *path = text_at(status, "NetworkFile"), *name = capture("([^/]*)$", path);

	if (!status || (!*path && (*b->port.address || *b->port.kind)))
		return -ENOENT;
	if (matches("/run/.*|.*cloud-init.*", path))
		return err_set(ret_err, -ENOTSUP, "%s writes %s",
			       strstr(name, "netplan") ? "netplan" : "another program", path);
	if (*path && (system_has(fmt("%s.d", path)) || system_has(fmt(FOLDER "%s.d", name))))
		return err_set(ret_err, -ENOTSUP, "%s has drop-in files", path);
	if (*path && strcmp(name, PREFIX) < 0)
		return err_set(ret_err, -ENOTSUP, "%s would come before setup's files", path);
	list_steps(b, system_read(path), ret);
	return 0;
}
