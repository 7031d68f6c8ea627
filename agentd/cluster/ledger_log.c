/* SPDX-License-Identifier: Apache-2.0
 * The log: in memory, on its way to the disk, acknowledged, committed, applied (rules L1, L2,
 * L4). */
#include "ledger_priv.h"

/* One write holds so many entries at most: it must end some time. */
#define WRITE_ENTRIES_MAX 4096

/*
 * What is known to be committed is written along with entries; alone only when nothing was
 * written for this long.
 */
#define COMMITTED_IDLE_US US_PER_S

struct ledger_entry *entry_new(const struct ledger_entry *like)
{
	struct ledger_entry *e = mem_new(struct ledger_entry);

	*e = *like;
	e->data = mem_dup(like->data, like->len);
	return e;
}

void entry_free(struct ledger_entry *e)
{
	if (e)
		mem_freep(&e->data);
	mem_freep(&e);
}

uint64_t log_last(const struct ledger *l)
{
	return l->log.base.index + l->log.entries.n;
}

/* The only way to an entry: the log begins after its base. */
const struct ledger_entry *log_get(const struct ledger *l, uint64_t index)
{
	if (index <= l->log.base.index || index > log_last(l))
		return NULL;
	return l->log.entries.v[index - l->log.base.index - 1];
}

uint64_t log_term(const struct ledger *l, uint64_t index)
{
	const struct ledger_entry *e = log_get(l, index);

	if (index == l->log.base.index)
		return l->log.base.term;
	return e ? e->term : 0;
}

/* The last record in the log, committed or not, is in force (rule L8). */
static int log_take_voters(struct ledger *l)
{
	l->log.voters = l->log.base.voters;
	if (l->log.records.n == 0)
		return 0;
	if (!ledger_entry_voters(log_get(l, l->log.records.v[l->log.records.n - 1]), &l->log.voters))
		return -EBADMSG;
	return 0;
}

bool log_doubtful(const struct ledger *l)
{
	return l->log.loaded > l->log.committed && log_last(l) > l->log.committed;
}

uint64_t log_record(const struct ledger *l)
{
	return l->log.records.n > 0 ? l->log.records.v[l->log.records.n - 1] : l->log.base.index;
}

static int push(struct ledger *l, struct ledger_entry *e)
{
	struct ledger_voters ignored;

	vec_push(&l->log.entries, e);
	if (e->kind != ENTRY_VOTERS && !ledger_entry_voters(e, &ignored))
		return 0;
	vec_push(&l->log.records, log_last(l));
	return log_take_voters(l);
}

/* What cannot be believed is not kept at all: half a log would break what the rest relies on. */
static void forget_all(struct ledger *l)
{
	for (size_t i = 0; i < l->log.entries.n; i++)
		entry_free(l->log.entries.v[i]);
	vec_clear(&l->log.entries);
	vec_clear(&l->log.records);
	buf_free(&l->log.base.bytes);
	l->log.base = (struct base){ 0 };
	l->log.voters = (struct ledger_voters){ 0 };
	l->log.durable = l->log.handed = l->log.committed = l->log.committed_durable = 0;
}

/* What the store held. -EBADMSG if it cannot be a ledger's, -EPROTO if it is a newer version's. */
static int load_entries(struct ledger *l, struct ledger_image *image, int rc)
{
	for (size_t i = 0; i < image->entries.n; i++) {
		struct ledger_entry *e = mem_dup(&image->entries.v[i], sizeof(*e));

		if ((push(l, e) < 0 || e->index != log_last(l) ||
		     e->term < log_term(l, log_last(l) - 1)) && rc == 0)
			rc = -EBADMSG;
	}
	vec_free(&image->entries);
	l->log.durable = l->log.handed = log_last(l);
	l->log.committed = image->committed < log_last(l) ? image->committed : log_last(l);
	l->log.committed_durable = l->log.committed;
	l->log.promised = image->promised;
	if (log_term(l, log_last(l)) > l->log.promised)
		l->log.promised = log_term(l, log_last(l));
	l->log.want_promised = l->log.promised;
	if (rc == 0 && (id_is_none(&l->log.cluster) != (l->log.voters.n == 0) || l->log.committed < l->log.base.index))
		rc = -EBADMSG;
	if (rc < 0)
		forget_all(l);
	return rc;
}

void log_load(struct ledger *l, struct ledger_image *image, const struct base *base, int base_error)
{
	l->log.store = image->store;
	l->log.cluster = image->cluster;
	l->log.cluster_written = !id_is_none(&l->log.cluster);
	l->log.base = *base;
	l->log.voters = base->voters;
	l->log.load_error = load_entries(l, image, base_error);
	l->log.failed = l->log.load_error < 0;
	l->log.loaded = log_last(l);
}

