/* SPDX-License-Identifier: Apache-2.0
 * What is run in the folder of a `dir` pool. Private to storage/dir*.c. */
#ifndef DOMUS_STORAGE_DIR_SCRIPTS_H
#define DOMUS_STORAGE_DIR_SCRIPTS_H

#include "storage.h"

#include "base/pool_mark.h"

/* The file in a pool's folder that says whose it is. */
#define DIR_MARK POOL_MARK

/* Exit statuses by which the scripts say what they found. */
#define EXIT_EXISTS   40
#define EXIT_ABSENT   41
#define EXIT_ODD      42 /* not a plain file */
#define EXIT_NO_POOL  43
#define EXIT_SHRINKS  44
#define EXIT_NO_SNAP  45
#define EXIT_SMALLER  46
#define EXIT_BARE     47 /* see STORAGE_IF_USED */
#define EXIT_UNMOUNTED 48 /* with the word "marked": it has neither a mark nor a volume any more */
#define EXIT_UNFIT     49 /* it cannot hold volumes safely; a trial's last line says why */
#define EXIT_STALE     50 /* its NFS server does not know it by its file handle */
#define EXIT_REMOUNTED 51 /* it was stale, and has been mounted anew */
#define EXIT_DENIED    52 /* root may not enter it */
#define EXIT_LOCKED    53 /* with the word "if-unlocked": another process has a lock on the volume */

/* What a script is called with, after its name. */
enum dir_arg {
	ARG_FOLDER,
	ARG_VOLUME, /* of STORAGE_TOUCH: the files */
	ARG_SIZE,
	ARG_TEMP,   /* a name in the folder that is this call's alone */
	ARG_FORMAT,
	ARG_NAME,   /* the new one, or the snapshot's */
	ARG_FROM,   /* the volume that is copied, or "" */
	ARG_AT,     /* the snapshot of it */
	ARG_HOW,    /* words: sparse thin zero in-use remains marked stale-locks if-unlocked */
	ARG_FILE,   /* an image that is made, or a volume of another pool; or what the folder is to say of itself */
	ARG_OBJECT, /* what that takes: see tool_file.h */
	ARG_STORED, /* the volume's own format: "raw", "qcow2"; "": not known */
	ARG_FROM_STORED, /* that of the one that is copied */
	ARG_STAMP, /* stamp_us in seconds, with nine decimals; "": none */
	ARG_RATE,  /* MiB per second for a volume of another pool; "": no limit */
	ARG_MAX
};

extern const char dir_script[];
/* The script's name, by operation; NULL: there is nothing to run. */
extern const char *const dir_steps[STORAGE_OP_MAX];
/* Removes what a creation that was killed has left. */
#define DIR_STEP_CLEAN "clean"

#endif
