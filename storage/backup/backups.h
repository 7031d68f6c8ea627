/* SPDX-License-Identifier: Apache-2.0
 * A shelf is the folder PLACE/GUEST with one folder for each backup: see FILES in domus-backup(7).
 * All calls block, so the agent makes none. @shelf is a descriptor of that folder. */
#ifndef DOMUS_BACKUP_BACKUPS_H
#define DOMUS_BACKUP_BACKUPS_H

#include "base/err.h"

#include <jansson.h>

#define SHELF_MANIFEST "backup.json"
#define SHELF_DELETED  "deleted.json" /* its name in a deleted backup that a later one needs */
#define SHELF_PARTIAL  ".partial" /* behind the id of a backup that is being written or deleted */
#define SHELF_SUMS     ".sums"    /* behind a disk's name: the checksums of its blocks */
#define SHELF_VERSION  1

/* Rises before and after each file's removal, so it is odd during one. Another process may watch it. */
typedef _Atomic unsigned shelf_removals;

/*
 * The manifests of all whole backups, the newest first. A damaged one is {id, full, damaged: true}.
 * One that stays only as the base of others has deleted: true.
 */
json_t *shelf_list(int shelf);
/* SHELF_MANIFEST or SHELF_DELETED: the file that describes the backup @id. */
const char *shelf_manifest_name(int shelf, const char *id);
/* Whether a manifest on the shelf @name of the directory @root holds @word. It parses none. */
bool shelf_mentions(int root, const char *name, const char *word);
/* The first object of @list whose @key is @value, borrowed; or NULL. */
json_t *shelf_find(const json_t *list, const char *key, const char *value);

/* Checks each file that @disk of @backup needs: its size, and its sum if @thorough. A wrong sum is marked on the shelf, so later quick checks fail too. */
int shelf_check(int shelf, const json_t *list, const json_t *backup, const char *disk,
		bool thorough, struct err *ret_err);

/* The same for the one file of @disk in the backup @id. */
int shelf_check_file(int shelf, const char *id, const json_t *disk, bool thorough,
		     struct err *ret_err);

/*
 * Deletes the backups of @list whose key full is @full, the newest first. Files that another backup
 * builds on stay until that is deleted too. @removals may be NULL.
 */
int shelf_delete(int shelf, const json_t *list, const char *full, shelf_removals *removals,
		 struct err *ret_err);
/* Removes what interrupted backups and deletions have left. */
void shelf_sweep(int shelf, shelf_removals *removals);
/* Removes the shelf @name of the directory @root, with all its backups. 0, or -1 and errno. */
int shelf_remove(int root, const char *name, shelf_removals *removals);

#endif
