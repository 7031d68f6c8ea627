/* SPDX-License-Identifier: Apache-2.0
 * What all nodes and their guests use. */
#include "meter.h"

#include "base/map.h"
#include "base/wire.h"
#include "hypervisor/host_usage.h"
#include "policy/offer.h"

#include <stdio.h>
#include <stdlib.h>

#define VISITS_US  (150 * US_PER_MS) /* a process that answers later is left out */
#define ROUND_US   (300 * US_PER_MS) /* and so is a node */
#define FRESH_US   (500 * US_PER_MS) /* bounds the traffic, however often callers ask */
#define PART_BYTES (16 * 1024)

struct reading {
	uint32_t node;
	struct usage now, before;
};

struct probe {
	struct meter *meter;
	char guest[MODEL_NAME_MAX];
};

struct meter {
	struct env env;
	struct engine *engine;
	struct side *side;
	env_fn *gathered;
	void *ctx;
	/* As a node that answers: */
	struct map *probes; /* guest -> struct probe: visits under way */
	struct buf records; /* not sent yet */
	struct env_timer *visiting;
	/* As a node that asks: */
	struct map *readings, *coming;    /* guest -> struct reading; @coming only during a round */
	struct map *hosts, *coming_hosts; /* node -> struct reading, likewise */
	struct map *answered;             /* nodes, likewise */
	size_t expected;
	struct env_timer *round;
	struct mono fresh_until;
};

/* Records follow the first byte of a message; a later version may lengthen them. */
static void usage_out(const char *guest, const struct usage *u, struct buf *out)
{
	_cleanup_(buf_free) struct buf record = { 0 };

	wire_put_str(&record, guest);
	wire_put_u32(&record, u->pid);
	wire_put_u64(&record, u->age_us);
	wire_put_u64(&record, u->resident_bytes);
	for (int i = 0; i < COUNTER_MAX; i++)
		wire_put_u64(&record, u->counters[i]);
	if (u->has_cpu_wait)
		wire_put_u64(&record, u->cpu_wait_us);
	wire_put_bytes(out, record.data, record.len);
}

static bool usage_in(struct wire *message, char ret_guest[static MODEL_NAME_MAX], struct usage *ret)
{
	size_t len = 0;
	const void *data = wire_bytes(message, PART_BYTES, &len);
	struct wire w;

	if (message->failed)
		return false;
	w = wire_reader(data, len);
	wire_str(&w, ret_guest, MODEL_NAME_MAX);
	ret->pid = wire_u32(&w);
	ret->age_us = wire_u64(&w);
	ret->resident_bytes = wire_u64(&w);
	for (int i = 0; i < COUNTER_MAX; i++)
		ret->counters[i] = wire_u64(&w);
	ret->has_cpu_wait = wire_left(&w);
	ret->cpu_wait_us = ret->has_cpu_wait ? wire_u64(&w) : 0;
	return !w.failed;
}

static struct reading *reading_new(const struct reading *last, uint32_t node, const struct usage *u)
{
	struct reading r = { .node = node, .now = *u };

	if (last && last->node == node && last->now.pid == u->pid && last->now.age_us < u->age_us)
		r.before = last->now;
	return mem_dup(&r, sizeof(r));
}

static void keep(struct meter *m, uint32_t node, const char *guest, const struct usage *u)
{
	const struct guest *g = map_get(engine_model(m->engine)->guests, guest);

	if (g && g->owner.node == node)
		map_put(m->coming, guest, reading_new(map_get(m->readings, guest), node, u));
}

static void end_round(void *ctx)
{
	struct meter *m = ctx;

	map_free(m->readings);
	map_free(TAKE_PTR(m->answered));
	map_free(m->hosts);
	m->readings = TAKE_PTR(m->coming);
	m->hosts = TAKE_PTR(m->coming_hosts);
	m->fresh_until = mono_add(env_now(&m->env), FRESH_US);
	m->gathered(m->ctx);
}

