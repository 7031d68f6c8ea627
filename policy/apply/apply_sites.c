/* SPDX-License-Identifier: Apache-2.0
 * The model learns where pools and volumes are (policy/sites.h). */
#include "apply_priv.h"
#include "volume_again.h"

#include "policy/copies.h"
#include "policy/sites.h"

void volume_found_at(struct model *m, struct volume *v, uint32_t node)
{
	const struct pool *p = model_pool(m, v->pool);
	const struct pool_sight *s = p ? sites_sight(p, node) : NULL;

	if (s && s->site && !sites_count(m, p, v->site))
		v->site = s->site;
}

/* People may keep a copy of a read-only disk on each node, so its use tells nothing. */
void guest_volumes_found(struct model *m, const struct guest *g)
{
	const struct guest_volume *used;

	vec_each(used, &g->volumes) {
		struct volume *v = model_volume(m, used->pool, used->name);

		if (v && !used->readonly)
			volume_found_at(m, v, g->owner.node);
	}
}

bool guest_forget_lost_sites(struct model *m, const struct guest *g)
{
	const struct guest_volume *used;
	bool any = false;

	vec_each(used, &g->volumes) {
		struct volume *v = model_volume(m, used->pool, used->name);

		if (v && v->site && !g->owner.node && !volume_worker(m, v)) {
			v->site = 0;
			any = true;
		}
	}
	return any;
}

/*
 * 0: the node cannot work at @v. A new volume goes to the site that most nodes share. A node that
 * lacks the pool is the last choice, and only tells the person what is missing.
 */
static size_t fitness(const struct model *m, const struct volume *v, uint32_t node)
{
	const struct pool *p = model_pool(m, v->pool);
	const struct pool_sight *s = p ? sites_sight(p, node) : NULL;

	if (copies_pool(m, v))
		return copies_may_work(m, v, node);
	if (!sites_reach(m, v, node))
		return !sites_count(m, p, v->site);
	return 2 + (s ? sites_count(m, p, s->site) : 0);
}

const struct node *volume_worker(const struct model *m, const struct volume *v)
{
	const struct volume *from = volume_source(m, v);
	const struct node *n, *best = NULL;
	struct map_iter it = { 0 };
	size_t most = 0;

	while ((n = map_next(m->nodes, &it))) {
		size_t fit = fitness(m, v, n->id) * (from ? fitness(m, from, n->id) : 1);

		if (node_takes_orders(n) && fit > most) {
			best = n;
			most = fit;
		}
	}
	return best;
}

/*
 * Drops the earlier word of @node, and that of nodes that have left. When @node has changed to a
 * site that it shares, the folder was marked anew: what absent nodes said of the old one is void.
 */
static void drop_outdated(const struct model *m, struct pool *p, uint32_t node, uint32_t site)
{
	const struct pool_sight *before = sites_sight(p, node);
	uint32_t old = before && sites_count(m, p, site) ? before->site : 0;

	for (size_t i = p->sights.n; i-- > 0;) {
		const struct node *n = model_node(m, p->sights.v[i].node);

		if (!n || n->id == node || (old && p->sights.v[i].site == old && !node_online(n)))
			vec_remove(&p->sights, i);
	}
}

/* Before the word of @n is added. A first sight that agrees with the others is no news. */
static void note_sight(struct model *m, const struct pool *p, const struct node *n, uint32_t site,
		       bool first)
{
	const struct pool_sight *s;
	bool elsewhere = false;

	vec_each(s, &p->sights)
		elsewhere |= s->site != 0;
	if (!site)
		event_add(m, p->name, NOTICE(POOL_MISSING, n->name, p->path));
	else if (elsewhere && !sites_count(m, p, site))
		event_add(m, p->name, NOTICE(POOL_NOT_SHARED, n->name, p->path));
	else if (!first)
		event_add(m, p->name, NOTICE(POOL_FOUND, n->name));
}

static void note_shared(struct pool *p, uint32_t site)
{
	struct pool_sight *s;

	vec_each(s, &p->sights)
		s->was_shared |= s->site == site;
}

int apply_pool_seen(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct node *n = model_node(m, c->node);
	struct pool *p = model_pool(m, c->name);
	uint32_t site = (uint32_t)c->size;
	const struct pool_sight *before;
	struct map_iter it = { 0 };
	const struct guest *g;
	enum pool_trouble trouble;
	bool lost;

	if (!p || !n || c->size > UINT32_MAX)
		return err_set(ret_err, -ENOENT, "pool %s: no such pool, node or site", c->name);
	before = sites_sight(p, n->id);
	if (before && before->site == site)
		return 0;
	trouble = before ? before->trouble : POOL_SOUND;
	lost = before && !site && m->level >= 9;
	if (before && before->site && m->level >= 9)
		note_shared(p, before->site);
	drop_outdated(m, p, n->id, site);
	note_sight(m, p, n, site, !before);
	vec_push(&p->sights, (struct pool_sight){ n->id, site, lost, false, trouble });
	while ((g = map_next(m->guests, &it)))
		if (g->owner.node == n->id &&
		    (g->state == GUEST_RUNNING || g->state == GUEST_PAUSED))
			guest_volumes_found(m, g);
	return 0;
}
