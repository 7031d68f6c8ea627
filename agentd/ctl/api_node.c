/* SPDX-License-Identifier: Apache-2.0
 * Methods about nodes. */
#include "api_priv.h"
#include "rights.h"
#include "policy/node_capacity.h"
#include "policy/offer.h"

#include "base/mem.h"
#include "policy/shutdown.h"
#include "policy/sites.h"

#include <string.h>

#define ALONE_MS 5000	/* so long without the majority, and a node counts as alone */

static size_t guests_on(const struct model *m, uint32_t node)
{
	struct map_iter it = { 0 };
	const struct guest *g;
	size_t n = 0;

	while ((g = map_next(m->guests, &it)))
		n += g->owner.node == node;
	return n;
}

static void proof_json(struct jsonw *j, const struct proof *p)
{
	if (p->kind == PROOF_NONE) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_str(j, "by", p->by);
	jsonw_kv_u64(j, "index", p->index);
	jsonw_kv_str(j, "kind", proof_kind_text(p->kind));
	jsonw_kv_i64(j, "time_us", p->time_us);
	jsonw_object_end(j);
}

static bool is_silent(const struct engine_status *s, uint32_t node)
{
	for (size_t i = 0; i < s->ledger.n_silent; i++)
		if (s->ledger.silent[i] == node)
			return true;
	return false;
}

static void only_here_json(const struct model *m, const struct node *n, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	jsonw_key(j, "only_here");
	jsonw_array(j);
	while ((v = map_next(m->volumes, &it))) {
		const struct guest *user = model_volume_user(m, v->pool, v->name);

		if (!sites_only_on(m, v, n->id))
			continue;
		jsonw_object(j);
		jsonw_kv_str(j, "guest", user ? user->name : NULL);
		jsonw_kv_str(j, "name", v->name);
		jsonw_kv_str(j, "pool", v->pool);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

enum node_detail { NODE_BRIEF, NODE_WITH_USAGE, NODE_WHOLE };

static void node_json(struct api *api, const struct node *n, enum node_detail detail, struct jsonw *j)
{
	const struct model *m = engine_model(api->engine);
	struct engine_status s;

	engine_status(api->engine, &s);
	jsonw_object(j);
	jsonw_kv_bool(j, "arbiter", n->arbiter);
	jsonw_kv_u64(j, "cpus", n->cpus);
	jsonw_kv_bool(j, "drain", n->drain);
	api_facts_json(j, &n->facts);
	jsonw_kv_str(j, "fence_agent", n->fence_agent[0] ? n->fence_agent : NULL);
	jsonw_kv_bool(j, "fence_wanted", n->fence_wanted);
	jsonw_kv_str(j, "going", n->going ? going_text(n->going) : NULL);
	if (detail == NODE_WHOLE || m->guard.on)
		api_guard_json(m, n, j);
	jsonw_kv_u64(j, "guests", guests_on(m, n->id));
	jsonw_kv_u64(j, "id", n->id);
	api_id_json(j, "incarnation", &n->incarnation);
	jsonw_kv_bool(j, "leader", s.ledger.leader == n->id);
	jsonw_kv_u64(j, "memory_mib", n->memory_mib);
	if (offer_has(&n->offers, OFFER_XEN))
		jsonw_kv_str(j, "hypervisor", "xen");
	jsonw_kv_u64(j, "memory_qemu_mib", room_overhead_at(m, n->id));
	jsonw_kv_u64(j, "memory_used_mib", model_memory_used(m, n->id));
	jsonw_kv_str(j, "name", n->name);
	jsonw_key(j, "proof");
	proof_json(j, &n->proof);
	jsonw_kv_str(j, "shutdown", n->shutdown ? rule_then_text(shutdown_then(m, n, NULL)) : NULL);
	jsonw_kv_bool(j, "silent", is_silent(&s, n->id));
	jsonw_kv_i64(j, "since_us", n->since_us);
	jsonw_kv_str(j, "state", node_state_text(n->state));
	jsonw_kv_str(j, "successor", n->successor[0] ? n->successor : NULL);
	jsonw_kv_str(j, "version", n->version);
	if (detail == NODE_WITH_USAGE) {
		jsonw_key(j, "usage");
		meter_node_json(api->meter, n, j);
	}
	if (detail == NODE_WHOLE) {
		jsonw_key(j, "offers");
		jsonw_array(j);
		for (size_t i = 0; i < n->offers.n; i++)
			jsonw_str(j, n->offers.v[i].word);
		jsonw_array_end(j);
		only_here_json(m, n, j);
	}
	jsonw_object_end(j);
}

static void nodes_json(struct api *api, enum node_detail detail, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct node *n;

	jsonw_array(j);
	while ((n = map_next(engine_model(api->engine)->nodes, &it)))
		node_json(api, n, detail, j);
	jsonw_array_end(j);
}

void api_nodes_json(struct api *api, struct jsonw *j)
{
	nodes_json(api, NODE_BRIEF, j);
}

void api_node_list(void *ctx, struct call *call)
{
	if (api_await_usage(ctx, call))
		return;
	if (rights_are_limited(&call->peer))
		jsonw_raw(call_result(call), "[]");
	else
		nodes_json(ctx, call->params.usage ? NODE_WITH_USAGE : NODE_BRIEF, call_result(call));
	call_answer(call);
}

void api_node_show(void *ctx, struct call *call)
{
	const struct node *n = api_node(ctx, call);

	if (!n)
		return;
	node_json(ctx, n, NODE_WHOLE, call_result(call));
	call_answer(call);
}

/* Orders that name a node, and at most one thing more. */
static bool order_node(struct api *api, struct call *call, enum command_kind kind)
{
	const struct node *n = api_node(api, call);
	struct command c;

	if (!n)
		return false;
	c = api_command(api, call, kind);
	c.node = n->id;
	c.ok = call->params.stop;
	c.with_disks = call->params.with_disks;
	return api_order(api, call, &c);
}

void api_node_drain(void *ctx, struct call *call)
{
	order_node(ctx, call, CMD_NODE_DRAIN);
}

void api_node_activate(void *ctx, struct call *call)
{
	order_node(ctx, call, CMD_NODE_ACTIVATE);
}

/* Pacemaker's guests do not count: Pacemaker stops them. */
static bool runs_here(struct api *api, const struct guest *g)
{
	struct domain_info info;

	return g->manager != MANAGER_PACEMAKER && engine_domain(api->engine, g->name, &info) == 0;
}

static bool is_empty(struct api *api)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(engine_model(api->engine)->guests, &it)))
		if (runs_here(api, g))
			return false;
	return true;
}

