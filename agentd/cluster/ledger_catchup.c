/* SPDX-License-Identifier: Apache-2.0
 * Catching up: a member whose log is not the one that the term goes on from fetches what it
 * lacks (rules L3, L7, L12).
 *
 * What it has fetched is a beginning of the source's log at any moment, so it may be written,
 * lost and fetched again piece by piece; nothing is acknowledged before the log reaches the open
 * term's end. Only entries that differ are cut: one that is equal may be a majority's third
 * copy.
 *
 * A term and an index name one entry, but for those that a node has heard above a hole at a view's
 * end: it cuts them then (log_forget_unsure), or they stand on its disk still if it has lost its power before
 * that was written. So what was loaded, and is not known to be committed, is compared as a whole. */
#include "ledger_priv.h"

#include <inttypes.h>
#include <string.h>

#define HELD_BYTES_MAX \
	(32 * 1024 * 1024)  /* of commands accepted meanwhile; beyond, they are fetched too */
#define HELD_OVERHEAD   128 /* of an entry in memory, about */
#define PARTS_MAX       8   /* of one answer */
#define ASK_AGAIN_TICKS 5

static void drop_held(struct ledger *l)
{
	for (size_t i = 0; i < l->catchup.held.n; i++)
		entry_free(l->catchup.held.v[i]);
	vec_clear(&l->catchup.held);
	l->catchup.held_bytes = 0;
}

void catchup_stop(struct ledger *l)
{
	drop_held(l);
	vec_free(&l->catchup.held);
	l->catchup.follow = FOLLOW_NOT;
}

static void fetched_drop(struct fetched *f)
{
	buf_free(&f->bytes);
	*f = (struct fetched){ 0 };
}

void catchup_free(struct ledger *l)
{
	catchup_stop(l);
	fetched_drop(&l->catchup.snapshot);
}

/*
 * What this log has above what is committed may be another entry elsewhere (log_forget_unsure),
 * and this store will not be there to hear so. What it has acknowledged cannot.
 */
void catchup_stop_if_left(struct ledger *l)
{
	uint64_t keep = l->log.last_acked > l->log.committed ? l->log.last_acked : l->log.committed;

	if (l->catchup.follow == FOLLOW_NOT || !voters_left(l))
		return;
	catchup_stop(l);
	if (log_last(l) > keep)
		log_cut(l, keep + 1);
}

static void bar_store(struct ledger *l, struct step *s, uint64_t index)
{
	l->catchup.barred = true;
	catchup_stop(l);
	ledger_alarm(l, s, ALARM_DIVERGED, l->conf.node,
		     "entry %" PRIu64 ", committed here, is not the others': this node takes "
		     "no part any more; keep its state directory for examination, then remove it and "
		     "join again",
		     index);
}

/* Cuts what is not in the others' log, never what is committed (rule L7). */
static bool cut(struct ledger *l, struct step *s, uint64_t from)
{
	if (from <= l->log.committed) {
		bar_store(l, s, from);
		return false;
	}
	if (from <= log_last(l))
		log_cut(l, from);
	return true;
}

static void finish_catchup(struct ledger *l, struct step *s)
{
	fetched_drop(&l->catchup.snapshot);
	if (!cut(l, s, l->catchup.hold_from))
		return;
	for (size_t i = 0; i < l->catchup.held.n; i++)
		log_append(l, l->catchup.held.v[i]);
	vec_clear(&l->catchup.held);
	catchup_stop(l);
	log_end_doubt(l);
	l->catchup.follow = FOLLOW_CAUGHT_UP;
}

/* The source holds all of it; so does whoever has acknowledged in this term. */
static bool can_serve(const struct ledger *l, const struct member *m)
{
	return m->node != l->conf.node && m->spoken &&
	       (m->node == l->term.source || m->acked >= l->term.open_index);
}

/* The next one that can serve, in the order of nodes, after the one before. */
static uint32_t next_server(const struct ledger *l)
{
	uint32_t first = 0;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (!can_serve(l, m))
			continue;
		if (m->node > l->catchup.server)
			return m->node;
		if (first == 0)
			first = m->node;
	}
	return first;
}

