/* SPDX-License-Identifier: Apache-2.0
 * Methods that show guests. */
#include "api_priv.h"
#include "rights.h"
#include "shortage.h"
#include "xen_limits.h"
#include "policy/events.h"
#include "policy/guard.h"
#include "definitions.h"
#include "policy/lookup.h"
#include "policy/pci.h"
#include "policy/planner.h"
#include "policy/node_capacity.h"

#include "base/mem.h"

void api_ready_json(struct jsonw *j, const struct guest *g)
{
	jsonw_key(j, "ready");
	if (g->guest_agent)
		jsonw_bool(j, g->ready);
	else
		jsonw_null(j);
}

static void progress_json(struct api *api, const struct guest *g, struct jsonw *j)
{
	struct domain_info info;

	if (engine_domain(api->engine, g->name, &info) < 0 ||
	    (info.state != DOMAIN_SENDING && info.state != DOMAIN_SENT)) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_u64(j, "remaining_bytes", info.remaining_bytes);
	jsonw_kv_u64(j, "sent_bytes", info.sent_bytes);
	jsonw_kv_u64(j, "total_bytes", info.total_bytes);
	jsonw_object_end(j);
}

static void move_json(struct api *api, const struct guest *g, struct jsonw *j)
{
	const struct model *m = engine_model(api->engine);
	const struct move *mv = &g->move;

	if (mv->phase == MOVE_NONE) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_i64(j, "began_us", mv->began_us);
	jsonw_kv_u64(j, "downtime_ms", mv->downtime_ms);
	jsonw_kv_bool(j, "encrypted", g->manner.new_way && !g->manner.plain);
	api_node_json(j, "from", m, g->owner.node);
	jsonw_kv_bool(j, "loaded", mv->loaded);
	jsonw_kv_str(j, "phase", move_phase_text(mv->phase));
	jsonw_key(j, "progress");
	progress_json(api, g, j);
	jsonw_kv_bool(j, "sent", mv->sent);
	api_node_json(j, "to", m, mv->target.node);
	jsonw_kv_u64(j, "total_ms", mv->total_ms);
	jsonw_object_end(j);
}

static void last_move_json(const struct model *m, const struct last_move *last, int64_t since_us, struct jsonw *j)
{
	if (!last->index || last->time_us < since_us) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_u64(j, "downtime_ms", last->downtime_ms);
	api_node_json(j, "from", m, last->from);
	jsonw_kv_u64(j, "index", last->index);
	jsonw_kv_i64(j, "time_us", last->time_us);
	api_node_json(j, "to", m, last->to);
	jsonw_kv_u64(j, "total_ms", last->total_ms);
	jsonw_object_end(j);
}

/* The keys that lists have too. */
static void brief_json(struct api *api, const struct peer *peer, const struct guest *g, struct jsonw *j)
{
	const struct model *m = engine_model(api->engine);
	const struct reason *last = g->reasons.n ? &g->reasons.v[g->reasons.n - 1] : NULL;
	const char *state = api_guest_state(api, g);
	struct reason frozen = { 0 };

	if (last && !rights_see_reason(peer, g, last))
		last = NULL;
	if (!strcmp(state, "frozen")) {
		STRCPY(frozen.body.notice, notice_store(NOTICE_LEVEL, NOTICE(GUEST_FROZEN)).text);
		last = &frozen;
	}
	api_backups_json(j, g);
	api_memory_json(j, g);
	jsonw_kv_str(j, "desired", desired_text(g->desired));
	jsonw_kv_i64(j, "drains_again_us", ha_drains_again(g) ? g->move_retry_us : 0);
	if (guard_lacks_locks(g))
		jsonw_kv_bool(j, "image_locks", false);
	if (g->group[0])
		jsonw_kv_str(j, "group", g->group);
	if (g->expires_us)
		jsonw_kv_i64(j, "expires_us", g->expires_us);
	xen_limits_json(m, g, j);
	if (g->owner.node && pci_is_needed(g)) {
		jsonw_key(j, "cannot");
		jsonw_object(j);
		jsonw_kv_str(j, "migrate", PCI_NO_MIGRATION);
		jsonw_object_end(j);
	}
	api_installation_json(j, g);
	jsonw_kv_u64(j, "memory_max_mib", g->memory_mib);
	jsonw_kv_u64(j, "memory_mib", g->balloon_mib ?: g->memory_mib);
	jsonw_kv_u64(j, "memory_qemu_mib", room_overhead(m, g));
	jsonw_key(j, "move");
	move_json(api, g, j);
	jsonw_kv_str(j, "manager", manager_text(g->manager));
	jsonw_kv_str(j, "name", g->name);
	api_node_json(j, "node", m, g->owner.node);
	api_ready_json(j, g);
	jsonw_kv_str(j, "reason", last ? event_brief(m, &last->body).text : "");
	jsonw_kv_str(j, "reason_kind", last ? event_kind_text(event_kind_of(&last->body)) : NULL);
	if (g->recovery)
		jsonw_kv_str(j, "recovery", recovery_state_text(g->recovery));
	jsonw_kv_str(j, "resource", g->resource.name[0] ? g->resource.name : NULL);
	jsonw_kv_i64(j, "since_us", last ? last->time_us : 0);
	jsonw_kv_str(j, "state", state);
	api_origin_json(j, m, g);
	jsonw_kv_u64(j, "vcpus", g->vcpus);
	api_node_json(j, "wanted_node", m, g->wanted_node);
	jsonw_kv_bool(j, "wants_move", g->wants_move);
}

