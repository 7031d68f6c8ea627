/* SPDX-License-Identifier: Apache-2.0
 * Few migrations that make loads more even. */
#include "plan_priv.h"

#include <stdlib.h>

static cost counted_load(const struct planner_node *n)
{
	return n->load[CPU] > n->load[MEMORY] ? n->load[CPU] : n->load[MEMORY];
}

static cost load_of(const struct planner_node *n)
{
	cost most = counted_load(n);
	const struct stock *s;

	vec_each(s, &n->stocks)
		if (planner_share(s->used, s->has) > most)
			most = planner_share(s->used, s->has);
	return most;
}

struct span {
	bool any;
	cost least, most;
};

/* Takes @load in, and raises @widest to the span's width. */
static void widen(struct span *s, cost load, cost *widest)
{
	s->least = !s->any || load < s->least ? load : s->least;
	s->most = load > s->most ? load : s->most;
	s->any = true;
	if (s->most - s->least > *widest)
		*widest = s->most - s->least;
}

/* A named resource is compared among the nodes that have it: a host without a GPU is no idle GPU host. */
uint32_t plan_spread(const struct planner *p)
{
	struct span counted = { 0 }, *named = mem_alloc0((map_count(p->resources) + 1) * sizeof(*named));
	const struct planner_node *n;
	const struct stock *s;
	cost widest = 0;

	vec_each(n, &p->nodes) {
		if (n->closed)
			continue;
		widen(&counted, counted_load(n), &widest);
		vec_each(s, &n->stocks)
			widen(&named[s->resource], planner_share(s->used, s->has), &widest);
	}
	free(named);
	return (uint32_t)(widest / PER_MILLE);
}

static cost leaving_costs(const struct planner *p, const struct planner_guest *g)
{
	const uint32_t *number;
	cost weight = 0;

	vec_each(number, &g->rules)
		if (p->rules.v[*number].rule->kind == RULE_STICK)
			weight += p->rules.v[*number].rule->weight * PER_MILLE;
	return weight;
}

struct offer {
	struct planner_guest *guest;
	uint32_t to;
	cost gain;
	cost worth;	/* the gain, by the size of the guest: few large steps are better than many small ones */
};

/*
 * What it costs that the guest in question, which is lifted, is on @node: the load there is counted half with it and half without. So the sum over
 * all nodes falls with each step that gains anything, whoever takes it, and no guest goes round in circles; by the load with it alone a guest
 * would leave an empty node for a larger one that is half full.
 */
static cost stay_costs(const struct planner *p, struct ask *a, uint32_t node, cost *ret_share)
{
	struct verdict v = { 0 };

	planner_judge(p, a, node, &v);
	if (v.out)
		return 0;
	*ret_share = v.load.with - v.load.without;
	return v.cost - *ret_share / 2;
}

/* What @g and its company would save on the best other node; nothing if there is none. */
static struct offer offer_for(struct planner *p, struct planner_guest *g)
{
	planner_guests who = planner_company_of(p, g);
	size_t mark = planner_mark(p);
	uint32_t here = g->at;
	struct ask a = planner_lift(p, &who, &(struct place_wish){ 0 });
	struct offer o = { .guest = g };
	cost now, then, share = 0, other;

	now = stay_costs(p, &a, here, &share);
	a.wish.avoid = p->nodes.v[here].id;
	o.to = planner_choose(p, &a);
	if (o.to != NOWHERE) {
		then = stay_costs(p, &a, o.to, &other);
		for (size_t i = 0; i < who.n; i++)
			then += leaving_costs(p, who.v[i]);
		o.gain = now > then ? now - then : 0;
		o.worth = o.gain / PER_MILLE * share;
	}
	planner_back(p, mark);
	vec_free(&who);
	return o;
}

uint32_t plan_better(struct planner *p, const char *guest, uint32_t gain)
{
	struct planner_guest *g = planner_find(p, guest);
	struct offer o = g && g->at != NOWHERE ? offer_for(p, g) : (struct offer){ 0 };

	return o.gain > gain * PER_MILLE ? p->nodes.v[o.to].id : 0;
}

