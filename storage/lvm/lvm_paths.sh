#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Prints each disk, how many paths it has, and how many of those are lost. A disk with several paths is a device
# of multipath, which knows which of them have failed; the kernel knows which are off.
/sbin/lvm pvs --config '@LVM_CONFIG@' --driverloaded n --noheadings -o pv_name -S "vg_name=$1" |
while read -r disk; do
	name=$(readlink -f "$disk") all=0 lost=0
	name=/sys/class/block/${name##*/}
	for state in "$name"/slaves/*/device/state "$name"/device/state "$name"/../device/state; do
		[ -r "$state" ] || continue
		all=$((all + 1))
		[ "$(cat "$state")" = running ] || lost=$((lost + 1))
	done
	if [ -d "$name/dm" ]; then
		failed=$(/sbin/dmsetup status --target multipath "$(cat "$name/dm/name")" | grep -o ' [0-9]*:[0-9]* F' | wc -l)
		[ "$failed" -le "$lost" ] || lost=$failed
	fi
	echo "$disk $all $lost"
done