static void catchup_ask(struct ledger *l, struct step *s)
{
	struct ledger_msg m = { .type = MSG_FETCH,
				.fetch = { .to = l->catchup.server,
					   .from = l->catchup.want,
					   .snapshot = l->catchup.snapshot.index,
					   .at = (uint32_t)l->catchup.snapshot.bytes.len } };

	l->catchup.quiet_ticks = 0;
	if (l->catchup.server != 0)
		ledger_say(l, s, LEDGER_CLASS_TRANSFER, &m);
}

/*
 * A blank store follows only when a person has asked; nobody follows below its promise, or
 * before its STATE has counted.
 */
static bool may_follow(const struct ledger *l)
{
	const struct member *me = ledger_member(l, l->conf.node);

	if (!l->term.open || !me || me->foreign || me->outdated || l->catchup.barred || l->log.promised > l->view.number)
		return false;
	if ((id_is_none(&l->log.cluster) && !l->self.joining) || voters_left(l))
		return false;
	return me->spoken || l->log.failed;
}

/*
 * With entries of equal index and term, all before them are equal too, unless they may be such
 * as should have been cut. The source goes by its own log.
 */
static bool has_base(const struct ledger *l)
{
	const struct member *source = ledger_member(l, l->term.source);
	uint64_t base = l->term.open_index - 1;

	if (base > l->log.committed && base <= l->log.loaded && l->term.source != l->conf.node)
		return false;
	return log_term(l, base) == source->state.last_term;
}

/* It left in this very term, and nothing has been accepted since: what is committed of a term is one. */
static bool has_all(const struct ledger *l)
{
	return l->log.committed + 1 == l->term.next && log_term(l, l->log.committed) == l->view.number;
}

/* Begins to follow the open term from here on; what it has accepted so far is fetched. */
void catchup_start(struct ledger *l, struct step *s)
{
	bool from_open = l->term.next == l->term.open_index;

	if (l->catchup.follow != FOLLOW_NOT || !may_follow(l))
		return;
	l->catchup.hold_from = l->term.next;
	l->catchup.want = l->log.committed + 1;
	l->catchup.follow = FOLLOW_FETCHING;
	log_promise(l, l->view.number);
	if ((from_open && has_base(l)) || has_all(l)) {
		finish_catchup(l, s);
		log_acknowledge(l, s); /* no write follows when it has all */
		return;
	}
	if (l->catchup.want >= l->catchup.hold_from) {
		bar_store(l, s, l->log.committed);
		return;
	}
	l->catchup.server = l->term.source;
	catchup_ask(l, s);
}

/* Keeps what is accepted while we fetch; when that is too much, it will be fetched as well. */
static void catchup_hold(struct ledger *l, struct ledger_entry *e)
{
	if (l->catchup.held_bytes > HELD_BYTES_MAX) {
		drop_held(l);
		l->catchup.hold_from = e->index;
	}
	vec_push(&l->catchup.held, e);
	l->catchup.held_bytes += e->len + HELD_OVERHEAD;
}

/*
 * Index = OPEN's + what was accepted in this term, counted by everybody, never "my length + 1"
 * (rule L5).
 */
void catchup_accept(struct ledger *l, struct ledger_entry *e)
{
	e->index = term_take_index(l);
	if (e->kind == ENTRY_VOTERS)
		voters_accept(l, e);
	if (l->catchup.follow == FOLLOW_CAUGHT_UP)
		log_append(l, e);
	else if (l->catchup.follow == FOLLOW_FETCHING)
		catchup_hold(l, e);
	else
		entry_free(e);
}

/* The log ends at @index, and is the source's up to there. */
static void continue_after(struct ledger *l, struct step *s, uint64_t index)
{
	size_t n = 0;

	while (n < l->catchup.held.n && l->catchup.held.v[n]->index <= index)
		entry_free(l->catchup.held.v[n++]);
	vec_cut(&l->catchup.held, 0, n);
	if (l->catchup.hold_from <= index)
		l->catchup.hold_from = index + 1;
	l->catchup.want = index + 1;
	if (l->catchup.want == l->catchup.hold_from)
		finish_catchup(l, s);
	else
		catchup_ask(l, s);
}

