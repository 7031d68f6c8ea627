/* SPDX-License-Identifier: Apache-2.0
 * Half of a pair (rule L9): has the other one fenced, by what was committed last, and tells the ledger. No operation
 * of the model: without the other one nothing can be committed before the proof. */
#include "engine/engine_priv.h"

#include "fence/levels.h"
#include "policy/device.h"
#include "policy/ha.h"

#include <stdio.h>

static void try_again(void *ctx)
{
	engine_turn_soon(ctx);
}

/* What a killed `off` has told the device may still happen: no answer counts before its whole time has passed once more. */
static void let_off_end(struct engine *e)
{
	const struct node *other = model_node(state_model(e->state), e->half.of.node);

	if (other)
		e->off_ends = mono_add(env_now(&e->parts.env), device_settle_us(other));
}

static void wait_before_next(struct engine *e, int64_t wait_us)
{
	int64_t rest = mono_diff_us(e->off_ends, env_now(&e->parts.env));

	if (e->off_ends.us && wait_us < rest)
		wait_us = rest;
	e->half.not_before = mono_add(env_now(&e->parts.env), wait_us);
	env_timer(&e->parts.env, &e->half.again, wait_us, try_again, e);
}

static void note_no_proof(struct engine *e, const char *why)
{
	struct half *h = &e->half;
	const char *other = model_node_name(state_model(e->state), h->of.node);

	snprintf(h->why, sizeof(h->why),
		 "%s is away and not proven off (%.100s); power it off, and run `domus ledger force --verified-off %s`", other,
		 why, other);
	engine_log(e, 3, "%s", h->why);
	wait_before_next(e, ha_fence_retry_us(++h->failed));
}

static void on_fenced(void *ctx, const struct err *err, uint32_t level)
{
	struct engine *e = ctx;
	struct half *h = &e->half;
	ledger_effects out = { 0 };

	(void)level;
	h->job = NULL;
	if (err->code) {
		if (err->code == -ETIMEDOUT)
			let_off_end(e);
		note_no_proof(e, err->text);
		return;
	}
	h->why[0] = '\0';
	ledger_proven(e->ledger, h->of.occasion, h->of.node, env_now(&e->parts.env), &out);
	engine_run(e, &out);
}

/* An arbiter could not run what the other one's end would set free. */
static const char *why_not(const struct engine *e, const struct node *other)
{
	const struct node *me = model_node(state_model(e->state), e->node);

	if (me && me->arbiter)
		return "an arbiter has nobody fenced by itself";
	if (state_model(e->state)->disarmed.index)
		return "the cluster is disarmed";
	if (!other->fence_agent[0])
		return "no fence device is set for it";
	return device_proves(other) ? NULL : "its fence device proves nothing";
}

static void fence(struct engine *e, const struct node *other)
{
	const char *why = why_not(e, other);
	struct fence_plan plan;

	if (why) {
		note_no_proof(e, why);
		return;
	}
	engine_log(e, 5, "%s is away, and neither has the majority: it is being fenced", other->name);
	plan = exec_fence_plan(other, false);	/* two halves could cut each other from the storage */
	plan.devices.v[0].in_ring = e->half.of.on_ring;	/* for Pacemaker; the model is from before the cut */
	e->half.job = levels_start(&e->parts.env, &e->parts.fence, &plan, on_fenced, e);
}

void half_stop(struct engine *e)
{
	if (e->half.job) {
		let_off_end(e);
		levels_cancel(e->half.job);
	}
	env_cancel(&e->parts.env, &e->half.again);
	e->half = (struct half){ 0 };
}

static void begin(struct engine *e, const struct ledger_half *now)
{
	int64_t wait = ha_half_wait_us(state_model(e->state), &e->conf.ha, e->node, now->node, now->on_ring);

	half_stop(e);
	e->half.of = *now;
	wait_before_next(e, wait);
}

/* With each turn. Whatever was begun for another view is ended: its answer would prove nothing. */
void half_turn(struct engine *e)
{
	const struct node *other;
	struct ledger_half now;

	if (!e->ledger || !ledger_half(e->ledger, &now)) {
		half_stop(e);
		return;
	}
	if (now.occasion != e->half.of.occasion || now.node != e->half.of.node)
		begin(e, &now);
	other = model_node(state_model(e->state), now.node);
	if (other && !e->half.job && mono_diff_us(env_now(&e->parts.env), e->half.not_before) >= 0)
		fence(e, other);
}
