/* SPDX-License-Identifier: Apache-2.0
 * Failback: guests go back to the node that suits them best, or to the one that they had to leave. */
#include "ha_priv.h"

/* Since when it is where it is, and as it is: its last reason tells. */
static int64_t at_rest_since(const struct guest *g)
{
	return g->reasons.n ? g->reasons.v[g->reasons.n - 1].time_us : 0;
}

/* Whether a node that is there since then, or the rules in force, came after @g was placed. */
static bool was_missed(const struct ha_round *r, const struct guest *g, int64_t since_us)
{
	return since_us >= guest_placed_us(g) ||
	       (r->m->policies.n && r->m->policies.v[r->m->policies.n - 1].index > g->owner.epoch);
}

/*
 * The better node was missed, or it grants a wish that another guest has prevented. Load alone is no
 * cause: it changes with each guest that comes or goes, and guests would go round for ever.
 */
static const struct node *better_node(struct ha_round *r, const struct guest *g,
				      int64_t last_came_us, int64_t wait_us)
{
	struct planner *p = ha_planner(r);
	uint32_t denied = plan_wishes_denied(p, g->name, g->owner.node);
	const struct node *n;

	if ((!denied && !was_missed(r, g, last_came_us)) ||
	    !ha_wait_until(r, at_rest_since(g) + wait_us))
		return NULL;
	n = model_node(r->m, plan_better(p, g->name, HA_GAIN));
	return n && (was_missed(r, g, n->since_us) ||
		     plan_wishes_denied(p, g->name, n->id) < denied)
		       ? n
		       : NULL;
}

static const struct node *home_node(struct ha_round *r, const struct guest *g, int64_t wait_us)
{
	const struct place_wish home = { .only = g->home, .avoid = g->owner.node };

	if (!g->home || !ha_wait_until(r, at_rest_since(g) + wait_us))
		return NULL;
	return model_node(r->m, planner_place_company(ha_planner(r), g->name, &home, NULL));
}

/* Neither the guest nor the node that it goes back to has seen a change for the rule's time. */
static bool fail_back(struct ha_round *r, const struct guest *g, const struct rule *rule,
		      int64_t last_came_us)
{
	int64_t wait = rule->seconds * US_PER_S;
	bool home = rule->then == THEN_HOME;
	const struct node *n = home ? home_node(r, g, wait) : better_node(r, g, last_came_us, wait);

	return n && ha_wait_until(r, n->since_us + wait) &&
	       ha_move_company(
		       r, g, n->id,
		       NOTICE_OF(home ? EVENT_CAUSE_FAILBACK_HOME : EVENT_CAUSE_FAILBACK_BETTER,
				 NUM(rule->line)));
}

static int64_t last_came(const struct ha_round *r)
{
	struct map_iter it = { 0 };
	const struct node *n;
	int64_t last = 0;

	while ((n = map_next(r->m->nodes, &it)))
		if (n->state == NODE_ONLINE && n->since_us > last)
			last = n->since_us;
	return last;
}

static const struct rule *rule_for(const struct rules *rules, const struct guest *g)
{
	const struct rule *rule;

	vec_each(rule, &rules->v)
		if (rule->kind == RULE_FAILBACK && set_holds(rule->guests, g))
			return rule;
	return NULL;
}

bool ha_fail_back(struct ha_round *r)
{
	int64_t last_came_us = last_came(r);
	struct map_iter it = { 0 };
	const struct move_miss *miss;
	const struct guest *g;

	if (!rules_first(r->m->rules, RULE_FAILBACK))
		return false;
	while ((g = map_next(r->m->lookup->awake, &it))) {
		const struct rule *rule = ha_may_move(r, g) ? rule_for(r->m->rules, g) : NULL;

		vec_each(miss, &g->misses)
			ha_look_again_at(r, miss->until_us); /* then that node counts again */
		if (rule && fail_back(r, g, rule, last_came_us))
			return true;
	}
	return false;
}
