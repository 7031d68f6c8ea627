/* SPDX-License-Identifier: Apache-2.0
 * What is run in the folder of a `dir` pool: a volume is NAME.raw or NAME.qcow2.
 *
 * A volume appears under its name whole, durable and never over another: link does not replace. If the node dies before
 * that, a hidden file is left, which a creation on a later day removes. Every script can find its work half done.
 *
 * Snapshots of a qcow2 are in it; of a raw one each is a file VOLUME@NAME.raw, which shares its blocks where the file system can do that. */
#include "dir_scripts.h"

#include "storage/image/image_scripts.h"

#define HEAD \
	"[ -d \"$1\" ] || exit 43\n" \
	"d=$1 v=$2 size=$3 t=$1/$4 format=$5 name=$6 from=$7 at=$8 how=\" $9 \" file=${10} object=${11} kind=${12} fromkind=${13} salt=$4\n" \
	"is() { case $how in *\" $1 \"*) ;; *) false ;; esac; }\n"

#define IS_USED "is_used() { for f in \"$d/" POOL_MARK_ACCEPT "\" \"$d/" DIR_MARK "\" \"$d\"/*.raw \"$d\"/*.qcow2; do [ ! -f \"$f\" ] || return 0; done; return 1; }\n"

/* A share may have been unmounted since the agent last looked. A volume must not be made in the mount point, nor be taken for gone. */
#define MOUNTED IS_USED "! is marked || is_used || exit 48\n"

/* Sets f, the file of volume $1, and e, its format: $2, or whatever is there. A file of its name with the other ending is another's. */
#define FIND \
	"seek() {\n" \
	"	for e in ${2:-raw qcow2}; do\n" \
	"		f=$d/$1.$e\n" \
	"		[ ! -L \"$f\" ] || exit 42\n" \
	"		[ -e \"$f\" ] || continue\n" \
	"		[ -f \"$f\" ] && return || exit 42\n" \
	"	done\n" \
	"	return 1\n" \
	"}\n" \
	"find_it() { seek \"$1\" \"$2\" || exit 41; }\n"

/* The name $1 is free. */
#define FREE \
	"is_free() {\n" \
	"	for x in raw qcow2; do\n" \
	"		[ ! -e \"$d/$1.$x\" ] && [ ! -L \"$d/$1.$x\" ] || return 1\n" \
	"	done\n" \
	"}\n"

/* Eight bytes of $1's header, a qcow2's: from 8 on where the name of its base stands, or 0; from 24 on its size. */
#define NUMBER "number() { od -An -tu8 --endian=big -j\"$2\" -N8 -- \"$1\" | tr -d ' '; }\n"

/*
 * Makes the file t of $1, whose format is $2: of the same blocks where the file system can do that, and neither snapshots nor the need for a base would
 * come along; $3 is qemu-img's option for one of them. Holes stay holes.
 */
#define COPY NUMBER SCRIPT_WRITE_OUT \
	"is_plain() { [ \"$2\" = raw ] || { [ -z \"$(qemu-img snapshot -l -- \"$1\")\" ] && [ \"$(number \"$1\" 8)\" = 0 ]; }; }\n" \
	"copy() {\n" \
	"	[ \"$2$3\" = \"$format\" ] && is_plain \"$1\" \"$2\" && cp --reflink=always -- \"$1\" \"$t\" 2>/dev/null && return\n" \
	"	: >\"$t\" && write_out \"$t\" qemu-img convert -p ${object:+--object \"$object\"} -f \"$2\" -O \"$format\" $3 -- \"$1\" \"$t\"\n" \
	"}\n"

/*
 * A script of an agent that has died goes on, and may come to its end when the volume is in use again: nothing of what it makes is to appear then. So it
 * loses its file.
 */
#define ALONE \
	"for x in \"$d/.$v\".????????????????.domus-new; do\n" \
	"	[ \"$x\" = \"$t\" ] || rm -f -- \"$x\"\n" \
	"done\n"

#define TEMP \
	"umask 077\n" \
	"trap 'rm -f -- \"$t\" \"$t\".*' EXIT\n" ALONE

/* A copy is as large as it is to be: by now there may be more, or less. */
#define FIT \
	"fit() {\n" \
	"	[ \"$format\" = raw ] && now=$(stat -c %s -- \"$t\") || now=$(number \"$t\" 24)\n" \
	"	[ \"$now\" -ge \"$size\" ] || exit 46\n" \
	"	[ \"$now\" -eq \"$size\" ] || qemu-img resize -q --shrink -f \"$format\" -- \"$t\" \"$size\" || exit 1\n" \
	"}\n"

