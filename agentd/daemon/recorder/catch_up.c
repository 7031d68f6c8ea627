/* SPDX-License-Identifier: Apache-2.0
 * Pulls missed frames from other nodes, one pass over one node at a time.
 *
 * The ring is the ledger's. So all nodes together send about two answers a second, and none pulls
 * while a node is fenced or a guest starts. */
#include "recorder_priv.h"

#include <stdlib.h>

#define PACES_PER_INTERVAL 120 /* half a second */
#define ANSWER_US          (10 * US_PER_S)
#define TRIES              3
#define DAILY_INTERVALS    1440 /* finds damage in frames that nobody reads */

static void step(void *ctx);

static int64_t pace_us(const struct recorder *r)
{
	return recorder_interval_us(r) / PACES_PER_INTERVAL;
}

/* At random, so that several nodes that catch up take turns. */
static void step_later(struct recorder *r)
{
	uint8_t random;

	env_random(&r->conf.env, &random, sizeof(random));
	env_timer(&r->conf.env, &r->pull.timer, pace_us(r) + pace_us(r) * random / 512, step, r);
}

static struct peer_history *first_due(const struct recorder *r)
{
	struct map_iter it = { 0 };
	struct peer_history *p;

	while ((p = map_next(r->pull.peers, &it)) && !p->due)
		;
	return p;
}

bool recorder_is_catching_up(const struct recorder *r)
{
	return r->pull.from || first_due(r);
}

static void make_due(struct recorder *r, struct peer_history *p)
{
	if (!recorder_is_catching_up(r))
		step_later(r);
	p->due = true;
}

void catch_up_all(struct recorder *r)
{
	struct map_iter it = { 0 };
	struct peer_history *p;

	while ((p = map_next(r->pull.peers, &it)))
		make_due(r, p);
}

bool catch_up_heard(struct recorder *r, uint32_t node, uint64_t process, uint64_t number)
{
	struct peer_history *p = map_get_u64(r->pull.peers, node);
	bool missed = !p || p->process != process || p->number + 1 != number;

	if (!p) {
		p = mem_new(struct peer_history);
		p->node = node;
		map_put_u64(r->pull.peers, node, p);
	}
	p->process = process;
	p->number = number;
	if (missed)
		make_due(r, p);
	return missed;
}

static void end_pass(struct recorder *r)
{
	r->pull.from = 0;
	step_later(r);
}

/* The node is forgotten, so its next message makes it due again. */
static void give_up(struct recorder *r)
{
	map_remove_u64(r->pull.peers, r->pull.from);
	end_pass(r);
}

static void pull_made(struct recorder *r, const struct job *job, const struct err *err,
		      const char *out, size_t len)
{
	(void)job;
	if (err->code || recorder_problem(r)) {
		give_up(r);
	} else if (!len) {
		end_pass(r);
	} else {
		env_timer(&r->conf.env, &r->pull.timer, ANSWER_US, step, r);
		recorder_send_to(r, SIDE_HISTORY_PULL, r->pull.from, r->pull.ticket, out, len);
	}
}

static bool must_wait(const struct recorder *r)
{
	struct map_iter it = { 0 };
	const struct operation *op;
	struct engine_status s;

	while ((op = map_next(recorder_model(r)->operations, &it)))
		if (op->kind == OP_FENCE || op->kind == OP_START)
			return true;
	engine_status(r->conf.engine, &s);
	return !s.current || mono_diff_us(r->pull.quiet_until, env_now(&r->conf.env)) > 0;
}

static void begin_pass(struct recorder *r, struct peer_history *p)
{
	p->due = false;
	r->pull.from = p->node;
	r->pull.cursor = HISTORY_CURSOR_BEGIN;
	r->pull.tries = 0;
}

static void make_pull(struct recorder *r)
{
	struct job job = { .verb = HISTORY_PULL, .done = pull_made };

	r->pull.ticket++;
	history_cursor_out(&r->pull.cursor, &job.body);
	if (!jobs_add(r, &job))
		give_up(r);
}

static void step(void *ctx)
{
	struct recorder *r = ctx;

	if (!recorder_is_catching_up(r))
		return;
	if (!r->pull.from)
		begin_pass(r, first_due(r));
	if (must_wait(r))
		step_later(r);
	else if (r->pull.tries++ == TRIES)
		give_up(r);
	else
		make_pull(r);
}

static bool is_for_this_node(const struct recorder *r, struct wire *w)
{
	const struct node *n = recorder_node(r);

	return n && wire_u32(w) == n->id;
}

void catch_up_on_frames(struct recorder *r, uint32_t node, struct wire *w)
{
	struct history_cursor next;

	if (!is_for_this_node(r, w)) {
		r->pull.quiet_until = mono_add(env_now(&r->conf.env), pace_us(r));
		return;
	}
	if (node != r->pull.from || wire_u32(w) != r->pull.ticket || !r->pull.timer ||
	    !history_cursor_in(w, &next))
		return;
	r->pull.cursor = next;
	r->pull.tries = 0;
	jobs_keep_parts(r, *w);
	step_later(r);
}

static void answer_made(struct recorder *r, const struct job *job, const struct err *err,
			const char *out, size_t len)
{
	if (!err->code)
		recorder_send_to(r, SIDE_HISTORY_FRAMES, job->node, job->ticket, out, len);
}

void catch_up_on_pull(struct recorder *r, uint32_t node, struct wire *w)
{
	struct job job = { .verb = HISTORY_ANSWER, .done = answer_made, .node = node };

	if (!is_for_this_node(r, w))
		return;
	job.ticket = wire_u32(w);
	if (w->failed)
		return;
	buf_add(&job.body, w->p, wire_left(w));
	jobs_add(r, &job);
}

static void daily(void *ctx)
{
	struct recorder *r = ctx;

	catch_up_all(r);
	env_timer(&r->conf.env, &r->pull.daily, DAILY_INTERVALS * recorder_interval_us(r), daily,
		  r);
}

void catch_up_start(struct recorder *r)
{
	r->pull.peers = map_new(free);
	daily(r);
}

void catch_up_free(struct recorder *r)
{
	env_cancel(&r->conf.env, &r->pull.timer);
	env_cancel(&r->conf.env, &r->pull.daily);
	map_free(r->pull.peers);
}