uint32_t plan_wishes_denied(struct planner *p, const char *guest, uint32_t node)
{
	planner_guests who = planner_company_of(p, planner_find(p, guest));
	size_t mark = planner_mark(p);
	struct ask a = planner_lift(p, &who, &(struct place_wish){ 0 });
	struct verdict v = { 0 };

	planner_judge(p, &a, planner_number(p, node), &v);
	planner_back(p, mark);
	vec_free(&who);
	return planner_is_shunned(&v) ? 0 : planner_per_mille(v.cost - v.load.with);
}

static bool better(const struct offer *a, const struct offer *b)
{
	if (!b->guest || a->worth != b->worth)
		return !b->guest || a->worth > b->worth;
	return strcmp(a->guest->record->name, b->guest->record->name) < 0;
}

static struct offer best_from(struct planner *p, uint32_t node, uint32_t gain)
{
	struct offer best = { 0 };
	planner_guests there = { 0 };
	struct planner_guest **g;

	vec_each(g, &p->nodes.v[node].guests)
		if (plan_willing(p, *g, false))
			vec_push(&there, *g);
	vec_each(g, &there) {
		struct offer o = offer_for(p, *g);

		if (o.gain > gain * PER_MILLE && better(&o, &best))
			best = o;
	}
	vec_free(&there);
	return best;
}

static int order_fullest_first(const void *a, const void *b)
{
	const struct pick *x = a, *y = b;

	if (x->order != y->order)
		return x->order > y->order ? -1 : 1;
	return x->node < y->node ? -1 : 1;
}

/* From the fullest node on, the first one from which it pays. */
static struct offer best_of(struct planner *p, uint32_t gain)
{
	VEC(struct pick) nodes = { 0 };
	struct offer o = { 0 };

	for (uint32_t i = 0; i < p->nodes.n; i++)
		if (!p->nodes.v[i].closed)
			vec_push(&nodes, (struct pick){ .order = load_of(&p->nodes.v[i]), .node = i });
	if (nodes.n)
		qsort(nodes.v, nodes.n, sizeof(*nodes.v), order_fullest_first);
	for (size_t i = 0; i < nodes.n && !o.guest; i++)
		o = best_from(p, nodes.v[i].node, gain);
	vec_free(&nodes);
	return o;
}

/* One that has moved in this plan before goes there at once, or not at all. */
static void note(const struct planner *p, struct plan *plan, const struct offer *o)
{
	uint32_t to = p->nodes.v[o->to].id, from = o->guest->record->owner.node;
	size_t i = 0;

	while (i < plan->steps.n && plan->steps.v[i].guest != o->guest->record)
		i++;
	if (i < plan->steps.n)
		vec_remove(&plan->steps, i);
	if (to != from)
		vec_push(&plan->steps, (struct plan_step){ .guest = o->guest->record, .from = from, .to = to, .later = plan->steps.n > 0 });
}

/* After those that followed, a guest may be better off where it was. */
static void drop_needless(struct planner *p, struct plan *plan)
{
	for (size_t i = plan->steps.n; i-- > 0;) {
		struct offer o = offer_for(p, planner_find(p, plan->steps.v[i].guest->name));

		if (!o.gain || p->nodes.v[o.to].id != plan->steps.v[i].from)
			continue;
		planner_suppose(p, o.guest, o.to, NOWHERE);
		vec_remove(&plan->steps, i);
	}
}

void plan_balance(struct planner *p, uint32_t gain, size_t max, struct plan *ret)
{
	size_t mark = planner_mark(p);

	for (size_t tries = 2 * max; tries > 0 && ret->steps.n < max; tries--) {
		struct offer o = best_of(p, gain);

		if (!o.guest)
			break;
		note(p, ret, &o);
		planner_suppose(p, o.guest, o.to, NOWHERE);
	}
	drop_needless(p, ret);
	planner_back(p, mark);
}
