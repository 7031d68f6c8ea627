/* SPDX-License-Identifier: Apache-2.0
 * Live migration, step by step (rules H1 to H3). Each report leads to the next step in the entry
 * that brings it. */
#include "apply_priv.h"
#include "policy/pci.h"
#include "policy/timing.h"

#include "policy/storage_migration.h"
#include "policy/misses.h"
#include "policy/offer.h"

#include <string.h>

/*
 * PREPARING --prepared--> SENDING --sent and loaded--> ACTIVATING --activated--> at the target
 *     |                      |                             |
 *     | failed, cancelled    | cancelled, broken           | failed: no process, cold start
 *     v                      v
 * at the source <------- CANCELLING (the source may stand, all sent: it has to be told to go on)
 *
 * Up to the hand-over (SENDING to ACTIVATING) only the source may run the guest, after it only
 * the target.
 */

/* Not with TLS: when a handshake breaks, QEMU 7.2 can never migrate that guest again. */
#define BUSY_STREAMS 4

/* A source that has cut the stream itself is about to report. */
#define CUT_REPORT_US (3 * US_PER_S)

static const char *target_name(const struct model *m, const struct guest *g)
{
	return model_node_name(m, g->move.target.node);
}

static const char *owner_name(const struct model *m, const struct guest *g)
{
	return model_node_name(m, g->owner.node);
}

/* Its target has failed it, unless that is gone or to go, or nobody wants the guest to run any more. */
static bool is_missed(const struct model *m, const struct guest *g)
{
	const struct node *to = model_node(m, g->move.target.node);

	return to && owner_online(m, &g->move.target) && !to->shutdown && !to->fence_wanted && !to->fence_operation && g->desired == DESIRED_RUNNING;
}

/* That says nothing about the target. But if an operator cancels a drain's migration, the drain should try another node. */
static bool is_withdrawn(const struct model *m, const struct guest *g, struct notice why)
{
	return m->level >= 9 && !g->move.drain && notice_kind(why) == EVENT_MIGRATION_CANCELLED;
}

static void count_failure(struct model *m, struct guest *g, struct notice why)
{
	if (is_missed(m, g) && !is_withdrawn(m, g, why))
		miss_add(m, g, g->move.target.node);
	g->move_failures++;
	g->move_retry_us = m->time_us + ha_conf_default.drain_retry_us;
}

static struct notice what_failed(const struct model *m, const struct guest *g, struct notice why)
{
	if (g->move.phase == MOVE_SENDING && g->move.failed[0])
		why = notice_load(g->move.failed);
	return notice_because(NOTICE(CAUSE_MIGRATION_FAILED, g->name, target_name(m, g)), why);
}

/* It runs at its source, which never stopped owning it. */
static void goes_on_at_source(struct model *m, struct guest *g, struct notice failed)
{
	guest_happens(m, g, EV_RUNS,
		      notice_because(NOTICE(MIGRATION_FAILED, owner_name(m, g)), failed), NULL);
}

/* Nothing was sent yet, or the source runs again already. */
static void failed_at_source(struct model *m, struct guest *g, struct notice why)
{
	count_failure(m, g, why);
	goes_on_at_source(m, g, what_failed(m, g, why));
}

/* The target's process is ended by its executor, because it is no target any more. */
static void cancel_sending(struct model *m, struct guest *g, struct notice why)
{
	count_failure(m, g, why);
	if (g->move.phase == MOVE_SENDING)
		STRCPY(g->move.failed, notice_store(m->level, what_failed(m, g, why)).text);
	g->move.phase = MOVE_CANCELLING;
	g->move.target = (struct owner){ 0 };
	g->move.sent = g->move.loaded = false;
	operation_order(m, g, OP_RESUME_SOURCE, &g->owner);
	guest_note(m, g,
		   notice_because(NOTICE(MIGRATION_ROLLING_BACK, owner_name(m, g)),
				  notice_load(g->move.failed)));
}

static bool says(const struct model *m, uint32_t node, const char *fact)
{
	const struct fact *f = fact_find(&model_node(m, node)->facts, fact);

	return f && !strcmp(fact_show(f).text, "true");
}

