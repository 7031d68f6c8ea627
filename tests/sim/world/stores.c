/* SPDX-License-Identifier: Apache-2.0
 * What the nodes make of each other's stores. */
#include "stores.h"

#include "cluster/ledger_priv.h"
#include "engine/engine_priv.h"
#include "witness.h"
#include "world_priv.h"

#include <inttypes.h>

/* ---- what happens to them ---- */

static uint64_t last_index(const struct ledger_image *on)
{
	return on->snapshot.index + on->entries.n;
}

static uint64_t last_term(const struct ledger_image *on)
{
	return on->entries.n ? on->entries.v[on->entries.n - 1].term : on->snapshot.term;
}

/*
 * The least that one of the others has heard: in the end each of them may be the only one who remembers. What a store said before it was let in counted for
 * nobody, so it may be lost.
 */
void stores_agent_ends(struct world_node *n, bool witnessed)
{
	struct store_fate *fate = &n->disk.fate;

	fate->term = 0;
	for (uint32_t i = 1; witnessed && i <= n->w->n_nodes; i++) {
		const struct ledger *l = n->w->nodes[i].engine->ledger;
		const struct member *m = ledger_member(l, n->id);

		if (i == n->id)
			continue;
		if (!m || m->acked == 0 || m->acked < m->state.admitted || (fate->term && fate->term != l->view.number)) {
			fate->term = 0;
			return;
		}
		if (!fate->term || m->acked < fate->acked)
			fate->acked = m->acked;
		fate->term = l->view.number;
	}
}

void stores_undone(struct world_node *n)
{
	n->disk.fate.lost = true;
	n->disk.fate.lost_at = last_index(&n->disk.image);
}

void stores_lost(struct world_node *n)
{
	const struct ledger_image *on = &n->disk.image;
	struct store_fate *fate = &n->disk.fate;

	if (!fate->term)
		return;
	fate->less |= on->promised < fate->term ||
		      (on->promised == fate->term && (last_term(on) < fate->term || last_index(on) < fate->acked));
}

void stores_written(struct world_node *n, const ledger_entries *cut)
{
	const struct ledger_image *on = &n->disk.image;
	struct store_fate *fate = &n->disk.fate;
	const struct ledger_entry *e;

	vec_each(e, cut) {
		if (e->index > last_index(on) && e->index <= fate->counts && witness_has(n->w->witness, e))
			world_break(n->w, "%s deletes entry %" PRIu64 ", which is committed, and which it had acknowledged", n->name, e->index);
	}
	if (cut->n && cut->v[cut->n - 1].index <= fate->counts)
		fate->counts = cut->v[cut->n - 1].index - 1;
	if (on->entries.n && on->entries.v[0].term < on->snapshot.term)
		world_break(n->w, "%s has an entry of term %" PRIu64 " above a snapshot of term %" PRIu64, n->name, on->entries.v[0].term,
			    on->snapshot.term);
}

static bool has_store(const struct ledger_voters *v, uint32_t node, const struct id *store)
{
	const struct ledger_voter *voter = voters_find(v, node);

	return voter && id_equal(&voter->store, store);
}

static bool same_voters(const struct ledger_voters *a, const struct ledger_voters *b)
{
	for (size_t i = 0; i < a->n; i++)
		if (!has_store(b, a->v[i].node, &a->v[i].store))
			return false;
	return a->n == b->n;
}

void stores_record(struct world *w, const struct ledger_voters *before, const struct ledger_voters *now, uint64_t index)
{
	if ((before->pair || now->pair) && !same_voters(before, now))
		world_break(w, "the record at %" PRIu64 " changes the voters of a pair", index);
	for (size_t i = 0; i < now->n; i++)
		if (!has_store(before, now->v[i].node, &now->v[i].store))
			vec_push(&w->admissions, (struct admission){ now->v[i].node, now->v[i].store, index });
	for (uint32_t i = 1; i <= w->n_nodes; i++)
		if (!has_store(now, i, &w->nodes[i].disk.image.store))
			w->nodes[i].disk.fate.less = false;
}

/* ---- what the nodes make of that ---- */

struct stores_counted stores_before(const struct world_node *n, uint32_t from)
{
	const struct ledger *l = n->engine ? n->engine->ledger : NULL;
	const struct member *m = l ? ledger_member(l, from) : NULL;

	if (!m)
		return (struct stores_counted){ .open = false };
	return (struct stores_counted){ .spoken = m->spoken, .promised = m->promised, .open = l->term.open, .acked = m->acked,
					.commit = l->term.commit, .record_index = l->term.record_index };
}

