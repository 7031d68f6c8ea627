/* SPDX-License-Identifier: Apache-2.0
 * What the guests of all nodes use. */
#include "meter.h"

#include "base/map.h"
#include "base/wire.h"

#include <stdio.h>
#include <stdlib.h>

#define VISITS_US  (150 * US_PER_MS) /* a process that answers later is left out */
#define ROUND_US   (300 * US_PER_MS) /* and so is a node */
#define FRESH_US   (500 * US_PER_MS) /* bounds the traffic, however often callers ask */
#define PART_BYTES (16 * 1024)

/* A message is one of these bytes. Records follow a PART; a later version may lengthen them. */
enum { MESSAGE_ASK = 1, MESSAGE_PART, MESSAGE_LAST_PART };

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
	struct map *readings, *coming; /* guest -> struct reading; @coming only during a round */
	struct map *answered;          /* nodes, likewise */
	size_t expected;
	struct env_timer *round;
	struct mono fresh_until;
};

static uint32_t this_node(const struct meter *m)
{
	struct engine_status s;

	engine_status(m->engine, &s);
	return s.node;
}

static void usage_out(const char *guest, const struct usage *u, struct buf *out)
{
	_cleanup_(buf_free) struct buf record = { 0 };

	wire_put_str(&record, guest);
	wire_put_u32(&record, u->pid);
	wire_put_u64(&record, u->age_us);
	wire_put_u64(&record, u->resident_bytes);
	for (int i = 0; i < COUNTER_MAX; i++)
		wire_put_u64(&record, u->counters[i]);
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
	return !w.failed;
}

static void keep(struct meter *m, uint32_t node, const char *guest, const struct usage *u)
{
	const struct guest *g = map_get(engine_model(m->engine)->guests, guest);
	const struct reading *last = map_get(m->readings, guest);
	struct reading r = { .node = node, .now = *u };

	if (!g || g->owner.node != node)
		return;
	if (last && last->node == node && last->now.pid == u->pid && last->now.age_us < u->age_us)
		r.before = last->now;
	map_remove(m->coming, guest);
	map_put(m->coming, guest, mem_dup(&r, sizeof(r)));
}

static void end_round(void *ctx)
{
	struct meter *m = ctx;

	map_free(m->readings);
	map_free(TAKE_PTR(m->answered));
	m->readings = TAKE_PTR(m->coming);
	m->fresh_until = mono_add(env_now(&m->env), FRESH_US);
	m->gathered(m->ctx);
}

static void take_part(struct meter *m, uint32_t node, const void *data, size_t len)
{
	struct wire w = wire_reader(data, len);
	uint8_t kind = wire_u8(&w);
	char guest[MODEL_NAME_MAX];
	struct usage u;

	if (!m->coming || (kind != MESSAGE_PART && kind != MESSAGE_LAST_PART))
		return;
	while (usage_in(&w, guest, &u))
		keep(m, node, guest, &u);
	if (kind == MESSAGE_LAST_PART && !map_get_u64(m->answered, node))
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
	take_part(m, this_node(m), message.data, message.len);
}

static void end_visits(void *ctx)
{
	send_part(ctx, MESSAGE_LAST_PART);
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
		send_part(m, MESSAGE_PART);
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

static void visit_guests(struct meter *m)
{
	uint32_t node = this_node(m);
	struct map_iter it = { 0 };
	const struct guest *g;

	if (m->visiting)
		return;
	while (node && (g = map_next(engine_model(m->engine)->guests, &it)))
		if (g->owner.node == node && !map_get(m->probes, g->name))
			visit_guest(m, g->name);
	env_timer(&m->env, &m->visiting, map_count(m->probes) ? VISITS_US : 0, end_visits, m);
}

static void on_message(void *ctx, uint32_t node, const void *data, size_t len)
{
	if (len && *(const uint8_t *)data == MESSAGE_ASK)
		visit_guests(ctx);
	else
		take_part(ctx, node, data, len);
}

void meter_ask(struct meter *m)
{
	const uint8_t ask = MESSAGE_ASK;

	if (m->coming || mono_diff_us(m->fresh_until, env_now(&m->env)) > 0)
		return;
	m->coming = map_new(free);
	m->answered = map_new(NULL);
	m->expected = 1 + (m->side ? m->side->send(m->side, &ask, sizeof(ask)) : 0);
	env_timer(&m->env, &m->round, ROUND_US, end_round, m);
	visit_guests(m);
}

bool meter_is_gathering(const struct meter *m)
{
	return m->coming;
}

/* A counter falls when a disk or a card is unplugged. */
static uint64_t per_second(const struct reading *r, enum counter c)
{
	uint64_t now = r->now.counters[c], before = r->before.counters[c];
	uint64_t us = r->now.age_us - r->before.age_us;

	return now > before && us ? (uint64_t)((unsigned __int128)(now - before) * US_PER_S / us)
				  : 0;
}

void meter_json(const struct meter *m, const struct guest *g, struct jsonw *j)
{
	const struct reading *r = map_get(m->readings, g->name);
	char key[64];

	if (!r || r->node != g->owner.node) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	for (enum counter c = 0; c < COUNTER_MAX; c++) {
		snprintf(key, sizeof(key), "%s_per_s", counter_text(c));
		jsonw_kv_u64(j, counter_text(c), r->now.counters[c]);
		jsonw_kv_u64(j, key, per_second(r, c));
	}
	jsonw_kv_u64(j, "interval_us", r->now.age_us - r->before.age_us);
	jsonw_kv_u64(j, "resident_bytes", r->now.resident_bytes);
	jsonw_object_end(j);
}

struct meter *meter_new(const struct env *env, struct engine *engine, env_fn *gathered, void *ctx)
{
	struct meter *m = mem_new(struct meter);

	*m = (struct meter){ .env = *env, .engine = engine, .gathered = gathered, .ctx = ctx };
	m->probes = map_new(free);
	m->readings = map_new(free);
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
	map_free(m->answered);
	buf_free(&m->records);
	free(m);
}
