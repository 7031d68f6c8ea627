#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Debian packages that building, testing and the lab need.
#
#	deps.sh check [model|fuzz|vm|mapping|ocf|systems|web|office|files|clients|shares|deb|rpm|packages]	names what is missing; status 1 if anything is
#	deps.sh install [model|fuzz|vm|mapping|ocf|systems|web|office|files|clients|shares|deb|rpm|packages]	installs it as root, else prints the command that does
#
# With the word model: what make model needs, and nothing else. With fuzz, vm, mapping, ocf: what make fuzz, make
# check-vm, make bench-mapping and make bench-ocf need beyond the rest. With systems: what make check-install
# and make bench-guest need. With deb, rpm, packages: all that make deb, make rpm and make check-packages need.
# With clients: the programs that test the HTTPS API and the examples of jobs.
# With shares: the kernels and the NFS and SMB servers of labs with a NAS.
# With web, office: what make case-web and make case-office need beyond the rest.
#
# Debian has neither GCC 16 nor Node.js 26, so this installs neither. Its own gcc builds the released versions for the tests.
#
# While packages are installed no daemon may start (corosync's would, on the host itself):
# policy-rc.d says so to invoke-rc.d, and is put back as it was, whatever happens.
set -eu

build="gcc libc6-dev make pkg-config python3 libglib2.0-dev libqb-dev libcpg-dev libquorum-dev
	libvotequorum-dev libcmap-dev libcfg-dev libcorosync-common-dev libexpat1-dev libsqlite3-dev
	libarchive-dev libjansson-dev libssl-dev libxml2-dev libdevmapper-dev libiscsi-dev pacemaker-dev libxen-dev bison flex scdoc
	libmicrohttpd-dev libwslay-dev libzstd-dev libpam0g-dev liboath-dev libcurl4-openssl-dev esbuild node-react node-react-dom node-xterm novnc"
tests="libcmocka-dev clang-format-22 clang-tidy-22 flake8 mypy codespell shellcheck binutils openssl openssh-client openssh-server zsh chromium"
lab="corosync python3-pytest python3-pytest-xdist python3-hypothesis nftables iproute2 util-linux procps qemu-system-x86 qemu-utils cpio
	xz-utils zstd pacemaker pacemaker-cli-utils resource-agents libxml2-utils bubblewrap curl qemu-block-extra tgt
	ovmf swtpm busybox-static systemd strace python3-jsonschema python3-websocket"
installing="libosinfo-1.0-dev osinfo-db libcrypt-dev xorriso mtools grub-common grub-pc-bin grub-efi-amd64-bin"
# The other side of answer files and machines. cloud-init itself is only unpacked: it would change this host's boot.
validating="python3-yaml python3-jinja2 python3-jsonpatch python3-configobj python3-netifaces python3-requests virtinst"
all="$build $tests $lab $installing $validating"
model="gcc libc6-dev make python3 spin"
fuzz="clang-22 libclang-rt-22-dev"
vm="mmdebstrap e2fsprogs tgt qemu-block-extra"
mapping="user-mode-linux lvm2 kmod"
# Each release of Debian has only its own installer.
release=$(cut -d . -f 1 /etc/debian_version 2>/dev/null || :)
systems="mmdebstrap bubblewrap e2fsprogs dnsmasq-base debian-installer-$release-netboot-amd64"
systems="$systems virt-v2v nbdkit libnbd-bin linux-image-cloud-amd64"
ocf="libvirt-daemon libvirt-daemon-driver-qemu libvirt-clients"
web="mmdebstrap e2fsprogs postgresql-client"
files="guestfish linux-image-cloud-amd64 e2fsprogs"
# Debian 13 has split two of these.
clients="prometheus fence-agents python3-requests nginx-light ansible-core wrk restic"
[ "$release" = 12 ] || clients="$clients promtool fence-agents-redfish"
shares="user-mode-linux kmod e2fsprogs nfs-kernel-server samba cifs-utils python3-fusepy socat patchelf"
office="mmdebstrap e2fsprogs smbclient libnfs-utils"
deb="$build libosinfo-1.0-dev build-essential debhelper dh-apparmor po-debconf apt-utils"
rpm="$build libosinfo-1.0-dev rpm"
packages="$deb lintian mmdebstrap bubblewrap python3-pytest"

policy=/usr/sbin/policy-rc.d
saved=$policy.before-domus
mark="made by domus packaging/deps.sh"

# One query for all: this runs before each check.
missing() {
	# shellcheck disable=SC2086
	have=" $(dpkg-query -W -f '${db:Status-Status}/${Package} ' $all 2>/dev/null || :)"
	for package in $all; do
		case $have in
		*" installed/$package "*) ;;
		*) printf '%s ' "$package" ;;
		esac
	done
}

put_back() {
	if grep -qs "$mark" "$policy"; then
		rm -f "$policy"
	fi
	if [ -e "$saved" ]; then
		mv -f "$saved" "$policy"
	fi
}

forbid_daemons() {
	put_back # what a killed run may have left
	trap put_back EXIT
	trap 'exit 129' HUP
	trap 'exit 130' INT
	trap 'exit 143' TERM
	if [ -e "$policy" ]; then
		mv "$policy" "$saved"
	fi
	printf '#!/bin/sh\n# %s\nexit 101\n' "$mark" >"$policy"
	chmod 755 "$policy"
}

get() {
	# shellcheck disable=SC2086
	DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends $wanted
}

have_lists() {
	for list in /var/lib/apt/lists/*_Packages*; do
		[ -e "$list" ] && return 0
	done
	return 1
}

install() {
	# Other packages bring these along; Pacemaker's unit would start corosync too.
	new_daemons=
	for daemon in corosync tgt pacemaker logd ssh prometheus nginx nfs-server rpcbind smbd nmbd samba-ad-dc; do
		[ -e "/lib/systemd/system/$daemon.service" ] || new_daemons="$new_daemons $daemon"
	done
	forbid_daemons
	have_lists || apt-get update -q
	# Old lists name files that the mirror has replaced since: once more with new ones.
	get || { apt-get update -q && get; }
	# They must not start at the next boot either, unless they were the host's before.
	for daemon in $new_daemons; do
		systemctl disable -q "$daemon" 2>/dev/null || :
	done
}

command=${1:-}
case ${2:-} in
'') ;;
model) all=$model ;;
fuzz) all=$fuzz ;;
vm) all=$vm ;;
mapping) all=$mapping ;;
ocf) all=$ocf ;;
systems) all=$systems ;;
web) all=$web ;;
office) all=$office ;;
files) all=$files ;;
clients) all=$clients ;;
shares) all=$shares ;;
deb) all=$deb ;;
rpm) all=$rpm ;;
packages) all=$packages ;;
*) command= ;;
esac
if ! command -v dpkg-query >/dev/null; then
	echo "deps.sh: not a Debian system; see that the equivalents of these are there:"
	# shellcheck disable=SC2086
	echo $all
	exit 0
fi
wanted=$(missing)
case $command in
check)
	[ -z "$wanted" ] || { echo "missing: $wanted"; exit 1; }
	;;
install)
	[ -n "$wanted" ] || exit 0
	if [ "$(id -u)" != 0 ]; then
		echo "Debian packages are missing: $wanted" >&2
		echo "Run this, then try again:  sudo $0 install${2:+ $2}" >&2
		exit 1
	fi
	install
	;;
*)
	echo "usage: deps.sh check|install [model|fuzz|vm|mapping|ocf|systems|web|office|files|clients|shares|deb|rpm|packages]" >&2
	exit 2
	;;
esac
