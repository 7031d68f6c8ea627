/* SPDX-License-Identifier: Apache-2.0
 * Each node touches the volumes of its neighbour's guests: when a guest has changed, which may have
 * opened files, and in slow rounds. A round also takes this node's own guests, whose modes an
 * earlier release may have left closed. */
#include "recall.h"

#include "exec_priv.h"

#include "policy/sites.h"

#include <string.h>

#define SOON_US  (1 * US_PER_S)
#define ROUND_US (600 * US_PER_S)

static bool is_helpful(const struct model *m, const struct node *n, const struct volume *v)
{
	return (n->state == NODE_ONLINE || n->state == NODE_MAINTENANCE) &&
	       sites_reach(m, v, n->id);
}

/* The next node after @owner by id, in a circle, that reaches @v; 0: none. */
static uint32_t neighbour(const struct model *m, uint32_t owner, const struct volume *v)
{
	struct map_iter it = { 0 };
	const struct node *n;
	uint32_t found = 0;

	while ((n = map_next(m->nodes, &it)))
		if (n->id != owner && (!found || n->id - owner < found - owner) &&
		    is_helpful(m, n, v))
			found = n->id;
	return found;
}

static bool is_due(const struct exec *x, const struct guest *g, const struct volume *v)
{
	if (g->owner.node == x->node)
		return !x->recalls.seen;
	return neighbour(x->conf.model, g->owner.node, v) == x->node;
}

static void add_volumes(const struct exec *x, const struct guest *g, const char *pool,
			struct buf *names)
{
	const struct guest_volume *disk;

	vec_each(disk, &g->volumes) {
		const struct volume *v = model_volume(x->conf.model, disk->pool, disk->name);

		if (v && !strcmp(v->pool, pool) && is_due(x, g, v))
			buf_printf(names, "%s.%s ", v->name, v->format[0] ? v->format : "raw");
	}
}

/* After a failure the next round tries again. */
static void touched(void *ctx, const struct err *)
{
	struct exec *x = ctx;

	x->recalls.running--;
	recall_follow(x);
}

static void touch_pool(struct exec *x, const char *pool)
{
	struct buf names = { 0 };
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(x->conf.model->guests, &it)))
		if (g->revision > x->recalls.seen &&
		    (g->state == GUEST_RUNNING || g->state == GUEST_PAUSED))
			add_volumes(x, g, pool, &names);
	if (names.len && storage_touch(x->conf.storage, pool, names.data, touched, x, NULL) == 0)
		x->recalls.running++;
	buf_free(&names);
}

static void begin_round(void *ctx)
{
	struct exec *x = ctx;

	x->recalls.seen = 0;
	recall_follow(x);
}

static void pass(void *ctx)
{
	struct exec *x = ctx;
	struct map_iter it = { 0 };
	const struct pool *p;

	if (!exec_may_run(x))
		return;
	while ((p = map_next(x->conf.model->pools, &it)))
		if (!strcmp(p->backend, "dir"))
			touch_pool(x, p->name);
	x->recalls.seen = x->conf.model->index;
	if (!x->recalls.round)
		env_timer(&x->conf.env, &x->recalls.round, ROUND_US, begin_round, x);
}

static bool has_directory(const struct model *m)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(m->pools, &it)))
		if (!strcmp(p->backend, "dir"))
			return true;
	return false;
}

void recall_follow(struct exec *x)
{
	if (!x->recalls.soon && !x->recalls.running && x->recalls.seen != x->conf.model->index &&
	    has_directory(x->conf.model))
		env_timer(&x->conf.env, &x->recalls.soon, SOON_US, pass, x);
}

void recall_free(struct exec *x)
{
	env_cancel(&x->conf.env, &x->recalls.soon);
	env_cancel(&x->conf.env, &x->recalls.round);
}
