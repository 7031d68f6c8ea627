/* SPDX-License-Identifier: Apache-2.0
 * The ledger's step function: every call takes one thing that has happened and says what follows
 * from it.
 *
 *	a view comes	  view_change		STATE, PROMISE, OPEN in rounds
 *	a command comes	  propose_on_command	accepted by all alike, gets its index
 *	it is appended	  log_append		written in groups, acknowledged
 *	acknowledgements  log_count		a majority commits; committed applies
 *	something lacks	  catchup_start		fetched, then followed
 *	the log is long	  snapshot_review	its beginning becomes a snapshot
 *	ticks		  leader_on_tick	silence, the leader, the clocks
 *			  answer_on_tick	who has heard ours: reads
 *			  digest_on_tick	whether the states are equal: the repair
 *	someone asks in	  voters_tick		the leader changes the voters' record
 *	or is to go
 *
 * A function's first word is its file: ledger_view.c, ledger_log.c ... Rule numbers are
 * docs/ledger.md's. */
#include "ledger_priv.h"

#include <errno.h>

static void effect_clear(struct ledger_effect *e)
{
	buf_free(&e->data);
	mem_freep(&e->write.entries);
}

void ledger_effects_clear(ledger_effects *out)
{
	struct ledger_effect *e;

	vec_each(e, out)
		effect_clear(e);
	vec_clear(out);
}

void ledger_effects_free(ledger_effects *out)
{
	ledger_effects_clear(out);
	vec_free(out);
}

struct ledger *ledger_new(const struct ledger_conf *conf, struct ledger_image *image)
{
	struct ledger *l = mem_new(struct ledger);
	struct base base;
	int rc = snapshot_load(&image->snapshot, &base);

	l->conf = *conf;
	if (l->conf.version == 0)
		l->conf.version = LEDGER_VERSION;
	version_round(l);
	propose_init(l);
	log_load(l, image, &base, rc);
	if (!l->log.failed && image->lost[0] && id_is_none(&l->log.cluster))
		self_rejoin(l);
	if (!l->log.failed && log_half_joined(l))
		self_resume_join(l);
	status_explain(l);
	return l;
}

void ledger_free(struct ledger *l)
{
	if (!l)
		return;
	catchup_free(l);
	propose_free(l);
	log_free(l);
	out_free(l);
	mem_freep(&l);
}

/* Hands each committed entry to the engine, and to the parts that keep track of entries. */
static void apply_committed(struct ledger *l, struct step *s)
{
	const struct ledger_entry *e;

	while ((e = log_apply_next(l, s))) {
		if (e->kind == ENTRY_COMMAND)
			propose_forget(l, &e->id);
		voters_note_applied(l, e);
		snapshot_count(l, e);
	}
}

void ledger_replay(struct ledger *l, ledger_effects *out)
{
	struct step s = { .out = out };

	if (l->log.load_error == -EPROTO)
		ledger_alarm(l, &s, ALARM_DISK, l->conf.node,
			     "the snapshot on this node's disk was written by a newer version of "
			     "Domus: it was left untouched; install that version again");
	else if (l->log.failed)
		ledger_alarm(l, &s, ALARM_DISK, l->conf.node,
			     "the ledger on this node's disk is damaged: it takes no part; remove "
			     "its state directory and join again");
	else if (l->log.base.index > 0)
		snapshot_restore(l, &s);
	apply_committed(l, &s);
}

/* Whatever the state is ready for now, however it came about. */
static void settle(struct ledger *l, struct step *s)
{
	view_progress(l, s);
	if (l->term.open) {
		log_count(l);
		pair_note_steady(l);
		apply_committed(l, s);
	}
	catchup_stop_if_left(l);
	leader_review(l);
	propose_flush(l, s);
	log_write(l, s, false);
	snapshot_review(l, s);
	status_explain(l);
	status_note_change(l, s);
}

void ledger_view(struct ledger *l, const struct view *view, bool quorate, struct mono now,
		 ledger_effects *out)
{
	struct step s = { .now = now, .out = out };

	l->input.quorate = view && quorate;
	view_change(l, &s, view, false);
	settle(l, &s);
}

void ledger_order_lost(struct ledger *l, struct mono now, ledger_effects *out)
{
	struct step s = { .now = now, .out = out };

	l->input.quorate = false;
	view_change(l, &s, NULL, true);
	settle(l, &s);
}

