/* SPDX-License-Identifier: Apache-2.0
 * Measures this node and its guests at the end of each interval. The guests are visited one after
 * the other, so that neither the loop nor Xen's dom0 sees a burst. */
#include "recorder_priv.h"

#include "hypervisor/host_usage.h"
#include "policy/node_capacity.h"
#include "policy/offer.h"
#include "policy/predict.h"
#include "policy/text.h"

#include <stdlib.h>
#include <sys/param.h>

#define START_US (2 * US_PER_S) /* the agent has adopted its guests and joined the group by then */
#define SPACING_US  (100 * US_PER_MS)
#define VISIT_TRIES 3 /* `top` may be visiting the guest just then */

/* Invariant: it is not freed while it is @visiting. */
struct probe {
	struct recorder *recorder;
	char guest[MODEL_NAME_MAX];
	uint64_t series;
	struct usage before; /* zero: not read yet */
	uint64_t round;      /* the last one that has found the guest here and free */
	unsigned tries;
	bool visiting;
};

static void begin_round(void *ctx);

/* Rates come from counters and the process's age, so no clock can distort them. */
static struct sample sample_between(const struct recorder *r, uint64_t series,
				    const struct usage *before, const struct usage *now)
{
	static const enum metric metrics[COUNTER_MAX] = {
		[COUNTER_CPU_US] = METRIC_CPU,
		[COUNTER_READ_BYTES] = METRIC_READ_BYTES,
		[COUNTER_WRITTEN_BYTES] = METRIC_WRITTEN_BYTES,
		[COUNTER_READS] = METRIC_READS,
		[COUNTER_WRITES] = METRIC_WRITES,
		[COUNTER_RECEIVED_BYTES] = METRIC_RECEIVED_BYTES,
		[COUNTER_SENT_BYTES] = METRIC_SENT_BYTES,
	};
	uint64_t us = now->age_us - before->age_us;
	struct sample s = { .series = series };

	s.seconds = (uint32_t)MIN(us / US_PER_S + 1, r->conf.interval_s);
	for (enum counter c = 0; c < COUNTER_MAX; c++)
		sample_set(&s, metrics[c],
			   usage_per_second(now->counters[c], before->counters[c], us));
	if (now->has_cpu_wait)
		sample_set(&s, METRIC_CPU_WAIT,
			   usage_per_second(now->cpu_wait_us, before->cpu_wait_us, us));
	sample_set(&s, METRIC_MEMORY, now->resident_bytes);
	return s;
}

/* dom0 sees nothing of what Xen's guests use, so their samples are added. */
static void add_host(struct recorder *r, const struct node *n)
{
	static const enum metric unseen[] = { METRIC_CPU, METRIC_MEMORY };
	const struct usage *before = &r->sampler.host_before, *now = &r->sampler.host;
	size_t guests = offer_has(&n->offers, OFFER_XEN) ? r->sampler.samples.n : 0;
	struct sample s;

	if (!before->age_us || now->age_us <= before->age_us)
		return;
	s = sample_between(r, series_of_node(recorder_model(r), n).key, before, now);
	if (now->has_cpu_wait)
		sample_set(&s, METRIC_MEMORY_WAIT,
			   usage_per_second(now->memory_wait_us, before->memory_wait_us,
					    now->age_us - before->age_us));
	sample_set(&s, METRIC_ALLOCATED,
		   (model_memory_used(recorder_model(r), n->id) +
		    room_overhead_at(recorder_model(r), n->id))
			   << 20);
	for (size_t i = 0; i < guests; i++)
		for (size_t k = 0; k < ARRAY_SIZE(unseen); k++)
			sample_set(&s, unseen[k],
				   s.values[unseen[k]] + r->sampler.samples.v[i].values[unseen[k]]);
	vec_push(&r->sampler.samples, s);
}

