/* SPDX-License-Identifier: Apache-2.0
 * Whether the replicas are equal, and what one does that is not (rule L13).
 *
 * Each member tells with its ticks what sums its state has had after certain entries. Where voters with a majority of the
 * votes have the same sum at an index, a member with another one there differs: its memory, its program or
 * its disk has done something to its state. It lets nothing be decided or done by that state any
 * more, takes the state of one of the majority, and applies its own log from there on. All judge from the same
 * messages, so all know. Without a majority nobody can say who is right: nobody stops, and
 * an alarm stands. */
#include "ledger_priv.h"

#include <inttypes.h>

#define ASK_AGAIN_TICKS 5

/* After a repair that did not help; doubled each time, up to eleven minutes. */
#define PAUSE_US	  (10 * US_PER_S)
#define PAUSE_DOUBLED_MAX 6

/* Who says what of one index. */
struct tally {
	struct id sums[LEDGER_VOTERS_MAX];
	uint32_t votes[LEDGER_VOTERS_MAX];
	size_t n;
	uint32_t best_votes;
	size_t best;
	/* votes of those who will still say something of it: they follow (who is yet to catch up may need a state first) */
	uint32_t to_come;
};

static const struct ledger_digest *said_of(const struct member *m, uint64_t index)
{
	for (size_t i = 0; i < m->n_digests; i++) {
		if (m->digests[i].index == index)
			return &m->digests[i];
	}
	return NULL;
}

static void add_votes(struct tally *t, const struct id *sum, uint32_t votes)
{
	size_t i = 0;

	while (i < t->n && !id_equal(&t->sums[i], sum))
		i++;
	if (i == t->n)
		t->sums[t->n++] = *sum;
	t->votes[i] += votes;
	if (t->votes[i] > t->best_votes) {
		t->best_votes = t->votes[i];
		t->best = i;
	}
}

static bool is_past(const struct member *m, uint64_t index)
{
	return m->n_digests > 0 && m->digests[m->n_digests - 1].index > index;
}

static struct tally count(const struct ledger *l, uint64_t index)
{
	struct tally t = { .n = 0 };

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];
		const struct ledger_digest *d = said_of(m, index);

		if (!voters_match(&l->term.record, m) || !m->spoken)
			continue;
		if (d)
			add_votes(&t, &d->sum, voters_find(&l->term.record, m->node)->votes);
		else if (m->acked >= l->term.open_index && !is_past(m, index))
			t.to_come += voters_find(&l->term.record, m->node)->votes;
	}
	return t;
}

static bool has_majority(const struct ledger *l, const struct tally *t)
{
	return t->best_votes >= voters_needed(&l->term.record);
}

static void begin_repair(struct ledger *l, uint64_t index)
{
	if (l->repair.needed || index <= l->repair.upto)
		return;
	l->repair.needed = true;
	l->repair.least = index;
	l->repair.server = 0;
}

static void note_same(struct ledger *l, struct member *m, uint64_t index)
{
	m->agrees = true;
	m->differs = false;
	if (m->node == l->conf.node && !l->repair.needed && index > l->repair.upto)
		l->repair.failures = 0;
}

static void note_different(struct ledger *l, struct step *s, struct member *m, const struct ledger_digest *d)
{
	uint64_t index = d->index;

	m->agrees = false;
	m->differs = true;
	m->other = *d;
	ledger_alarm(l, s, ALARM_DIFFERS, m->node,
		     "the state of node %u after entry %" PRIu64 " is not that of the majority: nothing is decided or done by it "
		     "before the node has taken the majority's",
		     m->node, index);
	if (m->node == l->conf.node)
		begin_repair(l, index);
}

static void judge(struct ledger *l, struct step *s, const struct tally *t, uint64_t index)
{
	for (size_t i = 0; i < l->members.n; i++) {
		struct member *m = &l->members.v[i];
		const struct ledger_digest *d = said_of(m, index);

		if (!d || index < m->judged_at)
			continue;
		m->judged_at = index;
		if (id_equal(&d->sum, &t->sums[t->best]))
			note_same(l, m, index);
		else
			note_different(l, s, m, d);
	}
	if (index > l->digest.judged_at)
		l->digest.judged_at = index;
	if (index >= l->digest.tie_at)
		l->digest.tie_at = 0;
}

static void compare(struct ledger *l, struct step *s, uint64_t index)
{
	struct tally t = count(l, index);

	if (has_majority(l, &t)) {
		judge(l, s, &t, index);
	} else if (index > l->digest.judged_at && t.n > 1 && t.best_votes + t.to_come < voters_needed(&l->term.record)) {
		if (index > l->digest.tie_at)
			l->digest.tie_at = index;
		ledger_alarm(l, s, ALARM_TIE, l->conf.node,
			     "the nodes' states after entry %" PRIu64 " differ, and no majority has the same: nobody can say which is "
			     "right; see domus ledger verify",
			     index);
	}
}

void digest_on_tick(struct ledger *l, struct step *s, struct member *from, const struct msg_tick *t)
{
	memcpy(from->digests, t->digests, sizeof(from->digests));
	from->n_digests = t->n_digests;
	for (size_t i = 0; i < from->n_digests; i++)
		compare(l, s, from->digests[i].index);
}

