#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shellcheck disable=SC2015,SC2016,SC3013 # "A && B || C" is meant; inner scripts are quoted; dash has -ef
# The work in a pool that is a directory. $0 names the step, and dir_scripts.h the arguments and exit statuses.
# A volume is NAME.raw or NAME.qcow2.
#
# A volume appears under its name whole, durable and never over another: link does not replace. If the node dies
# before that, a hidden file is left, which a creation on a later day removes. Every step can find its work half
# done.
#
# Snapshots of a qcow2 are in it; of a raw one each is a file VOLUME@NAME.raw, which shares its blocks where the
# file system can do that.

. storage/image/tools.sh
. storage/share.sh

d=$1 v=$2 size=$3 t=$1/$4 format=$5 name=$6 from=$7 at=$8 how=" $9 " file=${10} object=${11} kind=${12} fromkind=${13} stamp=${14} rate=${15} salt=$4
is() { case $how in *" $1 "*) ;; *) false ;; esac; }

# Another node may just have renamed a volume.
[ "$0" = watch ] || said=$(ask -- "$d/." 2>&1) || case $said in *'Permission denied') exit 52 ;; *) exit 43 ;; esac

# The marks come first, since each pattern reads the whole directory.
has_file() { for f; do [ ! -f "$f" ] || return 0; done; return 1; }
is_used() { has_file "$d/@POOL_MARK_ACCEPT@" "$d/@POOL_MARK@" || has_file "$d"/*.raw "$d"/*.qcow2; }

# A share may have been unmounted since the agent last looked. A volume must not be made in the mount point, nor
# be taken for gone.
check_mounted() {
	! is marked || is_used || exit 48
}

# Sets f, the file of volume $1, and e, its format: $2, or whatever is there. A file of its name with the other
# ending is another's.
seek() {
	for e in ${2:-raw qcow2}; do
		f=$d/$1.$e
		[ ! -L "$f" ] || exit 42
		[ -e "$f" ] || continue
		[ -f "$f" ] && return || exit 42
	done
	return 1
}
find_it() { seek "$1" "$2" || exit 41; name_image "$f"; }

# The name $1 is free.
is_free() {
	for x in raw qcow2; do
		[ ! -e "$d/$1.$x" ] && [ ! -L "$d/$1.$x" ] || return 1
	done
}

# Eight bytes of $1's header, a qcow2's: from 8 on where the name of its base stands, or 0; from 24 on its size.
number() { od -An -tu8 --endian=big -j"$2" -N8 -- "$1" | tr -d ' '; }

# Makes the file t of $1, whose format is $2: of the same blocks where the file system can do that, and neither
# snapshots nor the need for a base would come along; $3 are more options for qemu-img. Holes stay holes.
is_plain() { [ "$2" = raw ] || { [ -z "$(qemu-img snapshot -l -- "$img")" ] && [ "$(number "$1" 8)" = 0 ]; }; }
copy() {
	name_image "$1"
	[ "$2$3" = "$format" ] && is_plain "$1" "$2" && cp --reflink=always -- "$1" "$t" 2>/dev/null && return
	# shellcheck disable=SC2086 # options and their values, or nothing
	: >"$t" && write_out "$t" qemu-img convert -p ${object:+--object "$object"} -f "$2" -O "$format" $3 -- "$img" "$t"
}

# A script of an agent that has died goes on, and may come to its end when the volume is in use again: nothing
# of what it makes is to appear then. So it loses its file. Sets others if more temporary files are there.
work_alone() {
	others=
	for x in "$d"/.*.domus-new*; do
		case $x in
		"$t") ;;
		"$d/.$v".????????????????.domus-new) rm -f -- "$x" ;;
		*) [ ! -e "$x" ] || others=1 ;;
		esac
	done
}

begin_temp() {
	umask 077
	trap 'rm -f -- "$t" "$t".*' EXIT
	work_alone
}

# A copy is as large as it is to be: by now there may be more, or less.
fit() {
	[ "$format" = raw ] && now=$(size_of "$t") || now=$(number "$t" 24)
	[ "$now" -ge "$size" ] || exit 46
	[ "$now" -eq "$size" ] || qemu-img resize -q --shrink -f "$format" -- "$t" "$size" || exit 1
}

# p: where a hypervisor copies volume v to.
find_place() {
	p=$d/.$v@$name.domus-new
}

do_create() {
	begin_temp
	check_mounted
	is_free "$v" || exit 40
	[ -z "$others" ] || find "$d" -maxdepth 1 -type f -name '.*.????????????????.domus-new' ! -name '.*@*' -mmin +1440 -delete
	is sparse && space=off || space=falloc
	if [ -n "$file" ]; then
		is sparse && options= || options='-o preallocation=falloc'
		copy "$file" "$at" "$options${rate:+ -r ${rate}M}" && fit || exit 1
	elif [ -z "$from" ]; then
		[ -e "$t" ] || qemu-img create -q -f "$format" -o preallocation="$space" -- "$t" "$size" || exit 1
	else
		find_it "$from" "$fromkind"
		if is thin; then
			open_volumes "$f"
			qemu-img create -q -f qcow2 -F "$e" -b "${f##*/}" -- "$t" || exit 1
		elif [ -z "$at" ]; then copy "$f" "$e" || exit 1
		elif [ "$e" = raw ]; then
			[ -f "$d/$from@$at.raw" ] || exit 45
			copy "$d/$from@$at.raw" raw || exit 1
		else
			is in-use && options=-U || options=
			copy "$f" qcow2 "$options -l snapshot.name=s-$at" || exit 1
		fi
		is thin || fit
	fi
	sync -- "$t" || exit 1
	[ -z "$stamp" ] || touch -c -m -d "@$stamp" -- "$t"
	ln -T -- "$t" "$d/$v.$format" || { [ -e "$d/$v.$format" ] && exit 40; exit 1; }
	rm -f -- "$t"
	sync -- "$d"
}

