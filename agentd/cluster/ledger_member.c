/* SPDX-License-Identifier: Apache-2.0
 * The table of the view's members, and the votes that they have by a voters' record. */
#include "ledger_priv.h"

struct member *ledger_member(const struct ledger *l, uint32_t node)
{
	for (size_t i = 0; i < l->members.n; i++) {
		if (l->members.v[i].node == node)
			return (struct member *)&l->members.v[i];
	}
	return NULL;
}

/* Two agents of one node may be listed for a moment (one is dead already): one member. */
void member_list(struct ledger *l)
{
	l->members.n = 0;
	for (size_t i = 0; i < l->view.current.n_members; i++) {
		uint32_t node = l->view.current.members[i].node;

		if (l->members.n == 0 || l->members.v[l->members.n - 1].node != node)
			l->members.v[l->members.n++] = (struct member){ .node = node };
	}
}

bool member_trusted(const struct member *m)
{
	return m->spoken && !m->regressed && !m->state.barred && m->state.last_index > 0;
}

/* A vote belongs to a store, not to a node: a wiped disk has none. */
bool voters_match(const struct ledger_voters *v, const struct member *m)
{
	const struct ledger_voter *voter = m->spoken ? voters_find(v, m->node) : NULL;

	return voter && id_equal(&voter->store, &m->state.store);
}

uint32_t voters_count(const struct ledger *l, const struct ledger_voters *v,
		      bool (*holds)(const struct member *))
{
	uint32_t votes = 0;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (holds(m) && voters_match(v, m))
			votes += voters_find(v, m->node)->votes;
	}
	return votes;
}

uint32_t voters_present(const struct ledger *l, const struct ledger_voters *v)
{
	uint32_t votes = 0;

	for (size_t i = 0; i < v->n; i++) {
		if (ledger_member(l, v->v[i].node))
			votes += v->v[i].votes;
	}
	return votes;
}

void member_round(struct ledger *l)
{
	for (size_t i = 0; i < l->members.n; i++) {
		struct member *m = &l->members.v[i];

		*m = (struct member){ .node = m->node,
				      .relisted = m->relisted,
				      .foreign = m->foreign,
				      .outdated = m->outdated,
				      .strange = m->strange };
	}
}

void member_note_state(struct member *m, const struct msg_state *state)
{
	m->spoken = true;
	m->state = *state;
}

void member_take_out(struct member *m)
{
	m->outdated = true;
	m->spoken = false;
}

void member_admit(struct member *m, uint64_t index)
{
	m->state.admitted = index;
}
