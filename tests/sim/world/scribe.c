/* SPDX-License-Identifier: Apache-2.0
 * The scribe: what each node's ledger has come to since the last look, told as events. */
#include "scribe.h"

#include "cluster/ledger_priv.h"
#include "engine/engine_priv.h"
#include "world_priv.h"

#include <inttypes.h>

/* Of an entry; sum 0: it came in a snapshot, and what it is was not seen here. */
struct line {
	uint64_t term, sum;
};

struct heard {
	uint64_t view, round, term, index;
};

/*
 * A node's ledger, as it was last seen. Kept over the agent's end: its next life is compared with it. Invariant:
 * durable, committed <= log.n.
 */
struct seen {
	unsigned life;			/* of the agent; 0: none yet */
	struct id store;
	VEC(struct line) log;		/* index i + 1 */
	uint64_t durable, committed, applied, base, promised;
	uint64_t digest, round;
	uint64_t term;			/* open here; 0: none */
	uint64_t ended;			/* the last one that a round of this view has ended; 0: none */
	bool caught_up;
	bool failed;			/* its disk: what it has in memory from then on is of no interest */
	struct heard heard[2];		/* promise, acknowledgement: the last that somebody has heard of it */
};

struct scribe {
	struct buf *out;
	uint64_t open_term;		/* the last one that was told to be open: */
	uint64_t open_index, open_source;
	bool ended;			/* after a lie there is nothing to be checked */
	struct seen nodes[WORLD_NODES_MAX + 1];
};

struct scribe *scribe_new(struct buf *out)
{
	struct scribe *s = mem_new(struct scribe);

	s->out = out;
	buf_str(out, "{\"event\": \"begin\"}\n");
	return s;
}

void scribe_free(struct scribe *s)
{
	for (size_t i = 0; s && i <= WORLD_NODES_MAX; i++)
		vec_free(&s->nodes[i].log);
	mem_freep(&s);
}

/* ---- lines ---- */

static void begin(struct scribe *s, const struct world_node *n, const char *event)
{
	buf_printf(s->out, "{\"event\": \"%s\", \"node\": %u", event, n->id);
}

static void number(struct scribe *s, const char *name, uint64_t value)
{
	buf_printf(s->out, ", \"%s\": %" PRIu64, name, value);
}

static void end(struct scribe *s)
{
	buf_str(s->out, "}\n");
}

static void put_view(struct scribe *s, const struct ledger *l)
{
	buf_printf(s->out, ", \"view\": \"%016" PRIx64 ".%" PRIu64 "\"", l->view.digest, l->view.round);
}

static void put_store(struct scribe *s, const struct id *store)
{
	char text[ID_TEXT_SIZE];

	buf_printf(s->out, "\"%.8s\"", id_text(store, text));
}

/* What is the same for the same entry everywhere. FNV-1a. */
static uint64_t sum_of(const struct ledger_entry *e)
{
	const uint64_t prime = UINT64_C(1099511628211);
	const unsigned char *data = e->data;
	uint64_t sum = UINT64_C(14695981039346656037);

	sum = (sum ^ e->kind) * prime;
	sum = (sum ^ e->id.node) * prime;
	sum = (sum ^ e->id.nonce) * prime;
	sum = (sum ^ (uint64_t)e->stamp_us) * prime;
	for (size_t i = 0; i < e->len; i++)
		sum = (sum ^ data[i]) * prime;
	return sum ? sum : 1;
}

static void put_voters(struct scribe *s, const struct ledger_entry *e)
{
	struct ledger_voters v;

	if (!ledger_entry_voters(e, &v))
		return;
	buf_str(s->out, ", \"voters\": {");
	for (size_t i = 0; i < v.n; i++) {
		buf_printf(s->out, "%s\"%u\": [", i ? ", " : "", v.v[i].node);
		put_store(s, &v.v[i].store);
		buf_printf(s->out, ", %u]", v.v[i].votes);
	}
	buf_printf(s->out, "}, \"pair\": %s", v.pair ? "true" : "false");
}

/* ---- the log ---- */

static void cut_to(struct seen *seen, uint64_t last)
{
	if (seen->log.n > last)
		seen->log.n = last;
	if (seen->durable > last)
		seen->durable = last;
	if (seen->committed > last)
		seen->committed = last;
}

static struct line line_of(const struct ledger_entry *e)
{
	return (struct line){ e->term, sum_of(e) };
}

/* Up to which index the log is still what it was; what its base stands for is. */
static uint64_t same_upto(const struct ledger *l, const struct seen *seen)
{
	uint64_t i = l->log.base.index < seen->log.n ? l->log.base.index : seen->log.n;

	for (; i < seen->log.n && i < log_last(l); i++) {
		struct line is = line_of(log_get(l, i + 1));

		if (is.term != seen->log.v[i].term || is.sum != seen->log.v[i].sum)
			break;
	}
	return i;
}