void log_free(struct ledger *l)
{
	forget_all(l);
	vec_free(&l->log.entries);
	vec_free(&l->log.records);
}

void log_set_cluster(struct ledger *l, struct id cluster)
{
	if (id_is_none(&l->log.cluster))
		l->log.cluster = cluster;
}

void log_promise(struct ledger *l, uint64_t term)
{
	if (l->log.want_promised < term)
		l->log.want_promised = term;
}

void log_begin_term(struct ledger *l)
{
	l->log.last_acked = 0;
	l->log.ended = (struct ended){ 0 };
}

void log_end_doubt(struct ledger *l)
{
	l->log.loaded = 0;
}

void log_append(struct ledger *l, struct ledger_entry *e)
{
	push(l, e);
}

static void log_drop(struct ledger *l, uint64_t index)
{
	size_t n = 0, n_records = 0;

	while (n < l->log.entries.n && l->log.entries.v[n]->index <= index)
		entry_free(l->log.entries.v[n++]);
	while (n_records < l->log.records.n && l->log.records.v[n_records] <= index)
		n_records++;
	vec_cut(&l->log.entries, 0, n);
	vec_cut(&l->log.records, 0, n_records);
}

/*
 * In memory at once; the next write brings it to the disk, and deletes there what it stands for. If
 * we die before, the store has the log as it was. Entries that were never handed over need not
 * be: the snapshot holds them.
 */
void log_set_base(struct ledger *l, const struct base *b)
{
	buf_free(&l->log.base.bytes);
	log_drop(l, b->index);
	l->log.base = *b;
	l->log.base_unwritten = true;
	log_take_voters(l);
	if (l->log.handed < b->index)
		l->log.handed = b->index;
	if (l->log.committed < b->index)
		l->log.committed = b->index;
}

static void lower(uint64_t *v, uint64_t to)
{
	if (*v > to)
		*v = to;
}

/*
 * Cuts @from and all above out of memory, and remembers to cut what the disk has of it. If that was the record that was to let
 * this store in, loaded before it was committed, the store goes on asking.
 */
void log_cut(struct ledger *l, uint64_t from)
{
	if (from <= l->log.handed && (l->log.truncate_from == 0 || from < l->log.truncate_from))
		l->log.truncate_from = from;
	while (log_last(l) >= from)
		entry_free(l->log.entries.v[--l->log.entries.n]);
	while (l->log.records.n > 0 && l->log.records.v[l->log.records.n - 1] >= from)
		l->log.records.n--;
	log_take_voters(l);
	lower(&l->log.handed, from - 1);
	lower(&l->log.durable, from - 1);
	lower(&l->log.writing.upto, from - 1);
	if (log_last(l) == 0 && !l->log.cluster_written)
		l->log.cluster = (struct id){ 0 };
	if (!l->log.failed && log_half_joined(l))
		self_resume_join(l);
}

/* The store has not been given it and nobody has heard it: STATE need not wait for it. */
static void take_promise_back(struct ledger *l)
{
	l->log.want_promised = l->log.promised;
	if (l->log.writing.active && l->log.writing.promised > l->log.promised)
		l->log.want_promised = l->log.writing.promised;
}

/*
 * What stays, be it an entry (committed), a snapshot or a cut, came with the promise of its term, and
 * goes to the disk with it: an entry above its promise, or a cut without a later one, looks like a
 * store that has lost something.
 */
void log_forget_unwritten(struct ledger *l)
{
	uint64_t keep = l->log.failed || l->log.handed < l->log.committed ? l->log.committed : l->log.handed;

	if (log_last(l) > keep)
		log_cut(l, keep + 1);
	if (l->log.truncate_from == 0 && !l->log.base_unwritten && keep <= l->log.handed)
		take_promise_back(l);
}

/*
 * A ring that ends may leave a hole: a message that none of those received who come out of it
 * together. What they have sent after it the order gives them all the same, before the next view
 * (corosync's transitional configuration): then an index of this term has one entry here and
 * another one there. Such an entry cannot have been acknowledged in this view; so what nobody
 * has acknowledged, ourselves included, is no part of the log any more. Our own word comes
 * back to us in any case while its view lasts, if it went out in it, unless the order itself is
 * lost: then what we have said stays, as doubtful as what is loaded. What is committed stays, and
 * with it all that a snapshot stands for.
 */