do_clean() {
	end_trial
	rm -f -- "$t" "$t".*
	unexport_image
}

# A creation may be cancelled when its file has just appeared. Only its time tells that file from another's.
has_stamp() { [ -n "$stamp" ] && [ "$(ask -c %.9Y -- "$d/$v.$kind" 2>/dev/null)" = "$stamp" ]; }

# The volume's own file goes last, since by it the rest is found again.
do_remove() {
	check_mounted
	work_alone
	! is remains || has_stamp || exit 41
	find_it "$v" "$kind"
	for x in "$d/$v@"*.raw "$f"; do
		[ -f "$x" ] || continue
		! is zero || shred -v -n 0 -z -- "$x" || exit 1
		rm -f -- "$x" || exit 1
	done
	sync -- "$d"
}

# A qcow2 that is in use is its hypervisor's alone. What a raw one gets is taken at once, unless it is sparse;
# if there is not enough, its end is where it was.
do_resize() {
	find_it "$v" "$kind"
	if [ "$e" = qcow2 ]; then
		! is in-use || exit 0
		take_turn
		is sparse && space=off || space=falloc
		now=$(number "$f" 24)
		[ "$now" -le "$size" ] || exit 44
		[ "$now" -eq "$size" ] || qemu-img resize -q -f qcow2 --preallocation="$space" -- "$img" "$size" || exit 1
	else
		now=$(size_of "$f") || exit 1
		[ "$now" -le "$size" ] || exit 44
		[ "$now" -lt "$size" ] || exit 0
		if is sparse; then truncate -s "$size" -- "$f"
		else fallocate -x -o "$now" -l $((size - now)) -- "$f"
		fi || { truncate -s "$now" -- "$f"; exit 1; }
	fi
	sync -- "$f"
}

# Its snapshots first; for a moment the volume has both names, and is one file.
do_rename() {
	check_mounted
	seek "$v" "$kind" || { seek "$name" "$kind" && exit 0 || exit 41; }
	n=$d/$name.$e
	[ "$f" -ef "$n" ] || is_free "$name" || exit 40
	for x in "$d/$v@"*.raw; do
		[ ! -f "$x" ] || mv -fT -- "$x" "$d/$name@${x##*@}" || exit 1
	done
	[ "$f" -ef "$n" ] || ln -T -- "$f" "$n" || exit 1
	sync -- "$d" && rm -f -- "$f" && sync -- "$d"
}

