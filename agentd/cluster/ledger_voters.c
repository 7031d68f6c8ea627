/* SPDX-License-Identifier: Apache-2.0
 * Who counts: majorities by the voters' record, stores that have lost something, admissions
 * (rules L7, L8). */
#include "ledger_priv.h"

/* A record that has been proposed is given this many own ticks before it is proposed again. */
#define ADMISSION_TICKS 5

static struct ledger_seen *seen_of(struct ledger *l, uint32_t node, const struct id *store)
{
	for (size_t i = 0; i < l->voters.n_seen; i++) {
		if (l->voters.seen[i].node == node && id_equal(&l->voters.seen[i].store, store))
			return &l->voters.seen[i];
	}
	return NULL;
}

/*
 * Whether the store has less than what somebody remembers of it. A store may have cut what it
 * once acknowledged, but only after it has promised a later term.
 */
static bool contradicts(const struct ledger_seen *seen, const struct member *m)
{
	const struct msg_state *state = &m->state;

	if (seen->node != m->node || !id_equal(&seen->store, &state->store) ||
	    seen->admitted < state->admitted)
		return false;
	if (seen->regressed || state->promised < seen->promised)
		return true;
	return state->promised == seen->ack_term &&
	       (state->last_term < seen->ack_term || state->last_index < seen->ack_index);
}

static bool anybody_contradicts(const struct ledger *l, const struct member *m)
{
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *witness = &l->members.v[i];

		for (size_t k = 0; witness->spoken && k < witness->state.n_seen; k++) {
			if (contradicts(&witness->state.seen[k], m))
				return true;
		}
	}
	return false;
}

/* What the members remember comes with their STATEs, so all judge alike (rule L7). */
void voters_judge(struct ledger *l, struct step *s)
{
	for (size_t i = 0; i < l->members.n; i++) {
		struct member *m = &l->members.v[i];

		if (!m->spoken || m->regressed || !anybody_contradicts(l, m))
			continue;
		m->regressed = true;
		voters_remember(l, m, 0, 0);
		ledger_alarm(l, s, ALARM_REGRESSED, m->node,
			     "the store of node %u has lost entries or promises: it has no vote "
			     "until it is let in again (domus cluster join on that node)",
			     m->node);
	}
}

bool voters_left(const struct ledger *l)
{
	const struct ledger_voter *mine = voters_find(&l->log.voters, l->conf.node);

	if (l->self.joining || l->log.voters.n == 0 || (mine && id_equal(&mine->store, &l->log.store)))
		return false;
	return log_record(l) <= l->log.committed && log_voted(l, log_last(l));
}

static bool strangers_here(const struct ledger *l)
{
	for (size_t i = 0; i < l->members.n; i++) {
		if (l->members.v[i].foreign)
			return true;
	}
	return false;
}

enum ledger_role voters_role(const struct ledger *l)
{
	const struct ledger_voter *mine = voters_find(&l->log.voters, l->conf.node);
	const struct member *me = ledger_member(l, l->conf.node);

	if (l->log.failed)
		return LEDGER_FAILED;
	if (!l->term.open && strangers_here(l))
		return LEDGER_FOREIGN;
	if (id_is_none(&l->log.cluster))
		return LEDGER_BLANK;
	if (voters_left(l))
		return LEDGER_LEFT;
	if (l->catchup.barred || (me && me->regressed) || !mine || mine->votes == 0 || !id_equal(&mine->store, &l->log.store))
		return LEDGER_LEARNER;
	return LEDGER_VOTER;
}

/* Kept by every member for the stores that have a vote; @acked 0: nothing in this term. */
void voters_remember(struct ledger *l, const struct member *m, uint64_t promised, uint64_t acked)
{
	struct ledger_seen *seen = seen_of(l, m->node, &m->state.store);

	if (!seen) {
		if (!voters_match(&l->log.voters, m) || l->voters.n_seen == LEDGER_VOTERS_MAX)
			return;
		seen = &l->voters.seen[l->voters.n_seen++];
		*seen = (struct ledger_seen){ .node = m->node,
					      .store = m->state.store,
					      .admitted = log_admitted(l, m->node,
									  &m->state.store) };
	}
	if (promised > seen->promised)
		seen->promised = promised;
	if (acked > 0) {
		seen->ack_term = promised;
		seen->ack_index = acked;
	}
	seen->regressed = seen->regressed || m->regressed;
}

/* Said without a vote: nobody remembers that, should its store lose it, so it cannot commit anything either (rule L7). */
static bool voters_too_old(const struct ledger *l, const struct member *m, uint64_t acked)
{
	return acked < m->state.admitted && voters_match(&l->term.record, m);
}

/*
 * A record accepted in this term, at the same place in the order for all: in force from here on.
 * Who is out may come anew; whose STATE of the round is older than that is not judged by it any
 * more, should another one's come yet (voters_judge).
 */
