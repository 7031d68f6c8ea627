/* SPDX-License-Identifier: Apache-2.0
 * An outline of a model. */
#include "outline.h"

#include "base/jsonw.h"
#include "outline_offers.h"
#include "outline_timed.h"
#include "policy/device.h"
#include "policy/job.h"
#include "policy/limits.h"
#include "policy/lookup.h"
#include "policy/sites.h"
#include "policy/guard.h"
#include "policy/watchdog.h"

#include <string.h>

/* An outline has the result of what is in progress. A migration can take long, so it is written as a request. */
static enum guest_state settled(const struct guest *g)
{
	static const enum guest_state ends[GUEST_STATE_MAX] = {
		[GUEST_STOPPED] = GUEST_STOPPED,     [GUEST_STARTING] = GUEST_RUNNING,
		[GUEST_RUNNING] = GUEST_RUNNING,     [GUEST_PAUSED] = GUEST_PAUSED,
		[GUEST_STOPPING] = GUEST_STOPPED,    [GUEST_MIGRATING] = GUEST_RUNNING,
		[GUEST_IO_ERROR] = GUEST_IO_ERROR,   [GUEST_LOST] = GUEST_RUNNING,	/* its node says the rest */
		[GUEST_RECOVERING] = GUEST_RECOVERING, [GUEST_HELD] = GUEST_HELD,
	};

	return ends[g->state];
}

