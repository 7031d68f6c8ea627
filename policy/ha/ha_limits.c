/* SPDX-License-Identifier: Apache-2.0
 * How many migrations may be under way: as many as a rule says, whoever asked for them. Where it does not say, people may ask for any
 * number, and policy moves few. */
#include "ha_priv.h"

#define UNASKED_MAX 2 /* more only make each of them slower */

static void count(struct ha_moves *v, uint32_t from, uint32_t to, bool unasked)
{
	v->all++;
	v->unasked += unasked;
	vec_push(&v->ends, from);
	vec_push(&v->ends, to);
}

/* Those under way; ha_moves_add adds those of this round. */
static const struct ha_moves *moves_of(struct ha_round *r)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	if (r->moves.counted)
		return &r->moves;
	r->moves.counted = true;
	r->moves.limits = move_limits(r->m->rules);
	while ((g = map_next(r->m->lookup->unsettled, &it)))
		if (g->state == GUEST_MIGRATING)
			count(&r->moves, g->move.from, g->move.phase == MOVE_ACTIVATING ? g->owner.node : g->move.target.node, g->move.drain);
	return &r->moves;
}

void ha_moves_add(struct ha_round *r, const struct guest *g, uint32_t to)
{
	moves_of(r);
	count(&r->moves, g->owner.node, to, !g->wants_move);
}

size_t ha_moves_mark(struct ha_round *r)
{
	return moves_of(r)->all;
}

/* Only those that policy wants were added since. */
void ha_moves_back(struct ha_round *r, size_t mark)
{
	r->moves.unasked -= r->moves.all - mark;
	r->moves.all = mark;
	r->moves.ends.n = 2 * mark;
}

size_t ha_moves(struct ha_round *r)
{
	return moves_of(r)->unasked;
}

static bool is_full(const struct ha_moves *v, uint32_t node)
{
	const uint32_t *end;
	size_t n = 0;

	vec_each(end, &v->ends)
		n += *end == node;
	return node && v->limits.per_node && n >= v->limits.per_node;
}

uint32_t ha_limit(struct ha_round *r, uint32_t from, uint32_t to)
{
	const struct ha_moves *v = moves_of(r);

	if (v->limits.at_once && v->all >= v->limits.at_once)
		return v->limits.at_once;
	return is_full(v, from) || is_full(v, to) ? v->limits.per_node : 0;
}

bool ha_drains_wait(struct ha_round *r, uint32_t from)
{
	return ha_limit(r, from, 0) || (!r->moves.limits.at_once && r->moves.unasked >= UNASKED_MAX);
}