void voters_accept(struct ledger *l, const struct ledger_entry *e)
{
	struct ledger_voters before = l->term.record;

	if (term_take_record(l, e) < 0)
		return;
	for (size_t i = 0; i < l->members.n; i++) {
		struct member *m = &l->members.v[i];
		bool in = voters_match(&l->term.record, m), was_in = voters_match(&before, m);

		m->regressed = m->regressed && in && was_in;
		if (in && !was_in) {
			member_admit(m, e->index);
			m->acked = 0;
		}
		/* An old wish does not bring back who has gone: it is said again with each tick. */
		m->wants_in = m->wants_in && !in && !was_in;
	}
}

static bool has_store(const struct ledger_voters *v, const struct ledger_seen *seen)
{
	const struct ledger_voter *voter = voters_find(v, seen->node);

	return voter && id_equal(&voter->store, &seen->store);
}

/*
 * It went by the record that is committed only now, here, and has come again by a later one: what it
 * has said since stays, and nothing from before, which it may have lost.
 */
static void renew_seen(const struct ledger *l, struct ledger_seen *seen)
{
	const struct member *m = ledger_member(l, seen->node);

	seen->admitted = log_admitted(l, seen->node, &seen->store);
	if (seen->ack_index < seen->admitted)
		seen->ack_term = seen->ack_index = 0;
	seen->promised = m && m->promised ? l->view.number : seen->ack_term;
	seen->regressed = m && m->regressed;
}

/* A committed record: who is not in it is forgotten, so that it can come anew. */
void voters_note_committed(struct ledger *l, const struct ledger_voters *v)
{
	const struct ledger_voter *mine;
	size_t n = 0;

	for (size_t i = 0; i < l->voters.n_seen; i++) {
		struct ledger_seen *seen = &l->voters.seen[i];

		if (!has_store(v, seen) && !has_store(&l->log.voters, seen))
			continue;
		if (!has_store(v, seen))
			renew_seen(l, seen);
		l->voters.seen[n++] = *seen;
	}
	l->voters.n_seen = n;
	mine = voters_find(v, l->conf.node);
	if (mine && id_equal(&mine->store, &l->log.store) && voters_role(l) == LEDGER_VOTER)
		self_end_join(l);
}

void voters_note_applied(struct ledger *l, const struct ledger_entry *e)
{
	struct ledger_voters v;

	if (ledger_entry_voters(e, &v))
		voters_note_committed(l, &v);
}

void voters_on_ack(struct ledger *l, struct step *s, struct member *from, const struct ledger_msg *m)
{
	uint64_t index = m->ack.index < l->term.next ? m->ack.index : l->term.next - 1;

	(void)s;
	if (index < l->term.open_index || index <= from->acked || voters_too_old(l, from, index))
		return;
	from->acked = index;
	voters_remember(l, from, m->term, index);
}

void voters_on_join(struct ledger *l, struct step *s, struct member *from,
		    const struct ledger_msg *m)
{
	(void)l, (void)s;
	if (!id_equal(&m->join.store, &from->state.store) ||
	    !id_equal(&m->join.incarnation, &from->state.incarnation))
		return;
	from->wants_in = true;
	from->join_arbiter = m->join.arbiter;
	STRCPY(from->join_name, m->join.name);
}

static void remove_voter(struct ledger_voters *v, uint32_t node)
{
	size_t n = 0;

	for (size_t i = 0; i < v->n; i++) {
		if (v->v[i].node != node)
			v->v[n++] = v->v[i];
	}
	v->n = n;
}

static void add_voter(struct ledger_voters *v, const struct member *m)
{
	size_t at = v->n++;

	for (; at > 0 && v->v[at - 1].node > m->node; at--)
		v->v[at] = v->v[at - 1];
	v->v[at] = (struct ledger_voter){ .node = m->node, .votes = 1,
					   .arbiter = m->join_arbiter, .store = m->state.store };
	STRCPY(v->v[at].name, m->join_name);
}

/* With one, as everybody comes in. */
static void give_vote(struct ledger_voters *v, uint32_t node)
{
	for (size_t i = 0; i < v->n; i++) {
		if (v->v[i].node == node)
			v->v[i].votes = 1;
	}
}

/* As a change of what the record is when it is no pair. */
static bool unpair_and_check(const struct ledger *l, struct ledger_voters *v)
{
	struct ledger_voters before = l->term.record;

	before.pair = v->pair = false;
	return voters_votes(v) > 0 && voters_change_fits(&before, v);
}

/*
 * The record that brings @m nearer to a vote; false when there is none. A store that is to be
 * replaced or mistrusted goes first.
 */
