/* SPDX-License-Identifier: Apache-2.0
 * What must hold in a world of ledgers, looked at with every event. A part of ledger_world.h. */
#ifndef DOMUS_TESTS_LEDGER_CHECK_H
#define DOMUS_TESTS_LEDGER_CHECK_H

static inline bool disk_has(const struct node *n, uint64_t index, uint64_t term)
{
	uint64_t base = n->disk.snapshot.index;

	if (index <= base)
		return true; /* committed, as take_snapshot has seen */
	return index <= image_last(&n->disk) && n->disk.entries.v[index - base - 1].term == term;
}

/* An OPEN commits all below it: what a node has yet to apply of that is committed too. */
static inline bool is_committed(const struct world *w, const struct node *n,
				const struct ledger_entry *e)
{
	if (e->index <= w->facts.n)
		return e->term == w->facts.v[e->index - 1].term;
	return n->l && e->index <= n->l->log.committed;
}

/* By which its majorities are counted: a record counts from its append on (rule L8). */
static inline const struct ledger_voters *in_force(const struct world *w, const struct node *n)
{
	return n && n->l && n->l->term.open && n->l->term.record_index > w->facts.n ?
		       &n->l->term.record : &w->voters;
}

/*
 * Rule L1, L2: what is committed is on the disks of voters with a majority of the votes. @n: who
 * has just applied the last of it, if anybody.
 */
static inline void check_majority(struct world *w, const struct node *n)
{
	uint64_t last = w->facts.n;
	const struct ledger_voters *v;
	unsigned int holding = 0, votes = 0;

	if (w->disks_lied || last == 0)
		return;
	for (size_t i = 0; i < w->n; i++) {
		const struct ledger_image *d = &w->nodes[i].disk;

		for (size_t k = 0; k < d->entries.n; k++) {
			const struct ledger_entry *e = &d->entries.v[k];

			if (w->voters_at < e->index && is_committed(w, &w->nodes[i], e) &&
			    ledger_entry_voters(e, &w->voters))
				w->voters_at = e->index;
		}
	}
	v = in_force(w, n);
	for (size_t i = 0; i < v->n; i++) {
		votes += v->v[i].votes;
		if (disk_has(world_node(w, v->v[i].node), last, w->facts.v[last - 1].term))
			holding += v->v[i].votes;
	}
	if (holding < votes / 2 + 1)
		world_fail(w, "entry %lu is committed, but on disks with %u of %u votes only",
			   (unsigned long)last, holding, votes);
}

/* Rule L4: one OPEN a term, as far as any disk has ever seen. */
static inline void check_open(struct world *w, const struct ledger_entry *e)
{
	while (w->opens.n <= e->term)
		*vec_add(&w->opens) = 0;
	if (e->kind != ENTRY_OPEN)
		return;
	if (w->opens.v[e->term] != 0 && w->opens.v[e->term] != e->index)
		world_fail(w, "term %lu has two OPENs", (unsigned long)e->term);
	w->opens.v[e->term] = e->index;
}

static inline void note_applied(struct world *w, const struct ledger_entry *e)
{
	struct ledger_voters voters;

	for (size_t i = 0; i < w->proposed.n; i++) {
		if (e->kind == ENTRY_COMMAND && command_id_equal(&w->proposed.v[i].id, &e->id))
			w->proposed.v[i].applied++;
	}
	for (size_t i = w->facts.n;
	     i > 0 && e->kind == ENTRY_COMMAND && w->facts.v[i - 1].term == e->term; i--) {
		if (w->facts.v[i - 1].kind == ENTRY_COMMAND &&
		    command_id_equal(&w->facts.v[i - 1].id, &e->id))
			world_fail(w, "a command is twice in one term");
	}
	w->halves += e->kind == ENTRY_OPEN && ledger_entry_voters(e, &voters);
	vec_push(&w->facts, (struct fact){ e->term, e->kind, e->id, e->stamp_us, 0 });
}

/* What a store said before it was let in is remembered by nobody, so it must not commit anything (rule L7). */
static inline void check_counted(struct world *w, const struct node *n)
{
	const struct ledger *l = n->l;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->acked && m->acked < m->state.admitted && voters_match(&l->term.record, m))
			world_fail(w, "node %u counts what node %u acknowledged before it was let in", n->id, m->node);
	}
}

/* All nodes apply prefixes of one sequence, without gaps. */
static inline void check_apply(struct world *w, struct node *n, const struct ledger_entry *e)
{
	const struct fact *f;

	if (e->index != n->applied + 1)
		world_fail(w, "node %u applies %lu after %lu", n->id, (unsigned long)e->index,
			   (unsigned long)n->applied);
	n->applied = e->index;
	n->sum = (n->sum ^ e->term ^ e->id.nonce ^ e->id.node) * UINT64_C(0x100000001b3);
	if (n->lies || n->flipped)
		return;
	check_counted(w, n);
	if (e->index > w->facts.n) {
		note_applied(w, e);
		w->facts.v[e->index - 1].sum = n->sum;
		check_majority(w, n);
		return;
	}
	f = &w->facts.v[e->index - 1];
	if (f->term != e->term || f->kind != e->kind || !command_id_equal(&f->id, &e->id) ||
	    f->stamp_us != e->stamp_us)
		world_fail(w, "node %u applies something else than the others at %lu", n->id,
			   (unsigned long)e->index);
}

#endif
