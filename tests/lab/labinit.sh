#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The first process of a user-mode Linux in a lab: labinit.sh NAME BUILD ADDRESS PORT MODULES. Its root is this machine's.
set -eu
name=$1 build=$2 address=$3 port=$4 modules=$5
PATH=/usr/sbin:/usr/bin
export PATH

mount -t proc lab /proc
trap 'echo o >/proc/sysrq-trigger; sleep 60' EXIT
mount -t tmpfs -o mode=755 lab /run
mkdir /run/lib /run/lock
ln -s "$modules" /run/lib/modules
modprobe -d /run overlay

# hostfs forgets a file when it is closed, and would read each program anew. An overlay remembers, and keeps changes here.
for directory in /usr /etc "$build/bin"; do
	layers=/run/layers/${directory##*/}
	mkdir -p "$layers/upper" "$layers/work"
	mount -t overlay -o "lowerdir=$directory,upperdir=$layers/upper,workdir=$layers/work" lab "$directory"
done
mkdir -p /usr/lib/modules
ln -s "$modules"/* /usr/lib/modules/
modprobe -a unix_diag bridge tun loop fuse

mount -t sysfs lab /sys
mount -t cgroup2 lab /sys/fs/cgroup
mkdir -p /dev/shm /dev/pts
mount -t tmpfs lab /dev/shm
mount -t devpts lab /dev/pts
ln -s /proc/self/fd /dev/fd
ln -s /proc/self/fd/0 /dev/stdin
echo "$name" >/proc/sys/kernel/hostname
echo "127.0.0.1 localhost $name" >/etc/hosts
ip -batch - <<EOF
link set lo up
link set vec0 name uplink
link set vec1 name lab
addr add $address/30 dev lab
link set lab up
EOF
/usr/bin/python3 -BS "${0%.sh}.py" "$address" "$port"