void digest_say(const struct ledger *l, struct msg_tick *t)
{
	memcpy(t->digests, l->digest.own, sizeof(t->digests));
	t->n_digests = l->digest.n_own;
}

bool ledger_digest_wanted(const struct ledger *l, uint64_t term)
{
	return l->term.open && term == l->view.number && l->version.spoken > LEDGER_VERSION_OPENING;
}

void ledger_digest(struct ledger *l, const struct ledger_digest *d)
{
	if (l->digest.n_own > 0 && d->index <= l->digest.own[l->digest.n_own - 1].index)
		return;
	if (l->digest.n_own == LEDGER_DIGESTS)
		memmove(l->digest.own, l->digest.own + 1, --l->digest.n_own * sizeof(*d));
	l->digest.own[l->digest.n_own++] = *d;
}

static const char *const verdict_names[LEDGER_VERDICT_MAX] = {
	[LEDGER_NO_ANSWER] = "no answer", [LEDGER_SAME] = "same", [LEDGER_DIFFERS] = "differs"
};

const char *ledger_verdict_text(enum ledger_verdict v)
{
	return v >= 0 && v < LEDGER_VERDICT_MAX ? verdict_names[v] : "?";
}

enum ledger_verdict ledger_compared(const struct ledger *l, uint32_t node, uint64_t index, struct id *ret_sum)
{
	const struct member *m = ledger_member(l, node);
	const struct ledger_digest *d = m ? said_of(m, index) : NULL;
	struct tally t = count(l, index);

	if (!d && m && m->other.index == index)	/* mended already: it says no more of it */
		d = &m->other;
	if (!d || index == 0)
		return LEDGER_NO_ANSWER;
	*ret_sum = d->sum;
	if (t.n > 1 && !has_majority(l, &t))
		return LEDGER_DIFFERS;
	return t.n > 0 && id_equal(&d->sum, &t.sums[t.best]) ? LEDGER_SAME : LEDGER_DIFFERS;
}

/* ---- the repair ---- */

/* One of the majority, in the order of nodes, after the one before. */
static uint32_t next_server(const struct ledger *l)
{
	uint32_t first = 0;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (!m->spoken || !m->agrees || m->node == l->conf.node)
			continue;
		if (m->node > l->repair.server)
			return m->node;
		if (first == 0)
			first = m->node;
	}
	return first;
}

void repair_ask(struct ledger *l, struct step *s)
{
	struct ledger_msg m = { .type = MSG_FETCH,
				.fetch = { .to = l->repair.server,
					   .from = l->repair.least,
					   .snapshot = l->catchup.snapshot.index,
					   .at = (uint32_t)l->catchup.snapshot.bytes.len,
					   .whole = true } };

	l->repair.quiet_ticks = 0;
	if (l->repair.server != 0)
		ledger_say(l, s, LEDGER_CLASS_TRANSFER, &m);
}

/* What the log lacks is fetched first: the state is followed by the log. */
void repair_tick(struct ledger *l, struct step *s)
{
	struct repair *r = &l->repair;

	if (!r->needed || l->catchup.follow != FOLLOW_CAUGHT_UP || l->version.spoken == LEDGER_VERSION_OPENING || s->now.us < r->again.us)
		return;
	if (r->server != 0 && ++r->quiet_ticks < ASK_AGAIN_TICKS)
		return;
	r->server = next_server(l);
	repair_ask(l, s);
}

void repair_note_answer(struct ledger *l)
{
	l->repair.quiet_ticks = 0;
}

/* Another server is asked at the next tick. */
void repair_round(struct ledger *l)
{
	l->repair.server = 0;
}

bool repair_wants(const struct ledger *l, const struct member *from, const struct msg_snapshot *p)
{
	return l->repair.needed && p->to == l->conf.node && l->catchup.follow == FOLLOW_CAUGHT_UP &&
	       from->node == l->repair.server && p->from == l->repair.least && p->index >= l->repair.least;
}

/* This log has what follows on it, and it is of the same history. */
bool repair_fits(const struct ledger *l, const struct base *b)
{
	return b->index >= l->log.base.index && b->index <= l->log.committed && log_term(l, b->index) == b->term;
}

/*
 * The state has been replaced, and what is committed above it is applied anew. What this node has
 * said of entries up to there, which may be on its way still, was of the state that it has no more.
 */
void digest_reset(struct ledger *l)
{
	l->repair.needed = false;
	l->repair.upto = l->log.committed;
	l->digest.n_own = 0;
}

void repair_finish(struct ledger *l, struct step *s)
{
	struct repair *r = &l->repair;
	int64_t pause_us = PAUSE_US << (r->failures < PAUSE_DOUBLED_MAX ? r->failures : PAUSE_DOUBLED_MAX);

	r->failures++;
	r->again = mono_add(s->now, pause_us);
	ledger_alarm(l, s, ALARM_MENDED, l->conf.node,
		     "this node has taken the state of node %u in place of its own, which was another one", r->server);
}
