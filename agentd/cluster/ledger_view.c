/* SPDX-License-Identifier: Apache-2.0
 * How a view opens a term: STATE, PROMISE, OPEN, in rounds (rules L3, L4, L6).
 *
 * Everything here is judged from the messages of one (view, round), in their order, so all members
 * judge alike. Nothing of a member counts before its STATE of the round has: since an
 * agent's messages keep their order, whatever it sent in an earlier occurrence of the
 * same view comes before that STATE, and cannot be taken for this round's. */
#include "ledger_priv.h"

#include <inttypes.h>

/*
 * The source opens anew for a member that the OPEN does not list this long after the round's
 * start, later when it has tried before. Below the time for which policy bears a node without an
 * agent (30 s), even when doubled; long enough not to disturb.
 */
#define RELIST_US       (5 * US_PER_S)
#define RELIST_AGAIN_US (10 * US_PER_S)

/* The wait for a round's opening is doubled so often at most: 16 times the first one. */
#define RETRY_DOUBLED_MAX 4

/* A round after one that has opened makes it four times as long, so often at most. */
#define REOPENED_MAX 2

/*
 * A round costs more than a millisecond, so nobody has honestly promised a term so far above the
 * last one that opened: 2^32 rounds.
 */
#define PROMISE_AHEAD_MAX (UINT64_C(1) << 32)

/* FNV-1a: names the view in messages. Needs to differ between views, not to resist anybody. */
static uint64_t mix(uint64_t hash, uint64_t v)
{
	for (int i = 0; i < 8; i++) {
		hash = (hash ^ (v & 0xff)) * UINT64_C(0x100000001b3);
		v >>= 8;
	}
	return hash;
}

static uint64_t view_digest(const struct view *v)
{
	uint64_t hash = mix(mix(UINT64_C(0xcbf29ce484222325), v->ring.node), v->ring.seq);

	for (size_t i = 0; i < v->n_members; i++)
		hash = mix(mix(hash, v->members[i].node), v->members[i].pid);
	return hash;
}

static void note_end(struct ledger *l, const struct step *s)
{
	if (l->term.commit == 0)
		return;
	l->view.was_open = true;
	l->view.open_until = s->now;
}

/*
 * What is below a second counts as none: so long the first round of a view may take (conf.retry_us), and a ring may come
 * together again in two steps.
 */
static uint32_t closed_s(const struct ledger *l, const struct step *s)
{
	int64_t closed = mono_diff_us(s->now, l->view.open_until) / US_PER_S;

	return l->view.was_open && closed < LEDGER_CLOSED_MAX ? (uint32_t)closed : LEDGER_CLOSED_MAX;
}

/*
 * Everything of the round before ends here: no append, acknowledgement or promise for it any
 * more. What the store has not been given is dropped, unless it is committed; STATE follows when
 * the disk has come to rest (view_progress), and it tells what is remembered now: what others
 * say in this round would be held against STATEs that are older.
 */
void view_round(struct ledger *l, struct step *s, uint64_t round)
{
	note_end(l, s);
	log_end_term(l);
	member_round(l);
	if (!l->term.open)
		l->view.futile++;
	else if (l->view.reopened < REOPENED_MAX)
		l->view.reopened++;
	memcpy(l->view.said, l->voters.seen, sizeof(l->view.said));
	l->view.n_said = l->voters.n_seen;
	l->view.round = round;
	l->view.round_since = s->now;
	l->view.number = 0;
	l->view.state_sent = l->view.open_sent = l->view.promising = l->view.promise_sent = l->view.openable = false;
	term_close(l);
	pair_round(l);
	version_round(l);
	repair_round(l);
	catchup_stop(l);
	log_forget_unwritten(l);
}

void view_change(struct ledger *l, struct step *s, const struct view *view, bool lost)
{
	note_end(l, s);
	log_forget_unsure(l, lost);
	term_close(l);
	l->view.known = view != NULL;
	l->view.current = view ? *view : (struct view){ 0 };
	l->view.digest = view ? view_digest(view) : 0;
	l->view.relists = 0;
	pair_view(l);
	member_list(l);
	view_round(l, s, 0);
	l->view.futile = l->view.reopened = 0;
}

