/* SPDX-License-Identifier: Apache-2.0
 * What is run for replicated volumes. */
#include "drbd_scripts.h"

#include "storage/drbd.h"
#include "storage/lvm/lvm_config.h"

/* A script of an agent that has died may still run, so those of one device take turns. */
#define HEAD \
	"set -e\n" \
	"helper=$1 pool=$2 group=$3 lv=$4 port=$5 size=$6 copy=$7 rate=${10}\n" \
	"disk=/dev/$group/$lv resource=domus$port\n" \
	"fail() { echo \"$*\" >&2; exit 1; }\n" \
	"lvm_() { lvm \"$@\" --config '" LVM_CONFIG "' 9>&- </dev/null; }\n" \
	"is() { grep -Eqs \"^$port: .*($1)\" /proc/drbd; }\n" \
	"lock() { mkdir -pm 700 " DRBD_PLEAS "; exec 9>" DRBD_PLEAS "/lock-$port; flock 9; }\n" \
	"look() { names=$(lvm_ lvs --noheadings -o name \"$group\"); }\n" \
	"has() { for name in $names; do [ \"$name\" != \"$1\" ] || return 0; done; return 1; }\n" \
	"activate() { [ -b \"/dev/$group/$1\" ] || lvm_ lvchange -ay \"$group/$1\"; }\n" \
	"down() { if is cs:; then drbdsetup down $resource; fi; }\n"

#define ATTACH \
	"load() {\n" \
	"	[ -e /proc/drbd ] || modprobe drbd\n" \
	"	grep -q '^version: 8\\.4' /proc/drbd || fail 'the kernel has another DRBD than " \
	"8.4'\n" \
	"	printf %s \"$helper\" >/sys/module/drbd/parameters/usermode_helper\n" \
	"}\n" \
	"attach() {\n" \
	"	is cs: || { drbdsetup new-resource $resource; drbdsetup new-minor $resource " \
	"$port 0; }\n" \
	"	drbdmeta $port v08 \"$1\" internal apply-al </dev/null\n" \
	"	drbdsetup attach $port \"$1\" \"$1\" internal --size=$((size / 512))s " \
	"--fencing=$2 \\\n" \
	"		--on-io-error=call-local-io-error --c-fill-target=1M --c-min-rate=20M " \
	"--c-max-rate=${rate}M\n" \
	"}\n"

/* A copy gets its name only with new metadata: its extents may hold that of a deleted one. The
 * metadata lies behind the data, and takes a bit for each 4 KiB. */
#define DRAFT \
	"draft() {\n" \
	"	rm -f " DRBD_FAILURE_MARK "$port\n" \
	"	if has \"$lv+\"; then lvm_ lvremove -f \"$group/$lv+\"; fi\n" \
	"	lvm_ lvcreate -y -Wn -Zn -L $(((size + size / 32768) / 1048576 + 2))m -n " \
	"\"$lv+\" \\\n" \
	"		--addtag \"domus.pool=$pool\" --addtag domus.bytes=$size \"$group\"\n" \
	"	blkdiscard -fz -l $1 \"$disk+\"\n" \
	"	drbdmeta --force $port v08 \"$disk+\" internal create-md </dev/null\n" \
	"}\n"

const char drbd_script_list[] =
	HEAD "all=$(lvm_ lvs --noheadings -o name,tags -S \"tags={\\\"domus.pool=$pool\\\"}\" "
	     "\"$group\")\n"
	     "echo \"$all\" | sed -n 's/^ *\\([^ ]*\\) .*domus.bytes=\\([0-9]*\\).*/\\1 \\2/p'\n";

const char drbd_script_space[] =
	HEAD "lvm_ vgs --noheadings --nosuffix --units b -o size,free \"$group\"\n";

const char drbd_script_draft[] =
	HEAD ATTACH DRAFT "lock; load; down; look\n"
			  "if has \"$lv\"; then lvm_ lvremove -f \"$group/$lv\"; fi\n"
			  "draft $size\n"
			  "[ -z \"$8\" ] || qemu-img convert -n -t none ${9:+--object \"$9\"} -f "
			  "raw -O raw -- \"$8\" \"$disk+\"\n";

