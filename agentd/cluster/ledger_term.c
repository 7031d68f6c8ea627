/* SPDX-License-Identifier: Apache-2.0
 * The open term: every change of struct term (rules L4, L5). */
#include "ledger_priv.h"

bool term_committed(const struct ledger *l)
{
	return l->term.open && l->term.commit > 0;
}

void term_open(struct ledger *l, const struct member *source, const struct msg_open *o)
{
	l->term = (struct term){ .open = true,
				 .source = source->node,
				 .open_index = o->base_index + 1,
				 .next = o->base_index + 1,
				 .record = source->state.voters };
	ledger_open_in(o->data, o->len, &l->term.listed);
	if (l->term.listed.n_proven > 0) {
		l->term.record = l->term.listed.voters;
		l->term.record_index = l->term.open_index;
	}
}

void term_close(struct ledger *l)
{
	l->term = (struct term){ 0 };
}

uint64_t term_take_index(struct ledger *l)
{
	return l->term.next++;
}

int term_take_record(struct ledger *l, const struct ledger_entry *e)
{
	if (ledger_voters_in(e->data, e->len, &l->term.record) < 0)
		return -EBADMSG;
	l->term.record_index = e->index;
	return 0;
}

void term_commit(struct ledger *l, uint64_t held)
{
	if (held >= l->term.open_index && held > l->term.commit)
		l->term.commit = held;
}

void term_set_leader(struct ledger *l, uint32_t node)
{
	l->term.leader = node;
}