static bool trusted_promiser(const struct member *m)
{
	return m->promised && member_trusted(m);
}

static bool more_advanced(const struct msg_state *a, const struct msg_state *b)
{
	return a->last_term != b->last_term ? a->last_term > b->last_term
					    : a->last_index > b->last_index;
}

/*
 * Of logs with equal ends: first one whose store has a vote by its own record, then one that is sure that these
 * entries are the term's (log_doubtful): it may have acknowledged them.
 */
static int worth(const struct member *m)
{
	return 2 * voters_match(&m->state.voters, m) + !m->state.doubtful;
}

/* By (last term, last index), of equals the worthiest, then the lowest node; NULL: none. */
static struct member *most_advanced(const struct ledger *l, bool (*among)(const struct member *))
{
	const struct member *best = NULL;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (among(m) && (!best || more_advanced(&m->state, &best->state) ||
				 (worth(m) > worth(best) &&
				  !more_advanced(&best->state, &m->state))))
			best = m;
	}
	return (struct member *)best;
}

/*
 * Judged by the record that is the last in its own log, committed or not, as Raft does with
 * changes of one voter: any majority of it meets any majority of the record before.
 */
struct member *view_source(const struct ledger *l)
{
	struct member *source = most_advanced(l, trusted_promiser);

	if (!source)
		return NULL;
	return pair_suffices(l, &source->state.voters, trusted_promiser) ? source : NULL;
}

/*
 * The highest promise that a term goes above. Whoever has promised more is left out: terms would
 * come to the end of their range by one STATE, and no view could open ever after.
 */
static uint64_t promise_limit(const struct member *best)
{
	uint64_t limit = best->state.last_term + PROMISE_AHEAD_MAX;

	return limit < LEDGER_NUMBER_MAX - 3 ? limit : LEDGER_NUMBER_MAX - 3;
}

/*
 * The term is the same for all: it is fixed by the STATE that makes the majority. It is above the
 * promises of those without a vote too, so that they can follow and ask for one.
 */
static void view_fix_number(struct ledger *l)
{
	const struct member *best = most_advanced(l, member_trusted);
	uint64_t highest = 0;

	if (l->view.number > 0 || !best)
		return;
	if (!pair_suffices(l, &best->state.voters, member_trusted))
		return;
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->spoken && m->state.promised > highest &&
		    m->state.promised <= promise_limit(best))
			highest = m->state.promised;
	}
	l->view.number = highest + 1;
}

/*
 * Or holds the most advanced log without a vote by it: its last record has taken that away, and
 * perhaps nobody else has that record. By an older one its vote would be missing; so it is the
 * source, and those who vote by its record are counted (as in Raft, where a server that is no
 * member of its own configuration may have to lead until that is committed).
 */
static bool may_promise(const struct ledger *l, const struct member *m)
{
	const struct member *best = most_advanced(l, member_trusted);

	return best && member_trusted(m) && (m == best || voters_match(&best->state.voters, m)) &&
	       m->state.promised < l->view.number;
}

bool view_settled(const struct ledger *l, const struct member *m)
{
	return m->foreign || m->outdated || (m->spoken && (m->promised || !may_promise(l, m)));
}

static bool all_settled(const struct ledger *l)
{
	for (size_t i = 0; i < l->members.n; i++) {
		if (!view_settled(l, &l->members.v[i]))
			return false;
	}
	return true;
}

/* All that it says is on the disk already: if we die now we come back with the same. */
static void say_state(struct ledger *l, struct step *s)
{
	uint64_t last = log_last(l);
	struct ledger_msg m = { .type = MSG_STATE,
				.state = {
					.speaks = version_speaks(l),
					.incarnation = l->conf.incarnation,
					.store = l->log.store,
					.cluster = l->log.cluster,
					.promised = l->log.promised,
					.last_term = log_term(l, last),
					.last_index = last,
					.committed = l->log.committed_durable,
					.stamp_us = ledger_wall_us(l, s->now),
					.admitted = log_admitted(l, l->conf.node, &l->log.store),
					.barred = l->catchup.barred,
					.steady = pair_steady(l),
					.doubtful = log_doubtful(l),
					.closed_s = closed_s(l, s),
					.voters = l->log.voters,
					.n_seen = l->view.n_said,
				} };

	memcpy(m.state.seen, l->view.said, l->view.n_said * sizeof(*l->view.said));
	ledger_say(l, s, LEDGER_CLASS_ACK, &m);
	l->view.state_sent = true;
}

