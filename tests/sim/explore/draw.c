/* SPDX-License-Identifier: Apache-2.0
 * Random trouble, from one number. */
#include "trouble.h"

#include "ruling.h"

#define RUN 30			/* troubles before all must settle */
#define GAP_MS 3000
#define STORM  3		/* one run of so many is a storm: what troubles the ledger, one on top of the other */
#define STORM_GAP_MS 400
/* After a guest is told to migrate: when it stands still, and both ends say their word (sim_conf_default's times together). */
#define HAND_OVER_US (360 * US_PER_MS)
#define HAND_OVER_WIDTH_US (30 * US_PER_MS)

static uint32_t pick(uint64_t *random, uint32_t n)
{
	*random = *random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
	return (uint32_t)(*random >> 33) % n;
}

static int64_t some(uint64_t *random, uint32_t n)
{
	return 1 + pick(random, n);
}

typedef void draw_fn(uint64_t *random, const struct shape *s, int64_t *args);

static void draw_node(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
}

static void draw_none(uint64_t *random, const struct shape *s, int64_t *args)
{
	(void)random, (void)s, (void)args;
}

static void draw_split(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = s->nodes > 3 ? pick(random, 1u << s->nodes) : 1u << pick(random, s->nodes);
}

static void draw_clock(uint64_t *random, const struct shape *s, int64_t *args)
{
	static const int64_t jumps_ms[] = { 0, 1000, -1000, 30000, -30000, 86400000, -86400000 };

	args[0] = some(random, s->nodes);
	args[1] = jumps_ms[pick(random, ARRAY_SIZE(jumps_ms))];
}

/* Ledger time is behind the clocks then, or they are behind it. */
static void draw_clocks(uint64_t *random, const struct shape *s, int64_t *args)
{
	static const int64_t jumps_ms[] = { 3600000, -3600000, 60000, 0 };

	(void)s;
	args[0] = jumps_ms[pick(random, ARRAY_SIZE(jumps_ms))];
}

static void draw_disk(uint64_t *random, const struct shape *s, int64_t *args)
{
	static const int64_t times_us[] = { WORLD_DISK_US, 5 * US_PER_MS, 60 * US_PER_MS, 400 * US_PER_MS, 1500 * US_PER_MS };

	args[0] = some(random, s->nodes);
	args[1] = times_us[pick(random, ARRAY_SIZE(times_us))];
}

static void draw_faults(uint64_t *random, const struct shape *s, int64_t *args)
{
	(void)s;
	args[0] = pick(random, 2) * 12;
	args[1] = pick(random, 2) * 10;
	args[2] = pick(random, 2) * 40;
	args[3] = pick(random, 2) * 30;
	args[4] = pick(random, 2) * 50;
}

static void draw_rate(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = (int64_t)pick(random, 100001) - 50000;
}

static void draw_stall(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = some(random, 8) * 1000;
}

static void draw_cut(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = some(random, 6);
	args[2] = pick(random, 2);
}

static void draw_roll_back(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = some(random, 12);
}

static void draw_lie(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = some(random, 6);
	args[2] = pick(random, 2000);
}

static void draw_read(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = some(random, 30);
}

static void draw_guest(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->guests);
	args[1] = some(random, s->nodes);
}

static void draw_nodes(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = some(random, s->nodes);
}

static void draw_three_nodes(uint64_t *random, const struct shape *s, int64_t *args)
{
	draw_nodes(random, s, args);
	args[2] = some(random, s->nodes);
}

static void draw_volume(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, 2 * s->guests);
	args[1] = some(random, s->nodes);
}

static void draw_two_volumes(uint64_t *random, const struct shape *s, int64_t *args)
{
	draw_volume(random, s, args);
	args[2] = some(random, 2 * s->guests);
}

static void draw_plug(uint64_t *random, const struct shape *s, int64_t *args)
{
	draw_guest(random, s, args);
	args[2] = some(random, 2 * s->guests);
}

/* Every fourth guest is undefined and defined again. */
static void draw_fourth(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = s->guests < 4 ? s->guests : 4 * some(random, s->guests / 4);
	args[1] = some(random, s->nodes);
}

/* A kind is drawn as often as its weight says. */
struct draw_row {
	enum trouble_kind kind;
	unsigned weight;
	draw_fn *draw;
};

