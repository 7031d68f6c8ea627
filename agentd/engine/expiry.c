/* SPDX-License-Identifier: Apache-2.0
 * The wait for a lost node's expiry (rules G3, G4). Every agent counts, so a new leader need not begin anew.
 * Ledger time would not do: it follows wall clocks, which can jump. */
#include "engine/engine_priv.h"

#include "policy/guard.h"

static struct absence *absence_of(const struct engine *e, uint32_t node)
{
	struct absence *a;

	vec_each(a, &e->absences)
		if (a->node == node)
			return a;
	return NULL;
}

void expiry_turn(struct engine *e)
{
	const struct guard_link *guard = &e->parts.guard;
	struct map_iter it = { 0 };
	const struct node *n;

	while (guard->ops && (n = map_next(state_model(e->state)->nodes, &it))) {
		struct absence *a;

		if (!n->guard.absent)
			continue;
		a = absence_of(e, n->id) ?: vec_add(&e->absences);
		if (a->index != n->guard.absent)
			*a = (struct absence){ n->id, n->guard.absent,
					       guard->ops->now(guard->link) };
	}
}

bool expiry_is_due(struct engine *e, const struct node *n, struct command *ret)
{
	const struct guard_link *guard = &e->parts.guard;
	const struct absence *a = absence_of(e, n->id);

	if (!a || !guard_is_awaited(state_model(e->state), n) ||
	    engine_clock(e).us < n->guard.grace_us ||
	    guard_waited_us(a->since, guard->ops->now(guard->link)) < guard_wait_us(n))
		return false;
	*ret = (struct command){
		.kind = CMD_GUARD_EXPIRED, .node = n->id, .epoch = a->index, .executor = e->node
	};
	return true;
}