/* The promise is said when it is durable: after a crash we must still know it. */
static void promise(struct ledger *l, struct step *s)
{
	const struct member *me = ledger_member(l, l->conf.node);
	struct ledger_msg m = { .type = MSG_PROMISE };

	if (!l->view.promising && !l->term.open && l->view.number > l->log.want_promised && l->input.quorate && me &&
	    !voters_left(l) && may_promise(l, me)) {
		log_promise(l, l->view.number);
		l->view.promising = true;
	}
	if (l->view.promising && !l->view.promise_sent && l->log.promised == l->view.number) {
		ledger_say(l, s, LEDGER_CLASS_ACK, &m);
		l->view.promise_sent = true;
	}
}

static void list_present(const struct ledger *l, struct ledger_open *o)
{
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		o->members[i].node = m->node;
		if (m->spoken)
			o->members[i].incarnation = m->state.incarnation;
	}
	o->n_members = l->members.n;
	memcpy(o->nodes, l->view.current.nodes, l->view.current.n_nodes * sizeof(*o->nodes));
	o->n_nodes = l->view.current.n_nodes;
}

/* Whoever was in an open term last knows best; it goes into the log, so it waits for the level. */
static uint32_t all_closed_s(const struct ledger *l)
{
	uint32_t least = LEDGER_CLOSED_MAX;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->spoken && m->state.closed_s < least)
			least = m->state.closed_s;
	}
	return version_settled(l) ? least : 0;
}

static void say_open(struct ledger *l, struct step *s, const struct member *source)
{
	_cleanup_(buf_free) struct buf payload = { 0 };
	struct ledger_msg m = { .type = MSG_OPEN };
	struct ledger_open o = { 0 };

	list_present(l, &o);
	o.closed_s = all_closed_s(l);
	pair_list(l, source, trusted_promiser, &o);
	ledger_open_out(&o, &payload);
	m.open = (struct msg_open){
		.base_term = source->state.last_term,
		.base_index = source->state.last_index,
		.stamp_us = ledger_wall_us(l, s->now),
		.data = payload.data,
		.len = payload.len,
	};
	ledger_say(l, s, LEDGER_CLASS_ACK, &m);
	l->view.open_sent = true;
}

static bool all_spoken(const struct ledger *l)
{
	for (size_t i = 0; i < l->members.n; i++) {
		if (!l->members.v[i].spoken && !l->members.v[i].foreign && !l->members.v[i].outdated)
			return false;
	}
	return true;
}

/*
 * Twice as long for each round of the view that has not opened: a promise that takes its disk
 * longer than this would be void whenever it is said.
 */
static int64_t retry_wait_us(const struct ledger *l)
{
	unsigned int doubled = l->view.futile + 2 * l->view.reopened;

	return l->conf.retry_us << (doubled < RETRY_DOUBLED_MAX ? doubled : RETRY_DOUBLED_MAX);
}

/* A member that has spoken too late for a round of this view has not yet in this one. */
static bool late_missing(const struct ledger *l)
{
	for (size_t i = 0; i < l->members.n; i++) {
		if (l->members.v[i].relisted && !l->members.v[i].spoken)
			return true;
	}
	return false;
}

/*
 * How long the source waits for the rest, so that they need not catch up and are listed. A disk
 * that made a member too late for one round is given more time in the next, and four times that in
 * the one after: its STATE waits for the write under way, and for one more of what the others
 * have committed meanwhile. Half of that after which the others give up (retry_wait_us), who
 * count the same rounds.
 */
static int64_t patience_us(const struct ledger *l)
{
	if (l->view.relists == 0 || all_spoken(l))
		return l->conf.open_wait_us;
	return late_missing(l) ? retry_wait_us(l) / 2 : l->conf.retry_us / 2;
}

