/* SPDX-License-Identifier: Apache-2.0
 * Migrations that nobody has asked for: guests leave where rules forbid them to be, go back to where they are better off, and make loads even. One
 * idea at a time, and nothing while anything else moves: so each is decided by how things have come to be, not by what they were to be. */
#include "ha_priv.h"

#include "policy/misses.h"
#include "policy/text.h"

#include <string.h>

/* What a guest has to save, in per mille of load, before it pays to move it. Two nodes that are as good as equal must not swap. */
#define GAIN 30

/* ---- hard rules that have come to be broken: by a new rule, a new fact ---- */

static struct line mend_why(struct ha_round *r, const struct plan_step *s)
{
	uint32_t line = 0;
	const char *fault = s->extra ? NULL : planner_fault(ha_planner(r), s->guest->name, &line);

	if (!fault)
		return line_join((const char *const[]){ s->extra ? "others need its room" : "others that it must be with leave", NULL });
	return line_join((const char *const[]){ fault, ", line ", NUM(line), NULL });
}

/* Of the plan only what can begin now; after that things are looked at anew. */
static bool mend(struct ha_round *r)
{
	struct plan plan = { 0 };
	const struct plan_step *s, *last = NULL;

	plan_obey(ha_planner(r), &plan);
	vec_each(s, &plan.steps) {
		struct line why = mend_why(r, s);

		if (!ha_may_move(r, s->guest) || !ha_wait_until(r, s->guest->move_retry_us) || !ha_wait_until(r, miss_until(s->guest, s->to)) || !ha_has_turn(r, s, last) ||
		    !planner_can_go(ha_planner(r), s->guest->name, s->to, s->joint))
			continue;
		ha_move(r, s->guest, s->to, why.text, "");
		last = s;
	}
	if (plan.left.n)
		ha_look_when_rested(r);
	plan_free(&plan);
	return last;
}

/* ---- failback ---- */

/* Since when it is where it is, and as it is: its last reason tells. */
static int64_t at_rest_since(const struct guest *g)
{
	return g->reasons.n ? g->reasons.v[g->reasons.n - 1].time_us : 0;
}

/*
 * Whether a better node can have been missed when @g was placed: it was not there, or the rules were others. Nothing else is a cause to go
 * back: what changes by guests that come and go is balance's business, and would make them go round for ever.
 */
static bool was_missed(const struct ha_round *r, const struct guest *g, int64_t since_us)
{
	return since_us >= guest_placed_us(g) || (r->m->policies.n && r->m->policies.v[r->m->policies.n - 1].index > g->owner.epoch);
}

/* Neither the guest nor the node that it goes back to has seen a change for so long. */
static bool fail_back(struct ha_round *r, const struct guest *g, const struct rule *rule, int64_t last_came_us)
{
	int64_t wait = rule->seconds * US_PER_S;
	const struct node *n;
	const struct move_miss *miss;

	vec_each(miss, &g->misses)
		ha_look_again_at(r, miss->until_us);	/* then that node counts again: look at it anew */
	if (!ha_may_move(r, g) || !was_missed(r, g, last_came_us) ||
	    !set_holds(rule->guests, g) || !ha_wait_until(r, at_rest_since(g) + wait))
		return false;
	n = model_node(r->m, plan_better(ha_planner(r), g->name, GAIN));
	if (!n || !was_missed(r, g, n->since_us) || !ha_wait_until(r, n->since_us + wait))
		return false;
	ha_move(r, g, n->id, SAY("it is better off there, line ", NUM(rule->line)), "");
	return true;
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

static bool fail_back_any(struct ha_round *r)
{
	int64_t last_came_us = last_came(r);
	struct map_iter it = { 0 };
	const struct rule *rule;
	const struct guest *g;

	if (!rules_first(r->m->rules, RULE_FAILBACK))
		return false;
	while ((g = map_next(r->m->guests, &it)))
		vec_each(rule, &r->m->rules->v)
			if (rule->kind == RULE_FAILBACK && fail_back(r, g, rule, last_came_us))
				return true;
	return false;
}

/* ---- loads ---- */

static void note_uneven(struct ha_round *r, bool uneven)
{
	if (uneven != (r->m->uneven_us != 0))
		ha_order(r, CMD_UNEVEN, uneven ? "loads differ" : "loads are even")->ok = uneven;
}

/* All at the same time: those that are under way take room on both nodes, and count for limits. */
static bool can_begin(struct ha_round *r, const struct plan *plan)
{
	size_t mark = planner_mark(ha_planner(r)), moves = ha_moves_mark(r);
	const struct plan_step *s;
	bool can = true;

	vec_each(s, &plan->steps) {
		can = can && ha_may_move(r, s->guest) && ha_wait_until(r, s->guest->move_retry_us) && !ha_limit(r, s->from, s->to) &&
		      planner_can_go(ha_planner(r), s->guest->name, s->to, false);
		if (!can)
			break;
		planner_promise(ha_planner(r), s->guest->name, s->to);
		ha_moves_add(r, s->guest, s->to);
	}
	planner_back(ha_planner(r), mark);
	ha_moves_back(r, moves);
	return can;
}

/*
 * Each step is planned as if those before it were over, and makes sense only with them: so it is done as a whole or not at all, and then with
 * fewer steps.
 */
static void plan_whole(struct ha_round *r, size_t max, struct plan *ret)
{
	do {
		plan_free(ret);
		plan_balance(ha_planner(r), GAIN, max, ret);
	} while (!can_begin(r, ret) && --max > 0);
	if (!max)
		plan_free(ret);
}

static void balance(struct ha_round *r, const struct rule *rule)
{
	struct plan plan = { 0 };
	const struct plan_step *s;
	uint32_t spread = plan_spread(ha_planner(r));
	bool uneven = spread > rule->percent * 10;

	if (!uneven || !r->m->uneven_us) {
		note_uneven(r, uneven);
		return;
	}
	if (!ha_wait_until(r, r->m->uneven_us + rule->seconds * US_PER_S))
		return;
	plan_whole(r, rule->count, &plan);
	if (!plan.steps.n)
		ha_look_when_rested(r);
	vec_each(s, &plan.steps)
		ha_move(r, s->guest, s->to, SAY("loads differ by ", NUM(spread / 10), " %, line ", NUM(rule->line)), "");
	plan_free(&plan);
}

/* Some will need room elsewhere as soon as their node is proven off. */
static bool any_lost(const struct ha_round *r)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(r->m->guests, &it)))
		if (g->state == GUEST_LOST)
			return true;
	return false;
}

void ha_guests_balance(struct ha_round *r)
{
	const struct rule *rule = rules_first(r->m->rules, RULE_BALANCE);

	if (!r->m->rules || r->m->disarmed.index || ha_moves(r) || r->out->commands.n)
		return;
	if (!mend(r) && !any_lost(r) && !fail_back_any(r) && rule)
		balance(r, rule);
}