/* Every current node tells the same, so it does not matter which of them is lost or too old. */
static void add_pools(struct recorder *r)
{
	const struct model *m = recorder_model(r);
	struct map_iter it = { 0 };
	struct engine_status status;
	const struct pool *p;

	engine_status(r->conf.engine, &status);
	while (status.current && (p = map_next(m->pools, &it))) {
		struct sample s = { .series = series_of_pool(m, p).key,
				    .seconds = r->conf.interval_s };

		sample_set(&s, METRIC_POOL_USED, p->total - MIN(p->free, p->total));
		sample_set(&s, METRIC_POOL_TOTAL, p->total);
		if (p->total)
			vec_push(&r->sampler.samples, s);
	}
}

static void publish_part(struct recorder *r, struct buf *samples)
{
	_cleanup_(buf_free) struct buf part = { 0 };

	history_part_out(&(struct history_part){ 0, r->sampler.slot, samples->data, samples->len },
			 &part);
	buf_clear(samples);
	jobs_keep_parts(r, wire_reader(part.data, part.len));
	recorder_send_samples(r, &part);
}

static void publish(struct recorder *r)
{
	_cleanup_(buf_free) struct buf samples = { 0 };

	for (size_t i = 0; i < r->sampler.samples.n; i++) {
		sample_out(&r->sampler.samples.v[i], &samples);
		if (samples.len >= HISTORY_PARTS_BYTES || i + 1 == r->sampler.samples.n)
			publish_part(r, &samples);
	}
}

/* The clock may have been set meanwhile, so the next end of an interval is looked up each time. */
static void await_round(struct recorder *r)
{
	int64_t interval_us = recorder_interval_us(r);
	struct engine_status s;
	int64_t left_us;

	engine_status(r->conf.engine, &s);
	left_us = interval_us - s.clock_us % interval_us;
	if ((uint64_t)((s.clock_us + left_us) / interval_us - 1) == r->sampler.slot)
		left_us += interval_us; /* the last round was early */
	env_timer(&r->conf.env, &r->sampler.next, left_us, begin_round, r);
}

static void end_round(void *ctx)
{
	struct recorder *r = ctx;
	const struct node *n = recorder_node(r);

	env_cancel(&r->conf.env, &r->sampler.step);
	if (n && r->sampler.slot) {
		add_host(r, n);
		add_pools(r);
		publish(r);
	}
	vec_free(&r->sampler.samples);
	vec_free(&r->sampler.todo);
	await_round(r);
}

static void end_if_complete(struct recorder *r)
{
	if (!r->sampler.todo.n && !r->sampler.awaited)
		env_defer(&r->conf.env, &r->sampler.end, end_round, r);
}

/* A young process counts from zero. One that was adopted has run for longer than this slot. */
static void add_guest(struct recorder *r, const struct probe *p, const struct usage *now)
{
	if (p->before.age_us && p->before.pid == now->pid && p->before.age_us < now->age_us)
		vec_push(&r->sampler.samples, sample_between(r, p->series, &p->before, now));
	else if (now->age_us <= 2 * (uint64_t)recorder_interval_us(r))
		vec_push(&r->sampler.samples,
			 sample_between(r, p->series, &(struct usage){ 0 }, now));
}

static void ignore_outcome(void *ctx, const struct err *err, uint64_t index)
{
	(void)ctx;
	(void)err;
	(void)index;
}

/* Plans need it. The next round repeats a report that was lost. */
static void report_used(struct recorder *r, const char *guest, const struct usage *now)
{
	const struct guest *g = model_guest(recorder_model(r), guest);
	struct command c = { .kind = CMD_REPORT_USED };
	struct command_id id;
	struct err err;

	if (!g || !(c.size = predict_used_news(recorder_model(r), g, now->resident_bytes)))
		return;
	STRCPY(c.name, g->name);
	c.epoch = g->owner.epoch;
	engine_submit(r->conf.engine, &c, ignore_outcome, NULL, &id, &err);
}

/* After a late answer the counters stay as they were, so the next sample has what this one missed. */
static void visited(void *ctx, const struct visit_result *result)
{
	struct probe *p = ctx;
	struct recorder *r = p->recorder;

	p->visiting = false;
	if (!r->sampler.end || p->round != r->sampler.round)
		return;
	if (!result->err.code) {
		add_guest(r, p, &result->usage);
		report_used(r, p->guest, &result->usage);
		p->before = result->usage;
	}
	r->sampler.awaited--;
	end_if_complete(r);
}

