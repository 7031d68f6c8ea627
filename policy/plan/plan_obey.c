/* SPDX-License-Identifier: Apache-2.0
 * Guests that run where a rule does not allow it any more: the rule is new, or a fact has changed. */
#include "plan_priv.h"

bool plan_is_astray(struct planner *p, struct planner_guest *g)
{
	uint32_t line;

	return planner_astray(p, g, &line);
}

static void add_once(planner_guests *who, struct planner_guest *g)
{
	for (size_t i = who->n; i-- > 0;)
		if (who->v[i] == g)
			return;
	vec_push(who, g);
}

static bool is_under_way(const struct guest *g)
{
	return g->wants_move || g->state == GUEST_MIGRATING || g->state == GUEST_STARTING;
}

/* With its company, unless one of that is starting or moving: the others would follow it in vain if that fails. */
static void add_all(struct planner *p, planner_guests *who, struct planner_guest *g)
{
	planner_guests company = planner_company_of(p, g);
	bool moves = false;

	for (size_t i = 0; i < company.n; i++)
		moves |= is_under_way(company.v[i]->record);
	for (size_t i = 0; !moves && i < company.n; i++)
		add_once(who, company.v[i]);
	vec_free(&company);
}

/* Those who must be on one node with @g and are on @node. */
static size_t company_at(const struct planner *p, const struct planner_guest *g, uint32_t node)
{
	struct planner_guest *const *other;
	const uint32_t *number;
	size_t n = 0;

	vec_each(number, &g->rules)
		vec_each(other, &p->rules.v[*number].members)
			n += *other != g && (*other)->at == node;
	return n;
}

static size_t count_at(const struct work *w, struct unit u, uint32_t node)
{
	size_t n = 0;

	for (size_t i = u.first; i < u.first + u.n; i++)
		n += planner_number(w->p, w->row.v[i]->record->owner.node) == node;
	return n;
}

/* Where the guest is that has last migrated away from the others, under the rules in force: it has gone ahead of them. NOWHERE: none has. */
static uint32_t gone_ahead(const struct work *w, struct unit u)
{
	const struct model *m = w->p->m;
	uint64_t newest = m->policies.n ? m->policies.v[m->policies.n - 1].index : 0;
	uint32_t node = NOWHERE;

	for (size_t i = u.first; i < u.first + u.n; i++) {
		const struct guest *g = w->row.v[i]->record;

		if (g->last_move.index <= newest || g->last_move.to != g->owner.node ||
		    !count_at(w, u, planner_number(w->p, g->last_move.from)))
			continue;
		newest = g->last_move.index;
		node = planner_number(w->p, g->owner.node);
	}
	return node;
}

/* By @count, more than @most: the node to which one has gone ahead, else the one that has most of them, if there is room for all of @a. */
static uint32_t join(const struct work *w, struct unit u, const struct ask *a, size_t most)
{
	const struct planner_guest *g = w->row.v[u.first];
	uint32_t best = NOWHERE, ahead = gone_ahead(w, u);

	for (uint32_t i = 0; i < w->p->nodes.n; i++) {
		size_t n = i == ahead ? u.n : u.n > 1 ? count_at(w, u, i) : company_at(w->p, g, i);
		struct ask there = *a;
		struct verdict v = { 0 };

		if (n <= most)
			continue;
		planner_judge(w->p, &there, i, &v);
		if (planner_is_shunned(&v))
			continue;
		best = i;
		most = n;
	}
	return best;
}

/*
 * All of them where most are. One alone, when there is no room for all, only to where it has more company than before: so they come
 * closer with each step, and never go round.
 */
uint32_t plan_meet(const struct work *w, struct unit u, struct ask *a)
{
	const struct planner_guest *g = w->row.v[u.first];
	uint32_t here = planner_number(w->p, g->record->owner.node), node;
	size_t all = 0;

	for (uint32_t i = 0; u.n == 1 && i < w->p->nodes.n; i++)
		all += company_at(w->p, g, i);
	node = join(w, u, a, u.n > 1 ? 0 : company_at(w->p, g, here));
	a->gathers = true;
	return node != NOWHERE || all ? node : planner_choose(w->p, a);
}

void plan_obey(struct planner *p, struct plan *ret)
{
	struct work w = { .p = p, .plan = ret, .obeys = true };
	planner_guests who = { 0 };
	struct map_iter it = { 0 };
	struct planner_guest *g;

	while ((g = map_next(p->guests, &it)))
		if (plan_movable(p, g) && plan_is_astray(p, g))
			add_all(p, &who, g);
	plan_work(&w, &who);
	vec_free(&who);
}
