/* SPDX-License-Identifier: Apache-2.0
 * The future, played: policy decides, and each operation ends after its time, as reported by its executor. */
#include "foretell_priv.h"

#include "policy/limits.h"
#include "policy/lookup.h"
#include "policy/misses.h"
#include "policy/rule.h"
#include "policy/text.h"
#include "policy/guard.h"
#include "policy/level8.h"

#include <string.h>

#define ROUNDS_AT_ONCE 1000	/* decisions without any time passing: more would be a circle */

struct apply_at play_next(const struct play *p)
{
	return (struct apply_at){ p->m->index + 1, p->m->term, p->now_us };
}

void play_seen(const struct play *p)
{
	if (p->from->watch)
		p->from->watch(p->from->ctx, p->m);
}

/* ---- the story ---- */

static uint64_t mix(uint64_t sum, const char *text)
{
	do
		sum = (sum ^ (uint8_t)*text) * UINT64_C(1099511628211);
	while (*text++);
	return sum;
}

static struct line cause_of(const struct model *m, const struct foretold_step *s, struct notice why)
{
	const char *from = s->kind == CMD_MOVE_BEGIN ? model_node_name(m, s->from) : NULL;
	enum event_kind kind = notice_kind(why);

	if (kind == EVENT_GUEST_STARTING)
		return LINE(
			notice_fill("[as a last resort {last_resort}]({ratings})", why, "").text);
	if (kind == EVENT_MIGRATION_STARTED)
		return LINE(notice_fill("{cause}[ ({ratings})]", why,
					notice_sentence(notice_cause(why)).text)
				    .text);
	if (from || s->kind == CMD_GUEST_START)
		return LINE(level8_without_nodes(s->why, from, model_node_name(m, s->to)));
	return LINE(s->why);
}

static void add_step(struct play *p, const struct command *c)
{
	struct foretold_step *s = vec_add(&p->out->steps);
	const struct guest *g = c->name[0] ? model_guest(p->m, c->name) : NULL;

	p->done_us = p->now_us;
	s->kind = c->kind;
	s->begins_us = p->now_us - p->began_us;
	s->ends_us = INT64_MAX;
	STRCPY(s->subject, g ? c->name : model_node_name(p->m, c->node));
	s->from = g ? g->owner.node : 0;
	s->to = g ? c->node : 0;
	STRCPY(s->why, SAY(notice_sentence(notice_load(c->reason)).text));
	STRCPY(s->cause, cause_of(p->m, s, notice_load(c->reason)).text);
	p->out->sum = mix(mix(mix(p->out->sum, command_kind_text(c->kind)), s->subject), NUM(s->to));
}

bool play_has_started(const struct foretold *f, const char *guest)
{
	const struct foretold_step *s;

	vec_each(s, &f->steps)
		if (s->kind == CMD_GUEST_START && !strcmp(s->subject, guest))
			return true;
	return false;
}

static bool is_step(const struct command *c)
{
	return (c->kind == CMD_GUEST_START && c->node) || c->kind == CMD_GUEST_STOP || c->kind == CMD_MOVE_BEGIN ||
	       c->kind == CMD_FENCE;
}

/* The last that began about it. */
static void end_step(struct play *p, const char *subject)
{
	for (size_t i = p->out->steps.n; i-- > 0;) {
		struct foretold_step *s = &p->out->steps.v[i];

		if (strcmp(s->subject, subject) != 0)
			continue;
		if (s->ends_us == INT64_MAX)
			s->ends_us = p->now_us - p->began_us;
		return;
	}
}

/* ---- executors ---- */

/* The guest whose memory @op sends; else NULL. */
static const struct guest *sent_by(const struct play *p, const struct operation *op)
{
	return op && op->kind == OP_SEND ? model_guest(p->m, op->guest) : NULL;
}

/* Predictions go by the real history, not by what the play has recorded. */
static struct migration_prediction migration(const struct play *p, const struct guest *g)
{
	uint32_t crowding = PREDICT_ALONE;
	struct map_iter it = { 0 };
	const struct operation *op;

	while ((op = map_next(p->m->operations, &it))) {
		const struct guest *other = sent_by(p, op);

		if (other && other != g && predict_shares_link(g, other->move.from, other->move.target.node))
			crowding += PREDICT_ALONE;
	}
	return predict_migration(p->from->m, g, move_mib_per_s(p->m, g), crowding);
}

