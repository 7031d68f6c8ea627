/* SPDX-License-Identifier: Apache-2.0
 * The leader's part: policy looks at the model and what it orders is proposed, one round at a time. */
#include "engine/engine_priv.h"

#include "policy/planner.h"

/*
 * So many ticks a member has let pass before all take note: five seconds. Its leader goes sooner (SILENT_TICKS); but here a hiccup
 * would stop what its node works at.
 */
#define SILENT_LONG_TICKS 25

#define REFUSED_WAIT_US (50 * US_PER_MS)	/* the model had moved on under a decision: look again soon, not in a frenzy */

static void decide_soon(void *ctx)
{
	struct engine *e = ctx;

	e->refused = false;
	e->look = true;
	engine_turn_soon(e);
}

static void look_later(struct engine *e)
{
	e->refused = true;
	env_timer(&e->parts.env, &e->decide_again, REFUSED_WAIT_US, decide_soon, e);
}

static void propose(struct engine *e, const struct command *c)
{
	struct err err = { 0 };
	struct command_id id = engine_propose(e, c, &err);

	if (id.node) {
		vec_push(&e->deciding, id);
		return;
	}
	engine_log(e, 3, "a decision cannot be proposed: %s", err.text);
	look_later(e);
}

static void propose_all(struct engine *e, struct ha_out *out)
{
	struct command *c;

	vec_each(c, &out->commands)
		propose(e, c);
}

void decide_forget(struct engine *e)
{
	planner_free(TAKE_PTR(e->planner));
}

/* Another leads now: what of ours is still on its way may come or not, its reads protect it. */
static void stand_down(struct engine *e)
{
	const struct command_id *id;

	vec_each(id, &e->deciding)
		ledger_forget(e->ledger, id);
	vec_clear(&e->deciding);
	env_cancel(&e->parts.env, &e->decide_again);
	e->refused = false;
	e->look = true;
	decide_forget(e);
}

/*
 * Not policy's business, which knows of no messages. Whoever is away counts as one who does not speak it: it could not read what
 * comes after.
 */
static bool raise_level(struct engine *e)
{
	struct command c = { .kind = CMD_LEVEL };
	const struct model *m = state_model(e->state);
	struct ledger_status s;
	struct command_id id;
	struct err err;

	ledger_status(e->ledger, env_now(&e->parts.env), &s);
	if (s.version_all <= m->level || !m->cluster[0])
		return false;
	c.level = s.version_all;
	id = engine_propose(e, &c, &err);
	if (id.node)
		vec_push(&e->deciding, id);
	return id.node != 0;
}

/*
 * Never before the model's: agents that have just come show their own clocks before they have read what time it is here, and what
 * is to be looked at again in a minute would be by theirs in an hour.
 */
static int64_t time_now(struct engine *e)
{
	int64_t now = ledger_time(e->ledger, engine_clock(e)).us, last = state_model(e->state)->time_us;

	return now > last ? now : last;
}

void decide_turn(struct engine *e)
{
	struct ha_out out = { 0 };
	int64_t now;

	if (!e->ledger)
		return;
	if (!ledger_is_leader(e->ledger)) {
		stand_down(e);
		return;
	}
	if (e->deciding.n || e->refused || !engine_current(e) || raise_level(e) || !e->look)
		return;
	e->look = false;
	now = time_now(e);
	ha_step(state_model(e->state), &e->conf.ha, &e->planner, now, &out);
	propose_all(e, &out);
	if (!out.commands.n && out.again_us != INT64_MAX)
		env_timer(&e->parts.env, &e->decide_again, out.again_us - now, decide_soon, e);
	ha_out_free(&out);
}

void decide_on_restored(struct engine *e)
{
	struct err err;
	uint64_t index;

	for (size_t i = e->deciding.n; i-- > 0;)
		if (state_outcome(e->state, &e->deciding.v[i], &err, &index))
			vec_remove(&e->deciding, i);
}

void decide_on_applied(struct engine *e, const struct command_id *id, const struct err *err)
{
	for (size_t i = 0; i < e->deciding.n; i++) {
		if (!command_id_equal(&e->deciding.v[i], id))
			continue;
		vec_remove(&e->deciding, i);
		if (err->code)
			look_later(e);
		return;
	}
}

static void gather_exits(struct engine *e)
{
	struct ledger_exit exits[LEDGER_VOTERS_MAX] = { 0 };
	struct map_iter it = { 0 };
	const struct node *n;
	size_t count = 0;

	while ((n = map_next(state_model(e->state)->nodes, &it)) && count < LEDGER_VOTERS_MAX) {
		if (!n->going)
			continue;
		exits[count].node = n->id;
		STRCPY(exits[count++].successor, n->successor);
	}
	ledger_exits(e->ledger, exits, count);
}

/* What the ledger hears of @n is not what the model says of it. */
static bool is_news(struct engine *e, const struct node *n, bool *ret_heard)
{
	uint32_t ticks = ledger_silent_ticks(e->ledger, n->id);

	*ret_heard = ticks < SILENT_TICKS;
	if (n->silent)
		return *ret_heard && !n->fence_operation;
	return node_online(n) && ticks >= SILENT_LONG_TICKS;
}

/* Nothing is proposed while policy's last word is on its way: that may be about the same node. */
static void note_silence(struct engine *e)
{
	struct map_iter it = { 0 };
	const struct node *n;

	if (!ledger_is_leader(e->ledger) || e->deciding.n || e->refused || !engine_current(e))
		return;
	while ((n = map_next(state_model(e->state)->nodes, &it))) {
		struct command c = { .kind = CMD_NODE_SILENT, .node = n->id, .incarnation = n->incarnation };

		if (is_news(e, n, &c.ok) || expiry_is_due(e, n, &c))
			propose(e, &c);
	}
}

void decide_tick(struct engine *e)
{
	gather_exits(e);
	note_silence(e);
}