static void append(struct scribe *s, const struct world_node *n, struct seen *seen, const struct ledger_entry *e)
{
	const struct ledger *l = n->engine->ledger;
	struct line line = line_of(e);

	begin(s, n, l->term.open ? "append" : "found");
	number(s, "term", e->term);
	number(s, "index", e->index);
	buf_printf(s->out, ", \"id\": \"%016" PRIx64 "\"", line.sum);
	if (l->term.open && e->term != l->view.number)
		number(s, "in", l->view.number);
	put_voters(s, e);
	end(s);
	vec_push(&seen->log, line);
}

static void look_at_log(struct scribe *s, struct world_node *n, struct seen *seen)
{
	const struct ledger *l = n->engine->ledger;
	uint64_t same = same_upto(l, seen);

	if (same < seen->log.n) {
		begin(s, n, "truncate");
		number(s, "index", same + 1);
		number(s, "in", l->view.number);
		end(s);
		cut_to(seen, same);
	}
	while (seen->log.n < log_last(l))
		append(s, n, seen, log_get(l, seen->log.n + 1));
}

/* One that came from another node: this one has not applied what it stands for. */
static void look_at_snapshot(struct scribe *s, struct world_node *n, struct seen *seen)
{
	const struct ledger *l = n->engine->ledger;
	bool stays = l->log.base.index <= seen->log.n && seen->log.v[l->log.base.index - 1].term == l->log.base.term;

	begin(s, n, "snapshot");
	number(s, "term", l->log.base.term);
	number(s, "index", l->log.base.index);
	number(s, "in", l->view.number);
	end(s);
	if (!stays)
		cut_to(seen, seen->committed);
	while (seen->log.n < l->log.base.index)
		vec_push(&seen->log, (struct line){ .term = 0 });
	seen->log.v[l->log.base.index - 1].term = l->log.base.term;
	seen->committed = seen->applied = l->log.base.index;
}

/* ---- views, lives ---- */

static void look_at_view(struct scribe *s, struct world_node *n, struct seen *seen)
{
	const struct ledger *l = n->engine->ledger;
	uint64_t left = seen->term && seen->caught_up ? seen->term : seen->ended, same;

	begin(s, n, "view");
	put_view(s, l);
	if (seen->digest != l->view.digest && left)
		number(s, "left", left);
	end(s);
	same = same_upto(l, seen);
	begin(s, n, "forget");
	number(s, "index", same);
	if (l->log.loaded)
		number(s, "doubtful", l->log.loaded);
	end(s);
	cut_to(seen, same);
}

/* What came back above what is as it was: a cut, or a whole write, had not reached the disk, or just had. */
static void put_entries(struct scribe *s, const struct ledger *l, struct seen *seen)
{
	const char *comma = "";

	buf_str(s->out, ", \"entries\": [");
	for (; seen->log.n < log_last(l); comma = ", ") {
		struct line line = line_of(log_get(l, seen->log.n + 1));

		buf_printf(s->out, "%s[%" PRIu64 ", \"%016" PRIx64 "\"]", comma, line.term, line.sum);
		vec_push(&seen->log, line);
	}
	buf_str(s->out, "]");
}

static void look_at_life(struct scribe *s, struct world_node *n, struct seen *seen)
{
	const struct ledger *l = n->engine->ledger;
	bool other = !id_equal(&seen->store, &l->log.store);
	uint64_t same = other ? 0 : same_upto(l, seen);
	bool lost = !other && (same < seen->durable || l->log.promised < seen->promised);

	begin(s, n, lost ? "lost" : "restart");
	buf_str(s->out, ", \"store\": ");
	put_store(s, &l->log.store);
	number(s, "index", same);
	number(s, "promised", l->log.promised);
	number(s, "committed", l->log.committed);
	cut_to(seen, same);
	put_entries(s, l, seen);
	end(s);
	seen->life = n->life;
	seen->store = l->log.store;
	seen->durable = l->log.durable;
	seen->committed = seen->applied = l->log.committed;
	seen->base = l->log.base.index;
	seen->digest = seen->round = seen->term = seen->ended = 0;
	seen->caught_up = seen->failed = false;
}

/* ---- looking ---- */

static void tell_index(struct scribe *s, const struct world_node *n, const char *event, uint64_t term, uint64_t index)
{
	begin(s, n, event);
	if (term)
		number(s, "term", term);
	number(s, "index", index);
	end(s);
}

static void look_at_counts(struct scribe *s, struct world_node *n, struct seen *seen)
{
	const struct ledger *l = n->engine->ledger;

	if (l->log.durable > seen->durable)
		tell_index(s, n, "durable", 0, l->log.durable);
	if (l->log.committed > seen->committed)
		tell_index(s, n, "commit", l->view.number, l->log.committed);
	seen->durable = l->log.durable;
	seen->committed = l->log.committed;
	seen->promised = l->log.promised;
	seen->term = l->term.open ? l->view.number : 0;
	seen->ended = l->log.ended.term;
	seen->caught_up = l->catchup.follow == FOLLOW_CAUGHT_UP;
}

