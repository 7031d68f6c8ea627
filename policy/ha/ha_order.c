/* SPDX-License-Identifier: Apache-2.0
 * The order in which guests start and stop, by rule. */
#include "ha_priv.h"

#include "policy/text.h"

static bool is_down(const struct guest *g)
{
	return !g->owner.node;
}

/* Of those that @rule has first, one that is not so far yet. */
static const struct guest *laggard(const struct ha_round *r, const struct rule *rule, const struct guest *but)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(r->m->lookup->awake, &it)))
		if (g != but && set_holds(rule->guests, g) && !plan_is_so_far(r->m, g, rule->until))
			return g;
	return NULL;
}

static void wait_for(struct ha_round *r, const struct guest *g, const struct rule *rule, const struct guest *first)
{
	bool never = rule->until == UNTIL_READY && !first->guest_agent;

	ha_say(r, CMD_GUEST_START, g,
	       NOTICE(GUEST_WAITING_FOR_GUEST, first->name, rule_until_text(rule->until),
		      NUM(rule->line), FLAG_IF(never)));
}

bool ha_delay_for_order(struct ha_round *r, const struct guest *g)
{
	const struct rule *rule;
	const struct guest *first;

	if (!r->m->rules || g->manager == MANAGER_PACEMAKER)
		return false;
	vec_each(rule, &r->m->rules->v) {
		if (rule->kind != RULE_ORDER || !set_holds(rule->after, g))
			continue;
		first = laggard(r, rule, g);
		if (!first)
			continue;
		wait_for(r, g, rule, first);
		return true;
	}
	return false;
}

/* Whoever needs @g is stopped before it, if both are to stop. */
static bool is_needed(const struct ha_round *r, const struct rule *rule, const struct guest *but)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(r->m->lookup->awake, &it)))
		if (g != but && !is_down(g) && g->state != GUEST_LOST && set_holds(rule->after, g) && ha_is_to_stop(r, g))
			return true;
	return false;
}

bool ha_stops_later(const struct ha_round *r, const struct guest *g)
{
	const struct rule *rule;

	if (!r->m->rules || g->stop_now || g->manager == MANAGER_PACEMAKER)
		return false;
	vec_each(rule, &r->m->rules->v)
		if (rule->kind == RULE_ORDER && rule->until != UNTIL_STOPPED && set_holds(rule->guests, g) && is_needed(r, rule, g))
			return true;
	return false;
}
