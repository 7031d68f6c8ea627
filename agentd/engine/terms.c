/* SPDX-License-Identifier: Apache-2.0
 * Keeps this node's guard record true: its TTL, its watchdog, and a planned end (rules G3, G7, G8).
 * The leader also keeps the model's record of the ring's times. */
#include "engine/engine_priv.h"

#include "policy/guard.h"
#include "policy/timing.h"
#include "policy/watchdog.h"

#define MEASURE_US   (30 * US_PER_S) /* corosync can reload its timings without a new ring */
#define LEAVES_US    (30 * US_PER_S) /* an end that has not come by then is called off */
#define DISK_STEP_MS 100
#define DISK_MOST_MS 10000

/* The disk's part moves in steps and falls late, since each change is an entry of the ledger. */
static void measure_disk(struct engine *e)
{
	struct engine_disk disk;
	int64_t ms;

	engine_disk(e, &disk);
	ms = (2 * disk.p99_us / US_PER_MS + DISK_STEP_MS / 2) / DISK_STEP_MS * DISK_STEP_MS;
	if (ms > e->terms.disk_ms || ms < e->terms.disk_ms / 2)
		e->terms.disk_ms = ms < DISK_MOST_MS ? (uint32_t)ms : DISK_MOST_MS;
}

static void measure(struct engine *e)
{
	const struct model *m = state_model(e->state);
	struct mono now = env_now(&e->parts.env);
	struct corosync_settings ring;

	if (m->term == e->terms.measured_term && m->timing.index == e->terms.measured_choice &&
	    mono_diff_us(now, e->terms.measure_at) < 0)
		return;
	e->terms.measured_term = m->term;
	e->terms.measured_choice = m->timing.index;
	e->terms.measure_at = mono_add(now, MEASURE_US);
	measure_disk(e);
	engine_settings(e, &ring);
	if (!ring.token_ms || !ring.consensus_ms)
		return;
	e->terms.token_ms = ring.token_ms;
	e->terms.ring_ms = ring.token_ms + 2 * ring.consensus_ms + ring.qdevice_ms;
}

/* Takes what domus-guardd says of its watchdog, and the timeout that this is to have. */
static void judge_watchdog(const struct model *m, const struct node *self,
			   const struct guard_state *guardd, struct guard_terms *t)
{
	uint32_t usual_s = timing_of(m->timing.profile)->watchdog_s;

	if (watchdog_has_failed(self, guardd->text)) {
		STRCPY(t->text, WATCHDOG_FAILED_TEXT);
		return;
	}
	t->watchdog_s = guardd->watchdog_s;
	STRCPY(t->text, guardd->text);
	if (m->level < 9 || !t->watchdog_s)
		return;
	t->guardd = guardd->adjustable ? GUARDD_ADJUSTABLE : GUARDD_FIXED;
	t->updates = guardd->planned_s != 0;
	if (guardd->adjustable)
		t->watchdog_s = guardd->planned_s > usual_s ? guardd->planned_s : usual_s;
}

/* When domus-guardd has gone, the watchdog is about to reset this host: then the record must stay. */
static void ask_guardd(struct engine *e, const struct node *self, struct guard_terms *t)
{
	const struct guard_state *guardd = lease_guardd(e);

	if (guardd && guardd->text[0]) {
		judge_watchdog(state_model(e->state), self, guardd, t);
	} else if (self->terms.lease_ms && !guardd) {
		t->watchdog_s = self->terms.watchdog_s;
		t->guardd = self->terms.guardd;
		t->updates = self->terms.updates;
		STRCPY(t->text, self->terms.text);
	} else if (!guardd) {
		STRCPY(t->text, "domus-guardd does not run: systemctl start domus-guardd");
	}
}

static struct guard_terms wanted(struct engine *e, const struct node *self)
{
	const struct model *m = state_model(e->state);
	const char *why_not = guard_why_rests(m);
	struct guard_terms t = { 0 };

