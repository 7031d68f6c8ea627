/* SPDX-License-Identifier: Apache-2.0
 * Predicts whether a guest would start again after a reboot. The stop is tried on a copy of the model,
 * because it frees room for waiting guests and applies the pending changes. */
#include "apply_priv.h"

#include "policy/lookup.h"
#include "policy/plan.h"
#include "policy/planner.h"

static bool is_stopping_to_reboot(const struct guest *g)
{
	return g->reboots && g->state == GUEST_STOPPING;
}

static void suppose_stopped(struct model *copy, const struct guest *original)
{
	struct guest *g = apply_find_guest(copy, original->name, NULL);

	guest_happens(copy, g, EV_OVER, NOTICE(GUEST_REBOOT_REQUESTED), NULL);
	g->wanted_node = original->owner.node;
}

static struct model *copy_after_stops(const struct model *m, const struct guest *g)
{
	struct model *copy = model_copy(m);
	struct map_iter it = { 0 };
	const struct guest *other;

	while ((other = map_next(m->lookup->awake, &it)))
		if (other == g || is_stopping_to_reboot(other))
			suppose_stopped(copy, other);
	return copy;
}

/* A plan assumes that each guest becomes ready. One that runs without being ready, or has no agent, may never be. */
static bool waits_for_unready(const struct model *m, const struct rule *rule, const struct guest *g)
{
	struct map_iter it = { 0 };
	const struct guest *first;

	if (rule->kind != RULE_ORDER || rule->until != UNTIL_READY || !set_holds(rule->after, g))
		return false;
	while ((first = map_next(m->lookup->awake, &it)))
		if (first != g && set_holds(rule->guests, first) &&
		    !plan_is_so_far(m, first, UNTIL_READY) &&
		    (!first->guest_agent || first->state == GUEST_RUNNING ||
		     first->state == GUEST_MIGRATING))
			return true;
	return false;
}

static int check_readiness(const struct model *m, const struct guest *g, struct err *ret_err)
{
	const struct rule *rule;

	if (!m->rules)
		return 0;
	vec_each(rule, &m->rules->v)
		if (waits_for_unready(m, rule, g))
			return err_set(ret_err, -ENOSPC,
				       "reboot %s: it keeps running, because the order rule in "
				       "line %u would make it wait for a guest that is not ready",
				       g->name, rule->line);
	return 0;
}

/* @left is not named: the caller may have no right to see it. */
static int refuse(struct planner *p, const struct guest *g, const struct guest *left,
		  struct err *ret_err)
{
	char why[MODEL_TEXT_MAX];

	if (left != g)
		return err_set(ret_err, -EBUSY,
			       "reboot %s: it keeps running, because another guest is rebooting "
			       "and would find no node; try again later",
			       g->name);
	if (planner_place(p, g->name, &(struct place_wish){ 0 }, why))
		STRCPY(why, "another guest would take its room, or an order rule would delay it");
	return err_set(ret_err, -ENOSPC,
		       "reboot %s: it keeps running, because it would not start again: %s", g->name,
		       why);
}

int guest_check_reboot(const struct model *m, const struct guest *g, struct err *ret_err)
{
	_cleanup_(model_freep) struct model *after = NULL;
	_cleanup_(planner_freep) struct planner *p = NULL;
	_cleanup_(plan_free) struct plan plan = { 0 };

	if (m->level < 9 || g->state != GUEST_RUNNING || g->manager != MANAGER_DOMUS)
		return 0;
	after = copy_after_stops(m, g);
	p = planner_new(after, after->rules, after->time_us);
	plan_starts(p, &plan);
	for (size_t i = 0; i < plan.left.n; i++) {
		const struct guest *left = model_guest(m, plan.left.v[i]->name);

		if ((left == g || is_stopping_to_reboot(left)) &&
		    !plan_refuge(p, left->name, false))
			return refuse(p, g, left, ret_err);
	}
	return check_readiness(after, model_guest(after, g->name), ret_err);
}