static const struct draw_row rows[] = {
	{ TROUBLE_POWER, 10, draw_node },	  { TROUBLE_AGENT, 20, draw_node },	    { TROUBLE_SPLIT, 10, draw_split },
	{ TROUBLE_HEAL, 10, draw_none },	  { TROUBLE_START, 22, draw_guest },	    { TROUBLE_STOP, 3, draw_guest },
	{ TROUBLE_STOP_NOW, 3, draw_guest },	  { TROUBLE_PAUSE, 4, draw_guest },	    { TROUBLE_MIGRATE, 30, draw_guest },
	{ TROUBLE_DRAIN, 5, draw_nodes },	  { TROUBLE_ACTIVATE, 5, draw_nodes },	    { TROUBLE_DIES, 2, draw_guest },
	{ TROUBLE_POWERS_OFF, 2, draw_guest },	  { TROUBLE_PANICS, 2, draw_guest },	    { TROUBLE_REBOOTS, 2, draw_guest },
	{ TROUBLE_FILLS_DISK, 4, draw_guest },
	{ TROUBLE_LOSES_DISK, 2, draw_guest },	  { TROUBLE_FENCE, 10, draw_nodes },	    { TROUBLE_CLOCK, 10, draw_clock },
	{ TROUBLE_CLOCKS, 10, draw_clocks },	  { TROUBLE_DISK, 20, draw_disk },	    { TROUBLE_FAULTS, 30, draw_faults },
	{ TROUBLE_CONFIRM_OFF, 10, draw_nodes },  { TROUBLE_VOLUME_CREATE, 5, draw_volume }, { TROUBLE_VOLUME_DELETE, 5, draw_volume },
	{ TROUBLE_DEFINE, 5, draw_fourth },	  { TROUBLE_UNDEFINE, 5, draw_fourth },	    { TROUBLE_STAND, 30, draw_node },
	{ TROUBLE_RATE, 10, draw_rate },	  { TROUBLE_TOKEN, 10, draw_node },	    { TROUBLE_JOIN, 20, draw_none },
	{ TROUBLE_STALL, 10, draw_stall },	  { TROUBLE_CUT, 10, draw_cut },	    { TROUBLE_DISK_FULL, 3, draw_node },
	{ TROUBLE_DISK_EIO, 3, draw_node },	  { TROUBLE_DISK_FSYNC, 2, draw_node },	    { TROUBLE_DISK_WELL, 2, draw_node },
	{ TROUBLE_ROLL_BACK, 5, draw_roll_back }, { TROUBLE_WIPE, 5, draw_node },	    { TROUBLE_LIE, 10, draw_lie },
	{ TROUBLE_DEVICE_APART, 4, draw_node },	  { TROUBLE_DEVICE_WITH_NODE, 5, draw_node }, { TROUBLE_DEVICE_LIES, 3, draw_node },
	{ TROUBLE_FLIP, 8, draw_node },		  { TROUBLE_COMPARE, 8, draw_node },	    { TROUBLE_READ, 30, draw_read },
	{ TROUBLE_UPDATE, 15, draw_node },	  { TROUBLE_SHUT_GATE, 6, draw_node },	    { TROUBLE_DEVICE_BLIND, 5, draw_nodes },
	{ TROUBLE_HANG, 30, draw_node },	  { TROUBLE_JOIN_ARBITER, 10, draw_node },  { TROUBLE_LEAVE, 40, draw_nodes },
	{ TROUBLE_RESIZE, 5, draw_volume },	  { TROUBLE_RENAME, 2, draw_two_volumes },  { TROUBLE_SNAPSHOT, 4, draw_volume },
	{ TROUBLE_SNAPSHOT_GUEST, 4, draw_guest }, { TROUBLE_SNAPSHOT_DELETE, 4, draw_volume }, { TROUBLE_REVERT, 3, draw_volume },
	{ TROUBLE_CLONE, 3, draw_two_volumes },	  { TROUBLE_CLONE_THIN, 1, draw_two_volumes }, { TROUBLE_IMPORT, 3, draw_volume },
	{ TROUBLE_PLUG, 25, draw_plug },	  { TROUBLE_RESET, 2, draw_guest },	    { TROUBLE_REBOOT, 4, draw_guest },
	{ TROUBLE_EXPORT, 2, draw_volume },	  { TROUBLE_CANCEL, 3, draw_volume },
	{ TROUBLE_TASK, 15, draw_two_volumes },	  { TROUBLE_TASK_LOST, 4, draw_volume },
	{ TROUBLE_REMOVE, 25, draw_nodes },	  { TROUBLE_REPLACE, 20, draw_three_nodes }, { TROUBLE_DISCONNECT, 15, draw_node },
	{ TROUBLE_SHUTDOWN, 8, draw_nodes },	  { TROUBLE_SHUTDOWN_STOP, 3, draw_nodes },
};

static const struct draw_row *pick_row(uint64_t *random)
{
	unsigned sum = 0, at;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(rows); i++)
		sum += rows[i].weight;
	at = pick(random, sum);
	for (i = 0; at >= rows[i].weight; i++)
		at -= rows[i].weight;
	return &rows[i];
}