static struct prediction duration(const struct play *p, const struct operation *op)
{
	const struct guest *g = op->guest[0] ? model_guest(p->m, op->guest) : NULL;
	const struct prediction none = { 0 };

	switch (op->kind) {
	case OP_FENCE: return predict_step(p->from->m, TIMED_FENCE, model_node_name(p->m, op->victim));
	case OP_STOP: return predict_step(p->from->m, TIMED_STOP, op->guest);
	case OP_PREPARE_IN: return g ? migration(p, g).setup : none;
	case OP_SEND: return g ? migration(p, g).stream : none;
	case OP_ACTIVATE: return none;
	default: return predict_step(p->from->m, TIMED_START, op->guest);
	}
}

static int64_t scaled(int64_t us, int64_t times, int64_t by)
{
	return by && times != by ? (int64_t)((double)us * (double)times / (double)by) : us;
}

/* @operation 0: that @guest is ready. */
static bool is_due(const struct play *p, uint64_t operation, const char *guest)
{
	const struct due *d;

	vec_each(d, &p->due)
		if (d->operation == operation && !strcmp(d->ready, guest))
			return true;
	return false;
}

/* Its executor is away, and cannot report: policy has to find another way. */
static bool is_worked_at(const struct play *p, const struct operation *op)
{
	return owner_online(p->m, &(struct owner){ op->node, op->incarnation, 0 });
}

/* As its reports would: a migration may take as long as it needs while it gets on. */
static void gets_on(struct play *p, const struct operation *op, int64_t until_us)
{
	struct guest *g = op->kind == OP_SEND ? model_guest(p->m, op->guest) : NULL;

	if (g && g->move.deadline_us <= until_us)
		g->move.deadline_us = until_us + 1;
}

static void take_up_operations(struct play *p)
{
	struct map_iter it = { 0 };
	const struct operation *op;

	while ((op = map_next(p->m->operations, &it)))
		if (!is_due(p, op->id, "") && is_worked_at(p, op)) {
			struct prediction takes = duration(p, op);

			vec_push(&p->due, (struct due){ .operation = op->id, .at_us = p->now_us + takes.us, .takes = takes });
		}
}

/* The rest of a stream gets faster when another on its link ends, and slower when one begins. */
static void share_links(struct play *p)
{
	struct due *d;

	vec_each(d, &p->due) {
		const struct operation *op = model_operation(p->m, d->operation);
		int64_t before_us = d->takes.us;

		if (!sent_by(p, op))
			continue;
		d->takes = duration(p, op);
		d->at_us = p->now_us + scaled(d->at_us - p->now_us, d->takes.us, before_us);
		gets_on(p, op, d->at_us);
	}
}

/* Only those that somebody may wait for. */
static bool matters_when_ready(const struct play *p, const struct guest *g)
{
	const struct rule *r;

	vec_each(r, &p->m->rules->v)
		if (r->kind == RULE_ORDER && r->until == UNTIL_READY && set_holds(r->guests, g))
			return true;
	return false;
}

/* It has run for longer than a boot takes, and is not ready. Only a new start gives reason to expect that. */
static bool is_overdue(const struct play *p, const char *name, struct prediction boot)
{
	const struct guest *g = model_guest(p->from->m, name);

	return g && (g->state == GUEST_RUNNING || g->state == GUEST_MIGRATING) && !g->ready &&
	       guest_placed_us(g) + boot.high_us < p->began_us && !play_has_started(p->out, name);
}

static void expect_ready(struct play *p)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while (p->m->rules && (g = map_next(p->m->lookup->awake, &it))) {
		struct due due = { 0 };

		if (g->state != GUEST_RUNNING || g->ready || !g->guest_agent || is_due(p, 0, g->name) || !matters_when_ready(p, g))
			continue;
		STRCPY(due.ready, g->name);
		due.takes = predict_step(p->from->m, TIMED_BOOT, g->name);
		due.at_us = p->now_us + due.takes.us;
		if (!is_overdue(p, g->name, due.takes))
			vec_push(&p->due, due);
	}
}

static int apply(struct play *p, const struct command *c)
{
	struct apply_at at = play_next(p);
	struct err refused;
	int rc = model_apply(p->m, &at, c, &refused);

	play_seen(p);
	return rc;
}

/* All is at the target when the source has sent it. */
static void report_loaded(struct play *p, const struct guest *g)
{
	struct command c = { .kind = CMD_REPORT_LOADED, .operation = g->move.target.epoch };

	STRCPY(c.name, g->name);
	apply(p, &c);
}

