/* SPDX-License-Identifier: Apache-2.0
 * A node for a whole company, when one of its guests cannot start where the others run. */
#include "plan_priv.h"

#define FAILED_US (86400 * US_PER_S)

static bool has_failed_at(const struct planner *p, const struct guest *g, uint32_t node)
{
	const struct failure *f;

	vec_each(f, &g->failures)
		if (f->node == node && p->now - f->time_us < FAILED_US)
			return true;
	return false;
}

/* Now, or when it has started. A guest on a closed node is the business of a drain or a recovery. */
static bool can_migrate(const struct planner *p, const struct planner_guest *g)
{
	return !p->nodes.v[g->at].closed && g->record->manager == MANAGER_DOMUS &&
	       g->record->desired == DESIRED_RUNNING && g->record->state != GUEST_IO_ERROR;
}

static uint32_t choose(struct planner *p, const planner_guests *who, bool anew)
{
	size_t mark = planner_mark(p);
	struct ask a = planner_lift(p, who, &(struct place_wish){ .anew = anew });
	cost least = UINT64_MAX;
	uint32_t best = 0;

	for (uint32_t i = 0; i < p->nodes.n; i++) {
		struct verdict v = { 0 };

		planner_judge(p, &a, i, &v);
		if (planner_is_shunned(&v) || v.cost >= least ||
		    (!anew && has_failed_at(p, who->v[0]->record, p->nodes.v[i].id)))
			continue;
		least = v.cost;
		best = p->nodes.v[i].id;
	}
	planner_back(p, mark);
	return best;
}

uint32_t plan_refuge(struct planner *p, const char *guest, bool anew)
{
	planner_guests who = planner_company_of(p, planner_find(p, guest));
	bool can = who.n > 1;
	uint32_t node;

	for (size_t i = 1; i < who.n; i++)
		can &= can_migrate(p, who.v[i]);
	node = can ? choose(p, &who, anew) : 0;
	vec_free(&who);
	return node;
}