void ledger_gate(struct ledger *l, bool quorate, struct mono now, ledger_effects *out)
{
	struct step s = { .now = now, .out = out };

	l->input.quorate = l->view.known && quorate;
	settle(l, &s);
}

/*
 * Which messages count when: all but STATE only from who has spoken in this round, some only in
 * the open term.
 */
static const struct handler {
	void (*handle)(struct ledger *l, struct step *s, struct member *from,
		       const struct ledger_msg *m);
	bool in_term;
} handlers[MSG_MAX] = {
	/* clang-format off */
	[MSG_STATE]   = { view_on_state,      false },
	[MSG_PROMISE] = { view_on_promise,    false },
	[MSG_OPEN]    = { view_on_open,       false },
	[MSG_COMMAND] = { propose_on_command, true  },
	[MSG_ACK]     = { voters_on_ack,      true  },
	[MSG_TICK]    = { leader_on_tick,     false },
	[MSG_FETCH]   = { catchup_on_fetch,   true  },
	[MSG_ENTRIES] = { catchup_on_entries, true  },
	[MSG_JOIN]    = { voters_on_join,     false },
	[MSG_SNAPSHOT] = { catchup_on_part,   true  },
	[MSG_PROOF]   = { view_on_proof,      false },
	/* clang-format on */
};

static bool counts(const struct ledger *l, const struct member *from, const struct ledger_msg *m)
{
	if (m->view != l->view.digest)
		return false;
	if (m->type == MSG_STATE)
		return !from->outdated;
	if (!version_counts(l, from, m))
		return false;
	if (m->round != l->view.round || !from->spoken)
		return false;
	return !handlers[m->type].in_term || (l->term.open && m->term == l->view.number);
}

void ledger_message(struct ledger *l, uint32_t from_node, const void *data, size_t len,
		    struct mono now, ledger_effects *out)
{
	struct member *from = l->view.known ? ledger_member(l, from_node) : NULL;
	struct step s = { .now = now, .out = out };
	struct ledger_msg m;
	int rc = ledger_msg_in(data, len, &m);

	if (rc < 0) {
		l->input.bad_messages++;
		if (rc == -EPROTONOSUPPORT && from)
			version_strange(l, &s, from, m.version);
		return;
	}
	if (from && m.type == MSG_ACK && m.view == l->view.digest && m.round < l->view.round)
		log_on_late_ack(l, &m);
	if (!from || !counts(l, from, &m))
		return;
	handlers[m.type].handle(l, &s, from, &m);
	settle(l, &s);
}

void ledger_written(struct ledger *l, const struct err *err, struct mono now,
		    ledger_effects *out)
{
	struct step s = { .now = now, .out = out };

	log_written(l, &s, err);
	settle(l, &s);
}

static void say_tick(struct ledger *l, struct step *s)
{
	struct ledger_msg m = { .type = MSG_TICK,
				.tick = { .applied = l->log.applied,
					  .stamp_us = ledger_wall_us(l, s->now),
					  .gate = l->input.quorate && !l->repair.needed } };

	answer_say(l, &m.tick);
	digest_say(l, &m.tick);

	ledger_say(l, s, LEDGER_CLASS_TICK, &m);
}

static void say_join(struct ledger *l, struct step *s)
{
	struct ledger_msg m = { .type = MSG_JOIN,
				.join = { .store = l->log.store,
					  .incarnation = l->conf.incarnation,
					  .arbiter = l->self.join_arbiter } };

	STRCPY(m.join.name, l->conf.name);
	ledger_say(l, s, LEDGER_CLASS_ACK, &m);
}

void ledger_tick(struct ledger *l, struct mono now, struct wall wall, ledger_effects *out)
{
	struct step s = { .now = now, .out = out };

	self_set_wall(l, now, wall);
	if (l->view.known && !l->log.failed) {
		say_tick(l, &s);
		if (l->self.joining)
			say_join(l, &s);
	}
	view_tick(l, &s);
	catchup_tick(l, &s);
	snapshot_tick(l);
	repair_tick(l, &s);
	voters_tick(l, &s);
	propose_tick(l);
	log_tick(l, &s);
	settle(l, &s);
}