/* When one of several streams breaks in the last pass, a QEMU before 10 resumes the guest with inactive disks, and aborts. */
static bool bears_streams(const struct model *m, uint32_t node)
{
	const char *version = offer_value(&model_node(m, node)->offers, "qemu:");

	return m->level < 7 || !version[0] || version[1] != '.' || says(m, node, "migration_streams");
}

/* Both ends read it from here, so they agree whatever changes meanwhile. */
static void fix_manner(struct model *m, struct guest *g, uint32_t target)
{
	if (m->level < 6)
		return;
	if (!g->wants_move)
		g->manner = (struct manner){ 0 };
	g->manner.with_disks = carry_is_wanted(m, g);
	g->manner.plain |= says(m, g->owner.node, "migration_plain") && says(m, target, "migration_plain");
	g->manner.new_way = true;
	g->manner.relayed = m->level >= 9;
	if (g->manner.plain)
		event_add(m, g->name, NOTICE(MIGRATION_UNENCRYPTED));
	if (g->manner.streams > 1 && !bears_streams(m, g->owner.node)) {
		g->manner.streams = 1;
		event_add(m, g->name, NOTICE(MIGRATION_SINGLE_STREAM));
	}
}

int apply_move_begin(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc;

	if (!g)
		return -ENOENT;
	if (g->state != GUEST_RUNNING || g->operation || g->desired != DESIRED_RUNNING ||
	    c->node == g->owner.node || !owner_online(m, &g->owner) || pci_is_needed(g))
		return err_set(ret_err, -ESTALE, "guest %s is not to be migrated now", g->name);
	rc = apply_check_grant(m, g, c, ret_err);
	if (rc < 0)
		return rc;
	fix_manner(m, g, c->node);
	g->move = (struct move){ .phase = MOVE_PREPARING,
				 .target = { c->node, c->incarnation, m->index },
				 .from = g->owner.node,
				 .began_us = m->time_us,
				 .drain = !g->wants_move };
	g->move.deadline_us = m->time_us + ha_conf_default.move_deadline_us;
	guest_remember_home(m, g);
	g->wants_move = false;
	g->wanted_node = 0;
	operation_order(m, g, OP_PREPARE_IN, &g->move.target);
	return guest_happens(m, g, EV_MOVE_BEGUN, notice_load(c->reason), ret_err);
}

int apply_move_cancel(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (g->state == GUEST_MIGRATING && g->move.phase == MOVE_PREPARING)
		failed_at_source(m, g, notice_load(c->reason));
	else if (g->state == GUEST_MIGRATING &&
		 (g->move.phase == MOVE_SENDING ||
		  (g->move.phase == MOVE_CANCELLING && !g->operation)))
		cancel_sending(m, g, notice_load(c->reason));
	else
		return err_set(ret_err, -ESTALE, "guest %s has no migration that can be cancelled",
			       g->name);
	return 0;
}

int apply_move_refuse(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	g->wants_move = false;
	g->wanted_node = 0;
	if (g->move.phase == MOVE_NONE)
		g->manner = (struct manner){ 0 };
	guest_note(m, g, notice_load(c->reason));
	return 0;
}

void move_prepare_failed(struct model *m, struct guest *g, const struct operation *op,
			 const struct command *c)
{
	(void)op;
	failed_at_source(m, g, NOTICE(CAUSE_ERROR, c->text));
}

void move_prepared(struct model *m, struct guest *g, const struct operation *op,
		   const struct command *c)
{
	(void)op;
	if (!c->detail[0]) {
		failed_at_source(m, g, NOTICE(CAUSE_TARGET_WITHOUT_ADDRESS));
		return;
	}
	STRCPY(g->move.address, c->detail);
	g->move.phase = MOVE_SENDING;
	operation_order(m, g, OP_SEND, &g->owner);
}

/*
 * The commit that makes the target the owner (rule H1). Its epoch is that of the grant under
 * which its process was made: later than the source's, so the process needs no new name, and the
 * source's is nobody's from here on. A target that is gone gets nothing: the leader cancels.
 */