/* For the moment of the hand-over it stands still. */
static void stood_still(struct play *p, const struct guest *g)
{
	struct foretold_guest *f;

	vec_each(f, &p->out->guests)
		if (!strcmp(f->name, g->name))
			play_add_down(f, migration(p, g).downtime);
}

/* A drain must not count on a migration that has failed lately. */
static bool fails_again(const struct play *p, const struct operation *op)
{
	const struct guest *g = op->kind == OP_PREPARE_IN ? model_guest(p->from->m, op->guest) : NULL;
	const struct node *from = g ? model_node(p->m, g->owner.node) : NULL;

	return from && from->state == NODE_MAINTENANCE && miss_until(g, op->node) > p->began_us;
}

static void report(struct play *p, const struct operation *op)
{
	bool moved = op->kind == OP_ACTIVATE;
	const struct guest *g = op->guest[0] ? model_guest(p->m, op->guest) : NULL;
	struct command c = { .kind = CMD_REPORT_DONE, .operation = op->id, .ok = true, .detail = "foretold" };
	char subject[MODEL_NAME_MAX];

	STRCPY(subject, op->kind == OP_FENCE ? model_node_name(p->m, op->victim) : op->guest);
	STRCPY(c.name, op->guest);
	if (fails_again(p, op)) {
		c.ok = false;
		STRCPY(c.text, SAY("as it did lately (once that is mended: domus guest clear ", op->guest, ")"));
	}
	if (op->kind == OP_SEND && g) {
		const struct migration_prediction predicted = migration(p, g);

		c.downtime_ms = (uint32_t)(predicted.downtime.us / US_PER_MS);
		c.total_ms = (uint32_t)(predicted.stream.us / US_PER_MS);
		c.sent_mib = g->timed.used_mib;
		report_loaded(p, g);
	}
	apply(p, &c);
	g = model_guest(p->m, subject);
	if (moved && g)
		stood_still(p, g);
	if (!g || !g->operation)
		end_step(p, subject);
}

static void report_ready(struct play *p, const char *guest)
{
	const struct guest *g = model_guest(p->m, guest);
	struct command c = { .kind = CMD_REPORT_READY, .ok = true, .epoch = g ? g->owner.epoch : 0 };

	STRCPY(c.name, guest);
	apply(p, &c);
}

static void report_due(struct play *p)
{
	for (size_t i = 0; i < p->due.n;) {
		const struct due due = p->due.v[i];
		const struct operation *op = model_operation(p->m, due.operation);

		if ((op || due.ready[0]) && due.at_us > p->now_us) {
			i++;
			continue;
		}
		vec_remove(&p->due, i);
		if (due.ready[0]) {
			report_ready(p, due.ready);
		} else {
			if (op && is_worked_at(p, op))
				report(p, op);
			p->done_us = p->now_us;
		}
		p->rounds++;
	}
}

/* ---- the leader ---- */

/* Whether anything was ordered. */
static bool decide(struct play *p)
{
	struct ha_out out;
	struct command *c;
	bool any;

	ha_step(p->m, p->conf, &p->planner, p->now_us, &out);
	vec_each(c, &out.commands) {
		size_t before = p->out->steps.n;

		if (is_step(c))
			add_step(p, c);
		if (apply(p, c) < 0) {
			p->out->refused++;
			p->out->steps.n = before;
		}
	}
	p->again_us = out.again_us;
	any = out.commands.n > 0;
	ha_out_free(&out);
	return any;
}

void play_begin_requested(struct play *p)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(p->m->lookup->unsettled, &it)))
		if (g->wants_move) {
			decide(p);
			return;
		}
}

/* The leader's own clock decides this, not policy. INT64_MAX: nothing waits for it. */
static int64_t expiry_us(const struct play *p, const struct node *n)
{
	int64_t at = n->since_us + guard_wait_us(n);

	if (!guard_is_awaited(p->m, n))
		return INT64_MAX;
	return at > n->guard.grace_us ? at : n->guard.grace_us;
}

static void expire(struct play *p, const struct node *n)
{
	struct command c = { .kind = CMD_GUARD_EXPIRED, .node = n->id, .epoch = n->guard.absent };

	STRCPY(c.reason, SAY("its guard expires within ", guard_wait_text(n).text));
	end_step(p, n->name);
	add_step(p, &c);
	p->out->steps.v[p->out->steps.n - 1].begins_us = n->since_us > p->began_us ? n->since_us - p->began_us : 0;
	end_step(p, n->name);
	apply(p, &c);
}

