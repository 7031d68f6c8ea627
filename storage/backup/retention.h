/* SPDX-License-Identifier: Apache-2.0
 * Whose a backup is, and whether retention may delete it. Pure. */
#ifndef DOMUS_BACKUP_RETENTION_H
#define DOMUS_BACKUP_RETENTION_H

#include <jansson.h>
#include <stdint.h>

/*
 * Judges the backups of catalog_read by a cluster's @claims (policy/backup.h). Without claims each
 * only loses the keys that it may have brought along. Each gets:
 *
 *	ours      whether this cluster made or adopted it
 *	owner     the present name of its guest; only if the cluster has a guest of that uuid
 *	namesake  only if another guest has the name of its directory now
 *	expired   only if retention would delete it
 *
 * A backup expires only if a schedule or job of this cluster made it of this very guest, that
 * schedule still writes here and does not keep it, it is a day old, and all of its chain is alike.
 * Age counts from the claims' time or from @clock_us, whichever is earlier.
 */
void retention_judge(json_t *list, const json_t *claims, int64_t clock_us);

#endif
