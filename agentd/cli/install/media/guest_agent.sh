#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# From Domus: installs the QEMU guest agent. After a failure cloud-init runs it again at each boot.
again=/var/lib/cloud/scripts/per-boot/domus-guest-agent

has() {
	command -v "$1" >/dev/null
}

fetch() {
	if has apt-get; then
		apt-get -q update
		DEBIAN_FRONTEND=noninteractive apt-get -qy -o DPkg::Lock::Timeout=300 install "$1"
	elif has dnf; then
		dnf -y install "$1"
	elif has yum; then
		yum -y install "$1"
	elif has zypper; then
		zypper --non-interactive install "$1"
	elif has apk; then
		apk add "$1"
	else
		return 1
	fi
}

# Under systemd a udev rule starts the agent when the port appears, which it did before the rule.
start() {
	if has systemctl; then
		systemctl --no-block start qemu-guest-agent
	else
		rc-update add qemu-guest-agent && rc-service qemu-guest-agent start
	fi
}

if has qemu-ga || fetch qemu-guest-agent; then
	rm -f "$again"
	start
else
	echo "domus: cannot install qemu-guest-agent; the next boot tries again" >&2
	[ -e "$again" ] || install -D "$0" "$again"
fi