static void volumes_json(const struct model *m, const struct guest *g, struct jsonw *j)
{
	const struct guest_volume *v;

	jsonw_array(j);
	vec_each(v, &g->volumes) {
		jsonw_object(j);
		jsonw_kv_str(j, "access",
			    volume_access_text(model_volume_access(m, v->pool, v->name)));
		jsonw_kv_str(j, "name", v->name);
		jsonw_kv_str(j, "pool", v->pool);
		jsonw_kv_bool(j, "readonly", v->readonly);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void failures_json(const struct model *m, const struct guest *g, int64_t since_us, struct jsonw *j)
{
	const struct failure *f;

	jsonw_array(j);
	vec_each(f, &g->failures) {
		if (f->time_us < since_us)
			continue;
		jsonw_object(j);
		api_node_json(j, "node", m, f->node);
		jsonw_kv_bool(j, "start", f->start);
		jsonw_kv_i64(j, "time_us", f->time_us);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

/* Its process on this node, if there is one. */
static void domain_json(struct api *api, const struct guest *g, struct jsonw *j)
{
	struct domain_info info;

	if (engine_domain(api->engine, g->name, &info) < 0) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_bool(j, "kvm", info.kvm);
	jsonw_kv_i64(j, "pid", info.pid);
	jsonw_kv_str(j, "serial", info.serial[0] ? info.serial : NULL);
	jsonw_kv_str(j, "state", domain_state_text(info.state));
	jsonw_kv_str(j, "vnc", info.vnc[0] ? info.vnc : NULL);
	jsonw_object_end(j);
}

static bool is_settled(const struct model *m, const struct guest *g)
{
	const struct node *n;

	if (g->state != GUEST_RUNNING)
		return guest_is_dormant(g) && !g->wants_move;
	n = model_node(m, g->owner.node);
	return g->desired == DESIRED_RUNNING && !g->wants_move && (g->ready || !g->guest_agent) && n && n->state == NODE_ONLINE;
}

static bool is_on_page(const struct params *p, uint64_t position)
{
	return position >= p->offset && (!p->limit || position - p->offset < p->limit);
}

/* Returns the number of guests on all pages. */
static uint64_t guests_json(struct api *api, const struct call *call, bool info, struct jsonw *j)
{
	uint64_t total = 0;
	struct map_iter it = { 0 };
	const struct guest *g;

	jsonw_array(j);
	while ((g = map_next(engine_model(api->engine)->guests, &it))) {
		if (!rights_see_guest(&call->peer, g) || (call->params.guest[0] && strcmp(call->params.guest, g->name) != 0) ||
		    (call->params.brief && is_settled(engine_model(api->engine), g)) || !is_on_page(&call->params, total++))
			continue;
		jsonw_object(j);
		brief_json(api, &call->peer, g, j);
		if (info)
			api_info_json(api, g, j);
		if (call->params.usage) {
			jsonw_key(j, "usage");
			meter_json(api->meter, g, j);
		}
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	return total;
}

void api_guests_json(struct api *api, const struct call *call, struct jsonw *j)
{
	guests_json(api, call, false, j);
}

void api_settled_json(struct api *api, const struct call *call, struct jsonw *j)
{
	const struct model *m = engine_model(api->engine);
	uint64_t counts[GUEST_STATE_MAX] = { 0 };
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->guests, &it)))
		counts[g->state] += rights_see_guest(&call->peer, g) && is_settled(m, g);
	jsonw_key(j, "settled");
	jsonw_object(j);
	jsonw_kv_u64(j, "running", counts[GUEST_RUNNING]);
	jsonw_kv_u64(j, "stopped", counts[GUEST_STOPPED]);
	jsonw_object_end(j);
}

void api_guest_list(void *ctx, struct call *call)
{
	struct jsonw *j;
	uint64_t total;

	if (api_await_usage(ctx, call))
		return;
	j = call_result(call);
	total = guests_json(ctx, call, true, j);
	if (call->params.limit)
		jsonw_kv_u64(j, "total", total);
	call_answer(call);
}

static bool is_tied(const struct rules *rules, const struct guest *g)
{
	for (size_t i = 0; rules && i < rules->v.n; i++)
		if (rules->v.v[i].kind == RULE_TOGETHER && !rules->v.v[i].weight && set_holds(rules->v.v[i].guests, g))
			return true;
	return false;
}

/* The guests that a person's order would migrate with @g. */
static void company_json(const struct model *m, const struct peer *peer, const struct guest *g, struct jsonw *j)
{
	_cleanup_(planner_freep) struct planner *p = NULL;
	guest_company all = { 0 };

	if (m->level >= 5 && is_tied(m->rules, g)) {
		p = planner_new(m, m->rules, m->time_us);
		planner_company(p, g->name, &all);
	}
	jsonw_array(j);
	for (size_t i = 1; i < all.n; i++)
		if (rights_see_guest(peer, model_guest(m, all.v[i]->name)))
			jsonw_str(j, all.v[i]->name);
	jsonw_array_end(j);
	vec_free(&all);
}

static void dropped_flags_json(const struct guest *g, struct jsonw *j)
{
	const struct offered *o;

	if (!g->dropped.n)
		return;
	jsonw_key(j, "dropped_flags");
	jsonw_array(j);
	vec_each(o, &g->dropped)
		jsonw_str(j, o->word);
	jsonw_array_end(j);
}

static void machine_json(const struct model *m, const struct guest *g, struct jsonw *j)
{
	jsonw_kv_bool(j, "changeable", m->level >= 6);
	jsonw_kv_bool(j, "changing", g->change.now != NULL);
	jsonw_kv_str(j, "change_failed", g->change.failed[0] ? g->change.failed : NULL);
	jsonw_kv_str(j, "default_cpu", g->cpu[0] ? g->cpu : "Nehalem");
	dropped_flags_json(g, j);
	definition_lacking_json(m, g, j);
	jsonw_kv_u64(j, "layout", g->layout ?: g->owner.node != 0);
	jsonw_kv_str(j, "next_default_cpu", (g->next ?: g)->cpu[0] ? (g->next ?: g)->cpu : "Nehalem");
	jsonw_key(j, "next_spec");
	jsonw_raw(j, g->next ? g->next->spec : "null");
	shortage_json(m, g, j);
}

static void whole_json(struct api *api, const struct peer *peer, const struct guest *g, struct jsonw *j)
{
	const struct model *m = engine_model(api->engine);
	int64_t since_us = rights_are_limited(peer) ? g->grouped_us : 0;

	jsonw_object(j);
	brief_json(api, peer, g, j);
	jsonw_key(j, "domain");
	domain_json(api, g, j);
	jsonw_kv_u64(j, "epoch", g->owner.epoch);
	api_facts_json(j, &g->facts);
	jsonw_key(j, "failures");
	failures_json(m, g, since_us, j);
	api_node_json(j, "home", m, g->home);
	api_info_json(api, g, j);
	jsonw_key(j, "last_move");
	last_move_json(m, &g->last_move, since_us, j);
	machine_json(m, g, j);
	jsonw_kv_u64(j, "operation", g->operation);
	api_reasons_json(j, m, peer, g);
	jsonw_kv_u64(j, "revision", g->revision);
	api_snapshots_json(j, m, g);
	jsonw_key(j, "spec");
	jsonw_raw(j, g->spec ? g->spec : "null");
	jsonw_kv_u64(j, "stop_timeout_s", g->stop_timeout_s);
	jsonw_key(j, "together");
	company_json(m, peer, g, j);
	api_id_json(j, "uuid", &g->uuid);
	jsonw_key(j, "volumes");
	volumes_json(m, g, j);
	jsonw_object_end(j);
}

void api_guest_show(void *ctx, struct call *call)
{
	const struct guest *g = api_guest(ctx, call);

	if (!g)
		return;
	whole_json(ctx, &call->peer, g, call_result(call));
	call_answer(call);
}

void api_guest_page(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct jsonw *j = call_result(call);
	struct map_iter it = { 0 };
	const struct guest *g;
	int n = 0;

	jsonw_array(j);
	while (n < PROTO_PAGE_GUESTS && (g = map_next(engine_model(api->engine)->guests, &it)))
		if (strcmp(g->name, call->params.name) > 0 && rights_see_guest(&call->peer, g)) {
			whole_json(api, &call->peer, g, j);
			n++;
		}
	jsonw_array_end(j);
	call_answer(call);
}