	if (!why_not) {
		t.leaves = mono_diff_us(e->terms.leaves_until, env_now(&e->parts.env)) > 0;
		measure(e);
		if (self->arbiter)
			why_not = "an arbiter has no guests to guard";
		else if (!e->terms.ring_ms)
			why_not = "corosync's timings cannot be read";
	}
	if (why_not)
		STRCPY(t.text, why_not);
	else
		ask_guardd(e, self, &t);
	t.away_s = t.leaves ? e->terms.away_s : 0;
	if (t.watchdog_s) {
		t.ring_ms = e->terms.ring_ms;
		t.disk_ms = e->terms.disk_ms;
		t.least_ms = timing_of(m->timing.profile)->lease_ms;
		t.lease_ms = guard_lease_ms(m, &t);
	}
	return t;
}

static bool are_equal(const struct guard_terms *a, const struct guard_terms *b)
{
	return a->lease_ms == b->lease_ms && a->watchdog_s == b->watchdog_s &&
	       a->ring_ms == b->ring_ms && a->leaves == b->leaves && a->away_s == b->away_s &&
	       a->least_ms == b->least_ms && a->updates == b->updates && a->guardd == b->guardd &&
	       !strcmp(a->text, b->text);
}

static void applied(void *ctx, const struct err *err, uint64_t index)
{
	(void)err, (void)index;
	((struct terms *)ctx)->proposing = false;
}

static void submit(struct engine *e, const struct command *c)
{
	struct command_id id;
	struct err err;

	e->terms.proposing = engine_submit(e, c, applied, &e->terms, &id, &err) == 0;
}

static void propose(struct engine *e, struct command *c)
{
	c->node = e->node;
	c->incarnation = e->conf.incarnation;
	submit(e, c);
}

static void report_ring(struct engine *e)
{
	const struct model *m = state_model(e->state);
	struct command c = { .kind = CMD_REPORT_RING };

	if (m->level < 9 || !ledger_is_leader(e->ledger))
		return;
	measure(e);
	if (!e->terms.ring_ms || e->terms.ring_ms > TIMING_RING_MAX_MS)
		return;
	if (e->terms.ring_ms > TIMING_QUICK_RING_MS)
		c.timing = (struct model_timing){ .token_ms = e->terms.token_ms,
						  .ring_ms = e->terms.ring_ms };
	if (c.timing.ring_ms != m->timing.ring_ms || c.timing.token_ms != m->timing.token_ms)
		submit(e, &c);
}

/* The device itself must have the new timeout, not only domus-guardd's memory. */
static bool is_held(const struct node *self, const struct guard_state *guardd)
{
	if (!guardd)
		return !self->terms.lease_ms;
	return guardd->lease.record == self->guard.index &&
	       (!self->terms.lease_ms || guardd->watchdog_s == self->terms.watchdog_s);
}

static void keep_record(struct engine *e, const struct node *self)
{
	struct guard_terms t = wanted(e, self);

	if (!are_equal(&t, &self->terms))
		propose(e, &(struct command){ .kind = CMD_GUARD_TERMS, .terms = t });
	else if (!self->guard.kept && self->guard.index && is_held(self, lease_guardd(e)))
		propose(e, &(struct command){ .kind = CMD_GUARD_KEPT, .epoch = self->guard.index });
}

void terms_turn(struct engine *e)
{
	const struct node *self = lease_holder(e);

	if (self && !e->terms.proposing && (state_model(e->state)->guard.on || self->guard.index))
		keep_record(e, self);
	if (!e->terms.proposing)
		report_ring(e);
}

void engine_leave(struct engine *e, uint32_t away_s)
{
	e->terms.leaves_until = mono_add(env_now(&e->parts.env), LEAVES_US);
	e->terms.away_s = away_s;
	engine_turn_soon(e);
}

static bool has_its_lease(const struct model *m, const struct node *n)
{
	return !n->terms.lease_ms ||
	       (n->guard.kept && n->terms.lease_ms == guard_lease_ms(m, &n->terms));
}

bool engine_may_leave(struct engine *e)
{
	const struct model *m = state_model(e->state);
	const struct node *self = lease_holder(e), *n;
	struct map_iter it = { 0 };

	if (!self || guard_why_rests(m))
		return true;
	while ((n = map_next(m->nodes, &it)))
		if (node_online(n) && !has_its_lease(m, n))
			return false;
	return self->terms.leaves && self->terms.away_s == e->terms.away_s;
}