void log_forget_unsure(struct ledger *l, bool lost)
{
	uint64_t end;

	log_end_term(l);
	end = l->log.ended.sure > l->log.committed ? l->log.ended.sure : l->log.committed;
	/* With the order lost our word may have been heard, and will not come back to us. */
	if (lost && l->log.ended.term > 0 && l->log.last_acked > end)
		end = l->log.loaded = l->log.last_acked;
	if (l->log.ended.term > 0 && end < log_last(l))
		log_cut(l, end + 1);
	l->log.ended = (struct ended){ 0 };
}

/*
 * A round that we begin by ourselves may come between such an entry and the view's end: then the
 * view's end must still know what is sure.
 */
void log_end_term(struct ledger *l)
{
	uint64_t sure = l->term.open_index - 1;

	if (!l->term.open || l->catchup.follow != FOLLOW_CAUGHT_UP)
		return;
	for (size_t i = 0; i < l->members.n; i++) {
		if (l->members.v[i].acked > sure)
			sure = l->members.v[i].acked;
	}
	l->log.ended = (struct ended){ l->view.number, sure };
}

/* Of a round that has ended here: it was said while the view lasted. */
void log_on_late_ack(struct ledger *l, const struct ledger_msg *m)
{
	if (m->term == l->log.ended.term && m->ack.index > l->log.ended.sure)
		l->log.ended.sure = m->ack.index;
}

bool log_at_rest(const struct ledger *l)
{
	return !l->log.writing.active && l->log.durable == log_last(l) && l->log.truncate_from == 0 &&
	       l->log.want_promised == l->log.promised;
}

static bool write_needed(const struct ledger *l, bool even_if_only_committed)
{
	return l->log.handed < log_last(l) || l->log.truncate_from > 0 || l->log.base_unwritten || l->log.want_promised > l->log.promised ||
	       (even_if_only_committed && l->log.committed > l->log.committed_durable);
}

static void write_entries(struct ledger *l, struct ledger_write *w, uint64_t upto)
{
	const struct ledger_entry **v = mem_resize(NULL, upto - l->log.handed, sizeof(*v));

	for (uint64_t i = l->log.handed + 1; i <= upto; i++)
		v[w->n_entries++] = log_get(l, i);
	w->entries = v;
}

/*
 * Hands over all that has gathered while the write before was under way. If we die before it is
 * done, none or all of it is on the disk; nothing of it has been acknowledged.
 */
void log_write(struct ledger *l, struct step *s, bool even_if_only_committed)
{
	uint64_t upto = log_last(l), committed;
	struct ledger_effect *e;

	if (l->log.writing.active || l->log.failed || !write_needed(l, even_if_only_committed))
		return;
	if (upto > l->log.handed + WRITE_ENTRIES_MAX)
		upto = l->log.handed + WRITE_ENTRIES_MAX;
	committed = l->log.committed < upto ? l->log.committed : upto;
	l->log.writing = (struct writing){
		.active = true, .upto = upto, .promised = l->log.want_promised, .committed = committed
	};
	e = vec_add(s->out);
	e->kind = LEDGER_WRITE;
	e->write.promised = l->log.want_promised > l->log.promised ? l->log.want_promised : 0;
	e->write.truncate_from = l->log.truncate_from;
	e->write.committed = committed > l->log.committed_durable ? committed : 0;
	if (!l->log.cluster_written)
		e->write.cluster = l->log.cluster;
	if (upto > l->log.handed)
		write_entries(l, &e->write, upto);
	if (l->log.base_unwritten)
		e->write.snapshot = (struct ledger_snapshot){ .index = l->log.base.index,
							      .term = l->log.base.term,
							      .voted = l->log.base.voted,
							      .data = l->log.base.bytes.data,
							      .len = l->log.base.bytes.len };
	l->log.base_unwritten = false;
	l->log.cluster_written = !id_is_none(&l->log.cluster);
	l->log.handed = upto;
	l->log.truncate_from = 0;
}

/*
 * Says what is durable. Only what belongs to the open term, and only while this node takes part
 * in it (rules L2, L4).
 */
void log_acknowledge(struct ledger *l, struct step *s)
{
	struct ledger_msg m = { .type = MSG_ACK, .ack = { .index = l->log.durable } };

	if (l->catchup.follow != FOLLOW_CAUGHT_UP || l->log.failed || l->log.promised < l->view.number ||
	    l->log.durable < l->term.open_index || l->log.durable <= l->log.last_acked)
		return;
	ledger_say(l, s, LEDGER_CLASS_ACK, &m);
	l->log.last_acked = l->log.durable;
}

