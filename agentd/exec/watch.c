/* SPDX-License-Identifier: Apache-2.0
 * What is amiss with the pools on this node becomes an event when it begins and when it is over: a volume that somebody has activated by hand, a
 * disk that has lost a path. */
#include "exec_priv.h"
#include "trouble.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WATCH_US (30 * US_PER_S)
#define YIELD_US (2 * US_PER_S)
#define YIELDS_MAX 15

/* What was told of a pool and is not over. */
struct watching {
	struct exec *x;
	char pool[MODEL_NAME_MAX];
	bool busy;
	VEC(struct storage_finding) known;
};

static void watching_free(void *p)
{
	struct watching *w = p;

	vec_free(&w->known);
	free(w);
}

static void tell(const struct watching *w, const char *text, bool over)
{
	const struct exec *x = w->x;

	exec_note(x, w->pool,
		  NOTICE_OF(over ? EVENT_POOL_PROBLEM_SOLVED : EVENT_POOL_PROBLEM,
			    model_node_name(x->conf.model, x->node), text));
}

static bool has(const struct storage_finding *list, size_t n, const char *text)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(list[i].text, text))
			return true;
	return false;
}

static void watched(void *ctx, const struct err *err, const struct storage_finding *now, size_t n)
{
	struct watching *w = ctx;

	w->busy = false;
	trouble_report(w->x, w->pool, err);
	/* A new cluster refuses this report until it has its first level. */
	if (err->code || w->x->conf.model->level < 4)
		return;
	for (size_t i = 0; i < n; i++)
		if (!has(w->known.v, w->known.n, now[i].text))
			tell(w, now[i].text, false);
	for (size_t i = 0; i < w->known.n; i++)
		if (!has(now, n, w->known.v[i].text))
			tell(w, w->known.v[i].text, true);
	vec_clear(&w->known);
	for (size_t i = 0; i < n; i++)
		vec_push(&w->known, now[i]);
}

static struct watching *watching_of(struct exec *x, const char *pool)
{
	struct watching *w = map_get(x->watchings, pool);

	if (!w) {
		w = mem_new(struct watching);
		w->x = x;
		STRCPY(w->pool, pool);
		map_put(x->watchings, pool, w);
	}
	return w;
}

static bool starts_a_guest(const struct exec *x)
{
	struct map_iter it = { 0 };
	const struct job *j;

	while ((j = map_next(x->jobs, &it)))
		if (j->op.kind == OP_START && !j->done)
			return true;
	return false;
}

/* A start gets the CPU and LVM's lock first, for a bounded time. A pool that hangs is not asked again. */
static void watch_all(void *ctx)
{
	struct exec *x = ctx;
	struct map_iter it = { 0 };
	const struct pool *p;

	x->watch_yields = x->watch_yields < YIELDS_MAX && starts_a_guest(x) ? x->watch_yields + 1 : 0;
	env_timer(&x->conf.env, &x->watch, x->watch_yields ? YIELD_US : WATCH_US, watch_all, x);
	if (x->watch_yields)
		return;
	while ((p = map_next(x->conf.model->pools, &it))) {
		struct watching *w = watching_of(x, p->name);

		if (!w->busy && exec_may_run(x))
			w->busy = storage_watch(x->conf.storage, p->name, watched, w, NULL) == 0;
	}
}

void watch_pools(struct exec *x)
{
	if (x->watchings)
		return;
	x->watchings = map_new(watching_free);
	env_timer(&x->conf.env, &x->watch, WATCH_US, watch_all, x);
}

void watch_free(struct exec *x)
{
	env_cancel(&x->conf.env, &x->watch);
	map_free(x->watchings);
}