/* The node whose guard expires next; NULL: none. */
static const struct node *next_to_expire(const struct play *p)
{
	const struct node *n, *first = NULL;
	struct map_iter it = { 0 };

	while ((n = map_next(p->m->nodes, &it)))
		if (expiry_us(p, n) < (first ? expiry_us(p, first) : INT64_MAX))
			first = n;
	return first;
}

static void decide_all(struct play *p)
{
	const struct node *n;

	while ((n = next_to_expire(p)) && expiry_us(p, n) <= p->now_us)
		expire(p, n);
	for (int i = 0; i < ROUNDS_AT_ONCE && decide(p); i++)
		p->rounds++;
}

/* ---- time ---- */

bool play_is_down(const struct guest *g)
{
	return g->desired == DESIRED_RUNNING && g->state != GUEST_RUNNING && g->state != GUEST_MIGRATING;
}

void play_add_down(struct foretold_guest *f, struct prediction time)
{
	f->down_us += time.us;
	f->down_low_us += time.low_us;
	f->down_high_us += time.high_us;
}

static void count_down(struct play *p, struct prediction time)
{
	struct foretold_guest *f;

	vec_each(f, &p->out->guests) {
		const struct guest *g = model_guest(p->m, f->name);

		if (g && play_is_down(g))
			play_add_down(f, time);
	}
}

/* The next moment at which something happens; INT64_MAX: none. */
static int64_t next_us(const struct play *p)
{
	const struct node *lost = next_to_expire(p);
	int64_t next = p->again_us;
	const struct due *d;

	if (lost && expiry_us(p, lost) < next)
		next = expiry_us(p, lost);
	vec_each(d, &p->due)
		if (d->at_us < next)
			next = d->at_us;
	return next;
}

/* Nobody works at anything: what is left may wait for ever, for a person or for room. */
static bool at_rest(const struct play *p)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	if (p->due.n || map_count(p->m->operations) || next_to_expire(p))
		return false;
	while ((g = map_next(p->m->lookup->unsettled, &it)))
		if (g->state == GUEST_MIGRATING || g->wants_move)
			return false;
	return true;
}

/* It is as uncertain as the step that ends next. A wait for a timer alone is exact. */
static struct prediction time_until(const struct play *p, int64_t to_us)
{
	int64_t us = to_us > p->now_us ? to_us - p->now_us : 0;
	struct due first = { .at_us = INT64_MAX };
	const struct due *d;

	vec_each(d, &p->due)
		if (d->at_us < first.at_us)
			first = *d;
	return (struct prediction){ us, scaled(us, first.takes.low_us, first.takes.us),
				    scaled(us, first.takes.high_us, first.takes.us), first.takes.guessed };
}

void play_pass(struct play *p, struct prediction time)
{
	if (time.us)
		count_down(p, time);
	p->now_us += time.us;
	p->out->guessed |= time.guessed;
	p->sooner_us += time.us - time.low_us;
	p->later_us += time.high_us - time.us;
}

/*
 * What rules want to see for some time before they act belongs to what follows; a window that opens tomorrow does not. The same for what
 * has failed, and is to be tried again or forgotten.
 */
static int64_t patience(const struct model *m)
{
	static const bool waits[RULE_KIND_MAX] = {
		[RULE_BALANCE] = true, [RULE_EVACUATE] = true, [RULE_FAILBACK] = true, [RULE_RESTART] = true,
	};
	int64_t longest = ha_conf_default.start_retry_max_us / US_PER_S;
	struct map_iter it = { 0 };
	const struct guest *g;
	const struct rule *r;

	if (m->rules)
		vec_each(r, &m->rules->v)
			if (waits[r->kind] && r->seconds > longest)
				longest = r->seconds;
	while ((g = map_next(m->lookup->awake, &it)))
		if (g->failures.n && g->restart_window_s > longest)
			longest = g->restart_window_s;
	return longest * US_PER_S;
}

void play_on(struct play *p)
{
	int64_t next;

	p->patience_us = patience(p->m);
	for (;;) {
		decide_all(p);
		take_up_operations(p);
		share_links(p);
		expect_ready(p);
		next = next_us(p);
		p->out->at_rest = at_rest(p);
		if ((p->out->at_rest && next - p->done_us > p->patience_us) || next == INT64_MAX ||
		    next - p->began_us > FORETELL_HORIZON_US || p->rounds > FORETELL_ROUNDS)
			return;
		play_pass(p, time_until(p, next));
		report_due(p);
	}
}
