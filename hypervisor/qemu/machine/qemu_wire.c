/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: bridge, VLAN and rate of a guest's tap, set by the programs of iproute2.
 *
 * The kernel queues only what leaves an interface. So what the guest sends takes a detour through an
 * ifb, which has the tap's name with "dif" in front, and which outlives the tap unless it is deleted. */
#include "qemu/qemu_int.h"
#include "net/tap.h"

#include <stdio.h>

#define DEADLINE_US (20 * US_PER_S)

/* The tap is down while it is in the bridge's default VLAN. */
static const char wire_script[] =
	"set -e; PATH=$PATH:/usr/sbin:/sbin; tap=$1 bridge=$2 vlan=$3 mbit=$4 ifb=dif${1#dom}\n"
	"fail() { echo \"$*\" >&2; exit 1; }\n"
	"about=$(ip -d link show dev $bridge 2>/dev/null) ||\n"
	"  fail \"that node has no bridge $bridge\"\n"
	"case $vlan/$about in 0/* | *'vlan_filtering 1'*) ;;\n"
	"  *) fail \"$bridge knows no VLANs: ip link set $bridge type bridge vlan_filtering 1\"\n"
	"esac\n"
	"mtu=${about#* mtu }\n"
	"ip link set dev $tap down nomaster\n"
	"ip link set dev $tap mtu ${mtu%% *} master $bridge\n"
	"if [ $vlan != 0 ]; then\n"
	"  usual=${about#* vlan_default_pvid }\n"
	"  bridge vlan del dev $tap vid ${usual%% *} 2>/dev/null || [ ${usual%% *} = 0 ]\n"
	"  bridge vlan add dev $tap vid $vlan pvid untagged\n"
	"fi\n"
	"ip link set dev $tap up\n"
	"for old in root ingress; do tc qdisc del dev $tap $old 2>/dev/null || :; done\n"
	"ip link del dev $ifb 2>/dev/null || :\n"
	"[ $mbit != 0 ] || exit 0\n"
	"ip link add name $ifb up type ifb\n"
	"for way in $tap $ifb; do\n"
	"  tc qdisc add dev $way root tbf rate ${mbit}mbit burst $((70 + mbit))k latency 50ms\n"
	"done\n"
	"tc qdisc add dev $tap ingress\n"
	"tc filter add dev $tap parent ffff: protocol all u32 match u32 0 0 \\\n"
	"  action mirred egress redirect dev $ifb\n";

const char qemu_unwire_script[] =
	"PATH=$PATH:/usr/sbin:/sbin; ifb=dif${1#dom}\n"
	"for slot in 0 1 2 3 4 5 6 7; do ip link del dev ${ifb%?}$slot; done\n";

int qemu_wire(struct domain *d, const struct spec_nic *nic, child_done_fn *done,
	      struct child **ret_child, struct err *ret_err)
{
	char tap[16], vlan[16], mbit[16];
	const char *const argv[] = { "/bin/sh",   "-c", wire_script, "wire", tap,
				     nic->bridge, vlan, mbit,        NULL };
	const struct child_spec spec = { .argv = argv, .deadline_us = DEADLINE_US };

	qemu_tap_name(&d->info.uuid, nic->at.slot, tap);
	snprintf(vlan, sizeof(vlan), "%u", nic->vlan);
	snprintf(mbit, sizeof(mbit), "%u", nic->mbit_per_s);
	d->record.shaped |= nic->mbit_per_s != 0;
	return qemu_save_record(d, ret_err)
		       ?: d->q->children.ops->spawn(d->q->children.ctx, &spec, done, d, ret_child,
						    ret_err);
}