static const char create[] = HEAD FIND FREE COPY FIT TEMP MOUNTED
	"is_free \"$v\" || exit 40\n"
	"find \"$d\" -maxdepth 1 -type f -name '.*.domus-new*' ! -name '.*@*' -mmin +1440 -delete\n"
	"is sparse && space=off || space=falloc\n"
	"if [ -n \"$file\" ]; then copy \"$file\" \"$at\" && fit || exit 1\n"
	"elif [ -z \"$from\" ]; then\n"
	"	[ -e \"$t\" ] || qemu-img create -q -f \"$format\" -o preallocation=$space -- \"$t\" \"$size\" || exit 1\n"
	"else\n"
	"	find_it \"$from\" \"$fromkind\"\n"
	"	if is thin; then\n"
	"		qemu-img create -q -f qcow2 -F \"$e\" -b \"${f##*/}\" -- \"$t\" || exit 1\n"
	"	elif [ -z \"$at\" ]; then copy \"$f\" \"$e\" || exit 1\n"
	"	elif [ \"$e\" = raw ]; then\n"
	"		[ -f \"$d/$from@$at.raw\" ] || exit 45\n"
	"		copy \"$d/$from@$at.raw\" raw || exit 1\n"
	"	else\n"
	"		copy \"$f\" qcow2 \"-l snapshot.name=s-$at\" || exit 1\n"
	"	fi\n"
	"	is thin || fit\n"
	"fi\n"
	"sync -- \"$t\" || exit 1\n"
	"ln -T -- \"$t\" \"$d/$v.$format\" || { [ -e \"$d/$v.$format\" ] && exit 40; exit 1; }\n"
	"rm -f -- \"$t\"\n"
	"sync -- \"$d\"\n";

const char dir_clean_script[] = HEAD "rm -f -- \"$t\" \"$t\".*\n" SCRIPT_UNEXPORT;

/* The volume's own file goes last, since by it the rest is found again. */
static const char removal[] = HEAD MOUNTED FIND ALONE
	"! is remains || exit 41\n"
	"find_it \"$v\" \"$kind\"\n"
	"for x in \"$d/$v@\"*.raw \"$f\"; do\n"
	"	[ -f \"$x\" ] || continue\n"
	"	! is zero || shred -v -n 0 -z -- \"$x\" || exit 1\n"
	"	rm -f -- \"$x\" || exit 1\n"
	"done\n"
	"sync -- \"$d\"\n";

/*
 * A qcow2 that is in use is its hypervisor's alone. What a raw one gets is taken at once, unless it is sparse; if there is not enough,
 * its end is where it was.
 */
static const char resize[] = HEAD FIND NUMBER
	"find_it \"$v\" \"$kind\"\n"
	"if [ \"$e\" = qcow2 ]; then\n"
	"	! is in-use || exit 0\n"
	"	is sparse && space=off || space=falloc\n"
	"	now=$(number \"$f\" 24)\n"
	"	[ \"$now\" -le \"$size\" ] || exit 44\n"
	"	[ \"$now\" -eq \"$size\" ] || qemu-img resize -q -f qcow2 --preallocation=$space -- \"$f\" \"$size\" || exit 1\n"
	"else\n"
	"	now=$(stat -c %s -- \"$f\") || exit 1\n"
	"	[ \"$now\" -le \"$size\" ] || exit 44\n"
	"	[ \"$now\" -lt \"$size\" ] || exit 0\n"
	"	if is sparse; then truncate -s \"$size\" -- \"$f\"\n"
	"	else fallocate -x -o \"$now\" -l $((size - now)) -- \"$f\"\n"
	"	fi || { truncate -s \"$now\" -- \"$f\"; exit 1; }\n"
	"fi\n"
	"sync -- \"$f\"\n";

/* Its snapshots first; for a moment the volume has both names, and is one file. */
static const char renaming[] = HEAD MOUNTED FIND FREE
	"seek \"$v\" \"$kind\" || { seek \"$name\" \"$kind\" && exit 0 || exit 41; }\n"
	"n=$d/$name.$e\n"
	"[ \"$f\" -ef \"$n\" ] || is_free \"$name\" || exit 40\n"
	"for x in \"$d/$v@\"*.raw; do\n"
	"	[ ! -f \"$x\" ] || mv -fT -- \"$x\" \"$d/$name@${x##*@}\" || exit 1\n"
	"done\n"
	"[ \"$f\" -ef \"$n\" ] || ln -T -- \"$f\" \"$n\" || exit 1\n"
	"sync -- \"$d\" && rm -f -- \"$f\" && sync -- \"$d\"\n";

/* p: where a hypervisor copies volume v to. */
#define PLACE "p=$d/.$v@$name.domus-new\n"