int ledger_propose(struct ledger *l, const void *data, size_t len, struct wall now,
		   struct command_id *ret_id, ledger_effects *out, struct err *ret_err)
{
	struct step s = { .now = l->self.wall_at, .out = out };
	int rc = propose_new(l, data, len, now, ret_id, ret_err);

	if (rc == 0)
		propose_flush(l, &s);
	return rc;
}

static const struct member *someone_with_a_ledger(const struct ledger *l)
{
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->spoken && !id_is_none(&m->state.cluster))
			return m;
	}
	return NULL;
}

int ledger_may_init(const struct ledger *l, struct err *ret_err)
{
	const struct member *other = someone_with_a_ledger(l);

	if (l->log.failed)
		return err_set(ret_err, -EIO,
			       "the ledger's disk has failed on this node");
	if (!id_is_none(&l->log.cluster))
		return err_set(ret_err, -EEXIST,
			       "this node belongs to a cluster already");
	if (other)
		return err_set(
			ret_err, -EEXIST,
			"node %u here has a ledger already: run domus cluster join",
			other->node);
	/* Who asks without a person's word, and finds nobody, may hear another one. */
	if (l->log.writing.active || (l->self.joining && !l->self.rejoins))
		return err_set(ret_err, -EBUSY, "this node has asked to join a cluster; to begin one here instead, restart domus-agentd first");
	return 0;
}

/*
 * The first entry, or the first above what was imported: this node as the only voter. It is
 * committed when it is durable, since it is the majority.
 */
static void create_cluster(struct ledger *l, struct id cluster, struct wall now)
{
	struct ledger_voters v = {
		.n = 1, .v = { { .node = l->conf.node, .votes = 1, .store = l->log.store } }
	};
	struct ledger_entry e = { .index = l->log.base.index + 1,
				  .term = l->log.base.term + 1,
				  .kind = ENTRY_VOTERS,
				  .stamp_us = now.us };
	_cleanup_(buf_free) struct buf payload = { 0 };

	STRCPY(v.v[0].name, l->conf.name);
	ledger_voters_out(&v, &payload);
	e.id = self_take_id(l);
	e.data = payload.data;
	e.len = payload.len;
	log_set_cluster(l, cluster);
	self_end_join(l);
	log_append(l, entry_new(&e));
	log_promise(l, e.term);
}

static void begin(struct ledger *l, struct step *s)
{
	log_write(l, s, false);
	if (l->view.known)
		view_round(l, s, l->view.round + 1);
	settle(l, s);
}

int ledger_init(struct ledger *l, struct id cluster, struct wall now, ledger_effects *out,
		struct err *ret_err)
{
	struct step s = { .now = l->self.wall_at, .out = out };
	int rc = ledger_may_init(l, ret_err);

	if (rc < 0)
		return rc;
	create_cluster(l, cluster, now);
	begin(l, &s);
	return 0;
}

int ledger_import(struct ledger *l, struct id cluster, const struct ledger_origin *o,
		  struct wall now, ledger_effects *out, struct err *ret_err)
{
	struct step s = { .now = l->self.wall_at, .out = out };
	int rc = ledger_may_init(l, ret_err);

	if (rc == 0)
		rc = snapshot_import(l, &s, o, ret_err);
	if (rc < 0)
		return rc;
	create_cluster(l, cluster, now);
	begin(l, &s);
	return 0;
}

int ledger_join(struct ledger *l, bool arbiter, ledger_effects *out, struct err *ret_err)
{
	struct step s = { .now = l->self.wall_at, .out = out };

	if (l->log.failed)
		return err_set(ret_err, -EIO,
			       "the ledger's disk has failed on this node");
	if (voters_role(l) == LEDGER_VOTER)
		return err_set(ret_err, -EALREADY, "this node is a voter already");
	if (voters_role(l) == LEDGER_FOREIGN && !id_is_none(&l->log.cluster))
		return err_set(
			ret_err, -EEXIST,
			"the ledger here is another cluster's: if this node is to leave that one "
			"for good, stop the agent, move all ledger.db* files away, start it and "
			"join again");
	if (l->catchup.barred)
		return err_set(
			ret_err, -EUCLEAN,
			"the ledger here contradicts the others': move the state "
			"directory away, restart the agent and join again");
	self_join(l, arbiter);
	catchup_start(l, &s);
	settle(l, &s);
	return 0;
}
