/* SPDX-License-Identifier: Apache-2.0
 * Volumes that go along with a migration, from one node's own folder to another's.
 *
 * The target finds the volume's name free, has the ledger note a spare file there, and only then makes
 * that file. The hand-over swaps volume and spare in the entry that changes the owner. A spare that no
 * migration fills is removed, and never starts a guest. */
#ifndef DOMUS_POLICY_STORAGE_MIGRATION_H
#define DOMUS_POLICY_STORAGE_MIGRATION_H

#include "policy/model.h"

/* Why @v, a volume of @g, cannot go along to @node; NULL: it can. */
const char *carry_obstacle(const struct model *m, const struct guest *g, const struct volume *v,
			   uint32_t node);
/* Whether a migration of @g may take disks along now. */
bool carry_is_wanted(const struct model *m, const struct guest *g);
/* As sites_out_of_reach, without the volumes that would go along. */
const struct volume *carry_left_behind(const struct model *m, const struct guest *g, uint32_t node);
/* Whether the migration of @g that is under way has to take @v along. */
bool carry_takes(const struct model *m, const struct guest *g, const struct volume *v);
/* Whether a migration is filling the spare of @v. */
bool carry_fills(const struct model *m, const struct volume *v);

#endif