static void failures_out(struct jsonw *j, const struct model *m, const struct guest *g)
{
	const struct failure *f;

	if (!g->failures.n)
		return;
	jsonw_key(j, "failures");
	jsonw_array(j);
	vec_each(f, &g->failures) {
		jsonw_object(j);
		jsonw_kv_str(j, "node", model_node_name(m, f->node));
		jsonw_kv_bool(j, "start", f->start);
		jsonw_kv_i64(j, "time_us", f->time_us);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void last_move_out(struct jsonw *j, const struct guest *g)
{
	if (!g->last_move.index)
		return;
	jsonw_key(j, "last_move");
	jsonw_object(j);
	jsonw_kv_u64(j, "downtime_ms", g->last_move.downtime_ms);
	jsonw_kv_u64(j, "total_ms", g->last_move.total_ms);
	jsonw_object_end(j);
}

static uint32_t qcow2_disks(const struct model *m, const struct guest *g)
{
	const struct guest_volume *v;
	uint32_t n = 0;

	vec_each(v, &g->volumes) {
		const struct volume *volume = model_volume(m, v->pool, v->name);

		n += volume && strcmp(volume->format, "qcow2") == 0;
	}
	return n;
}

/* Begins the next object of the array @key, which is written only if it has members. */
static void item_begin(struct jsonw *j, const char *key, size_t *count)
{
	if ((*count)++ == 0) {
		jsonw_key(j, key);
		jsonw_array(j);
	}
	jsonw_object(j);
}

static void misses_out(struct jsonw *j, const struct model *m, const struct guest *g)
{
	const struct move_miss *miss;
	size_t count = 0;

	vec_each(miss, &g->misses) {
		if (!model_node(m, miss->node))
			continue;
		item_begin(j, "failed_moves", &count);
		jsonw_kv_str(j, "node", model_node_name(m, miss->node));
		jsonw_kv_i64(j, "until_us", miss->until_us);
		jsonw_object_end(j);
	}
	if (count)
		jsonw_array_end(j);
}

static void migration_out(struct jsonw *j, const struct model *m, const struct guest *g)
{
	uint32_t to = g->wants_move ? g->wanted_node : guest_coming_to(g);
	bool runs = g->state == GUEST_RUNNING || g->state == GUEST_MIGRATING;

	if (m->level < 9 || !runs || g->desired != DESIRED_RUNNING || !model_node(m, to) ||
	    to == g->owner.node)
		return;
	if (move_mib_per_s(m, g))
		jsonw_kv_u64(j, "migrates_mib_per_s", move_mib_per_s(m, g));
	jsonw_kv_str(j, "migrates_to", model_node_name(m, to));
}

/* A guest that reboots returns to its node. */
static void start_out(struct jsonw *j, const struct model *m, const struct guest *g)
{
	uint32_t on = g->state == GUEST_STOPPING && g->reboots ? g->owner.node : g->wanted_node;

	if (m->level >= 9 && settled(g) == GUEST_STOPPED && model_node(m, on))
		jsonw_kv_str(j, "starts_on", model_node_name(m, on));
}

/* A pool that all nodes share keeps no guest from any node: it is left out, and so are its disks. */
static void disks_out(struct jsonw *j, const struct model *m, const struct guest *g)
{
	const struct guest_volume *used;
	size_t count = 0;

	vec_each(used, &g->volumes) {
		const struct pool *p = model_pool(m, used->pool);
		const struct volume *v = p && (p->holders.first || sites_differ(m, p)) ? model_volume(m, used->pool, used->name) : NULL;

		if (!v)
			continue;
		item_begin(j, "disks", &count);
		jsonw_kv_str(j, "pool", v->pool);
		jsonw_kv_u64(j, "site", v->site);
		if (model_node(m, v->copies.stale))
			jsonw_kv_str(j, "stale", model_node_name(m, v->copies.stale));
		jsonw_object_end(j);
	}
	if (count)
		jsonw_array_end(j);
}

static void sights_out(struct jsonw *j, const struct model *m, const struct pool *p)
{
	const struct pool_sight *s;

	jsonw_key(j, "seen");
	jsonw_array(j);
	vec_each(s, &p->sights) {
		if (!model_node(m, s->node))
			continue;
		jsonw_object(j);
		jsonw_kv_str(j, "node", model_node_name(m, s->node));
		jsonw_kv_u64(j, "site", s->site);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void holders_out(struct jsonw *j, const struct model *m, const struct pool *p)
{
	const uint32_t holders[] = { p->holders.first, p->holders.second };

	if (!holders[0])
		return;
	jsonw_key(j, "holders");
	jsonw_array(j);
	for (size_t i = 0; i < ARRAY_SIZE(holders); i++) {
		jsonw_object(j);
		if (model_node(m, holders[i]))
			jsonw_kv_str(j, "node", model_node_name(m, holders[i]));
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void pools_out(struct jsonw *j, const struct model *m)
{
	struct map_iter it = { 0 };
	const struct pool *p;
	size_t count = 0;

	while ((p = map_next(m->pools, &it))) {
		if (!p->holders.first && !sites_differ(m, p))
			continue;
		item_begin(j, "pools", &count);
		holders_out(j, m, p);
		jsonw_kv_str(j, "name", p->name);
		sights_out(j, m, p);
		jsonw_object_end(j);
	}
	if (count)
		jsonw_array_end(j);
}

static void guest_out(struct jsonw *j, const struct model *m, const struct guest *g, offers *common)
{
	enum guest_state state = settled(g);
	bool placed = g->owner.node && state != GUEST_STOPPED;

	jsonw_object(j);
	jsonw_kv_str(j, "desired", desired_text(g->desired));
	disks_out(j, m, g);
	model_json_facts(j, &g->facts);
	misses_out(j, m, g);
	failures_out(j, m, g);
	if (guest_has_expired(g))
		jsonw_kv_bool(j, "expired", true);
	jsonw_kv_bool(j, "guest_agent", g->guest_agent);
	if (model_node(m, g->home))
		jsonw_kv_str(j, "home", model_node_name(m, g->home));
	if (model_node(m, g->last_node))
		jsonw_kv_str(j, "last_node", model_node_name(m, g->last_node));
	last_move_out(j, g);
	if (g->manager != MANAGER_DOMUS)
		jsonw_kv_str(j, "manager", manager_text(g->manager));
	jsonw_kv_u64(j, "memory_mib", g->memory_mib);
	migration_out(j, m, g);
	if (g->last_move.index && rule_is_measured(rules_first(m->rules, RULE_BALANCE)))
		jsonw_kv_i64(j, "moved_us", g->last_move.time_us);
	jsonw_kv_str(j, "name", g->name);
	model_json_needs(j, g);
	if (placed)
		jsonw_kv_str(j, "node", model_node_name(m, g->owner.node));
	if (qcow2_disks(m, g))
		jsonw_kv_u64(j, "qcow2_disks", qcow2_disks(m, g));
	jsonw_kv_bool(j, "ran", g->ran);
	jsonw_kv_bool(j, "ready", g->ready);
	jsonw_kv_u64(j, "restart_max", g->restart_max);
	jsonw_kv_u64(j, "restart_window_s", g->restart_window_s);
	if (placed && guest_placed_us(g))
		jsonw_kv_i64(j, "since_us", guest_placed_us(g));
	start_out(j, m, g);
	jsonw_kv_str(j, "state", guest_state_text(state));
	outline_guest_timed_out(j, g);
	if (g->recovery == RECOVERY_PENDING)
		jsonw_kv_bool(j, "unrestored", true);
	jsonw_kv_u64(j, "vcpus", g->vcpus);
	outline_guest_offers_out(j, m, g, common);
	jsonw_object_end(j);
}

static void node_out(struct jsonw *j, const struct node *n, const offers *common)
{
	jsonw_object(j);
	jsonw_kv_u64(j, "cpus", n->cpus);
	model_json_facts(j, &n->facts);
	jsonw_kv_str(j, "fenced_by", device_proves(n) ? n->fence_agent : NULL);
	if (guard_proves(n)) {
		if (n->guard.bite_ms)
			jsonw_kv_u64(j, "guard_bite_ms", n->guard.bite_ms);
		jsonw_kv_u64(j, "guard_disk_ms", n->terms.disk_ms);
		jsonw_kv_u64(j, "guard_lease_ms", n->guard.bound_ms);
		if (n->terms.least_ms)
			jsonw_kv_u64(j, "guard_least_ms", n->terms.least_ms);
		jsonw_kv_u64(j, "guard_ring_ms", n->terms.ring_ms);
		if (watchdog_has_passed(n, n->terms.text))
			jsonw_kv_bool(j, "guard_tested", true);
		jsonw_kv_u64(j, "guard_watchdog_s", n->terms.watchdog_s);
	}
	jsonw_kv_u64(j, "id", n->id);
	jsonw_kv_u64(j, "memory_mib", n->memory_mib);
	jsonw_kv_str(j, "name", n->name);
	outline_node_offers_out(j, n, common);
	jsonw_kv_bool(j, "ruled", n->ruled && !n->drain);
	jsonw_kv_i64(j, "since_us", n->since_us);
	jsonw_kv_str(j, "state", node_state_text(n->state));
	jsonw_object_end(j);
}

static void cluster_out(const struct model *m, const struct map *listed, const struct guest *extra, struct buf *out)
{
	struct jsonw j = jsonw_begin(out);
	struct map_iter guests = { 0 }, nodes = { 0 };
	offers common = outline_common_offers(m);
	const struct guest *g;
	const struct node *n;

	jsonw_object(&j);
	jsonw_kv_str(&j, "cluster", m->cluster);
	if (m->disarmed.index)
		jsonw_kv_bool(&j, "disarmed", true);
	jsonw_kv_str(&j, "format", "domus-outline");
	jsonw_key(&j, "guests");
	jsonw_array(&j);
	while ((g = map_next(listed, &guests)))
		guest_out(&j, m, g, &common);
	if (extra)
		guest_out(&j, m, extra, &common);
	jsonw_array_end(&j);
	jsonw_kv_u64(&j, "index", m->index);
	if (m->level >= 5)	/* so that older programs read what they can judge */
		jsonw_kv_u64(&j, "level", m->level);
	jsonw_key(&j, "nodes");
	jsonw_array(&j);
	while ((n = map_next(m->nodes, &nodes)))
		node_out(&j, n, &common);
	jsonw_array_end(&j);
	if (m->policies.n)
		jsonw_kv_str(&j, "policy", m->policies.v[m->policies.n - 1].text);
	pools_out(&j, m);
	if (m->timing.ring_ms)
		jsonw_kv_u64(&j, "ring_ms", m->timing.ring_ms);
	if (m->timing.profile == PROFILE_STEADY)
		jsonw_kv_bool(&j, "steady", true);
	jsonw_kv_i64(&j, "time_us", m->time_us);
	outline_timed_out(&j, m);
	jsonw_kv_u64(&j, "version", 1);
	jsonw_object_end(&j);
	vec_free(&common);
}

void outline_out(const struct model *m, struct buf *out)
{
	cluster_out(m, m->guests, NULL, out);
}

void outline_brief_out(const struct model *m, const char *guest, struct buf *out)
{
	const struct guest *g = model_guest(m, guest);

	cluster_out(m, m->lookup->awake, g && guest_is_dormant(g) ? g : NULL, out);
}