static void take_part(struct meter *m, uint32_t node, const void *data, size_t len)
{
	struct wire w = wire_reader(data, len);
	uint8_t kind = wire_u8(&w);
	char guest[MODEL_NAME_MAX];
	struct usage u;

	if (m->coming && kind == SIDE_METER_NODE && usage_in(&w, guest, &u))
		map_put_u64(m->coming_hosts, node,
			    reading_new(map_get_u64(m->hosts, node), node, &u));
	if (!m->coming || (kind != SIDE_METER_PART && kind != SIDE_METER_LAST_PART))
		return;
	while (usage_in(&w, guest, &u))
		keep(m, node, guest, &u);
	if (kind == SIDE_METER_LAST_PART && !map_get_u64(m->answered, node))
		map_put_u64(m->answered, node, m);
	if (map_count(m->answered) >= m->expected)
		env_defer(&m->env, &m->round, end_round, m);
}

static void send_part(struct meter *m, uint8_t kind)
{
	_cleanup_(buf_free) struct buf message = { 0 };

	wire_put_u8(&message, kind);
	buf_add(&message, buf_cstr(&m->records), m->records.len);
	buf_free(&m->records);
	if (m->side)
		m->side->send(m->side, message.data, message.len);
	take_part(m, engine_own_node(m->engine), message.data, message.len);
}

static void end_visits(void *ctx)
{
	send_part(ctx, SIDE_METER_LAST_PART);
}

static void visited(void *ctx, const struct visit_result *result)
{
	struct probe probe = *(struct probe *)ctx;
	struct meter *m = probe.meter;

	map_remove(m->probes, probe.guest);
	if (!m->visiting)
		return;
	if (!result->err.code)
		usage_out(probe.guest, &result->usage, &m->records);
	if (m->records.len >= PART_BYTES)
		send_part(m, SIDE_METER_PART);
	if (!map_count(m->probes))
		env_defer(&m->env, &m->visiting, end_visits, m);
}

static void visit_guest(struct meter *m, const char *guest)
{
	_cleanup_(mem_freep) struct probe *probe = mem_new(struct probe);
	struct visit visit = { .kind = VISIT_USAGE, .done = visited, .ctx = probe };

	probe->meter = m;
	STRCPY(probe->guest, guest);
	if (engine_visit(m->engine, guest, &visit, NULL) == 0)
		map_put(m->probes, guest, TAKE_PTR(probe));
}

static void send_host(struct meter *m)
{
	struct usage u;

	if (!host_usage_read("", &u))
		return;
	usage_out("", &u, &m->records);
	send_part(m, SIDE_METER_NODE);
}

static void visit_guests(struct meter *m)
{
	uint32_t node = engine_own_node(m->engine);
	struct map_iter it = { 0 };
	const struct guest *g;

	if (m->visiting)
		return;
	send_host(m);
	while (node && (g = map_next(engine_model(m->engine)->guests, &it)))
		if (g->owner.node == node && !map_get(m->probes, g->name))
			visit_guest(m, g->name);
	env_timer(&m->env, &m->visiting, map_count(m->probes) ? VISITS_US : 0, end_visits, m);
}

static void on_message(void *ctx, uint32_t node, const void *data, size_t len)
{
	if (len && *(const uint8_t *)data == SIDE_METER_ASK)
		visit_guests(ctx);
	else
		take_part(ctx, node, data, len);
}

void meter_ask(struct meter *m)
{
	const uint8_t ask = SIDE_METER_ASK;

	if (m->coming || mono_diff_us(m->fresh_until, env_now(&m->env)) > 0)
		return;
	m->coming = map_new(free);
	m->coming_hosts = map_new(free);
	m->answered = map_new(NULL);
	m->expected = 1 + (m->side ? m->side->send(m->side, &ask, sizeof(ask)) : 0);
	env_timer(&m->env, &m->round, ROUND_US, end_round, m);
	visit_guests(m);
}