static void open_if_source(struct ledger *l, struct step *s)
{
	const struct member *source = l->term.open ? NULL : view_source(l);

	if (!source)
		return;
	if (!l->view.openable)
		l->view.openable_since = s->now;
	l->view.openable = true;
	if (source->node != l->conf.node || l->view.open_sent || l->log.failed)
		return;
	if (all_settled(l) || mono_diff_us(s->now, l->view.openable_since) >= patience_us(l))
		say_open(l, s, source);
}

/* Does whatever the round is ready for. */
void view_progress(struct ledger *l, struct step *s)
{
	if (!l->view.known || l->log.failed)
		return;
	if (!l->view.state_sent && log_at_rest(l))
		say_state(l, s);
	pair_say(l, s);
	promise(l, s);
	open_if_source(l, s);
}

static bool listed(const struct ledger_open *o, const struct member *m)
{
	for (size_t i = 0; i < o->n_members; i++) {
		if (o->members[i].node == m->node)
			return id_equal(&o->members[i].incarnation, &m->state.incarnation);
	}
	return false;
}

static void open_anew(struct ledger *l, struct step *s)
{
	if (l->term.source != l->conf.node || l->log.failed)
		return;
	l->view.relists++;
	view_round(l, s, l->view.round + 1);
}

/*
 * A member whose STATE came too late for the OPEN: the source opens anew, so that it is listed.
 * Once for each member of a view; what is still not listed then, see relist_again.
 */
static void relist(struct ledger *l, struct step *s)
{
	bool late = false;

	for (size_t i = 0; i < l->members.n; i++) {
		struct member *m = &l->members.v[i];

		if (m->spoken && !m->relisted && !listed(&l->term.listed, m))
			m->relisted = late = true;
	}
	if (late)
		open_anew(l, s);
}

/*
 * Its disk works: it has written in this term. At the log's end its disk is at rest, so that its
 * STATE of the next round comes at once; under load that may never be seen.
 */
static bool overdue(const struct ledger *l, const struct member *m, int64_t waited_us)
{
	int64_t wait_us = l->view.relists > 1 ? RELIST_AGAIN_US : RELIST_US;
	bool at_rest = m->acked + 1 == l->term.next;

	return m->spoken && !listed(&l->term.listed, m) && m->acked >= l->term.open_index &&
	       waited_us >= (at_rest ? wait_us : 2 * wait_us);
}

/*
 * One that was busy writing in that round too follows and acknowledges, but policy takes a node
 * that the OPEN does not list for one without an agent, and would have it fenced.
 */
static void relist_again(struct ledger *l, struct step *s)
{
	if (!l->term.open || l->term.commit == 0)
		return;
	for (size_t i = 0; i < l->members.n; i++) {
		if (overdue(l, &l->members.v[i], mono_diff_us(s->now, l->view.round_since))) {
			open_anew(l, s);
			return;
		}
	}
}

/* The cluster that this member goes by: its own, or the first that it hears of in the round. */
static const struct id *cluster_here(const struct ledger *l)
{
	if (!id_is_none(&l->log.cluster))
		return &l->log.cluster;
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->spoken && !id_is_none(&m->state.cluster))
			return &m->state.cluster;
	}
	return NULL;
}

static bool is_foreign(const struct ledger *l, const struct msg_state *state)
{
	const struct id *here = cluster_here(l);

	return here && !id_is_none(&state->cluster) && !id_equal(here, &state->cluster);
}

void view_on_state(struct ledger *l, struct step *s, struct member *from,
		   const struct ledger_msg *m)
{
	if (is_foreign(l, &m->state)) {
		from->foreign = true;
		ledger_alarm(l, s, ALARM_FOREIGN, from->node,
			     "the agent of node %u belongs to another cluster: it is "
			     "ignored; take one of the two out of this ring",
			     from->node);
		return;
	}
	if (m->round > l->view.round)
		view_round(l, s, m->round);
	if (m->round < l->view.round || from->spoken)
		return;
	from->foreign = false;
	member_note_state(from, &m->state);
	leader_note_clock(from, m->state.stamp_us);
	version_review(l, s);
	voters_judge(l, s);
	view_fix_number(l);
	if (!l->term.open)
		return;
	if (from->node == l->conf.node)
		catchup_start(l, s);
	relist(l, s);
}