static void visit_next(void *ctx)
{
	struct recorder *r = ctx;
	struct probe *p = r->sampler.todo.v[0];
	const struct visit visit = { .kind = VISIT_USAGE, .done = visited, .ctx = p };
	int64_t spacing_us = recorder_interval_us(r) / 3 / (int64_t)map_count(r->sampler.probes);
	int rc = engine_visit(r->conf.engine, p->guest, &visit, NULL);

	vec_remove(&r->sampler.todo, 0);
	p->visiting = rc == 0;
	r->sampler.awaited += p->visiting;
	if (rc == -EBUSY && ++p->tries < VISIT_TRIES)
		vec_push(&r->sampler.todo, p);
	if (r->sampler.todo.n)
		env_timer(&r->conf.env, &r->sampler.step, MIN(spacing_us, SPACING_US), visit_next,
			  r);
	end_if_complete(r);
}

static void plan_visit(struct recorder *r, const struct guest *g)
{
	struct probe *p = map_get(r->sampler.probes, g->name);
	uint64_t series = series_of_guest(g).key;

	if (p && p->visiting)
		return;
	if (!p || p->series != series) {
		p = mem_dup(&(struct probe){ .recorder = r, .series = series }, sizeof(*p));
		STRCPY(p->guest, g->name);
		map_put(r->sampler.probes, g->name, p);
	}
	p->round = r->sampler.round;
	p->tries = 0;
	vec_push(&r->sampler.todo, p);
}

static void plan_visits(struct recorder *r)
{
	const struct node *n = recorder_node(r);
	struct map_iter guests = { 0 }, probes = { 0 };
	const struct guest *g;
	struct probe *p;

	while (n && (g = map_next(recorder_model(r)->guests, &guests)))
		if (g->owner.node == n->id)
			plan_visit(r, g);
	while ((p = map_next(r->sampler.probes, &probes)))
		if (p->round != r->sampler.round && !p->visiting)
			map_remove(r->sampler.probes, SAY(p->guest));
}

static void measure(struct recorder *r, uint64_t slot)
{
	r->sampler.round++;
	r->sampler.slot = slot;
	r->sampler.awaited = 0;
	r->sampler.host_before = r->sampler.host;
	host_usage_read(r->conf.host_root, &r->sampler.host);
	plan_visits(r);
	env_timer(&r->conf.env, &r->sampler.end, recorder_interval_us(r) / 2, end_round, r);
	if (r->sampler.todo.n)
		visit_next(r);
	else
		end_if_complete(r);
}

/* The timer and the clock differ a little, so this is the interval whose end is nearest. */
static void begin_round(void *ctx)
{
	struct recorder *r = ctx;
	int64_t interval_us = recorder_interval_us(r);
	struct engine_status s;

	engine_status(r->conf.engine, &s);
	measure(r, (uint64_t)MAX((s.clock_us + interval_us / 2) / interval_us - 1, 0));
}

/* The empty message tells the others that this node is back. */
static void first_round(void *ctx)
{
	struct recorder *r = ctx;

	if (!recorder_node(r)) {
		env_timer(&r->conf.env, &r->sampler.next, START_US, first_round, r);
		return;
	}
	recorder_send_samples(r, &(struct buf){ 0 });
	measure(r, 0);
}

void sampler_start(struct recorder *r)
{
	r->sampler.probes = map_new(free);
	env_timer(&r->conf.env, &r->sampler.next, START_US, first_round, r);
}

void sampler_free(struct recorder *r)
{
	env_cancel(&r->conf.env, &r->sampler.next);
	env_cancel(&r->conf.env, &r->sampler.step);
	env_cancel(&r->conf.env, &r->sampler.end);
	vec_free(&r->sampler.samples);
	vec_free(&r->sampler.todo);
	map_free(r->sampler.probes);
}
