#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# shellcheck disable=SC2016,SC2086 # inner scripts are quoted; variables hold lists of options
# The steps of reading an image that may be hostile. $0 names the step.
#
# A copy to a device goes around the host's cache. qemu-img check says 3 of space that is lost in the file, and
# 63 of kinds that it cannot check. $1 the image, $2 where to, $3 qemu-img's description of the image, $4 the
# format of the copy, who unpacks it, or a file with passwords, $5 what qemu-img has to know of a device.

. storage/image/tools.sh

# box IN OUT COMMAND: in there IN is /in/image and OUT, unless it is "", /out/image. Root's rights over files
# are kept, since the image may be anybody's, and there are no other files. It has no network, unless $alone is
# empty; $more: other options.
#
# A file server (NFS, FUSE) goes by the user and ignores those rights. If it refuses nobody, the command keeps
# the uid 0, and nothing else of root. A command with a network never does: local daemons trust that uid.
drop='--regid 65534 --clear-groups --inh-caps=-all,+dac_override --ambient-caps=-all,+dac_override --bounding-set=-all,+dac_override'
box() {
	in=$1 out=$2 user=65534; shift 2
	[ -z "${alone-yes}" ] || setpriv --reuid $user $drop sh -c 'true <"$0" && { [ -z "$1" ] || [ -b "$1" ] || true >>"$1"; }' \
		"$in" "$out" 2>/dev/null || user=0
	bwrap ${alone---unshare-net} ${more-} --unshare-pid --unshare-ipc --unshare-uts --unshare-cgroup --die-with-parent --new-session \
		--ro-bind /usr /usr --symlink usr/lib /lib --symlink usr/lib64 /lib64 --symlink usr/bin /bin --dev /dev \
		--ro-bind "$in" /in/image ${out:+--dev-bind "$out" /out/image} --chdir / --clearenv --setenv LANG C --setenv PATH /usr/bin \
		--cap-drop ALL --cap-add CAP_DAC_OVERRIDE --cap-add CAP_SETUID --cap-add CAP_SETGID --cap-add CAP_SETPCAP \
		--seccomp 4 4</proc/self/fd/3 -- \
		/usr/bin/prlimit --as=4294967296 --nofile=256 --core=0 --fsize="${limit:-unlimited}" \
		/usr/bin/setpriv --reuid $user $drop --no-new-privs -- "$@" 3<&-
}

# $1 may become as large as there is room, but for a little.
set_limit() {
	limit=$(stat -f -c '%S %a' -- "$1" | { read -r s a; echo $((s * a - s * a / 20)); })
}

# What it needs to find and to trust a server is there too. It may send us elsewhere, but not to other protocols
# than the web's.
do_fetch() {
	umask 077; : >"$2" || exit 1
	set_limit "$2"
	alone='' more=''
	for x in resolv.conf hosts nsswitch.conf ssl; do more="$more --ro-bind-try /etc/$x /etc/$x"; done
	box "${4:-/dev/null}" '' /usr/bin/curl -q --netrc-optional --netrc-file /in/image -g -f -L -# --proto =http,https --proto-redir =http,https --max-redirs 8 \
		--connect-timeout 30 --speed-limit 1024 --speed-time 120 --url "$1" >"$2"
}

do_head() {
	[ -f "$1" ] || { echo 'it is not there, or no plain file' >&2; exit 1; }
	stat -c %s -- "$1" && head -c 4096 -- "$1" && tail -c 512 -- "$1"
}

do_sum() {
	sha256sum <"$1"
}

do_unpack() {
	umask 077; : >"$2" || exit 1
	set_limit "$2"
	box "$1" "$2" /bin/sh -c "$4 -dc </in/image >/out/image"
}

do_list() {
	box "$1" '' /usr/bin/tar -tvRf /in/image
}

do_info() {
	box "$1" '' /usr/bin/qemu-img info --output=json "$3" && printf '\0' || exit 1
	box "$1" '' /usr/bin/qemu-img check -q "$3" >/dev/null 2>&1
	case $? in 0|3|63) box "$1" '' /usr/bin/qemu-img measure --output=json -O qcow2 "$3" ;; esac
	printf '\0'
	stat -f -c '%S %a' -- "${2%/*}"
}

do_chain() {
	for format in raw qcow2; do
		box "$1" '' /usr/bin/qemu-img measure --output=json -O $format "$3" && printf '\0' || exit 1
	done
	stat -f -c '%S %a' -- "${2%/*}"
}

do_copy() {
	umask 077
	copy() { box "$1" "$2" /usr/bin/qemu-img convert -p $5 -O "$4" "$3" /out/image; }
	if [ -n "$5" ]; then copy "$1" "$2" "$3" "$4" "$5 -t none -W -m 8"
	else : >"$2" && write_out "$2" copy "$@"; fi && sync -- "$2"
}

"do_$0" "$@"