/* No rule knows a person's word: an OPEN that rests on it, and what comes of that, is not told. */
static bool is_forced(const struct ledger_open *o)
{
	for (size_t i = 0; i < o->n_proven; i++)
		if (o->proven[i].proof == LEDGER_SEEN_OFF)
			return true;
	return false;
}

/* Rule L9: who is proven off. */
static void put_proven(struct scribe *s, const struct ledger_open *o)
{
	for (size_t i = 0; i < o->n_proven; i++)
		buf_printf(s->out, "%s%u", i ? ", " : ", \"proven\": [", o->proven[i].node);
	if (o->n_proven > 0)
		buf_str(s->out, "]");
}

/* The first that takes the OPEN for the term's; who takes another one is told of too. */
static void look_at_term(struct scribe *s, const struct world_node *n, const struct seen *seen)
{
	const struct ledger *l = n->engine->ledger;

	if (!l->term.open || seen->term == l->view.number ||
	    (s->open_term == l->view.number && s->open_index == l->term.open_index && s->open_source == l->term.source))
		return;
	s->open_term = l->view.number;
	s->open_index = l->term.open_index;
	s->open_source = l->term.source;
	if (is_forced(&l->term.listed)) {
		s->ended = true;
		buf_str(s->out, "{\"event\": \"end\"}\n");
		return;
	}
	buf_printf(s->out, "{\"event\": \"open\", \"node\": %u", l->term.source);
	number(s, "term", l->view.number);
	number(s, "index", l->term.open_index);
	put_proven(s, &l->term.listed);
	put_view(s, l);
	end(s);
}

static void look(struct scribe *s, struct world_node *n, struct seen *seen)
{
	const struct ledger *l = n->engine->ledger;

	if (seen->life != n->life)
		look_at_life(s, n, seen);
	if (l->log.failed && !seen->failed) {
		begin(s, n, "failed");
		end(s);
	}
	seen->failed = l->log.failed;
	if (seen->failed)
		return;
	if (seen->digest != l->view.digest || seen->round != l->view.round) {
		look_at_view(s, n, seen);
		seen->digest = l->view.digest;
		seen->round = l->view.round;
	}
	look_at_term(s, n, seen);
	if (l->log.base.index > seen->base && l->log.base.index > seen->applied)
		look_at_snapshot(s, n, seen);
	seen->base = l->log.base.index;
	look_at_log(s, n, seen);
	look_at_counts(s, n, seen);
	if (l->log.applied > seen->applied)
		seen->applied = l->log.applied;
}

/* Once somebody has lied where no rule helps, nothing more is to be checked. */
static bool writes(struct world *w)
{
	struct scribe *s = w->scribe;

	if (s && !s->ended && world_excused(w)) {
		s->ended = true;
		buf_str(s->out, "{\"event\": \"end\"}\n");
	}
	return s && !s->ended;
}

void scribe_look(struct world_node *n)
{
	if (writes(n->w) && n->engine && n->engine->ledger)
		look(n->w->scribe, n, &n->w->scribe->nodes[n->id]);
}

/* ---- messages ---- */

/* Only what is of the view and round that @n is in counts with it (rule L5). */
static bool takes(const struct world_node *n, const void *data, size_t len, struct ledger_msg *ret)
{
	const struct ledger *l = n->engine ? n->engine->ledger : NULL;

	return l && ledger_msg_in(data, len, ret) == 0 && ret->view == l->view.digest && ret->round == l->view.round &&
	       (ret->type == MSG_PROMISE || ret->type == MSG_ACK);
}

static void tell_message(struct scribe *s, const struct world_node *n, uint32_t from, const char *event, const struct ledger_msg *m)
{
	buf_printf(s->out, "{\"event\": \"%s\", \"node\": %u", event, from);
	number(s, "term", m->term);
	if (m->type == MSG_ACK)
		number(s, "index", m->ack.index);
	put_view(s, n->engine->ledger);
	end(s);
}

void scribe_said(struct world_node *n, const void *data, size_t len)
{
	struct ledger_msg m;

	if (!writes(n->w))
		return;
	scribe_look(n);
	if (takes(n, data, len, &m))
		tell_message(n->w->scribe, n, n->id, m.type == MSG_ACK ? "ack" : "promise", &m);
}

void scribe_hears(struct world_node *n, uint32_t from, const void *data, size_t len)
{
	struct ledger_msg m;
	struct heard *heard;

	if (!writes(n->w))
		return;
	scribe_look(n);
	if (!takes(n, data, len, &m) || m.term != n->engine->ledger->view.number)
		return;
	heard = &n->w->scribe->nodes[from].heard[m.type == MSG_ACK];
	if (heard->view == m.view && heard->round == m.round && heard->term == m.term && heard->index >= m.ack.index)
		return;
	*heard = (struct heard){ m.view, m.round, m.term, m.type == MSG_ACK ? m.ack.index : 0 };
	tell_message(n->w->scribe, n, from, "heard", &m);
}
