/* SPDX-License-Identifier: Apache-2.0
 * When a guest's backup is due, and which node makes it. All times are the ledger's. */
#ifndef DOMUS_POLICY_BACKUP_H
#define DOMUS_POLICY_BACKUP_H

#include "policy/model.h"

#define BACKUP_DAY_US (INT64_C(86400) * 1000000)

/* A guest's next scheduled backup. */
struct backup_due {
	int64_t us;       /* INT64_MAX: it has no schedule and no job */
	const char *job;  /* "": by its own schedule */
	const char *path; /* where it goes */
};
/* The texts are the model's. */
struct backup_due backup_next(const struct model *m, const struct guest *g);
bool backup_is_due(const struct model *m, const struct guest *g, int64_t now_us);
bool backup_is_overdue(const struct guest *g, int64_t now_us);
/* NULL: that job does not cover @g, or is disabled. */
struct backup_turn *backup_turn(const struct guest *g, const char *job);

/* Whether a backup holds this volume, which may be NULL. One that guests share has no moment that one of them could keep. */
bool backup_holds(const struct volume *v);
/* The guest's volume that a backup holds after the first @skip of them; NULL: there is none. */
struct volume *backup_held(const struct model *m, const struct guest *g, size_t skip);
/* Whether `guest install` gives a cloud-init seed such a name. */
bool backup_names_seed(const char *name);
/* Whether @v, which may be NULL, is a cloud-init seed. A backup copies it too; it never changes. */
bool backup_is_seed(const struct volume *v);
/* The node that could make it now; 0: none. */
uint32_t backup_node(const struct model *m, const struct guest *g);

/*
 * Writes what this cluster claims in the directory @path, for shelf/retention.h:
 *
 *	{cluster, cluster_id, now_us, adopted_us, guests: {UUID: {name, inherited, last, former: [name],
 *	 schedules: [{job, keep_last, hourly, daily, weekly, monthly, tz}]}}}
 *
 * @only NULL: of all guests.
 */
struct jsonw;
void backup_claims_json(const struct model *m, const struct id *cluster, const char *path,
			const struct guest *only, int64_t now_us, struct jsonw *j);
/* Writes the key former: the names under which a guest may have older backups. */
void backup_former_json(const struct backups *b, struct jsonw *j);

#endif
