/* SPDX-License-Identifier: Apache-2.0
 * The plan of domus backup restore. Each call returns 0, or the exit code after it has told why. */
#ifndef DOMUS_CLI_RESTORE_H
#define DOMUS_CLI_RESTORE_H

#include "backup.h"
#include "cli/rollback.h"

#include <string.h>

/* One disk of the backup. */
struct restore_disk {
	const json_t *disk;
	struct volume_name target; /* the name that it has in the end */
	struct volume_name
		made; /* the name under which it is copied; another one if it replaces a volume */
	struct volume_name kept; /* what the replaced volume is called then; "": it is forgotten */
};

struct restore {
	struct cli *cli;
	struct backup_view view;
	const char *name; /* of the guest, or of the one volume */
	struct reply old; /* the guest as it is; without a result if there is none */
	json_t *volumes;  /* owned; all of the cluster, and those that the plan adds */
	json_t *pools; /* owned; as pool.list, and each that was checked has its "strange" files */
	json_t *request;   /* owned; for guest.restore. NULL: only a volume is made */
	bool before_swaps; /* the ledger is below level 9, so no volume keeps its name */
	VEC(struct restore_disk) disks;
	struct buf plan; /* lines for people */
};

static inline bool restore_replaces(const struct restore_disk *d)
{
	return strcmp(d->made.name, d->target.name) != 0;
}

/* Fills all that follows r->name, and changes nothing. It refuses whatever could be known to fail. */
int restore_plan(struct restore *r);
/* restore_volumes.c: chooses the names for one disk, and points its @drive, which may be NULL, at it. */
int restore_plan_disk(struct restore *r, const json_t *disk, json_t *drive);
/* Adds a line to the plan. */
void restore_note(struct restore *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* restore_joined.c: below level 9, copies a disk by way of a temporary file, and adds it to @made. */
int restore_import_joined(struct restore *r, const struct restore_disk *d, const char *file,
			  made_volumes *made);

#endif
