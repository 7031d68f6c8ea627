#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shellcheck disable=SC2015 # "A && B || C" is meant
# $1: the group, $2: our key, $3: those of all lives that may write, $4: the newest life that could be among
# them. Type 5: only who is registered can write. One of them holds the reservation, and who takes its key away
# holds it then. Keys that do not begin as ours are somebody else's. A disk that has something to tell does so
# by refusing one command: so each is tried twice, and a list of keys is one only if ours is in it.
#
# Each path of a disk needs the key for itself. device-mapper hands a refusal for want of a key up to the guest,
# so a path that was away must have it before anything is written through it. Only multipathd can see to that:
# mpathpersist tells it the key, besides giving it to all paths that are there, and multipathd gives it to each
# that comes, unless somebody has taken it away meanwhile. If it is not set up for that mpathpersist says
# nothing.
#
# A write that the disk has taken from a lost node, and not carried out yet, would come over newer data. So the
# disk aborts what it has from the owner of a key that is taken away. Some disks cannot do that, and refuse the
# command as a whole.
group=$1 ours=$2 alive=" $3 " newest=$4
fail() { echo "$disk: $*" >&2; exit 1; }
keys() { $persist --in --read-keys "$disk" | grep -o '0x[0-9a-f]*' | sort -u; }
has() { case " $all" in *" $1 "*) ;; *) return 1 ;; esac; }
look() { all=$(keys | tr '\n' ' '); has "$ours"; }
once() { $persist --out "$@" "$disk" >/dev/null 2>&1; }
out() { once "$@" || once "$@"; }
take_away() { out --preempt-abort "$@" || out --preempt "$@"; }
reserved() { $persist --in --read-reservation "$disk" | grep -q 'Write Exclusive, registrants only'; }
kept() { case $device in /dev/dm-*) [ "$(/sbin/multipathd getprkey map "${device##*/}")" = "$ours" ] ;; esac; }
disks=$(/sbin/lvm pvs --config '@LVM_CONFIG@' --driverloaded n --noheadings -o pv_name -S "vg_name=$group") || exit 1
[ -n "$disks" ] || { echo "Volume group \"$group\" is not here" >&2; exit 1; }
for disk in $disks; do
	persist='sg_persist --no-inquiry' needs='does it know persistent reservations?'
	device=$(readlink -f "$disk")
	case $device in /dev/dm-*)
		persist=/sbin/mpathpersist needs='does multipathd run, with "reservation_key file" in multipath.conf?' ;;
	esac
	out --register-ignore --param-sark="$ours" && kept || fail "it takes no key: $needs"
	out --reserve --param-rk="$ours" --prout-type=5 || reserved || fail 'somebody else has reserved it: see sg_persist --in --read-reservation'
	look || look || fail 'it does not say who has a key'
	for key in $all; do
		case $alive in *" $key "*) continue ;; esac
		[ "${key#0xd5}" != "$key" ] && [ ${#key} = 18 ] || continue
		[ $((0x${key#0xd5????})) -le "$newest" ] || continue
		take_away --param-rk="$ours" --param-sark="$key" --prout-type=5 && continue
		# Another node may have been faster.
		{ look || look; } && ! has "$key" || fail "key $key stays there"
	done
done