static bool next_record(const struct ledger *l, const struct member *m, struct ledger_voters *ret)
{
	const struct ledger_voter *voter = voters_find(&l->term.record, m->node);
	bool sound = voter && voters_match(&l->term.record, m) && !m->regressed;

	*ret = l->term.record;
	if (sound && voter->votes > 0)
		return false;
	if (sound)
		give_vote(ret, m->node);
	else if (voter)
		remove_voter(ret, m->node);
	else if (ret->n < LEDGER_VOTERS_MAX)
		add_voter(ret, m);
	return unpair_and_check(l, ret);
}

static void say_voters(struct ledger *l, struct step *s, const struct ledger_voters *v)
{
	_cleanup_(buf_free) struct buf payload = { 0 };
	struct ledger_msg m = { .type = MSG_COMMAND };

	ledger_voters_out(v, &payload);
	m.command = (struct msg_command){
		.kind = ENTRY_VOTERS,
		.id = self_take_id(l),
		.stamp_us = leader_clamp(l, ledger_wall_us(l, s->now)),
		.data = payload.data,
		.len = payload.len,
	};
	ledger_say(l, s, LEDGER_CLASS_COMMAND, &m);
	l->voters.admission_ticks = ADMISSION_TICKS;
}

static bool follows(const struct ledger *l, const struct member *m)
{
	return m->acked >= l->term.open_index && !m->silent;
}

/*
 * Who asks, or whose vote was kept while a term went on without it (rule L9), and has caught up.
 * Arbiters come when all know what they are.
 */
static bool may_come_in(const struct ledger *l, const struct member *m)
{
	const struct ledger_voter *voter = voters_find(&l->term.record, m->node);
	bool kept = voter && voter->votes == 0 && voters_match(&l->term.record, m) &&
		    !m->regressed && !m->state.barred;
	bool asks = m->wants_in && (!m->join_arbiter || version_settled(l));

	return (asks || kept) && follows(l, m);
}

static bool pick_admission(const struct ledger *l, struct ledger_voters *ret)
{
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (may_come_in(l, m) && next_record(l, m, ret))
			return true;
	}
	return false;
}

static bool is_there(const struct ledger *l, const char *name)
{
	for (size_t i = 0; i < l->term.record.n; i++) {
		if (!strcmp(l->term.record.v[i].name, name))
			return true;
	}
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->wants_in && follows(l, m) && !strcmp(m->join_name, name))
			return true;
	}
	return false;
}

/* Those who are left can go on: a majority of them is here, heard, and has this term's log. */
static bool can_go_on(const struct ledger *l, const struct ledger_voters *v)
{
	uint32_t votes = 0;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (follows(l, m) && !m->regressed && voters_match(v, m))
			votes += voters_find(v, m->node)->votes;
	}
	return votes >= voters_needed(v);
}

/*
 * A successor comes in only after this: the dead voter goes first, so that a newcomer that turns
 * out to be no good is one of fewer.
 */
static bool pick_exit(const struct ledger *l, struct ledger_voters *ret)
{
	for (size_t i = 0; i < l->voters.n_exits; i++) {
		const struct ledger_exit *exit = &l->voters.exits[i];

		if (!voters_find(&l->term.record, exit->node) ||
		    (exit->successor[0] && !is_there(l, exit->successor)))
			continue;
		*ret = l->term.record;
		remove_voter(ret, exit->node);
		if (unpair_and_check(l, ret) && can_go_on(l, ret))
			return true;
	}
	return false;
}

void ledger_exits(struct ledger *l, const struct ledger_exit *exits, size_t n)
{
	l->voters.n_exits = n < LEDGER_VOTERS_MAX ? n : LEDGER_VOTERS_MAX;
	memcpy(l->voters.exits, exits, l->voters.n_exits * sizeof(*exits));
}

/*
 * The leader takes out who is to go, and lets in who asks and has caught up: one voter, one
 * record, one at a time (rule L8). Who is to go is as of what is applied: the last record must be
 * in it, or a node that has come again would be taken for the one that went. Two are a pair while
 * no change is wanted: first it is no pair any more, then others come and go.
 */
void voters_tick(struct ledger *l, struct step *s)
{
	const struct ledger_voters *now = &l->term.record;
	struct ledger_voters record;
	bool wanted;

	if (l->voters.admission_ticks > 0)
		l->voters.admission_ticks--;
	if (!ledger_is_leader(l) || l->voters.admission_ticks > 0 ||
	    l->term.record_index > l->term.commit || l->log.applied < l->term.commit)
		return;
	wanted = pick_exit(l, &record) || pick_admission(l, &record);
	if (!wanted && (now->pair || !ledger_voters_two(now) || !version_settled(l)))
		return;
	if (now->pair || !wanted) {
		record = *now;
		record.pair = !now->pair;
	}
	say_voters(l, s, &record);
}
