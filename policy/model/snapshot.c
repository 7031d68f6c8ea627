/* SPDX-License-Identifier: Apache-2.0
 * Which volumes belong to a guest's snapshot. */
#include "policy/snapshot.h"

const struct guest_snapshot *snapshot_find(const struct guest *g, const char *name)
{
	const struct guest_snapshot *s;

	vec_each(s, &g->snapshots)
		if (!strcmp(s->name, name))
			return s;
	return NULL;
}

bool snapshot_takes(const struct volume *v, const struct guest_volume *used)
{
	return v && !used->readonly && !v->shared;
}

struct volume *snapshot_part(const struct model *m, const struct guest_snapshot *s,
			     const struct guest_volume *used)
{
	struct volume *v = model_volume(m, used->pool, used->name);
	const struct snapshot *part = v ? volume_snapshot(v, s->name) : NULL;

	return part && part->index == s->index ? v : NULL;
}

bool snapshot_remains(const struct model *m, const struct guest *g, const struct guest_snapshot *s)
{
	const struct guest_volume *used;
	const struct memory *kept;

	vec_each(used, &s->definition->volumes)
		if (snapshot_part(m, s, used))
			return true;
	vec_each(kept, &g->memories)
		if (!strcmp(kept->snapshot, s->name))
			return true;
	return model_operation(m, s->index);
}