# A hypervisor gets the error of its copy while its guest writes, and stops that: so the place has all its space
# from the start, even if the volume is sparse.
do_snapshot() {
	begin_temp
	find_place
	find_it "$v" "$kind"
	format=$e
	if [ "$e" = raw ]; then
		rm -f -- "$p" || exit 1
		if is in-use; then
			rm -f -- "$d/$v@$name.raw" && fallocate -x -l "$(size_of "$f")" -- "$t" && mv -fT -- "$t" "$p" || exit 1
			open_volumes "$p"
			printf %s "$p"
			exit 0
		fi
		copy "$f" raw && sync -- "$t" && mv -fT -- "$t" "$d/$v@$name.raw" && sync -- "$d" || exit 1
	else
		! is in-use || exit 0
		take_turn
		drop
		qemu-img snapshot -q -c "s-$name" -- "$img" && sync -- "$f" || exit 1
	fi
}

do_snapshot_copied() {
	find_place
	find_it "$v" "$kind"
	[ "$e" = raw ] && [ ! -f "$d/$v@$name.raw" ] || exit 0
	[ -f "$p" ] || exit 45
	sync -- "$p" && mv -fT -- "$p" "$d/$v@$name.raw" && sync -- "$d" || exit 1
}

do_snapshot_remove() {
	find_place
	find_it "$v" "$kind"
	if [ "$e" = raw ]; then rm -f -- "$d/$v@$name.raw" "$p" && sync -- "$d" || exit 1
	elif ! is in-use; then take_turn; drop; sync -- "$f"
	fi
}

do_revert() {
	begin_temp
	find_it "$v" "$kind"
	format=$e
	if [ "$e" = raw ]; then
		[ -f "$d/$v@$name.raw" ] || exit 45
		copy "$d/$v@$name.raw" raw && sync -- "$t" && mv -fT -- "$t" "$f" && sync -- "$d" || exit 1
	else
		take_turn
		qemu-img snapshot -q -a "s-$name" -- "$img" && sync -- "$f" || exit 1
	fi
}

do_export() {
	find_it "$v" "$kind"
	export_image
}

# "SIZE BLOCKS BASE/FILE", each with a zero byte behind it, since a name can hold a newline; the last word
# proves that nothing was cut off. The header of a qcow2 says in 24 bytes from the eighth on where the name of
# its base stands, how long that is (1023 at most, whatever it says), and the size.
do_list() {
	choose_flags
	[ -z "$flags" ] || find "$d/" -maxdepth 1 -type f -exec stat --cached=never -- {} + >/dev/null 2>&1
	find "$d" -maxdepth 1 -type f -name '*.raw' -printf '%s %b /%f\0' &&
	find "$d" -maxdepth 1 -type f -name '*.qcow2' -exec sh -c '
		flags=$0
		part() { dd if="$f" $flags iflag=skip_bytes skip="$1" bs="$2" count=1 status=none; }
		for f; do
			set -- $(part 8 24 | od -An -w24 -tu8 --endian=big) 0 0 0
			base=; [ "$1" = 0 ] || base=$(part "$1" 1024 | head -c $(($2 >> 32)) | tr -d "\0")
			printf "%s %s %s/%s\0" "$3" "$(stat -c %b -- "$f")" "$base" "${f##*/}"
		done' "$flags" {} + && printf end
}

# Prints the format, which says how the file is called. A guest can start, and mostly read, without an open mode.
do_map() {
	find_it "$v" "$kind"
	! is if-unlocked || ! is_locked "$f" || exit 53
	open_volumes "$f"
	printf %s "$e"
}

do_space() {
	stat -f -c '%S %b %a' -- "$d"
}

# A guest that its disk has stopped goes on when that is worth a try.
do_room() {
	find_it "$v" "$kind"
	open_volumes "$f"
	try_write "$f" || exit 1
	# shellcheck disable=SC2004 # it is a product, not a number
	free=$(stat -f -c '%S*%a' -- "$d") && [ $(($free)) -ge 16777216 ] || { echo 'No space left on device' >&2; exit 1; }
}

do_touch() {
	on_nfs || exit 0
	set --
	for x in $v; do set -- "$@" "$d/$x"; done
	open_volumes "$@"
	try_write "$@"
}

