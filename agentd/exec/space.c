/* SPDX-License-Identifier: Apache-2.0
 * How full the pools are: one node measures now and then, and tells the others when it has changed. */
#include "exec_priv.h"

#include "policy/copies.h"
#include "policy/sites.h"

#include <stdlib.h>

#define MEASURE_US   (30 * US_PER_S)
#define WORTH_TELLING 100	/* a hundredth of the place more or less is */

static bool lacks(const struct node *n, const struct pool *p)
{
	const struct pool_sight *sight = p ? sites_sight(p, n->id) : NULL;

	if (p && p->holders.first)
		return !copies_peer(p, n->id);
	return sight && !sight->site;
}

bool space_is_ours(const struct exec *x, const struct pool *p)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(x->conf.model->nodes, &it)))
		if (node_online(n) && !n->arbiter && !n->leaving && !lacks(n, p))
			return n->id == x->node;
	return false;
}

static bool has_changed(const struct pool *p, const struct storage_space *now)
{
	uint64_t more = now->free > p->free ? now->free - p->free : p->free - now->free;

	return p->total != now->total || more > now->total / WORTH_TELLING || (p->free && !now->free) ||
	       space_is_full(p->total, p->free) != space_is_full(now->total, now->free);
}

static void measured(void *ctx, const struct err *err, const struct storage_space *space)
{
	struct measuring *m = ctx;
	struct exec *x = m->x;
	const struct pool *p = model_pool(x->conf.model, m->pool);
	struct command c = { .kind = CMD_REPORT_SPACE, .size = space->total, .free = space->free };

	STRCPY(c.name, m->pool);
	vec_drop(&x->measurings, m);
	free(m);
	if (!err->code && p && space->total && has_changed(p, space))
		x->conf.events->report(x->conf.ctx, &c);
}

static void measure(struct exec *x, const struct pool *p)
{
	struct measuring *m = mem_new(struct measuring);

	m->x = x;
	STRCPY(m->pool, p->name);
	if (storage_space(x->conf.storage, p->name, measured, m, NULL) < 0)
		free(m);
	else
		vec_push(&x->measurings, m);
}

static void measure_all(void *ctx)
{
	struct exec *x = ctx;
	struct map_iter it = { 0 };
	const struct pool *p;

	env_timer(&x->conf.env, &x->measure, MEASURE_US, measure_all, x);
	/* A new cluster refuses this report until it has its first level. */
	/* One that hangs is not asked again. */
	if (x->conf.model->level < 4 || x->measurings.n || !exec_may_run(x))
		return;
	while ((p = map_next(x->conf.model->pools, &it)))
		if (space_is_ours(x, p))
			measure(x, p);
}

void space_watch(struct exec *x)
{
	if (!x->measure)
		env_timer(&x->conf.env, &x->measure, US_PER_S, measure_all, x);
}

void space_free(struct exec *x)
{
	env_cancel(&x->conf.env, &x->measure);
	while (x->measurings.n)
		free(x->measurings.v[--x->measurings.n]);
	vec_free(&x->measurings);
}
