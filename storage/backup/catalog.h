/* SPDX-License-Identifier: Apache-2.0
 * The backups in a repository, or in any other directory of guests' backups. All calls block. */
#ifndef DOMUS_BACKUP_CATALOG_H
#define DOMUS_BACKUP_CATALOG_H

#include <jansson.h>

/*
 * A new array of manifests from the directory @root: by guest, and each guest's newest first. Each gets the keys
 *
 *	directory  the subdirectory that holds it
 *	problem    only if it cannot be restored, as far as sizes and earlier verifications tell
 *
 * and those of retention.h. With a @guest it holds what lies under that name. If @claims has that
 * guest, it also holds its backups under former names, always including the newest, and none of its
 * own is a namesake's. @claims may be NULL.
 */
json_t *catalog_read(int root, const char *guest, const json_t *claims);
/*
 * A new array of one guest's backups under any name, the newest first, without the keys of
 * retention.h. It reads every manifest in @root.
 */
json_t *catalog_of(int root, const char *uuid);

/* The uuid of a manifest's guest, or "". Borrowed. */
const char *catalog_uuid(const json_t *backup);
/* A new array of the backups of @list in one subdirectory. */
json_t *catalog_in(const json_t *list, const char *directory);
/* Sorts the newest first. */
void catalog_sort(json_t *list);

#endif
