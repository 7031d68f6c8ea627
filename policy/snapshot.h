/* SPDX-License-Identifier: Apache-2.0
 * Snapshots of whole guests. One that was made below level 9 has no record, only its volumes' snapshots. */
#ifndef DOMUS_POLICY_SNAPSHOT_H
#define DOMUS_POLICY_SNAPSHOT_H

#include "policy/model.h"

/* NULL: @g has no record of that name. */
const struct guest_snapshot *snapshot_find(const struct guest *g, const char *name);
/* Whether a guest's snapshot includes this volume, which may be NULL. */
bool snapshot_takes(const struct volume *v, const struct guest_volume *used);
/* The volume @used of the snapshot's definition, if it still has its part of @s; else NULL. */
struct volume *snapshot_part(const struct model *m, const struct guest_snapshot *s,
			     const struct guest_volume *used);
/* Whether any volume or memory of @s is left, or is being made. */
bool snapshot_remains(const struct model *m, const struct guest *g, const struct guest_snapshot *s);

#endif
