#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The work on the data of a logical volume. $0 names the step, and $1 is the device.

. storage/image/tools.sh

do_snapshot() {
	f=$1 name=$2
	drop; exec qemu-img snapshot -q -c "s-$name" -- "$f"
}

do_drop() {
	f=$1 name=$2
	drop
}

do_revert() {
	exec qemu-img snapshot -q -a "s-$2" -- "$1"
}

do_size() {
	exec od -An -tu8 --endian=big -j24 -N8 -- "$1"
}

do_export() {
	f=$1 e=$2 file=$3 format=$4 salt=$5
	export_image
}

do_unexport() {
	f=$1 e=$2 file=$3 format=$4 salt=$5
	unexport_image
}

"do_$0" "$@"
