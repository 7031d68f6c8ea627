/* SPDX-License-Identifier: Apache-2.0
 * Volumes that go along with a migration. */
#include "policy/storage_migration.h"

#include "policy/lookup.h"
#include "policy/sites.h"

#include <string.h>

static bool has_other_user(const struct model *m, const struct volume *v)
{
	struct map_iter it = { 0 };

	return lookup_next_user(m, v->pool, v->name, &it) &&
	       lookup_next_user(m, v->pool, v->name, &it);
}

static bool is_only_read(const struct guest *g, const struct volume *v)
{
	for (size_t i = 0; i < g->volumes.n; i++)
		if (!strcmp(g->volumes.v[i].pool, v->pool) &&
		    !strcmp(g->volumes.v[i].name, v->name))
			return g->volumes.v[i].readonly;
	return false;
}

const char *carry_obstacle(const struct model *m, const struct guest *g, const struct volume *v,
			   uint32_t node)
{
	const struct pool *p = model_pool(m, v->pool);
	const struct pool_sight *there = p ? sites_sight(p, node) : NULL,
				*here = p ? sites_sight(p, g->owner.node) : NULL;
	const struct node *keeper = model_node(m, v->spare.node);

	if (!there || !there->site || !here || here->site != v->site || strcmp(p->backend, "dir"))
		return "both nodes need a folder of that pool";
	if (m->level >= 9 && sites_count(m, p, v->site) > 1 && sites_count(m, p, there->site) == 1)
		return "it is on shared storage, and the target has only a local directory there";
	if (v->snapshots.n)
		return "its snapshots would stay behind: delete them";
	if (model_thin_copy(m, v) || has_other_user(m, v))
		return "other guests or thin copies need it";
	if (v->format[0] && is_only_read(g, v))
		return "a read-only qcow2 cannot be copied";
	return keeper && !node_online(keeper) ? "a node that is away has yet to remove an old copy"
					      : NULL;
}

bool carry_is_wanted(const struct model *m, const struct guest *g)
{
	const struct node *n = model_node(m, g->owner.node);

	return n && (g->state == GUEST_RUNNING || g->state == GUEST_MIGRATING) &&
	       (g->manner.with_disks || (n->drain && n->drains_disks));
}

const struct volume *carry_left_behind(const struct model *m, const struct guest *g, uint32_t node)
{
	if (!carry_is_wanted(m, g) || node == g->owner.node)
		return sites_out_of_reach(m, g, node);
	for (size_t i = 0; i < g->volumes.n; i++) {
		const struct volume *v =
			model_volume(m, g->volumes.v[i].pool, g->volumes.v[i].name);

		if (v && !sites_reach(m, v, node) && carry_obstacle(m, g, v, node))
			return v;
	}
	return NULL;
}

bool carry_takes(const struct model *m, const struct guest *g, const struct volume *v)
{
	return v && g->manner.with_disks && guest_coming_to(g) &&
	       (v->spare.epoch == g->move.target.epoch || !sites_reach(m, v, g->move.target.node));
}

bool carry_fills(const struct model *m, const struct volume *v)
{
	const struct guest *g = v->spare.node ? model_volume_user(m, v->pool, v->name) : NULL;

	return g && guest_coming_to(g) && g->move.target.epoch == v->spare.epoch;
}