void catchup_tick(struct ledger *l, struct step *s)
{
	if (l->catchup.follow != FOLLOW_FETCHING || ++l->catchup.quiet_ticks < ASK_AGAIN_TICKS)
		return;
	l->catchup.server = next_server(l);
	catchup_ask(l, s);
}

/* Fills one part from @from on and returns the index after it. */
static uint64_t fill_part(const struct ledger *l, uint64_t from, uint64_t upto,
			  struct ledger_msg *m, struct buf *out)
{
	uint64_t i = from;

	while (i <= upto && (i == from || out->len + ledger_entry_size(log_get(l, i)) <= snapshot_part_room(l)))
		ledger_entry_out(log_get(l, i++), out);
	m->entries.prev_index = from - 1;
	m->entries.prev_term = log_term(l, from - 1);
	m->entries.n = (uint32_t)(i - from);
	m->entries.entries = wire_reader(out->data, out->len);
	return i;
}

/*
 * While nobody can say whose state is right nobody gets one from here: whoever took it would make it
 * the majority's.
 */
void catchup_on_fetch(struct ledger *l, struct step *s, struct member *from,
		      const struct ledger_msg *m)
{
	uint64_t next = m->fetch.from, last = log_last(l);

	if (m->fetch.to != l->conf.node || l->catchup.follow != FOLLOW_CAUGHT_UP || next > last)
		return;
	snapshot_hold(l);
	if (m->fetch.whole) {
		snapshot_on_repair_fetch(l, s, from, m);
		return;
	}
	if (next <= l->log.base.index) {
		if (l->digest.tie_at == 0 && !l->repair.needed)
			snapshot_serve(l, s, from, m);
		return;
	}
	for (unsigned int part = 1; part <= PARTS_MAX && next <= last; part++) {
		_cleanup_(buf_free) struct buf entries = { 0 };
		struct ledger_msg answer = { .type = MSG_ENTRIES, .entries = { .to = from->node } };

		next = fill_part(l, next, last, &answer, &entries);
		answer.entries.final = part == PARTS_MAX || next > last;
		ledger_say(l, s, LEDGER_CLASS_TRANSFER, &answer);
	}
}

/* What is not here any more is committed: there the term is enough. */
static bool has_entry(const struct ledger *l, const struct ledger_entry *e)
{
	const struct ledger_entry *own = log_get(l, e->index);

	if (!own || own->term != e->term)
		return log_term(l, e->index) == e->term;
	return own->kind == e->kind && own->id.node == e->id.node && own->id.nonce == e->id.nonce &&
	       id_equal(&own->id.incarnation, &e->id.incarnation) && own->len == e->len &&
	       !memcmp(own->data, e->data, e->len);
}

/* Puts one fetched entry into its place. False when this log cannot take it. */
static bool install(struct ledger *l, struct step *s, const struct ledger_entry *e)
{
	if (!has_entry(l, e)) {
		if (!cut(l, s, e->index))
			return false;
		log_set_cluster(l, ledger_member(l, l->term.source)->state.cluster);
		log_append(l, entry_new(e));
	}
	l->catchup.want++;
	return true;
}

void catchup_on_entries(struct ledger *l, struct step *s, struct member *from,
			const struct ledger_msg *m)
{
	struct wire w = m->entries.entries;
	struct ledger_entry e;

	if (m->entries.to != l->conf.node || l->catchup.follow != FOLLOW_FETCHING ||
	    from->node != l->catchup.server || m->entries.prev_index + 1 != l->catchup.want)
		return;
	if (log_term(l, m->entries.prev_index) != m->entries.prev_term) {
		bar_store(l, s, m->entries.prev_index);
		return;
	}
	for (uint32_t i = 0; i < m->entries.n && l->catchup.want < l->catchup.hold_from; i++) {
		if (ledger_entry_in(&w, l->catchup.want, &e) < 0 || !install(l, s, &e))
			return;
	}
	l->catchup.quiet_ticks = 0;
	if (l->catchup.want == l->catchup.hold_from)
		finish_catchup(l, s);
	else if (m->entries.final)
		catchup_ask(l, s);
}

/* ---- a snapshot from another member ---- */