static void try_hand_over(struct model *m, struct guest *g)
{
	if (!g->move.sent || !g->move.loaded || !owner_online(m, &g->move.target))
		return;
	guest_note(m, g, NOTICE(MIGRATION_HANDED_OVER, owner_name(m, g), target_name(m, g)));
	carry_hand_over(m, g);
	g->owner = g->move.target;
	g->hypervisor[0] = '\0';
	g->move.phase = MOVE_ACTIVATING;
	operation_order(m, g, OP_ACTIVATE, &g->owner);
}

int apply_move_hand_over(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (g->state != GUEST_MIGRATING || g->move.phase != MOVE_SENDING)
		return err_set(ret_err, -ESTALE, "guest %s: that migration is over", g->name);
	try_hand_over(m, g);
	return 0;
}

/* It may take as long as it needs, while what is left to send becomes less. */
int move_goes_on(struct model *m, const struct operation *op, struct err *ret_err)
{
	struct guest *g = model_guest(m, op->guest);

	if (!g || g->operation != op->id || g->move.phase != MOVE_SENDING || g->move.sent)
		return err_set(ret_err, -ESTALE, "guest %s: that migration is over", op->guest);
	g->move.deadline_us = m->time_us + ha_conf_default.move_deadline_us;
	g->revision = m->index;
	return 0;
}

/* Leaves at most @wait_us for the missing report, and the time in which a ring forms. */
static void shorten_deadline(struct model *m, struct guest *g, int64_t wait_us)
{
	int64_t soon = m->time_us + wait_us + timing_ring_us(m);

	if (g->move.deadline_us > soon)
		g->move.deadline_us = soon;
}

/* The guest may be paused from now on. */
static void hurry(struct model *m, struct guest *g)
{
	shorten_deadline(m, g, ha_conf_default.hand_over_deadline_us);
}

void move_sent(struct model *m, struct guest *g, const struct operation *op,
	       const struct command *c)
{
	(void)op;
	if (m->level >= 9 && g->move.failed[0]) { /* the target has ended meanwhile */
		cancel_sending(m, g, notice_load(g->move.failed));
		return;
	}
	g->move.sent = true;
	g->move.downtime_ms = c->downtime_ms;
	g->move.total_ms = c->total_ms;
	g->timed.sent_mib = c->sent_mib;
	g->timed.resent_mib = c->resent_mib;
	operation_end(m, g);
	hurry(m, g);
	try_hand_over(m, g);
}

/* The next rung of the ladder needs a new stream, and so a new process at the target. */
static void try_harder(struct model *m, struct guest *g, const char *why)
{
	g->manner.brakes = true;
	g->manner.streams = g->manner.streams ?: g->manner.plain && bears_streams(m, g->owner.node) ? BUSY_STREAMS : 1;
	g->move.phase = MOVE_PREPARING;
	g->move.target.epoch = m->index;
	g->move.deadline_us = m->time_us + ha_conf_default.move_deadline_us;
	g->move.loaded = false;
	operation_order(m, g, OP_PREPARE_IN, &g->move.target);
	guest_note(m, g, NOTICE(MIGRATION_RETRIED, why, FLAG_IF(g->manner.streams > 1)));
}

/* Its executor has seen the guest run again before it reported. */
void move_send_failed(struct model *m, struct guest *g, const struct operation *op,
		      const struct command *c)
{
	(void)op;
	if (c->too_busy)
		g->move.failed[0] = '\0'; /* the target only saw the stream end */
	if (c->too_busy && !g->manner.brakes && g->state == GUEST_MIGRATING && is_missed(m, g))
		try_harder(m, g, c->text);
	else
		failed_at_source(m, g, NOTICE(CAUSE_ERROR, c->text));
}

