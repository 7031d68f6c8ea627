# shellcheck shell=sh disable=SC2154 # the caller sets the variables
# SPDX-License-Identifier: Apache-2.0
# What several backends do with an image of theirs. $f is its path, $e its format, and $object what tool_file.h
# says. If $img is set, qemu-img gets that name.

# drop: the snapshot $name of a qcow2 goes, or was gone. They are called "s-NAME", since a bare number would be
# taken for qemu-img's own.
drop() {
	said=$(qemu-img snapshot -q -d "s-$name" -- "${img:-$f}" 2>&1) && return
	case $said in *'not found'*|*'does not exist'*) ;; *) echo "$said" >&2; exit 1 ;; esac
}

# write_out FILE COMMAND...: the command fills the file, and all the while that is written to the disk; what is
# left is for a sync after it. So the disk has work from the first moment on, and gets long pieces of it: around
# the host's cache a copy took half as long again. The kernel tells only one of these syncs that something could
# not be written, so none may fail.
write_out() {
	out=$1; shift
	"$@" &
	while kill -0 $! 2>/dev/null; do
		sync -d -- "$out" || { kill $!; wait $!; return 1; }
		sleep 0.05
	done
	wait $!
}

# Makes the image $file, whole or not at all. Its name says how it is packed, and, unless $format is given, its
# format. 40: it is there already. Until it is whole it is called otherwise, and with $salt, which is this
# call's alone. Another one that makes the same fails, and one of an agent that has died: it loses its file.
export_image() {
	case $file in *.raw | *.qcow2)
		[ ! -e "${file%/*}/.domus-pool" ] || { echo "${file%/*} is a pool's directory; such a file would be a volume there" >&2; exit 1; } ;;
	esac
	[ ! -e "$file" ] || { echo "$file: already exists" >&2; exit 40; }
	rm -f -- "$file.domus-part."*
	t=$file.domus-part.$salt
	umask 077
	trap 'rm -f -- "$t" "$t.packed"' EXIT
	name=$(printf %s "${file##*/}" | tr '[:upper:]' '[:lower:]')
	case $name in *.gz) pack=gzip ;; *.xz) pack='xz -T0' ;; *.zst) pack='zstd -q' ;; *) pack= ;; esac
	[ -z "$pack" ] || name=${name%.*}
	[ -n "$format" ] || case $name in
	*.qcow2) format=qcow2 ;; *.vmdk) format=vmdk ;; *.vdi) format=vdi ;; *.vhdx) format=vhdx ;; *.vhd) format=vpc ;;
	*.ova | *.ovf | *.xva | *.vma | *.box | *.zip | *.7z | *.rar | *.tar | *.tgz | *.txz | *.bz2 | *.lz4 | *.lzo | *.lzma | \
	*.gz | *.xz | *.zst | *.gzip | *.zstd | *.qcow | *.qcow3 | *.qed | *.vpc)
		echo "Domus writes no .${name##*.}: end the name in .qcow2, .vmdk, .vhd, .vhdx, .vdi or .raw" >&2; exit 1 ;;
	*) format=raw ;;
	esac
	: >"$t" && write_out "$t" qemu-img convert -p ${object:+--object "$object"} -f "$e" -O "$format" -- "${img:-$f}" "$t" || exit 1
	if [ -n "$pack" ]; then $pack -c <"$t" >"$t.packed" && mv -fT -- "$t.packed" "$t" || exit 1; fi
	sync -- "$t" && ln -T -- "$t" "$file" || exit 1
}

# What a killed export could not take away itself.
unexport_image() {
	rm -f -- "$file.domus-part.$salt" "$file.domus-part.$salt.packed"
}
