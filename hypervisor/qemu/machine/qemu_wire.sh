#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Gives a tap its bridge, VLAN and rate.
# The tap is down while it is in the bridge's default VLAN.
set -e; PATH=$PATH:/usr/sbin:/sbin; tap=$1 bridge=$2 vlan=$3 mbit=$4 ifb=dif${1#dom}
fail() { echo "$*" >&2; exit 1; }
about=$(ip -d link show dev "$bridge" 2>/dev/null) ||
  fail "that node has no bridge $bridge"
case $vlan/$about in 0/* | *'vlan_filtering 1'*) ;;
  *) fail "$bridge knows no VLANs: ip link set $bridge type bridge vlan_filtering 1"
esac
mtu=${about#* mtu }
ip link set dev "$tap" down nomaster
ip link set dev "$tap" mtu "${mtu%% *}" master "$bridge"
if [ "$vlan" != 0 ]; then
  usual=${about#* vlan_default_pvid }
  bridge vlan del dev "$tap" vid "${usual%% *}" 2>/dev/null || [ "${usual%% *}" = 0 ]
  bridge vlan add dev "$tap" vid "$vlan" pvid untagged
fi
ip link set dev "$tap" up
for old in root ingress; do tc qdisc del dev "$tap" $old 2>/dev/null || :; done
ip link del dev "$ifb" 2>/dev/null || :
[ "$mbit" != 0 ] || exit 0
ip link add name "$ifb" up type ifb
for way in $tap $ifb; do
  tc qdisc add dev "$way" root tbf rate "${mbit}"mbit burst $((70 + mbit))k latency 50ms
done
tc qdisc add dev "$tap" ingress
tc filter add dev "$tap" parent ffff: protocol all u32 match u32 0 0 \
  action mirred egress redirect dev "$ifb"
