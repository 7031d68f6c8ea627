/* SPDX-License-Identifier: Apache-2.0
 * Answered ticks (rule L14): a tick of ours that voters with a majority of the votes have heard in the open
 * term shows that the term was open when it was sent, whatever has happened since.
 *
 * What was committed before, in this term or an earlier one, is known here when that tick comes back: its
 * acknowledgements stand before it in the order. And a later term did not exist: its majority would have
 * one member in common with those who answered, and that one answers nothing of this term after its STATE. Our own
 * tick proves nothing when it comes back (corosync hands out own messages before others have
 * them); it counts as one vote, as an acknowledgement of ours does. */
#include "ledger_priv.h"

/* The sender's word about what it has heard of us. */
static uint64_t answer_to(const struct msg_tick *t, uint32_t node)
{
	for (size_t i = 0; i < t->n_answers; i++) {
		if (t->answers[i].node == node)
			return t->answers[i].number;
	}
	return 0;
}

/* In the open term only. */
void answer_on_tick(struct ledger *l, struct member *from, const struct msg_tick *t)
{
	from->heard = t->number;
	from->answered = from->node == l->conf.node ? t->number : answer_to(t, l->conf.node);
}

void answer_say(struct ledger *l, struct msg_tick *t)
{
	t->number = ++l->answer.ticks;
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->heard > 0)
			t->answers[t->n_answers++] = (struct msg_answer){ m->node, m->heard };
	}
}

uint64_t ledger_ask(const struct ledger *l)
{
	return l->answer.ticks + 1;
}

bool ledger_answered(const struct ledger *l, uint64_t tick)
{
	uint32_t votes = 0;

	if (!l->term.open || l->term.commit == 0 || l->catchup.follow != FOLLOW_CAUGHT_UP || l->log.applied < l->term.commit)
		return false;
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (voters_match(&l->term.record, m) && m->spoken && !m->regressed && !m->state.barred && m->answered >= tick)
			votes += voters_find(&l->term.record, m->node)->votes;
	}
	return votes > 0 && votes >= voters_needed(&l->term.record);
}
