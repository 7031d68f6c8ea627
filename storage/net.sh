#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The work on disks of NBD and iSCSI servers. $0 names the step.

. storage/image/tools.sh

# Both print "SIZE NAME" for each disk, and the word "end", which proves that nothing was cut off. $1: portal,
# $2: port, $3: a disk's name, $4: the object with the secret, if there is one.
do_list_nbd() {
	said=$(qemu-nbd --list -b "$1" -p "$2" ${4:+--object "$4" --tls-creds @TOOL_OBJECT@}) || exit 1
	printf '%s\n' "$said" | sed -n "
		/^ export: '/{s/^ export: '\(.*\)'\$/\1/;h}
		/^  size: /{s/^  size: *//;G;s/\n/ /p}" && echo end
}

# QEMU can ask for one LUN at a time only: until so many in a row are not there. Its number is the last one in a
# disk's name.
do_list_iscsi() {
	n=0 gap=0
	while [ $gap -lt 16 ]; do
		gap=$((gap + 1))
		if said=$(qemu-img info -f raw --output=json ${4:+--object "$4"} -- "${3%[0-9]*}$n${3##*[0-9]}" 2>&1); then
			size=$(printf '%s\n' "$said" | sed -n 's/^ *"virtual-size": \([0-9]*\).*/\1/p')
			[ "${size:-0}" -eq 0 ] || { echo "$size lun$n"; gap=0; }
		else
			case $said in *LOGICAL_UNIT_NOT_SUPPORTED*) ;; *) printf '%s\n' "$said" >&2; exit 1 ;; esac
		fi
		n=$((n + 1))
	done
	echo end
}

do_export() {
	f=$1 e=raw file=$2 format=$3 object=$4 salt=$5
	export_image
}

do_unexport() {
	f=$1 e=raw file=$2 format=$3 object=$4 salt=$5
	unexport_image
}

"do_$0" "$@"