static const struct ledger_seen *memory_of(const struct ledger *l, const struct member *m)
{
	for (size_t i = 0; i < l->voters.n_seen; i++)
		if (l->voters.seen[i].node == m->node && id_equal(&l->voters.seen[i].store, &m->state.store))
			return &l->voters.seen[i];
	return NULL;
}

static void check_remembered(struct world_node *n, const struct member *m, const struct stores_counted *before)
{
	const struct ledger *l = n->engine->ledger;
	const struct ledger_seen *seen;

	if ((m->promised <= before->promised && m->acked <= before->acked) || !voters_match(&l->log.voters, m))
		return;
	seen = memory_of(l, m);
	if (!seen || seen->promised < l->view.number || (m->acked > before->acked && (seen->ack_term != l->view.number || seen->ack_index < m->acked)))
		world_break(n->w, "%s does not remember what the store of n%u has promised or acknowledged", n->name, m->node);
}

/* It takes part in the term, and must be free to. */
static void note_own(struct world_node *n, const struct member *m)
{
	const struct ledger *l = n->engine->ledger;

	n->disk.fate.counts = m->acked;
	if (voters_match(&l->term.record, m))
		n->disk.fate.voted = n->life;
	if (l->log.promised > l->view.number)
		world_break(n->w, "%s acknowledges in term %" PRIu64 ", and has promised to take part in none below %" PRIu64, n->name,
			    l->view.number, l->log.promised);
}

/* What it has said is of the agent that is there now: what came before it told of what there was then. */
static bool is_of_this_life(const struct ledger *l, const struct world_node *of)
{
	for (size_t i = 0; i < l->view.current.n_members; i++)
		if (l->view.current.members[i].node == of->id)
			return of->agent_up && l->view.current.members[i].pid == of->pid;
	return false;
}

/* Rule L9, for who opens: it is the only one here that has a vote. */
static void check_half(struct world_node *n)
{
	const struct ledger *l = n->engine->ledger;
	const struct world_node *source = &n->w->nodes[l->term.source];

	for (size_t i = 0; i < l->term.listed.n_proven; i++)
		if (l->term.listed.proven[i].proof == LEDGER_SEEN_OFF)
			return;
	if (!ledger_member(l, source->id)->state.voters.pair)
		world_break(n->w, "%s opens a term without the majority, and is not half of a pair", source->name);
	if (is_of_this_life(l, source) && source->disk.fate.voted != source->life)
		world_break(n->w, "%s opens a term without the majority, and has not voted since its agent's start", source->name);
}

/* By what it knows to be committed: another record may come to stand where its log has one. */
static void check_admitted(struct world_node *n, const struct member *m)
{
	const struct world *w = n->w;
	uint64_t index = m->state.admitted;
	const struct admission *a;

	if (index <= w->born_at || index > m->state.committed || index > witness_index(w->witness))
		return;
	vec_each(a, &w->admissions)
		if (a->index == index && a->node == m->node && id_equal(&a->store, &m->state.store))
			return;
	world_break(n->w, "the store of n%u says that it was let in at %" PRIu64 ", and it was not", m->node, index);
}

static void check_trusted(struct world_node *n, const struct member *m)
{
	const struct ledger *l = n->engine->ledger;
	const struct world_node *of = &n->w->nodes[m->node];
	const struct store_fate *fate = &of->disk.fate;

	if (!m->spoken || !id_equal(&m->state.store, &of->disk.image.store))
		return;
	if (m->regressed && (!fate->lost || m->state.admitted > fate->lost_at))
		world_break(n->w, "%s does not trust the store of %s, which has lost nothing since it was let in", n->name, of->name);
	if (fate->less && !m->regressed && l->term.open && voters_match(&l->term.record, m) && is_of_this_life(l, of))
		world_break(n->w, "the store of %s has lost what it had acknowledged, and has a vote at %s", of->name, n->name);
}

void stores_after(struct world_node *n, uint32_t from, const struct stores_counted *before)
{
	const struct ledger *l = n->engine ? n->engine->ledger : NULL;
	const struct member *m = l ? ledger_member(l, from) : NULL;

	if (!m)
		return;
	check_remembered(n, m, before);
	if (from == n->id && m->acked > before->acked)
		note_own(n, m);
	if (m->spoken && !before->spoken)
		check_admitted(n, m);
	if (!before->open && l->term.open && l->term.listed.n_proven)
		check_half(n);
	for (size_t i = 0; i < l->members.n; i++)
		check_trusted(n, &l->members.v[i]);
	if (before->open && l->term.open && l->term.record_index != before->record_index &&
	    (before->commit == 0 || before->record_index > before->commit))
		world_break(n->w, "%s has a voters' record at %" PRIu64 " while the one before is not committed", n->name, l->term.record_index);
}