void move_activated(struct model *m, struct guest *g, const struct operation *op,
		    const struct command *c)
{
	(void)op;
	(void)c;
	g->move_failures = 0;
	g->move_retry_us = 0;
	miss_forget(g, g->owner.node);
	if (!g->move.drain)
		g->home = 0;	/* a person wants it here */
	if (m->level >= 9 && g->manner.with_disks)	/* the hypervisor counts only the memory's stream */
		g->move.total_ms = (uint32_t)((m->time_us - g->move.began_us) / US_PER_MS);
	g->last_move = (struct last_move){ .from = g->move.from,
					   .to = g->owner.node,
					   .downtime_ms = g->move.downtime_ms,
					   .total_ms = g->move.total_ms,
					   .index = m->index,
					   .time_us = m->time_us };
	guest_happens(m, g, EV_RUNS,
		      NOTICE(MIGRATION_DONE, owner_name(m, g), NUM(g->move.total_ms),
			     NUM(g->move.downtime_ms)),
		      NULL);
}

void move_activate_failed(struct model *m, struct guest *g, const struct operation *op,
			  const struct command *c)
{
	(void)op;
	guest_failure(m, g, g->owner.node, true);
	guest_process_gone(m, g, NOTICE(MIGRATION_ACTIVATION_FAILED, owner_name(m, g), c->text));
}

void move_resumed(struct model *m, struct guest *g, const struct operation *op,
		  const struct command *c)
{
	(void)op;
	(void)c;
	goes_on_at_source(m, g, notice_load(g->move.failed));
}

void move_resume_failed(struct model *m, struct guest *g, const struct operation *op,
			const struct command *c)
{
	(void)op;
	guest_failure(m, g, g->owner.node, false);
	guest_process_gone(m, g, NOTICE(MIGRATION_ROLLBACK_FAILED, owner_name(m, g), c->text));
}

/* Before the hand-over, with that target. */
static bool move_is(const struct guest *g, uint64_t epoch)
{
	return g->state == GUEST_MIGRATING && g->move.target.epoch == epoch &&
	       (g->move.phase == MOVE_PREPARING || g->move.phase == MOVE_SENDING);
}

int apply_report_loaded(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (!move_is(g, c->operation))
		return err_set(ret_err, -ESTALE, "guest %s: that migration is over", g->name);
	g->move.loaded = true;
	g->revision = m->index;
	try_hand_over(m, g);
	return 0;
}

/*
 * The source sees the stream end, and will report too. It alone knows whether it gave up on a busy
 * guest. Below level 9 it is awaited only after the target's objection.
 */
static bool source_will_tell(const struct model *m, const struct guest *g)
{
	return g->manner.new_way && (m->level >= 9 || g->move.failed[0]) && !g->move.sent &&
	       !g->move.loaded;
}

static void await_source(struct model *m, struct guest *g, struct notice why)
{
	if (g->move.failed[0]) {
		hurry(m, g);
		return;
	}
	STRCPY(g->move.failed, notice_store(m->level, why).text);
	shorten_deadline(m, g, CUT_REPORT_US);
}

int apply_report_broken(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (move_is(g, c->epoch) && g->move.phase == MOVE_PREPARING)
		failed_at_source(m, g, NOTICE(CAUSE_ERROR, c->text));
	else if (move_is(g, c->epoch) && source_will_tell(m, g))
		await_source(m, g, NOTICE(CAUSE_ERROR, c->text));
	else if (move_is(g, c->epoch))
		cancel_sending(m, g, NOTICE(CAUSE_ERROR, c->text));
	else if (g->move.phase == MOVE_ACTIVATING && g->owner.epoch == c->epoch)
		move_activate_failed(m, g, NULL,
				     c); /* it broke while the hand-over was on its way */
	else
		return err_set(ret_err, -ESTALE, "guest %s: that migration is over", g->name);
	return 0;
}

/* It ends nothing. It takes the place of the source's "broken pipe", or follows that if it comes too late. */
int apply_report_objection(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	const struct notice objection = NOTICE(CAUSE_TARGET_OBJECTS, c->text);

	if (!g)
		return -ENOENT;
	if (!move_is(g, c->epoch)) {
		struct notice failed =
			NOTICE(CAUSE_MIGRATION_FAILED, g->name, model_node_name(m, c->node));

		guest_note(m, g,
			   notice_because(NOTICE(MIGRATION_REJECTED),
					  notice_because(failed, objection)));
		return 0;
	}
	STRCPY(g->move.failed, notice_store(m->level, objection).text);
	g->revision = m->index;
	return 0;
}