/*
 * A hypervisor gets the error of its copy while its guest writes, and stops that: so the place has all its space from the start, even if the
 * volume is sparse.
 */
static const char snapshot[] = HEAD FIND COPY SCRIPT_DROP TEMP PLACE
	"find_it \"$v\" \"$kind\"\n"
	"format=$e\n"
	"if [ \"$e\" = raw ]; then\n"
	"	rm -f -- \"$p\" || exit 1\n"
	"	if is in-use; then\n"
	"		rm -f -- \"$d/$v@$name.raw\" && fallocate -x -l \"$(stat -c %s -- \"$f\")\" -- \"$t\" && mv -fT -- \"$t\" \"$p\" || exit 1\n"
	"		printf %s \"$p\"\n"
	"		exit 0\n"
	"	fi\n"
	"	copy \"$f\" raw && sync -- \"$t\" && mv -fT -- \"$t\" \"$d/$v@$name.raw\" && sync -- \"$d\" || exit 1\n"
	"else\n"
	"	! is in-use || exit 0\n"
	"	drop\n"
	"	qemu-img snapshot -q -c \"s-$name\" -- \"$f\" && sync -- \"$f\" || exit 1\n"
	"fi\n";

static const char snapshot_copied[] = HEAD FIND PLACE
	"find_it \"$v\" \"$kind\"\n"
	"[ \"$e\" = raw ] && [ ! -f \"$d/$v@$name.raw\" ] || exit 0\n"
	"[ -f \"$p\" ] || exit 45\n"
	"sync -- \"$p\" && mv -fT -- \"$p\" \"$d/$v@$name.raw\" && sync -- \"$d\" || exit 1\n";

static const char snapshot_remove[] = HEAD FIND SCRIPT_DROP PLACE
	"find_it \"$v\" \"$kind\"\n"
	"if [ \"$e\" = raw ]; then rm -f -- \"$d/$v@$name.raw\" \"$p\" && sync -- \"$d\" || exit 1\n"
	"elif ! is in-use; then drop; sync -- \"$f\"\n"
	"fi\n";

static const char revert[] = HEAD FIND COPY TEMP
	"find_it \"$v\" \"$kind\"\n"
	"format=$e\n"
	"if [ \"$e\" = raw ]; then\n"
	"	[ -f \"$d/$v@$name.raw\" ] || exit 45\n"
	"	copy \"$d/$v@$name.raw\" raw && sync -- \"$t\" && mv -fT -- \"$t\" \"$f\" && sync -- \"$d\" || exit 1\n"
	"else\n"
	"	qemu-img snapshot -q -a \"s-$name\" -- \"$f\" && sync -- \"$f\" || exit 1\n"
	"fi\n";

static const char export_it[] = HEAD FIND "find_it \"$v\" \"$kind\"\n" SCRIPT_EXPORT;

/*
 * "SIZE BLOCKS BASE/FILE", each with a zero byte behind it, since a name can hold a newline; the last word proves that nothing was cut
 * off. The header of a qcow2 says in 24 bytes from the eighth on where the name of its base stands, how long that is (1023 at
 * most, whatever it says), and the size.
 */
static const char list[] = HEAD
	"find \"$d\" -maxdepth 1 -type f -name '*.raw' -printf '%s %b /%f\\0' &&\n"
	"find \"$d\" -maxdepth 1 -type f -name '*.qcow2' -exec sh -c '\n"
	"	for f; do\n"
	"		set -- $(od -An -w24 -tu8 --endian=big -j8 -N24 -- \"$f\") 0 0 0\n"
	"		base=; [ \"$1\" = 0 ] || base=$(tail -c +$(($1 + 1)) -- \"$f\" | head -c $(($2 >> 32)) | head -c 1024 | tr -d \"\\0\")\n"
	"		printf \"%s %s %s/%s\\0\" \"$3\" \"$(stat -c %b -- \"$f\")\" \"$base\" \"${f##*/}\"\n"
	"	done' sh {} + && printf end\n";

/* Prints the format, which says how the file is called. */
static const char map[] = HEAD FIND "find_it \"$v\" \"$kind\"; printf %s \"$e\"\n";

static const char space[] = HEAD "stat -f -c '%S %b %a' -- \"$d\"\n";

/* Files take what there is: a guest goes on when it is worth it. */
static const char room[] = HEAD
	"free=$(stat -f -c '%S*%a' -- \"$d\") && [ $(($free)) -ge 16777216 ] || { echo 'No space left on device' >&2; exit 1; }\n";