/*
 * What this log has above it stays if it follows on it: that may be a majority's third copy. One
 * transaction: if we die before it is done, the store has the old log; nothing is acknowledged
 * before it is durable.
 */
static void install_snapshot(struct ledger *l, struct step *s, struct base *b)
{
	const struct ledger_voter *mine = voters_find(&b->voters, l->conf.node);

	b->voted = log_voted(l, log_last(l)) || (mine && id_equal(&mine->store, &l->log.store));
	if (log_term(l, b->index) != b->term)
		log_cut(l, l->log.committed + 1);
	log_set_cluster(l, ledger_member(l, l->term.source)->state.cluster);
	snapshot_set_base(l, b);
	snapshot_restore(l, s);
	continue_after(l, s, b->index);
}

/*
 * The same in place of a state that is not the others'. The log stays as it is, but for what the snapshot stands for; its rest is
 * applied anew. If we die before the transaction is done, the log is read again from the old base.
 */
static void install_repair(struct ledger *l, struct step *s, struct base *b)
{
	const struct ledger_voter *mine = voters_find(&b->voters, l->conf.node);

	b->voted = log_voted(l, log_last(l)) || (mine && id_equal(&mine->store, &l->log.store));
	repair_finish(l, s);
	snapshot_set_base(l, b);
	snapshot_restore(l, s);
}

static bool fits(const struct ledger *l, const struct base *b)
{
	return l->catchup.follow == FOLLOW_FETCHING ? b->index < l->term.next : repair_fits(l, b);
}

/* All parts are here. What is wrong is thrown away, and another server asked in a while. */
static void finish_snapshot(struct ledger *l, struct step *s, const struct member *from)
{
	struct fetched *f = &l->catchup.snapshot;
	struct base b = { .index = f->index, .term = f->term };

	if (fits(l, &b) && snapshot_read(f, &b)) {
		b.bytes = f->bytes;
		f->bytes = (struct buf){ 0 };
		fetched_drop(f);
		(l->catchup.follow == FOLLOW_FETCHING ? install_snapshot : install_repair)(l, s, &b);
		return;
	}
	ledger_alarm(l, s, ALARM_SNAPSHOT, from->node,
		     "the snapshot that node %u sent is damaged: it was not used", from->node);
	fetched_drop(f);
}

static bool goes_on(const struct fetched *f, const struct msg_snapshot *p)
{
	return f->index == p->index && f->term == p->term && f->sum == p->sum &&
	       f->total == p->total;
}

/*
 * Never below what is committed here: that would take back what was answered for. Late answers to
 * what was asked before are nothing to speak of.
 */
static bool check_part(struct ledger *l, struct step *s, const struct member *from,
		       const struct msg_snapshot *p)
{
	if (p->to != l->conf.node || l->catchup.follow != FOLLOW_FETCHING ||
	    from->node != l->catchup.server || p->from != l->catchup.want)
		return false;
	if (p->index <= l->log.committed)
		ledger_alarm(l, s, ALARM_SNAPSHOT, from->node,
			     "node %u sent a snapshot up to entry %" PRIu64 ", but %" PRIu64
			     " are committed here: it was refused",
			     from->node, p->index, l->log.committed);
	return p->index >= l->catchup.want;
}

void catchup_on_part(struct ledger *l, struct step *s, struct member *from,
		      const struct ledger_msg *m)
{
	const struct msg_snapshot *p = &m->snapshot;
	struct fetched *f = &l->catchup.snapshot;

	if (!repair_wants(l, from, p) && !check_part(l, s, from, p))
		return;
	l->catchup.quiet_ticks = 0;
	repair_note_answer(l);
	if (!goes_on(f, p)) {
		fetched_drop(f);
		*f = (struct fetched){
			.index = p->index, .term = p->term, .sum = p->sum, .total = p->total
		};
	}
	if (p->at == f->bytes.len)
		buf_add(&f->bytes, p->data, p->len);
	if (f->bytes.len == f->total)
		finish_snapshot(l, s, from);
	else if (p->final)
		(l->catchup.follow == FOLLOW_FETCHING ? catchup_ask : repair_ask)(l, s);
}