/* Of a node that is alone: the answer names the guests that still run here; who wants to wait asks again. */
static void down_alone(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct map_iter it = { 0 };
	const struct guest *g;
	struct jsonw *j;

	engine_node_down(api->engine);
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_bool(j, "alone", true);
	jsonw_key(j, "left");
	jsonw_array(j);
	while ((g = map_next(engine_model(api->engine)->guests, &it)))
		if (runs_here(api, g))
			jsonw_str(j, g->name);
	jsonw_array_end(j);
	jsonw_kv_str(j, "name", call->params.node);
	jsonw_object_end(j);
	call_answer(call);
}

/* The majority may have gone just before the order. */
static void down_late(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_status s;

	engine_status(api->engine, &s);
	if (s.current) {
		call_wait(call, PROTO_ORDER_MS + 1 - call_ring_wait_ms(call, ALONE_MS), api_order_late);
		return;
	}
	call->abandon(api, call);
	call->abandon = NULL;
	if (call->params.stop)
		down_alone(api, call);
	else
		call_fail(call, REPLY_NOT_QUORATE, "%s; to power off its guests here, run `domus node shutdown --stop`", s.why_not);
}

static void order_down(struct api *api, struct call *call)
{
	if (order_node(api, call, CMD_NODE_SHUTDOWN))
		call_wait(call, call_ring_wait_ms(call, ALONE_MS), down_late);
}

static bool down_ready(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_status s;

	engine_status(api->engine, &s);
	if (!s.current && !is_empty(api))
		return false;
	call->ready = NULL;
	if (s.current)
		order_down(api, call);
	else
		down_alone(api, call);
	return true;
}

/*
 * Without the majority nobody can agree on anything, but a node can always ask its own guests to power off: nothing runs twice by
 * that. A ring that just forms anew is waited for.
 */
void api_node_shutdown(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_status s;

	engine_status(api->engine, &s);
	if (!call->params.node[0])
		STRCPY(call->params.node, s.node_name);
	if (strcmp(call->params.node, s.node_name) != 0 || (!call->params.stop && !s.current)) {
		order_node(api, call, CMD_NODE_SHUTDOWN);
		return;
	}
	if (down_ready(api, call))
		return;
	call->ready = down_ready;
	call_wait(call, call_ring_wait_ms(call, ALONE_MS), down_alone);
}

void api_node_fence(void *ctx, struct call *call)
{
	order_node(ctx, call, CMD_NODE_FENCE);
}

/* Confirmed is the life that is shown as lost now: a node that came back meanwhile is not meant. */
void api_node_confirm_off(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct node *n = api_node(api, call);
	struct command c;

	if (!n)
		return;
	c = api_command(api, call, CMD_NODE_CONFIRM_OFF);
	c.node = n->id;
	c.incarnation = n->incarnation;
	STRCPY(c.text, call->peer.user);
	api_order(api, call, &c);
}

/* @successor "": nobody takes its place. */
static void order_removal(struct api *api, struct call *call, const char *successor)
{
	const struct node *n = api_node(api, call);
	struct command c;

	if (!n)
		return;
	c = api_command(api, call, CMD_NODE_REMOVE);
	c.force = api_is_forced(api, call);
	c.node = n->id;
	STRCPY(c.name, successor);
	api_order(api, call, &c);
}

void api_node_remove(void *ctx, struct call *call)
{
	order_removal(ctx, call, "");
}

void api_node_replace(void *ctx, struct call *call)
{
	order_removal(ctx, call, call->params.successor);
}
