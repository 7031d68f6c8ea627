/* SPDX-License-Identifier: Apache-2.0
 * This node's guard: answered ticks become leases for domus-guardd (rules G1, G5, G6). */
#include "engine/engine_priv.h"

#include "policy/guard.h"
#include "policy/notice.h"
#include "policy/timing.h"

static struct guard_stamp stamp(const struct engine *e)
{
	return e->parts.guard.ops->now(e->parts.guard.link);
}

const struct guard_state *lease_guardd(const struct engine *e)
{
	return e->parts.guard.ops ? e->parts.guard.ops->state(e->parts.guard.link) : NULL;
}

const struct node *lease_holder(const struct engine *e)
{
	const struct node *n = model_node(state_model(e->state), e->node);

	return n && node_online(n) && id_equal(&n->incarnation, &e->conf.incarnation) ? n : NULL;
}

/* An agent that has had no lease yet may be busy with a long ledger, and the next one would be too. */
static uint32_t silence_ms(const struct engine *e, const struct node *self)
{
	uint32_t least = timing_of(state_model(e->state)->timing.profile)->silence_ms;
	uint32_t half = self ? guard_ttl_ms(&self->terms) / 2 : 0;

	if (!e->lease.held.length_us)
		return 0;
	if (self && self->terms.updates)
		half = self->terms.lease_ms / 2;
	return half > least ? half : least;
}

/* A timeout has to come with it, and so a lease. A test needs the watchdog also while the guard is off. */
static bool arms(const struct engine *e, const struct node *self)
{
	return engine_current(e) && e->lease.held.record && self && !self->arbiter &&
	       (!guard_why_rests(state_model(e->state)) || e->lease.test);
}

/* Nobody counts on the watchdog of a node without a lease. Below level 9 a timeout cannot change safely. */
static uint32_t granted_s(const struct model *m, const struct node *self)
{
	if (m->level < 9)
		return 0;
	return self->terms.lease_ms ? self->terms.watchdog_s
				    : timing_of(m->timing.profile)->watchdog_s;
}

static void give_order(struct engine *e)
{
	const struct model *m = state_model(e->state);
	const struct node *self = model_node(m, e->node);
	const struct guard_order order = {
		.lease = e->lease.held,
		.thaw = e->lease.thaw,
		.silence_ms = silence_ms(e, self),
		.arm = arms(e, self),
		.softdog = m->guard.softdog,
		.test = e->lease.test,
		.watchdog_s = e->lease.watchdog_s,
	};

	e->parts.guard.ops->order(e->parts.guard.link, &order);
}

void lease_tick(struct engine *e)
{
	uint64_t number = ledger_ask(e->ledger);
	size_t at = number % ARRAY_SIZE(e->lease.ticks);

	if (!e->parts.guard.ops)
		return;
	e->lease.ticks[at].number = number;
	e->lease.ticks[at].sent = stamp(e);
	give_order(e);
	engine_turn_soon(e);
}

/*
 * The lease that the newest answered tick gives. The model then holds all that was committed before that
 * tick was sent (rule L14), so no wait for this node's expiry had begun.
 */
static bool earn(const struct engine *e, struct guard_lease *ret)
{
	const struct node *self = lease_holder(e);

	if (!self || e->stuck)
		return false;
	for (uint64_t number = ledger_ask(e->ledger) - 1; number > 0; number--) {
		size_t at = number % ARRAY_SIZE(e->lease.ticks);

		if (e->lease.ticks[at].number != number)
			break;
		if (!ledger_answered(e->ledger, number))
			continue;
		*ret = (struct guard_lease){ .record = self->guard.index ?: 1,
					     .sent = e->lease.ticks[at].sent,
					     .length_us = self->terms.lease_ms * US_PER_MS };
		return true;
	}
	return false;
}

/* The ledger can hear of a freeze only when it is over. */
static void tell_thaw(struct engine *e)
{
	struct command c = { .kind = CMD_NOTE };
	int64_t us = guard_held_us(e->lease.frozen_at, stamp(e));
	struct err err;

	STRCPY(c.name, model_node_name(state_model(e->state), e->node));
	STRCPY(c.text, notice_store(state_model(e->state)->level,
				    NOTICE(GUARD_THAWED, NUM(us / US_PER_S + 1)))
			       .text);
	engine_propose(e, &c, &err);
	e->sync = true;
}

static void follow_phase(struct engine *e, const struct guard_state *guardd)
{
	if (e->lease.frozen == (guardd->phase != GUARD_RUNS))
		return;
	e->lease.frozen = !e->lease.frozen;
	if (!e->lease.frozen) {
		tell_thaw(e);
		return;
	}
	e->lease.frozen_at = stamp(e);
	exec_end_fence_agents(e->exec);
	engine_log(e, 4, "this node's guard has run out: its guests are frozen");
}

void lease_turn(struct engine *e)
{
	const struct guard_state *guardd = lease_guardd(e);
	struct guard_lease lease;
	uint64_t freeze, thaw;

	if (!guardd || !e->ledger)
		return;
	freeze = guardd->freezes;
	follow_phase(e, guardd);
	if (!earn(e, &lease))
		return;
	thaw = e->lease.frozen && exec_may_thaw(e->exec) ? freeze : 0;
	if (thaw == e->lease.thaw && memcmp(&lease, &e->lease.held, sizeof(lease)) == 0)
		return;
	e->lease.held = lease;
	e->lease.thaw = thaw;
	e->lease.test = lease_holder(e)->watchdog.running.index;
	e->lease.watchdog_s = granted_s(state_model(e->state), lease_holder(e));
	give_order(e);
}

bool lease_allows(const struct engine *e)
{
	const struct node *self = model_node(state_model(e->state), e->node);
	const struct guard_state *guardd = lease_guardd(e);

	/* Until a turn has seen the thaw, the next freeze would end no fence agent. */
	if (guardd && (guardd->phase != GUARD_RUNS || e->lease.frozen))
		return false;
	if (!self || !guard_proves(self))
		return true;
	return guardd && e->lease.held.record && guard_left_us(&e->lease.held, stamp(e)) > 0;
}