/* The only forced promotion: no other copy exists yet. */
const char drbd_script_seal[] =
	HEAD ATTACH "lock; sync \"$disk+\"\n"
		    "attach \"$disk+\" dont-care\n"
		    "drbdsetup primary $port --force\n"
		    "for _ in $(seq 50); do if down; then break; fi; sleep 0.2; done\n"
		    "down\n"
		    "lvm_ lvrename \"$group\" \"$lv+\" \"$lv\"\n";

const char drbd_script_sweep[] = "[ -z \"$8\" ] || rm -f -- \"$8\"*\n";

const char drbd_script_remove[] =
	HEAD "lock; down; look\n"
	     "rm -f " DRBD_FAILURE_MARK "$port\n"
	     "for one in \"$lv\" \"$lv+\"; do\n"
	     "	has \"$one\" || continue\n"
	     "	[ -z \"$8\" ] || activate \"$one\"\n"
	     "	[ \"$8\" != zero ] || blkdiscard -fz \"/dev/$group/$one\"\n"
	     "	[ \"$8\" != discard ] || blkdiscard -f \"/dev/$group/$one\"\n"
	     "	lvm_ lvremove -f \"$group/$one\"\n"
	     "done\n";

/* A stale copy that is open without its peer loses its disk first, so that the held requests fail.
 * Only a stale copy is made anew, or attached again after its disk has failed. A change of the
 * disk's options would wait for held requests. */
const char drbd_script_tend[] = HEAD ATTACH DRAFT
	"lock; load\n"
	"if [ $copy = stale ] && is 'Primary/Unknown|/Unknown .* s.....$'; then\n"
	"	is ds:Diskless || drbdsetup detach $port --force\n"
	"	drbdsetup resume-io $port\n"
	"	down\n"
	"fi\n"
	"if [ $copy = stale ] && [ ! -b \"$disk\" ]; then\n"
	"	look\n"
	"	for name in $names; do case $name in \"$lv\") ;; drbd*.\"${lv#*.}\")\n"
	"		fail \"both nodes see one group $group: each needs its own\" ;;\n"
	"	esac; done\n"
	"	has \"$lv\" || { draft 1M; lvm_ lvrename \"$group\" \"$lv+\" \"$lv\"; }\n"
	"fi\n"
	"if ! is ds: || { [ $copy = stale ] && is ds:Diskless; }; then\n"
	"	activate \"$lv\"\n"
	"	attach \"$disk\" resource-and-stonith\n"
	"fi\n"
	"if is ro:Primary; then copy=good; fi\n"
	"\"$helper\" connect $resource $port \"$8\" \"$9\" $copy\n"
	"if is 'cs:(Connected|Sync).*ds:(UpToDate|Inconsistent)/'; then\n"
	"	drbdsetup disk-options $port --c-max-rate=${rate}M\n"
	"fi\n";

/* A device that has just come up gets some seconds to find its peer, which would be stale otherwise. */
const char drbd_script_map[] =
	HEAD ATTACH "if is ro:Primary; then exit; fi\n"
		    "[ $copy = good ] || fail 'the copy on this node is stale'\n"
		    "lock\n"
		    "is ds: || { load; activate \"$lv\"; attach \"$disk\" resource-and-stonith; }\n"
		    "for _ in $(seq 10); do is 'cs:WF.*ds:Consistent' || break; sleep 0.5; done\n"
		    "drbdsetup primary $port || fail 'DRBD does not take the copy on this node for "
		    "a good one'\n";

/* udev opens a device for a moment after its last writer. */
const char drbd_script_unmap[] =
	HEAD "is ro:Primary || exit 0\n"
	     "lock\n"
	     "for _ in $(seq 25); do if drbdsetup secondary $port; then exit; fi; sleep 0.2; done\n"
	     "fail 'a process still has its device open'\n";
