/* SPDX-License-Identifier: Apache-2.0
 * Pieces of shell scripts that several backends run on an image of theirs: $f is its path, $e its format, $object what tool_file.h says. Private
 * to storage/. */
#ifndef DOMUS_STORAGE_IMAGE_SCRIPTS_H
#define DOMUS_STORAGE_IMAGE_SCRIPTS_H

/* drop: the snapshot $name of a qcow2 goes, or was gone. They are called "s-NAME", since a bare number would be taken for qemu-img's own. */
#define SCRIPT_DROP \
	"drop() {\n" \
	"	said=$(qemu-img snapshot -q -d \"s-$name\" -- \"$f\" 2>&1) && return\n" \
	"	case $said in *'not found'*|*'does not exist'*) ;; *) echo \"$said\" >&2; exit 1 ;; esac\n" \
	"}\n"

/*
 * write_out FILE COMMAND...: the command fills the file, and all the while that is written to the disk; what is left is for a sync after it. So the
 * disk has work from the first moment on, and gets long pieces of it: around the host's cache a copy took half as long again. The kernel tells only
 * one of these syncs that something could not be written, so none may fail.
 */
#define SCRIPT_WRITE_OUT \
	"write_out() {\n" \
	"	out=$1; shift\n" \
	"	\"$@\" &\n" \
	"	while kill -0 $! 2>/dev/null; do\n" \
	"		sync -d -- \"$out\" || { kill $!; wait $!; return 1; }\n" \
	"		sleep 0.05\n" \
	"	done\n" \
	"	wait $!\n" \
	"}\n"

/*
 * Makes the image $file, whole or not at all. Its name says how it is packed, and, unless $format is given, its format. 40: it is there already. Until it is
 * whole it is called otherwise, and with $salt, which is this call's alone. Another one that makes the same fails, and one of an agent that has died: it
 * loses its file.
 */
#define SCRIPT_EXPORT SCRIPT_WRITE_OUT \
	"case $file in *.raw | *.qcow2)\n" \
	"	[ ! -e \"${file%/*}/.domus-pool\" ] || { echo \"${file%/*} is a pool's folder: such a file would be a volume there\" >&2; exit 1; } ;;\n" \
	"esac\n" \
	"[ ! -e \"$file\" ] || { echo \"$file: already exists\" >&2; exit 40; }\n" \
	"rm -f -- \"$file.domus-part.\"*\n" \
	"t=$file.domus-part.$salt\n" \
	"umask 077\n" \
	"trap 'rm -f -- \"$t\" \"$t.packed\"' EXIT\n" \
	"name=$(printf %s \"${file##*/}\" | tr A-Z a-z)\n" \
	"case $name in *.gz) pack=gzip ;; *.xz) pack='xz -T0' ;; *.zst) pack='zstd -q' ;; *) pack= ;; esac\n" \
	"[ -z \"$pack\" ] || name=${name%.*}\n" \
	"[ -n \"$format\" ] || case $name in\n" \
	"*.qcow2) format=qcow2 ;; *.vmdk) format=vmdk ;; *.vdi) format=vdi ;; *.vhdx) format=vhdx ;; *.vhd) format=vpc ;;\n" \
	"*.ova | *.ovf | *.xva | *.vma | *.box | *.zip | *.7z | *.rar | *.tar | *.tgz | *.txz | *.bz2 | *.lz4 | *.lzo | *.lzma | \\\n" \
	"*.gz | *.xz | *.zst | *.gzip | *.zstd | *.qcow | *.qcow3 | *.qed | *.vpc)\n" \
	"	echo \"Domus writes no .${name##*.}: end the name in .qcow2, .vmdk, .vhd, .vhdx, .vdi or .raw\" >&2; exit 1 ;;\n" \
	"*) format=raw ;;\n" \
	"esac\n" \
	": >\"$t\" && write_out \"$t\" qemu-img convert -p ${object:+--object \"$object\"} -f \"$e\" -O \"$format\" -- \"$f\" \"$t\" || exit 1\n" \
	"if [ -n \"$pack\" ]; then $pack -c <\"$t\" >\"$t.packed\" && mv -fT -- \"$t.packed\" \"$t\" || exit 1; fi\n" \
	"sync -- \"$t\" && ln -T -- \"$t\" \"$file\" || exit 1\n"

/* What a killed export could not take away itself. */
#define SCRIPT_UNEXPORT "rm -f -- \"$file.domus-part.$salt\" \"$file.domus-part.$salt.packed\"\n"

#endif