static void finish_write(struct ledger *l, struct step *s)
{
	l->log.durable = l->log.writing.upto;
	l->log.promised = l->log.writing.promised;
	if (l->log.writing.committed > l->log.committed_durable)
		l->log.committed_durable = l->log.writing.committed;
	l->log.written_at = s->now;
}

void log_written(struct ledger *l, struct step *s, const struct err *err)
{
	if (!l->log.writing.active)
		return;
	l->log.writing.active = false;
	if (err->code) {
		l->log.failed = true;
		ledger_alarm(l, s, ALARM_DISK, l->conf.node,
			     "the ledger's disk has failed and this node acknowledges nothing any "
			     "more: %s",
			     err->text);
		return;
	}
	finish_write(l, s);
	log_acknowledge(l, s);
}

void log_tick(struct ledger *l, struct step *s)
{
	if (mono_diff_us(s->now, l->log.written_at) >= COMMITTED_IDLE_US)
		log_write(l, s, true);
}

/*
 * The highest index that voters with a majority of votes hold, by the record in force; 0: none
 * of this term.
 */
static uint64_t majority_holds(const struct ledger *l)
{
	const struct ledger_voters *record = &l->term.record;
	struct {
		uint64_t acked;
		uint32_t votes;
	} held[LEDGER_VOTERS_MAX];
	uint32_t votes = 0;
	size_t n = 0;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];
		size_t at;

		if (!voters_match(record, m) || m->regressed || m->state.barred)
			continue;
		for (at = n++; at > 0 && held[at - 1].acked < m->acked; at--)
			held[at] = held[at - 1];
		held[at].acked = m->acked;
		held[at].votes = voters_find(record, m->node)->votes;
	}
	for (size_t i = 0; i < n; i++) {
		votes += held[i].votes;
		if (votes >= voters_needed(record))
			return held[i].acked;
	}
	return 0;
}

const struct ledger_entry *log_apply_next(struct ledger *l, struct step *s)
{
	struct ledger_effect *effect;

	if (l->log.applied >= l->log.committed)
		return NULL;
	effect = vec_add(s->out);
	effect->kind = LEDGER_APPLY;
	effect->entry = log_get(l, ++l->log.applied);
	return effect->entry;
}

void log_restart_at_base(struct ledger *l)
{
	l->log.applied = l->log.base.index;
}

/*
 * An OPEN that a majority holds commits all below it; older entries never count by themselves
 * (rule L4).
 */
void log_count(struct ledger *l)
{
	term_commit(l, majority_holds(l));
	if (l->catchup.follow == FOLLOW_CAUGHT_UP && l->term.commit > l->log.committed)
		l->log.committed = l->term.commit;
}

/* ---- what the log's records say about a store ---- */

static bool record_has(const struct ledger *l, uint64_t index, uint32_t node,
		       const struct id *store)
{
	const struct ledger_voter *voter;
	struct ledger_voters v;

	if (!ledger_entry_voters(log_get(l, index), &v))
		return false;
	voter = voters_find(&v, node);
	return voter && id_equal(&voter->store, store);
}

/* By the base alone; 0 when it has this store not. */
static uint64_t base_admitted(const struct ledger *l, uint32_t node, const struct id *store)
{
	const struct ledger_voter *voter = voters_find(&l->log.base.voters, node);

	if (!voter || !id_equal(&voter->store, store))
		return 0;
	return l->log.base.admitted[voter - l->log.base.voters.v];
}

uint64_t log_admitted_by(const struct ledger *l, size_t n, uint32_t node,
			    const struct id *store)
{
	uint64_t first = 0, before;

	for (; n > 0 && record_has(l, l->log.records.v[n - 1], node, store); n--)
		first = l->log.records.v[n - 1];
	before = n == 0 ? base_admitted(l, node, store) : 0;
	return before > 0 ? before : first;
}

/* The first of the last unbroken run of records with this store; 0 when the last has it not. */
uint64_t log_admitted(const struct ledger *l, uint32_t node, const struct id *store)
{
	return log_admitted_by(l, l->log.records.n, node, store);
}

bool log_voted(const struct ledger *l, uint64_t index)
{
	bool voted = l->log.base.voted;

	for (size_t i = 0; i < l->log.records.n && l->log.records.v[i] <= index && !voted; i++)
		voted = record_has(l, l->log.records.v[i], l->conf.node, &l->log.store);
	return voted;
}

/*
 * A log in which its store is in no record: a blank store gets entries only when a person has let
 * it join (catchup_start), and that has not come to its end.
 */
bool log_half_joined(const struct ledger *l)
{
	return log_last(l) > 0 && !log_voted(l, log_last(l));
}