bool meter_is_gathering(const struct meter *m)
{
	return m->coming;
}

static void counter_json(const char *name, uint64_t now, uint64_t rate, struct jsonw *j)
{
	char key[64];

	snprintf(key, sizeof(key), "%s_per_s", name);
	jsonw_kv_u64(j, name, now);
	jsonw_kv_u64(j, key, rate);
}

static uint64_t interval_of(const struct reading *r)
{
	return r->now.age_us - r->before.age_us;
}

static uint64_t rate_of(const struct reading *r, enum counter c)
{
	return usage_per_second(r->now.counters[c], r->before.counters[c], interval_of(r));
}

/* What a reading does not see of its node. */
struct unseen {
	uint64_t cpu_us, cpu_us_per_s, bytes;
};

static void reading_json(const struct reading *r, const struct unseen *more, struct jsonw *j)
{
	jsonw_object(j);
	for (enum counter c = 0; c < COUNTER_MAX; c++)
		counter_json(counter_text(c),
			     r->now.counters[c] + (c == COUNTER_CPU_US ? more->cpu_us : 0),
			     rate_of(r, c) + (c == COUNTER_CPU_US ? more->cpu_us_per_s : 0), j);
	if (r->now.has_cpu_wait)
		counter_json(
			"cpu_wait_us", r->now.cpu_wait_us,
			usage_per_second(r->now.cpu_wait_us, r->before.cpu_wait_us, interval_of(r)),
			j);
	jsonw_kv_u64(j, "interval_us", interval_of(r));
	jsonw_kv_u64(j, "resident_bytes", r->now.resident_bytes + more->bytes);
	jsonw_object_end(j);
}

void meter_json(const struct meter *m, const struct guest *g, struct jsonw *j)
{
	const struct reading *r = map_get(m->readings, g->name);

	if (r && r->node == g->owner.node)
		reading_json(r, &(struct unseen){ 0 }, j);
	else
		jsonw_null(j);
}

/* Xen's guests are no processes of dom0. */
static struct unseen unseen_on(const struct meter *m, const struct node *n)
{
	bool xen = offer_has(&n->offers, OFFER_XEN);
	struct map_iter it = { 0 };
	struct unseen sum = { 0 };
	const struct reading *r;

	while (xen && (r = map_next(m->readings, &it))) {
		if (r->node != n->id)
			continue;
		sum.cpu_us += r->now.counters[COUNTER_CPU_US];
		sum.cpu_us_per_s += rate_of(r, COUNTER_CPU_US);
		sum.bytes += r->now.resident_bytes;
	}
	return sum;
}

void meter_node_json(const struct meter *m, const struct node *n, struct jsonw *j)
{
	const struct reading *r = map_get_u64(m->hosts, n->id);
	struct unseen more = unseen_on(m, n);

	if (r)
		reading_json(r, &more, j);
	else
		jsonw_null(j);
}

struct meter *meter_new(const struct env *env, struct engine *engine, env_fn *gathered, void *ctx)
{
	struct meter *m = mem_new(struct meter);

	*m = (struct meter){ .env = *env, .engine = engine, .gathered = gathered, .ctx = ctx };
	m->probes = map_new(free);
	m->readings = map_new(free);
	m->hosts = map_new(free);
	return m;
}

void meter_connect(struct meter *m, struct side *side)
{
	m->side = side;
	side->message = on_message;
	side->ctx = m;
}

void meter_free(struct meter *m)
{
	if (m->side)
		m->side->message = NULL;
	env_cancel(&m->env, &m->visiting);
	env_cancel(&m->env, &m->round);
	map_free(m->probes);
	map_free(m->readings);
	map_free(m->coming);
	map_free(m->hosts);
	map_free(m->coming_hosts);
	map_free(m->answered);
	buf_free(&m->records);
	free(m);
}
