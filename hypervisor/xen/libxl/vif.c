/* SPDX-License-Identifier: Apache-2.0
 * Ports of bridges, by rtnetlink: each program that a hotplug step starts adds to a migration's downtime. */
#include "vif.h"

#include "base/line.h"

#include <linux/if_bridge.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct request {
	struct nlmsghdr head;
	struct ifinfomsg link;
	char attributes[64];
};

/* -1: there is no such file. */
static long read_number(const char *link, const char *file)
{
	char path[96], line[32];

	snprintf(path, sizeof(path), "/sys/class/net/%s/%s", link, file);
	return line_read(path, line, sizeof(line)) ? strtol(line, NULL, 10) : -1;
}

static struct request request_of(uint16_t type, uint8_t family, const char *name)
{
	return (struct request){
		.head = { NLMSG_LENGTH(sizeof(struct ifinfomsg)), type, NLM_F_REQUEST | NLM_F_ACK },
		.link = { .ifi_family = family, .ifi_index = (int)if_nametoindex(name) },
	};
}

static void add(struct request *r, uint16_t type, const void *data, size_t len)
{
	struct rtattr *a = (struct rtattr *)((char *)r + r->head.nlmsg_len);

	*a = (struct rtattr){ (uint16_t)RTA_LENGTH(len), type };
	memcpy(RTA_DATA(a), data, len);
	r->head.nlmsg_len += RTA_SPACE(len);
}

static int ask(const struct request *r)
{
	int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
	struct {
		struct nlmsghdr head;
		struct nlmsgerr result;
	} answer = { .result.error = -EIO };

	if (fd < 0)
		return -errno;
	if (send(fd, r, r->head.nlmsg_len, 0) > 0)
		recv(fd, &answer, sizeof(answer), 0);
	close(fd);
	return answer.result.error;
}

static int set_up(const char *name, bool up)
{
	struct request r = request_of(RTM_SETLINK, AF_UNSPEC, name);

	r.link.ifi_change = IFF_UP;
	r.link.ifi_flags = up ? IFF_UP : 0;
	return ask(&r);
}

static int set_number(const char *name, uint16_t attribute, uint32_t value)
{
	struct request r = request_of(RTM_SETLINK, AF_UNSPEC, name);

	add(&r, attribute, &value, sizeof(value));
	return ask(&r);
}

/* A bridge takes the lowest address of its ports, so this one has the highest. */
static int set_address(const char *name)
{
	struct request r = request_of(RTM_SETLINK, AF_UNSPEC, name);

	add(&r, IFLA_ADDRESS, "\xfe\xff\xff\xff\xff\xff", 6);
	return ask(&r);
}

static int set_vlan(const char *name, uint16_t type, long vlan, uint16_t flags)
{
	struct request r = request_of(type, AF_BRIDGE, name);
	const struct {
		struct rtattr head;
		struct bridge_vlan_info info;
	} nested = { { sizeof(nested), IFLA_BRIDGE_VLAN_INFO }, { flags, (uint16_t)vlan } };

	add(&r, IFLA_AF_SPEC, &nested, sizeof(nested));
	return vlan > 0 ? ask(&r) : 0;
}

static int move_to_vlan(const char *name, const char *bridge, unsigned vlan)
{
	return set_vlan(name, RTM_DELLINK, read_number(bridge, "bridge/default_pvid"), 0)
		       ?: set_vlan(name, RTM_SETLINK, vlan,
				   BRIDGE_VLAN_INFO_PVID | BRIDGE_VLAN_INFO_UNTAGGED);
}

int vif_check(const char *bridge, unsigned vlan, struct err *ret_err)
{
	if (read_number(bridge, "bridge/stp_state") < 0)
		return err_set(ret_err, -ENODEV,
			       "that node has no bridge %s: create it, or choose another", bridge);
	if (vlan && read_number(bridge, "bridge/vlan_filtering") != 1)
		return err_set(ret_err, -ENOTSUP,
			       "%s knows no VLANs: ip link set %s type bridge vlan_filtering 1",
			       bridge, bridge);
	return 0;
}

/* It is down while it is in the bridge's default VLAN. A bridge has the smallest MTU of its ports. */
int vif_join(const char *name, const char *bridge, unsigned vlan, struct err *ret_err)
{
	int r = vif_check(bridge, vlan, ret_err);

	if (r < 0)
		return r;
	r = set_up(name, false) ?: set_number(name, IFLA_MASTER, 0) ?: set_address(name);
	r = r ?: set_number(name, IFLA_MTU, (uint32_t)read_number(bridge, "mtu"));
	r = r ?: set_number(name, IFLA_MASTER, if_nametoindex(bridge));
	r = r ?: vlan ? move_to_vlan(name, bridge, vlan) : 0;
	r = r ?: set_up(name, true);
	return r ? err_set(ret_err, r, "cannot add %s to %s: %s", name, bridge, strerror(-r)) : 0;
}

int vif_rejoin(const char *name, const char *bridge, unsigned vlan, struct err *ret_err)
{
	char tap[32];

	snprintf(tap, sizeof(tap), "%s-emu", name);
	return vif_join(name, bridge, vlan, ret_err)
		       ?: if_nametoindex(tap) ? vif_join(tap, bridge, vlan, ret_err)
					      : 0;
}
