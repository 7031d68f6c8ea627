/* SPDX-License-Identifier: Apache-2.0
 * The world's power switches: agent "fence_world", whose first parameter is the node to be switched. */
#include "witness.h"
#include "world_priv.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SLOW_US (25 * US_PER_S)		/* at most, by the dice: beyond the time that an agent has for a call */
#define PLANNED_US (10 * US_PER_S)	/* within it */
#define LATE_US (8 * US_PER_S)		/* the power goes so much after the answer at most */

static const char *const world_fence_fate_names[WORLD_FENCE_FATE_MAX] = {
	[WORLD_FENCE_WELL] = "well",
	[WORLD_FENCE_REFUSED] = "refused",
	[WORLD_FENCE_WITHOUT_EFFECT] = "without-effect",
	[WORLD_FENCE_HANGS] = "hangs",
	[WORLD_FENCE_SLOW] = "slow",
	[WORLD_FENCE_DELAYED] = "delayed",
};
TABLE_DEFINE(world_fence_fate, enum world_fence_fate, WORLD_FENCE_FATE_MAX)

struct fence_run {
	struct world *w;
	struct world_node *runner, *victim;
	bool off, slow;
	enum world_fence_fate fate;
	int answer;
	fence_called_fn *done;
	void *ctx;
	struct env_timer *timer;	/* the device's, by the world's clock */
	struct env_timer *told;		/* by the runner's */
};

static enum world_fence_fate draw_fate(struct world *w)
{
	static const enum world_fence_fate fates[] = { WORLD_FENCE_REFUSED, WORLD_FENCE_WITHOUT_EFFECT, WORLD_FENCE_HANGS,
						       WORLD_FENCE_SLOW, WORLD_FENCE_DELAYED };

	return world_strikes(w, w->faults.fence) ? fates[world_draw(w, ARRAY_SIZE(fates))] : WORLD_FENCE_WELL;
}

/* What was said of the device comes before the dice. */
static enum world_fence_fate fate_of(struct world_node *victim)
{
	char text[64];

	if (!victim->fence_times)
		return draw_fate(victim->w);
	victim->fence_times--;
	snprintf(text, sizeof(text), "a call of its fence device: %s", world_fence_fate_text(victim->fence_fate));
	world_befalls(victim, text);
	return victim->fence_fate;
}

static int64_t delay_of(const struct fence_run *f, bool planned, int64_t timeout_us)
{
	if (f->fate == WORLD_FENCE_HANGS)
		return timeout_us;
	if (f->fate != WORLD_FENCE_SLOW)
		return WORLD_FENCE_US;
	return WORLD_FENCE_US + (planned ? PLANNED_US : world_draw(f->w, SLOW_US));
}

/* A device that has its power and its network from the node that it switches. */
static bool reachable(const struct fence_run *f)
{
	if (f->victim->blind >> f->runner->id & 1)
		return false;
	return f->victim->fence_device != WORLD_FENCE_WITH_NODE ||
	       (f->victim->powered && world_wired(f->w, f->runner->id, f->victim->id));
}

/* What the agent's process answers: as fence agents do, -1 for one that had to be killed. */
static int answer(const struct fence_run *f)
{
	const struct world_node *victim = f->victim;

	if (f->fate == WORLD_FENCE_HANGS)
		return -1;
	if (f->fate == WORLD_FENCE_REFUSED)
		return 1;
	return f->off || (victim->powered && !victim->said_off) ? 0 : 2;
}

static void forget(struct fence_run *f)
{
	vec_drop(&f->w->fences, f);
	free(f);
}

/* It runs guests, which start elsewhere now; or the other half of its pair takes it for off, and each goes on with a ledger of its own. */
static bool matters(const struct world_node *victim)
{
	return victim->powered && (world_has_guests(victim->w, victim) || witness_voters(victim->w->witness)->pair);
}

static void power_off(struct fence_run *f)
{
	if (f->victim->fence_device == WORLD_FENCE_LIES) {
		f->victim->said_off = true;
		f->victim->lied = f->victim->incarnation;
		f->w->excused |= matters(f->victim);
	} else if (f->victim->powered) {
		world_crash(f->w, f->victim->id);
	}
}

static void is_late(void *arg)
{
	struct fence_run *f = arg;

	power_off(f);
	forget(f);
}