void view_on_proof(struct ledger *l, struct step *s, struct member *from,
		   const struct ledger_msg *m)
{
	(void)s;
	if (l->term.open)
		return;
	pair_note_proof(l, from, m);
	view_fix_number(l);
}

void view_on_promise(struct ledger *l, struct step *s, struct member *from,
		     const struct ledger_msg *m)
{
	(void)s;
	if (l->view.number == 0 || m->term != l->view.number || from->state.promised >= m->term)
		return;
	from->promised = true;
	voters_remember(l, from, m->term, 0);
}

/*
 * Rule L3's safety, looked at: what somebody knows to be committed must be in the log that the
 * term goes on from.
 */
static void check_nothing_lost(struct ledger *l, struct step *s, uint64_t base)
{
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->spoken && m->state.committed > base)
			ledger_alarm(l, s, ALARM_LOST, m->node,
				     "node %u knows %" PRIu64
				     " entries to be committed, but the term "
				     "opens with %" PRIu64 ": committed entries have been lost",
				     m->node, m->state.committed, base);
	}
}

static void open_term(struct ledger *l, struct step *s, const struct member *source,
		      const struct msg_open *o)
{
	struct ledger_entry e = {
		.term = l->view.number, .kind = ENTRY_OPEN, .data = (void *)o->data, .len = o->len
	};

	term_open(l, source, o);
	log_begin_term(l);
	e.stamp_us = leader_clamp(l, o->stamp_us);
	check_nothing_lost(l, s, o->base_index);
	propose_new_term(l);
	catchup_start(l, s);
	catchup_accept(l, entry_new(&e));
	relist(l, s);
}

/* What it says of those who are proven off is what every member knows by itself. */
static bool lists_the_proven(const struct ledger *l, const struct member *source,
			     const struct msg_open *o)
{
	struct ledger_open told, known = { 0 };

	ledger_open_in(o->data, o->len, &told);
	pair_list(l, source, trusted_promiser, &known);
	return pair_listed(&told, &known);
}

/*
 * Of a round only the first OPEN counts, and only from the source, whom each member knows by
 * itself.
 */
void view_on_open(struct ledger *l, struct step *s, struct member *from, const struct ledger_msg *m)
{
	if (l->term.open || l->view.number == 0 || m->term != l->view.number || view_source(l) != from)
		return;
	if (m->open.base_term != from->state.last_term ||
	    m->open.base_index != from->state.last_index || !lists_the_proven(l, from, &m->open))
		return;
	open_term(l, s, from, &m->open);
}

/*
 * A round in which this node cannot take part though it should (its STATE got lost, the term is
 * not higher than what it has promised), or which does not open though a majority is here.
 */
static bool stuck(const struct ledger *l)
{
	const struct member *me = ledger_member(l, l->conf.node);
	bool voter = voters_role(l) == LEDGER_VOTER;

	if (me && me->outdated)
		return false;
	if (l->term.open)
		return l->catchup.follow == FOLLOW_NOT && (voter || l->self.joining);
	return voter && (voters_present(l, &l->log.voters) >= voters_needed(&l->log.voters) ||
			 pair_suffices(l, &l->log.voters, member_trusted));
}

/* No round helps: the term stays below what this store has promised. */
static bool alarm_if_out_of_range(struct ledger *l, struct step *s)
{
	const struct member *best = most_advanced(l, member_trusted);

	if (!best || l->log.promised <= promise_limit(best))
		return false;
	ledger_alarm(l, s, ALARM_PROMISE, l->conf.node,
		     "the store of this node has promised term %" PRIu64 ", which cannot be: it "
		     "takes no part; move its state directory away, restart the agent and join again",
		     l->log.promised);
	return true;
}

/* Another round. All members that give up together name the same next one. */
static void retry(struct ledger *l, struct step *s)
{
	if (!l->view.state_sent || !l->input.quorate || l->catchup.barred || l->log.failed || !stuck(l) ||
	    mono_diff_us(s->now, l->view.round_since) < retry_wait_us(l) || alarm_if_out_of_range(l, s))
		return;
	view_round(l, s, l->view.round + 1);
}

void view_tick(struct ledger *l, struct step *s)
{
	if (!l->view.known)
		return;
	retry(l, s);
	relist_again(l, s);
}
