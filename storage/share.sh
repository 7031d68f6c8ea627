# shellcheck shell=sh disable=SC2016,SC2034,SC2154 # inner scripts are quoted; dir.sh sets and uses the variables
# SPDX-License-Identifier: Apache-2.0
# What dir.sh does because its directory $d may lie on a file server.

# As stat. An NFS client would answer from its cache, which can be a minute old. Asking about a directory in this
# way also makes the client forget which file each name in it meant.
ask() { stat --cached=never "$@"; }
size_of() { ask -c %s -- "$1"; }

mounted_with() { findmnt -n -T "$d" "$@" >/dev/null; }
on_nfs() { mounted_with -t nfs,nfs4; }

# Sets flags for dd. NFS hands out no delegation for a direct read, and this host may die with one.
choose_flags() { on_nfs && flags=iflag=direct || flags=; }

# stranger can|cannot COMMAND FILE: tries it as an account that is neither a person's nor a QEMU's (LAUNCH_USER).
# Both are false if the try itself fails.
stranger() {
	[ "$(setpriv --reuid 1899999999 --regid 1899999999 --clear-groups sh -c "($2) 2>/dev/null && echo can || echo cannot" "$3")" = "$1" ]
}

# NFS 4.2 makes and finds holes in the name of the caller, not of the account that has opened the file. QEMU has
# become an account of its own by then, and each end of a migration has another. So there the mode of a volume
# lets everybody in, and the directory keeps all but root out.
needs_open_modes() { mounted_with -O vers=4.2; }

# False if other accounts still get in, as by a server's access lists.
close_directory() {
	[ "$(ask -c %u:%a -- "$d/.")" = 0:700 ] || { chown 0 -- "$d/." && chmod 00700 -- "$d"; } || return 1
	stranger cannot 'cd "$0"' "$d"
}

# open_volumes FILE...: one with a second name could be reached by that.
open_volumes() {
	needs_open_modes || return 0
	close_directory && find "$@" -maxdepth 0 -type f -links 1 ! -perm 666 -exec chmod 666 -- {} +
}

unfit() { echo "$*" >&2; exit 49; }

refuse_root() {
	on_nfs || unfit 'cannot be written by root'
	unfit 'is exported with root_squash or all_squash, so Domus cannot keep other accounts out; export it with no_root_squash'
}

end_trial() {
	[ -d "$t" ] || return 0
	rm -f -- "$t/first" "$t/second"
	rmdir -- "$t"
}

# Tries in the new directory $t what volumes need. A file system that was mounted read-only only serves images.
try_files() {
	! mounted_with -O ro || return 0
	trap end_trial EXIT
	said=$(mkdir -m 700 -- "$t" 2>&1) || case $said in
	*'Read-only file system') unfit 'is exported read-only; export it with rw' ;;
	*'Permission denied') refuse_root ;;
	*'not permitted') unfit 'cannot be written; is the share mounted?' ;;
	*) echo "$said" >&2; exit 1 ;;
	esac
	[ -O "$t" ] || ! on_nfs || refuse_root
	dd if=/dev/zero of="$t/first" bs=4096 count=1 conv=fsync status=none || exit 1
	ln -T -- "$t/first" "$t/second" || unfit 'has no hard links, which Domus needs to create volumes safely'
	flock -n "$t/first" true || unfit 'has no locks; start lockd and statd on the server, or mount it with NFS 4'
	chmod 666 -- "$t/first"
	if ! stranger cannot ': <"$0"' "$t/first"; then
		! mounted_with -t cifs,smb3 || unfit 'lets every account read new files; mount it with file_mode=0600,dir_mode=0700'
		unfit 'lets every account read new files; turn off its access lists and all_squash'
	fi
	! needs_open_modes || stranger can ': >>/proc/self/fd/3' sh 3<"$t/first" ||
		unfit 'ignores the modes of files, so guests could not write; turn off its access lists, or mount it with vers=4.1'
	end_trial
}

# A client that holds a delegation of the directory answers even ask from its cache, but not the question of space.
ask_server() { ask -- "$d/." && stat -f -- "$d/."; }
is_stale() { case $(ask_server 2>&1) in *'Stale file handle') ;; *) false ;; esac; }

# Sets point, source and options of the NFS mount that holds $d, without asking its server. The port of
# NFS 3's mountd is left out: it changes when the server reboots.
find_mount() {
	inside=$(realpath -m -- "$d") point=$inside
	until source=$(findmnt -n -C -t nfs,nfs4 -o SOURCE -M "$point"); do
		point=${point%/*}
		[ -n "$point" ] || return 1
	done
	inside=${inside#"$point"} options=$(findmnt -n -C -o OPTIONS -M "$point" | sed 's/,mountport=[0-9]*//')
	[ "$(findmnt -n -C -R -M "$point" | wc -l)" = 1 ]
}

# A server that exports the share anew may give it other file handles, and only a new mount learns them. The old
# mount goes once the new one shows the pool. Pools may share a mount, so they take turns.
mount_anew() (
	trial=/run/domus-mount
	mkdir -p $trial && exec 9>$trial.lock && flock 9 || exit 1
	is_stale || exit 0
	umount -c -l $trial 2>/dev/null
	find_mount && mount -t nfs -o "$options,retry=0" -- "$source" $trial || exit 1
	trap 'umount -c -l $trial' EXIT
	[ -f "$trial$inside/@POOL_MARK@" ] && umount -c -l -- "$point" && mount --bind -- $trial "$point"
)

# QEMU only asks whether a file has locks, and some servers of NFS 3 deny that. They still refuse a write lock.
is_locked() {
	flock -n -E 53 "$1" true
	[ $? = 53 ]
}

# Sets img, the name by which qemu-img opens $1: without locks, if the server may keep those of a lost node.
name_image() {
	img=$1
	is stale-locks && [ -f "$1" ] || return 0
	img='json:{"file.locking":"off","file.filename":"'$(printf %s "$1" | sed 's/["\\]/\\&/g')'"}'
}

# Before qemu-img changes a file in place. One that a dead agent has left at work may hold no lock on that file.
take_turn() {
	turn=/run/domus-unlocked.lock
	if is stale-locks; then mode=-x; elif [ -e $turn ]; then mode=-s; else return 0; fi
	umask 077
	exec 9>>$turn && flock $mode 9 || exit 1
}

# Setting a time is the least that a server cannot do while it takes no writes. It also recalls other clients' delegations.
try_write() { touch -c -h -a -- "$@"; }