# What keeps guests from their disks. A directory that is missing or has no mark is do_identify's business.
do_watch() {
	said=$(ask_server 2>&1) || case $said in
	*'Stale file handle') mount_anew && exit 51 || exit 50 ;;
	*'No such file or directory' | *'Not a directory') exit 0 ;;
	*) echo "$said" >&2; exit 1 ;;
	esac
	[ -f "$d/@POOL_MARK@" ] || exit 0
	try_write "$d/@POOL_MARK@" || exit 1
	! needs_open_modes || close_directory || exit 49
}

# "IDENTITY PATH" of each mark, with a zero byte behind it. $file: what a folder without a mark, or with the
# mark $name, gets. Several nodes may do that at the same time: link does not replace, and a replacement is the
# same from all. Without $file, and with $name, that mark goes; a newer one that has come meanwhile is put back.
# With $file the answer is "IDENTITY@SITE PATH": the first node to mark a folder draws its site.
#
# Without either the marks of the folders above and below come too, as far as they are on the same file system:
# what is mounted there is another disk, and its server may not answer. Links are not followed down, and the
# search ends after a while. A folder that is no pool yet has to pass try_files.
do_identify() {
	m=@POOL_MARK@
	is_mark() { [ -f "$1" ] && [ ! -L "$1" ]; }
	choose_flags
	begin_of() { dd if="$1" ${flags:+"$flags"} bs=512 count=1 status=none; }
	first_word() { head -c 127 | head -n 1 | tr -cd 'A-Za-z0-9:-'; }
	read_mark() { begin_of "$1" | first_word; }
	tell() { ! is_mark "$1" || { read_mark "$1"; printf ' %s\0' "$1"; }; }
	# The shell would miss an error that comes only at the close.
	write_temp() { dd of="$t" conv=fsync status=none; }
	accept=$d/@POOL_MARK_ACCEPT@
	if [ -n "$file" ]; then
		umask 022
		trap 'rm -f -- "$t"' EXIT
		if ! is_mark "$d/$m"; then
			[ "$name" != '@STORAGE_IF_USED@' ] || is_used || exit 47
			printf '%s\n' "$file" 'This directory is a pool of a Domus cluster; see domus-storage(7) before you remove this file.' \
				"site $(cat /proc/sys/kernel/random/uuid)" | write_temp || exit 1
			ln -T -- "$t" "$d/$m" 2>/dev/null || is_mark "$d/$m" || exit 42
			rm -f -- "$accept"
			sync -- "$d"
		elif [ -n "$name" ] && [ "$(read_mark "$d/$m")" = "$name" ]; then
			{ printf '%s\n' "$file"; begin_of "$d/$m" | tail -n +2; } | write_temp && mv -fT -- "$t" "$d/$m" || exit 1
			sync -- "$d"
		fi
		text=$(begin_of "$d/$m") || exit 1
		printf '%s\n' "$text" | first_word
		printf '@%s %s\0' "$(printf '%s\n' "$text" | sed -n '3s/^site \([0-9a-f]\{8\}\).*/\1/p')" "$d/$m"
		exit 0
	fi
	if [ -n "$name" ]; then
		is_mark "$d/$m" && [ "$(read_mark "$d/$m")" = "$name" ] && mv -T -- "$d/$m" "$t" 2>/dev/null || exit 0
		[ "$(read_mark "$t")" = "$name" ] || ln -T -- "$t" "$d/$m"
		rm -f -- "$t"
		exit 0
	fi
	top=$(cd -P -- "$d" && pwd -P) && disk=$(stat -c %d -- "$top") || exit 43
	is_mark "$d/$m" || try_files
	up=$top
	while [ -n "$up" ] && [ "$(stat -c %d -- "$up")" = "$disk" ]; do
		tell "$up/$m"
		up=${up%/*}
	done
	timeout 10 find "$top" -xdev -mindepth 2 -maxdepth 5 -type f -name "$m" -print0 | head -zn 8 | xargs -0r -n 1 sh -c '
		printf "%s %s\0" "$(head -c 127 -- "$1" | head -n 1 | tr -cd A-Za-z0-9:-)" "$1"' sh
	exit 0
}

"do_$0" "$@"
