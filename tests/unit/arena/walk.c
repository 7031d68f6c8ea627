/* SPDX-License-Identifier: Apache-2.0
 * A random walk through all commands. */
#include "walk.h"

#include "arena.h"
#include "draw.h"

#include "crowd/asking.h"
#include "crowd/crowd.h"
#include "policy/records.h"

#include <string.h>

#define STEPS     400
#define TRIES     150 /* for one accepted command of a kind */
#define ALL_NODES (N(DRAW_NODES + 1) - 2)

struct walker {
	struct arena *a;
	struct draw draw;
	struct buf before;
	walk_fn *fn;
	void *ctx;
};

static uint64_t below(struct walker *w, uint64_t limit)
{
	return crowd_random(&w->draw.seed, limit);
}

static void forget_revisions(struct map *records, size_t offset)
{
	struct map_iter it = { 0 };
	char *record;

	while ((record = map_next(records, &it)))
		memset(record + offset, 0, sizeof(uint64_t));
}

static void content_of(const struct model *m, struct buf *out)
{
	struct model shallow = *m;
	_cleanup_(model_freep) struct model *copy = NULL;
	struct map_iter it = { 0 };
	struct guest *g;

	shallow.events.n = shallow.tasks.n = shallow.past_tasks.n = 0;
	copy = model_copy(&shallow);
	copy->index = copy->next_event = copy->timing.index = 0;
	copy->time_us = 0;
	forget_revisions(copy->guests, offsetof(struct guest, revision));
	forget_revisions(copy->nodes, offsetof(struct node, revision));
	forget_revisions(copy->volumes, offsetof(struct volume, revision));
	while ((g = map_next(copy->guests, &it)))
		g->change.failed[0] = '\0'; /* the outcome of the request before */
	buf_clear(out);
	record_out(&model_record, copy, out);
}

static void look(struct walker *w)
{
	content_of(w->a->m, &w->before);
	draw_look(&w->draw);
}

/* Frees @c. Not by arena_apply: its checks take too long for so many refusals. */
static bool try_command(struct walker *w, struct command *c, bool by_policy)
{
	struct arena *a = w->a;
	struct walk_step step = { a->m, c, by_policy, .events_of = a->m->next_event };
	struct apply_at at = { a->index + 1, a->term, a->now };
	bool accepted = model_apply(a->m, &at, c, &a->err) == 0;

	if (accepted) {
		_cleanup_(buf_free) struct buf before = w->before;

		a->index++;
		w->before = (struct buf){ 0 };
		look(w);
		step.changed = before.len != w->before.len ||
			       memcmp(before.data, w->before.data, before.len) != 0;
		w->fn(w->ctx, &step);
		buf_printf(&a->log, "%s %s/%s\n", command_kind_text(c->kind), c->pool, c->name);
		arena_check(a);
	}
	command_free(c);
	return accepted;
}

static void request(struct walker *w, enum command_kind kind)
{
	uint32_t level = w->a->m->level;

	if (command_level(&(struct command){ .kind = kind }) > level || kind == CMD_LEVEL)
		return;
	for (int i = 0; i < TRIES; i++) {
		struct command c = draw_command(&w->draw, kind);

		command_sign(&c, level, "ann", 1, "n1");
		if (try_command(w, &c, false))
			return;
	}
}

static void decide(struct walker *w)
{
	struct ha_out out;
	struct command *c;

	ha_step_cold(w->a->m, &w->a->conf, w->a->now, &out);
	vec_each(c, &out.commands)
		try_command(w, c, true);
	ha_out_free(&out);
}

/* Most of them succeed. */
static void end_operation(struct walker *w)
{
	const struct operation *op = map_last(w->a->m->operations);
	struct command c = { .kind = CMD_REPORT_DONE, .ok = below(w, 8), .detail = "tcp:n:1" };
	struct command loaded = { .kind = CMD_REPORT_LOADED };

	if (!op)
		return;
	c.operation = op->id;
	STRCPY(c.text, c.ok ? "" : "it broke");
	if (op->kind == OP_SEND && c.ok) {
		STRCPY(loaded.name, op->guest);
		loaded.operation = model_guest(w->a->m, op->guest)->move.target.epoch;
		try_command(w, &loaded, false);
	}
	try_command(w, &c, false);
}

static void change_ring(struct walker *w)
{
	uint32_t node = 1 + (uint32_t)below(w, DRAW_NODES);
	unsigned agents = below(w, 3) ? ALL_NODES : ALL_NODES & ~N(node);

	if (!below(w, 4))
		arena_reboot(w->a, node);
	arena_open_after(w->a, below(w, 4) ? 0 : 90 * US_PER_S, agents,
			 below(w, 3) ? agents : ALL_NODES);
	look(w);
}

/* Guests with a disk each, of which one runs. */
static void furnish(struct walker *w)
{
	struct command pool = {
		.kind = CMD_POOL_DEFINE, .name = "a", .detail = "dir", .text = "/a"
	};
	struct command start = { .kind = CMD_GUEST_WANT, .name = "a", .desired = DESIRED_RUNNING };

	try_command(w, &pool, false);
	for (const char *name = "abc"; *name; name++) {
		struct command c = {
			.kind = CMD_VOLUME_ADOPT, .pool = "a", .name = { *name }, .size = 4096
		};

		try_command(w, &c, false);
	}
	request(w, CMD_GUEST_DEFINE);
	request(w, CMD_GUEST_DEFINE);
	try_command(w, &start, false);
}

static void take_step(struct walker *w)
{
	request(w, (enum command_kind)below(w, COMMAND_KIND_MAX));
	if (below(w, 2))
		decide(w);
	if (below(w, 2))
		end_operation(w);
	if (!below(w, 20))
		change_ring(w);
	w->a->now += (below(w, 40) ? 1 : 4000) * US_PER_S;
}

void walk(uint64_t seed, uint32_t level, walk_fn *fn, void *ctx)
{
	struct walker w = {
		arena_new(DRAW_NODES, seed % 4 == 0), { .seed = seed }, .fn = fn, .ctx = ctx
	};
	struct command raise = { .kind = CMD_LEVEL, .level = level };

	w.draw.m = w.a->m;
	look(&w);
	try_command(&w, &raise, false);
	furnish(&w);
	for (int i = 0; i < STEPS; i++)
		take_step(&w);
	buf_free(&w.before);
	draw_free(&w.draw);
	arena_free(w.a);
}