/* What a storm is made of: rings, agents, disks; and orders, so that there is something to agree on. */
static bool is_stormy(enum trouble_kind kind)
{
	return kind < TROUBLE_CLOCK || (kind >= TROUBLE_SUSPEND && kind <= TROUBLE_LIE && kind != TROUBLE_FAULTS) ||
	       kind == TROUBLE_START || kind == TROUBLE_STOP || kind == TROUBLE_MIGRATE;
}

static const struct draw_row *pick_stormy(uint64_t *random)
{
	const struct draw_row *row;

	do
		row = pick_row(random);
	while (!is_stormy(row->kind));
	return row;
}

/* Half of them come so close together that one meets what the other has begun. */
static int64_t gap_us(uint64_t *random, enum trouble_kind after)
{
	int64_t gap;

	if (after == TROUBLE_MIGRATE && !pick(random, 3))
		return HAND_OVER_US + pick(random, HAND_OVER_WIDTH_US);
	gap = (int64_t)pick(random, GAP_MS) * US_PER_MS;
	return pick(random, 2) ? gap : gap / 100;
}

/* Of a number of their own, so that all else is as it would be without. */
static void draw_rules(uint64_t random, troubles *out)
{
	struct trouble *t = vec_add(out);

	t->kind = TROUBLE_RULES;
	for (size_t i = 0; i < 3; i++)
		t->args[i] = pick(&random, RULING_MAX);
}

/* As often below the watchdog's time as up to ten TTL. */
static void draw_pause(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = some(random, pick(random, 2) ? 4000 : 22000);
}

static void draw_switch(uint64_t *random, const struct shape *s, int64_t *args)
{
	(void)s;
	args[0] = pick(random, 3) > 0;
}

/* Mostly to the short times, at which guards expire within a run. */
static void draw_profile(uint64_t *random, const struct shape *s, int64_t *args)
{
	(void)s;
	args[0] = !pick(random, 3);
}

static void draw_plans(uint64_t *random, const struct shape *s, int64_t *args)
{
	args[0] = some(random, s->nodes);
	args[1] = !pick(random, 3);
}

/* Returns the time that is to pass after it: often enough for a guard to expire. */
static int64_t draw_for_guard(uint64_t *random, const struct shape *shape, int64_t at_us, troubles *out)
{
	static const struct draw_row kinds[] = {
		{ TROUBLE_GUARD, 1, draw_switch },    { TROUBLE_GUARDD_PAUSE, 1, draw_pause }, { TROUBLE_WRITE_HANGS, 1, draw_pause },
		{ TROUBLE_AGENT_STOP, 1, draw_node }, { TROUBLE_AGENT_START, 1, draw_node },   { TROUBLE_BOOT, 1, draw_node },
		{ TROUBLE_SPLIT, 1, draw_split },     { TROUBLE_HEAL, 1, draw_none },	       { TROUBLE_BOOT, 1, draw_node },
		{ TROUBLE_STEADY, 1, draw_profile },  { TROUBLE_GUARDD_PLANS, 1, draw_plans },
	};
	const struct draw_row *row = &kinds[pick(random, ARRAY_SIZE(kinds))];
	struct trouble t = { .at_us = at_us, .kind = row->kind };

	row->draw(random, shape, t.args);
	vec_push(out, t);
	return row->kind == TROUBLE_SPLIT || !pick(random, 4) ? pick(random, 12000) * US_PER_MS : 0;
}

void trouble_draw(uint64_t *random, const struct shape *shape, troubles *out)
{
	bool storm = !pick(random, STORM);
	int64_t at_us = 0;

	if (shape->ruled)
		draw_rules(*random, out);
	if (shape->guarded)
		vec_push(out, (struct trouble){ .kind = TROUBLE_GUARD, .args = { 1 } });
	if (shape->guarded)
		vec_push(out, (struct trouble){ .kind = TROUBLE_SLOW_WATCHDOG, .args = { 1 } });
	if (shape->guarded && pick(random, 3))
		vec_push(out, (struct trouble){ .kind = TROUBLE_NO_DEVICES });
	for (int i = 0; i < RUN; i++) {
		const struct draw_row *row = storm && i ? pick_stormy(random) : pick_row(random);
		struct trouble t = { .at_us = at_us, .kind = row->kind };

		row->draw(random, shape, t.args);
		vec_push(out, t);
		at_us += storm ? (int64_t)pick(random, STORM_GAP_MS) * US_PER_MS : gap_us(random, row->kind);
		if (shape->guarded && pick(random, 2))
			at_us += draw_for_guard(random, shape, at_us, out);
	}
	vec_push(out, (struct trouble){ .at_us = at_us, .kind = TROUBLE_SETTLE });
}
