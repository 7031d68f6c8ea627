/* SPDX-License-Identifier: Apache-2.0
 * The method check: gathers what check.c judges. Pools are looked at all at once; a folder that
 * hangs is told as such. */
#include "api_priv.h"

#include "base/mem.h"
#include "check.h"
#include "pool_route.h"

#include <stdio.h>
#include <stdlib.h>

#define POOLS_MS 5000	/* in which a folder that is there has answered */

/* One look at a pool. Its address is what storage knows the caller by. */
struct look {
	struct checking *of;
	struct check_pool pool;
	bool done;
};

/* A call under way. */
struct checking {
	struct api *api;
	struct call *call;
	VEC(struct look *) looks;
};

static struct checking *checking_of(struct api *api, const struct call *call)
{
	for (size_t i = 0; i < api->checking.n; i++)
		if (api->checking.v[i]->call == call)
			return api->checking.v[i];
	return NULL;
}

static void checking_free(struct checking *c)
{
	for (size_t i = 0; i < c->looks.n; i++) {
		if (!c->looks.v[i]->done)
			engine_look_cancel(c->api->engine, c->looks.v[i]);
		free(c->looks.v[i]);
	}
	vec_free(&c->looks);
	vec_drop(&c->api->checking, c);
	free(c);
}

static void finding_json(struct jsonw *j, const struct finding *f)
{
	jsonw_object(j);
	jsonw_kv_str(j, "about", f->about);
	jsonw_kv_str(j, "do", f->remedy);
	jsonw_kv_str(j, "severity", severity_text(f->severity));
	jsonw_kv_str(j, "what", f->what);
	jsonw_kv_str(j, "why", f->why);
	jsonw_object_end(j);
}

static void result(struct call *call, const char *node, const findings *found)
{
	struct jsonw *j = call_result(call);
	size_t n[SEVERITY_MAX] = { 0 };
	const struct finding *f;

	jsonw_object(j);
	jsonw_key(j, "findings");
	jsonw_array(j);
	vec_each(f, found) {
		finding_json(j, f);
		n[f->severity]++;
	}
	jsonw_array_end(j);
	jsonw_kv_u64(j, "errors", n[SEVERITY_ERROR]);
	jsonw_kv_str(j, "node", node);
	jsonw_kv_u64(j, "notes", n[SEVERITY_NOTE]);
	jsonw_kv_u64(j, "warnings", n[SEVERITY_WARNING]);
	jsonw_object_end(j);
	call_answer(call);
}

static int fence_agent(void *ctx, const char *agent, struct err *ret_err)
{
	return engine_fence_agent(ctx, agent, ret_err);
}

/* All pools have answered, or their time is up. */
static void judge(struct checking *c)
{
	struct engine *e = c->api->engine;
	struct engine_status status;
	struct check_facts all = { .model = engine_model(e), .status = &status,
				   .voters = engine_voters(e), .fence_agent = fence_agent, .ctx = e };
	VEC(struct check_pool) pools = { 0 };
	findings found = { 0 };
	struct call *call = c->call;

	engine_status(e, &status);
	engine_settings(e, &all.corosync);
	engine_host(e, &all.host);
	for (size_t i = 0; i < c->looks.n; i++) {
		struct check_pool *pool = &c->looks.v[i]->pool;
		const struct pool *p = model_pool(all.model, pool->name);

		pool->on_ring_network = p && pool_route_is_ring(p, all.corosync.address, "/proc/self/mounts");
		vec_push(&pools, *pool);
	}
	all.pools = pools.v;
	all.n_pools = pools.n;
	check_all(&all, &found);
	call->abandon = NULL;
	checking_free(c);
	result(call, status.node_name, &found);
	vec_free(&found);
	vec_free(&pools);
}

static bool all_seen(const struct checking *c)
{
	for (size_t i = 0; i < c->looks.n; i++)
		if (!c->looks.v[i]->done)
			return false;
	return true;
}

static void seen(void *ctx, const struct err *err)
{
	struct look *l = ctx;

	l->done = true;
	l->pool.err = *err;
	if (all_seen(l->of))
		judge(l->of);
}

static void check_abandon(void *ctx, struct call *call)
{
	checking_free(checking_of(ctx, call));
}

static void check_late(void *ctx, struct call *call)
{
	judge(checking_of(ctx, call));
}

static void look_at(struct checking *c, const struct pool *p)
{
	struct look *l = mem_new(struct look);
	struct pool_conf conf = { 0 };

	l->of = c;
	STRCPY(l->pool.name, p->name);
	STRCPY(conf.name, p->name);
	STRCPY(conf.backend, p->backend);
	STRCPY(conf.path, p->path);
	vec_push(&c->looks, l);
	if (engine_look(c->api->engine, &conf, seen, l, &l->pool.err) < 0)
		l->done = true;
	else
		err_set(&l->pool.err, -ETIMEDOUT, "%s does not answer: is its disk there?", p->path);
}

void api_check(void *ctx, struct call *call)
{
	struct checking *c = mem_new(struct checking);
	struct api *api = ctx;
	struct map_iter it = { 0 };
	const struct pool *p;

	*c = (struct checking){ .api = api, .call = call };
	vec_push(&api->checking, c);
	while ((p = map_next(engine_model(api->engine)->pools, &it)))
		look_at(c, p);
	if (all_seen(c)) {
		judge(c);
		return;
	}
	call->abandon = check_abandon;
	call_wait(call, POOLS_MS, check_late);
}