/*
 * "IDENTITY PATH" of each mark, with a zero byte behind it. $file: what a folder without a mark, or with the mark $name, gets. Several nodes may do that at
 * the same time: link does not replace, and a replacement is the same from all. Without $file, and with $name, that mark goes; a newer one that has come
 * meanwhile is put back. With $file the answer is "IDENTITY@SITE PATH": the first node to mark a folder draws its site.
 *
 * Without either the marks of the folders above and below come too, as far as they are on the same file system: what is mounted there is
 * another disk, and its server may not answer. Links are not followed down, and the search ends after a while.
 */
static const char identify[] = HEAD
	"m=" DIR_MARK "\n"
	"is_mark() { [ -f \"$1\" ] && [ ! -L \"$1\" ]; }\n"
	"read_mark() { head -c 127 -- \"$1\" | head -n 1 | tr -cd 'A-Za-z0-9:-'; }\n"
	"tell() { ! is_mark \"$1\" || { read_mark \"$1\"; printf ' %s\\0' \"$1\"; }; }\n"
	"accept=$d/" POOL_MARK_ACCEPT "\n"
	IS_USED
	"if [ -n \"$file\" ]; then\n"
	"	umask 022\n"
	"	trap 'rm -f -- \"$t\"' EXIT\n"
	"	if ! is_mark \"$d/$m\"; then\n"
	"		[ \"$name\" != '" STORAGE_IF_USED "' ] || is_used || exit 47\n"
	"		printf '%s\\n' \"$file\" 'This folder is a pool of a Domus cluster: see domus-storage(7) before you remove this file.' \\\n"
	"			\"site $(cat /proc/sys/kernel/random/uuid)\" >\"$t\" && sync -- \"$t\" || exit 1\n"
	"		ln -T -- \"$t\" \"$d/$m\" 2>/dev/null || is_mark \"$d/$m\" || exit 42\n"
	"		rm -f -- \"$accept\"\n"
	"		sync -- \"$d\"\n"
	"	elif [ -n \"$name\" ] && [ \"$(read_mark \"$d/$m\")\" = \"$name\" ]; then\n"
	"		{ printf '%s\\n' \"$file\"; head -c 512 -- \"$d/$m\" | tail -n +2; } >\"$t\" && sync -- \"$t\" && mv -fT -- \"$t\" \"$d/$m\" || exit 1\n"
	"		sync -- \"$d\"\n"
	"	fi\n"
	"	text=$(head -c 512 -- \"$d/$m\") || exit 1\n"
	"	printf '%s\\n' \"$text\" | read_mark -\n"
	"	printf '@%s %s\\0' \"$(printf '%s\\n' \"$text\" | sed -n '3s/^site \\([0-9a-f]\\{8\\}\\).*/\\1/p')\" \"$d/$m\"\n"
	"	exit 0\n"
	"fi\n"
	"if [ -n \"$name\" ]; then\n"
	"	is_mark \"$d/$m\" && [ \"$(read_mark \"$d/$m\")\" = \"$name\" ] && mv -T -- \"$d/$m\" \"$t\" 2>/dev/null || exit 0\n"
	"	[ \"$(read_mark \"$t\")\" = \"$name\" ] || ln -T -- \"$t\" \"$d/$m\"\n"
	"	rm -f -- \"$t\"\n"
	"	exit 0\n"
	"fi\n"
	"top=$(cd -P -- \"$d\" && pwd -P) && disk=$(stat -c %d -- \"$top\") || exit 43\n"
	"up=$top\n"
	"while [ -n \"$up\" ] && [ \"$(stat -c %d -- \"$up\")\" = \"$disk\" ]; do\n"
	"	tell \"$up/$m\"\n"
	"	up=${up%/*}\n"
	"done\n"
	"timeout 10 find \"$top\" -xdev -mindepth 2 -maxdepth 5 -type f -name \"$m\" -print0 | head -zn 8 | xargs -0r -n 1 sh -c '\n"
	"	printf \"%s %s\\0\" \"$(head -c 127 -- \"$1\" | head -n 1 | tr -cd A-Za-z0-9:-)\" \"$1\"' sh\n"
	"exit 0\n";

const char *const dir_scripts[STORAGE_OP_MAX] = {
	[STORAGE_CREATE] = create,
	[STORAGE_REMOVE] = removal,
	[STORAGE_LIST] = list,
	[STORAGE_MAP] = map,
	[STORAGE_RESIZE] = resize,
	[STORAGE_RENAME] = renaming,
	[STORAGE_SNAPSHOT] = snapshot,
	[STORAGE_SNAPSHOT_COPIED] = snapshot_copied,
	[STORAGE_SNAPSHOT_REMOVE] = snapshot_remove,
	[STORAGE_REVERT] = revert,
	[STORAGE_EXPORT] = export_it,
	[STORAGE_ROOM] = room,
	[STORAGE_SPACE] = space,
	[STORAGE_IDENTIFY] = identify,
};
