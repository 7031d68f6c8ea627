/* SPDX-License-Identifier: Apache-2.0
 * Spare files of volumes that go along with a migration (policy/storage_migration.h). */
#include "apply_priv.h"

#include "policy/storage_migration.h"
#include "policy/sites.h"

#include <string.h>

int apply_spare_claim(struct model *m, const struct command *c, struct err *ret_err)
{
	struct volume *v = model_volume(m, c->pool, c->name);
	const struct guest *g = v ? model_volume_user(m, v->pool, v->name) : NULL;
	uint32_t node = g ? g->move.target.node : 0;

	if (!g || g->move.phase != MOVE_PREPARING || g->move.target.epoch != c->epoch ||
	    !carry_takes(m, g, v) || carry_obstacle(m, g, v, node) || model_node(m, v->spare.node))
		return err_set(ret_err, -ESTALE, "volume %s/%s does not go along any more", c->pool,
			       c->name);
	v->spare.site = sites_sight(model_pool(m, v->pool), node)->site;
	v->spare.node = node;
	v->spare.epoch = c->epoch;
	v->revision = m->index;
	lookup_update_volume(m, v);
	return 0;
}

int apply_spare_gone(struct model *m, const struct command *c, struct err *ret_err)
{
	struct volume *v = model_volume(m, c->pool, c->name);

	if (!v || v->spare.epoch != c->epoch || carry_fills(m, v))
		return err_set(ret_err, -ESTALE, "volume %s/%s has no such spare", c->pool,
			       c->name);
	memset(&v->spare, 0, sizeof(v->spare));
	v->revision = m->index;
	lookup_update_volume(m, v);
	return 0;
}

/* A thin copy has become a whole one. */
void carry_hand_over(struct model *m, const struct guest *g)
{
	for (size_t i = 0; i < g->volumes.n; i++) {
		struct volume *v = model_volume(m, g->volumes.v[i].pool, g->volumes.v[i].name);
		uint32_t old = v ? v->site : 0;

		if (!v || v->spare.epoch != g->move.target.epoch)
			continue;
		lookup_remove_volume(m, v);
		v->site = v->spare.site;
		v->spare.site = old;
		v->spare.node = g->owner.node;
		v->base[0] = '\0';
		v->revision = m->index;
		lookup_add_volume(m, v);
		event_add(m, v->name,
			  NOTICE(VOLUME_MOVED, v->pool, v->name,
				 model_node_name(m, g->move.target.node)));
	}
}