static void tell(void *arg)
{
	struct fence_run *f = arg;

	if (f->done)
		f->done(f->ctx, f->answer, "");
	if (f->off && f->fate == WORLD_FENCE_DELAYED)
		env_timer(&f->w->env, &f->timer, world_draw(f->w, LATE_US), is_late, f);
	else
		forget(f);
}

/* The device has done it, or not; the runner may stand still and hear of it later. */
static void has_run(void *arg)
{
	struct fence_run *f = arg;

	if (f->off && f->done)
		world_gate_fence_goes_on(f->runner);
	if (!reachable(f))
		f->fate = WORLD_FENCE_REFUSED;
	f->answer = answer(f);
	if (f->off && (f->fate == WORLD_FENCE_WELL || f->fate == WORLD_FENCE_SLOW))
		power_off(f);
	env_timer(&f->runner->env, &f->told, 0, tell, f);
}

static struct world_node *victim_of(struct world *w, const struct fence_call *call)
{
	unsigned long node = call->n_params ? strtoul(call->params[0].value, NULL, 10) : 0;

	return &w->nodes[node <= WORLD_NODES_MAX ? node : 0];
}

static int fence_call(void *runner, const struct fence_call *call, fence_called_fn *done, void *ctx, struct err *ret_err)
{
	struct world *w = ((struct world_node *)runner)->w;
	struct fence_run *f;
	int64_t delay_us;
	bool planned;

	if (call->output)
		return err_set(ret_err, -EOPNOTSUPP, "this switch says nothing of itself");
	if (strcmp(call->action, "on"))
		world_gate_fence(runner, victim_of(w, call));
	if (!world_point(runner, WORLD_POINT_FENCE))
		return err_set(ret_err, -ESHUTDOWN, "the agent is dying");
	f = mem_new(struct fence_run);
	f->w = w;
	f->runner = runner;
	f->victim = victim_of(w, call);
	planned = f->victim->fence_times > 0;
	f->fate = fate_of(f->victim);
	delay_us = delay_of(f, planned, call->timeout_us);
	f->off = !strcmp(call->action, "off");
	f->done = done;
	f->ctx = ctx;
	vec_push(&w->fences, f);
	f->slow = delay_us > WORLD_FENCE_US;
	env_timer(&w->env, &f->timer, delay_us, has_run, f);
	return 0;
}

static int fence_look(void *runner, const char *agent, struct err *ret_err)
{
	(void)runner;
	(void)agent;
	(void)ret_err;
	return 0;
}

/* The agent's process is ended; what it has told the device may still happen. */
static void fence_cancel_calls(void *runner, void *ctx)
{
	struct fence_run **f;

	vec_each(f, &((struct world_node *)runner)->w->fences)
		if ((*f)->ctx == ctx) {
			(*f)->done = NULL;
			(*f)->off = (*f)->off && !(*f)->slow;	/* ended in time, or only just too late */
		}
}

static const struct fence_runner_ops fence_ops = { .look = fence_look, .call = fence_call, .cancel = fence_cancel_calls };

struct fence_runner world_fence_of(struct world_node *n)
{
	return (struct fence_runner){ &fence_ops, n };
}

void world_set_fence_device(struct world *w, uint32_t node, enum world_fence_device device)
{
	w->nodes[node].fence_device = device;
	w->nodes[node].blind = 0;
	if (device != WORLD_FENCE_LIES)
		w->nodes[node].said_off = false;
}

void world_blind_fence_device(struct world *w, uint32_t node, uint32_t caller)
{
	w->nodes[node].blind |= 1u << caller;
}

bool world_lied_about(const struct world *w, uint32_t node)
{
	const struct world_node *n = &w->nodes[node];

	return n->powered && !id_is_none(&n->lied) && id_equal(&n->lied, &n->incarnation);
}

void world_fence_next(struct world *w, uint32_t node, enum world_fence_fate fate, unsigned times)
{
	w->nodes[node].fence_fate = fate;
	w->nodes[node].fence_times = times;
}

void world_fence_free(struct world *w)
{
	struct fence_run **f;

	vec_each(f, &w->fences) {
		env_cancel(&w->env, &(*f)->timer);
		env_cancel(&(*f)->runner->env, &(*f)->told);
		free(*f);
	}
	vec_free(&w->fences);
}
