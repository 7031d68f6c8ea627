/* SPDX-License-Identifier: Apache-2.0
 * Each node's domus-guardd, which decides by the product's own functions, and its watchdog. */
#include "engine/engine_priv.h"
#include "witness.h"
#include "world_priv.h"

#define ROUND_US (250 * US_PER_MS)
#define STOP_US  (3 * US_PER_S)

static struct guard_stamp node_now(void *ctx)
{
	int64_t us = env_now(&((struct world_node *)ctx)->env).us;

	return (struct guard_stamp){ us, us };
}

static void bite(void *ctx)
{
	struct world_node *n = ctx;

	world_befalls(n, "its watchdog bites");
	world_crash(n->w, n->id);
}

static void freeze(struct world_node *n, bool frozen)
{
	sim_node_freeze(n->w->guests, n->name, frozen);
	storage_world_freeze(n->w->disks, &n->env, frozen);
}

static bool is_paused(const struct world_node *n)
{
	return n->clock.suspended || world_now(n->w) < n->guard.paused_until_us;
}

/* A command that waits in its monitor would run it. */
static void check_thawed(void *ctx, const struct sim_seen *seen)
{
	struct world_node *n = ctx;

	if (!strcmp(seen->node, n->name) && seen->epoch < n->guard.expired)
		world_break(n->w, "%s thaws a process from before its expiry", n->name);
}

static void take_order(struct world_node *n)
{
	struct world_guard *g = &n->guard;

	g->unread = false;
	g->silent_us = 0;
	g->state.adjustable = 1;
	if (g->order.arm && !g->state.watchdog_s) {
		g->state.watchdog_s = n->no_watchdog ? 0 : GUARD_WATCHDOG_S;
		STRCPY(g->state.text, n->no_watchdog ? "it has no watchdog" : "simulated");
	}
	if (guard_obey(&g->state, &g->order, node_now(n))) {
		world_befalls(n, "thaws");
		sim_world_walk(n->w->guests, check_thawed, n);
		freeze(n, false);
	}
}

/* A slow watchdog takes twice its timeout. */
static void feed(struct world_node *n)
{
	struct world_guard *g = &n->guard;

	g->state.watchdog_s = guard_timeout_s(&g->state);
	env_timer(&n->w->env, &g->bite, g->state.watchdog_s * US_PER_S * (n->slow_watchdog ? 2 : 1),
		  bite, n);
	guard_fed(&g->state, node_now(n));
}

static void work(struct world_node *n)
{
	struct world_guard *g = &n->guard;

	if (guard_expire(&g->state, node_now(n))) {
		world_befalls(n, "freezes");
		freeze(n, true);
	}
	if (g->unread)
		take_order(n);
	if (g->state.phase == GUARD_STOPS && world_now(n->w) >= g->writes_until_us)
		g->state.phase = GUARD_STILL;
	if (g->state.watchdog_s && guard_may_feed(&g->state, node_now(n)))
		feed(n);
}

static void end_silent_agent(struct world_node *n)
{
	struct world_guard *g = &n->guard;

	g->silent_us += ROUND_US;
	if (g->life != n->life || !g->order.silence_ms ||
	    g->silent_us <= g->order.silence_ms * US_PER_MS)
		return;
	world_befalls(n, "its silent agent is ended");
	world_agent_kill(n->w, n->id);
	n->clock.hung = false;
	world_agent_start(n->w, n->id);
}

static void round_due(void *ctx)
{
	struct world_node *n = ctx;

	env_timer(&n->w->env, &n->guard.round, ROUND_US, round_due, n);
	if (is_paused(n))
		return;
	work(n);
	end_silent_agent(n);
}

static void give_order(void *ctx, const struct guard_order *order)
{
	struct world_node *n = ctx;

	if (n->dying)
		return;
	n->guard.order = *order;
	n->guard.unread = true;
	n->guard.life = n->life;
	if (order->arm && !n->guard.round)
		env_timer(&n->w->env, &n->guard.round, ROUND_US, round_due, n);
	if (!is_paused(n))
		work(n);
}

static const struct guard_state *tell_state(void *ctx)
{
	return &((struct world_node *)ctx)->guard.state;
}

struct guard_link world_guard_of(struct world_node *n)
{
	static const struct guard_ops ops = { node_now, give_order, tell_state };

	return (struct guard_link){ &ops, n };
}

void world_guard_power_lost(struct world_node *n)
{
	env_cancel(&n->w->env, &n->guard.round);
	env_cancel(&n->w->env, &n->guard.bite);
	n->guard = (struct world_guard){ 0 };
	freeze(n, false);
}

void world_guard_expired(struct world_node *n)
{
	if (n->powered && n->guard.state.phase != GUARD_STILL)
		world_break(n->w, "the guard of %s is said to have expired, and it may still write",
			    n->name);
	n->guard.expired = witness_index(n->w->witness);
	storage_world_node_gone(n->w->disks, n->id, NULL);
}

bool world_guard_is_fresh(const struct world_node *n)
{
	const struct node *self = model_node(engine_model(n->engine), n->id);

	return n->guard.state.phase == GUARD_RUNS &&
	       (!self || !self->guard.bound_ms ||
		guard_left_us(&n->guard.order.lease, node_now((void *)n)) > 0);
}

bool world_guard_rests(const struct world *w, uint32_t node)
{
	const struct world_node *n = &w->nodes[node];

	return n->guard.state.phase == GUARD_RUNS && !is_paused(n);
}

void world_guardd_pause(struct world *w, uint32_t node, int64_t us)
{
	w->nodes[node].guard.paused_until_us = world_now(w) + us;
}

void world_write_hangs(struct world *w, uint32_t node, int64_t us)
{
	w->nodes[node].guard.writes_until_us = world_now(w) + us;
}

void world_no_watchdog(struct world *w, uint32_t node)
{
	w->nodes[node].no_watchdog = true;
}

void world_slow_watchdog(struct world *w, uint32_t node)
{
	w->nodes[node].slow_watchdog = true;
}

void world_guardd_plans(struct world *w, uint32_t node, bool plans)
{
	w->nodes[node].guard.state.planned_s = plans ? GUARD_PLANNED_S : 0;
}

static bool may_end(struct world *w, void *ctx)
{
	const struct world_node *n = ctx;

	(void)w;
	return !n->engine || engine_may_leave(n->engine);
}

void world_agent_stop(struct world *w, uint32_t node)
{
	struct world_node *n = &w->nodes[node];

	engine_leave(n->engine, 120);
	world_until(w, may_end, n, STOP_US);
	if (n->engine)
		world_agent_kill(w, node);
}
