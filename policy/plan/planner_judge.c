/* SPDX-License-Identifier: Apache-2.0
 * What a node costs a guest, and what rules it out: the same for a decision and for its explanation. */
#include "planner_priv.h"
#include "policy/storage_migration.h"

#include "policy/misses.h"
#include "policy/sites.h"

#include <string.h>

const char *const planner_counted[COUNTED_MAX] = { [MEMORY] = "memory", [CPU] = "cpu" };

const char planner_no_room[] = "no room";
const char planner_no_disk[] = "does not reach the guest's disk";

struct ask planner_ask(struct planner_guest *const *who, size_t n, const struct place_wish *wish)
{
	struct ask a = { .who = who, .n = n, .wish = *wish, .class = NOWHERE };

	for (size_t i = 0; i < n; i++) {
		const struct guest *g = who[i]->record;

		a.needs[MEMORY] += g->memory_mib;
		a.needs[CPU] += g->vcpus;
		a.overhead += who[i]->overhead;
		a.named = a.named || g->needs.n;
	}
	return a;
}

void planner_measure(const struct planner *p, struct ask *a, uint32_t class)
{
	if (a->class == class)
		return;
	a->class = class;
	for (int r = 0; r < COUNTED_MAX; r++)
		a->more[r] = planner_share(a->needs[r], p->classes.v[class].has[r]);
}

/* ---- room ---- */

static uint64_t needed(const struct ask *a, uint32_t resource)
{
	const struct demand *d;
	uint64_t sum = 0;

	for (size_t i = 0; i < a->n; i++)
		vec_each(d, &a->who[i]->demands)
			sum += d->resource == resource ? d->amount : 0;
	return sum;
}

/* Of need number @k of @g, one of the guests in question. */
static struct room room_named(const struct planner_node *n, const struct ask *a, const struct planner_guest *g, size_t k)
{
	const struct demand *d = &g->demands.v[k];
	const struct stock *s = planner_stock(n, d->resource);

	return (struct room){ g->record->needs.v[k].name, s ? s->has : 0, s ? s->used : 0, a->n > 1 ? needed(a, d->resource) : d->amount, 0 };
}

static bool fits(const struct room *r)
{
	return r->used + r->needed <= r->has;
}

static bool counts_overhead(const struct planner *p, const struct ask *a, uint32_t node)
{
	for (size_t i = 0; i < a->n; i++)
		if (room_counts_overhead(p->m, a->who[i]->record, node))
			return true;
	return false;
}

static struct room room_counted(const struct planner *p, const struct planner_node *n, const struct ask *a, enum counted r)
{
	bool more = r == MEMORY && counts_overhead(p, a, n->id);

	uint64_t overhead = more ? a->overhead : 0;

	return (struct room){ planner_counted[r], n->has[r], n->used[r] + (more ? n->overhead : 0), a->needs[r] + overhead, overhead };
}

bool planner_short(const struct planner *p, const struct ask *a, uint32_t node, struct room *ret)
{
	const struct planner_node *n = &p->nodes.v[node];

	for (int r = 0; r < COUNTED_MAX; r++) {
		*ret = room_counted(p, n, a, (enum counted)r);
		if (!fits(ret))
			return true;
	}
	for (size_t i = 0; a->named && i < a->n; i++)
		for (size_t k = 0; k < a->who[i]->demands.n; k++) {
			*ret = room_named(n, a, a->who[i], k);
			if (!fits(ret))
				return true;
		}
	return false;
}

static cost larger(cost a, cost b)
{
	return a > b ? a : b;
}

static struct load load_for(const struct planner *p, struct ask *a, uint32_t node)
{
	const struct planner_node *n = &p->nodes.v[node];
	struct load l = { .without = larger(n->load[MEMORY], n->load[CPU]) };

	planner_measure(p, a, n->class);
	l.with = larger(n->load[MEMORY] + a->more[MEMORY], n->load[CPU] + a->more[CPU]);
	for (size_t i = 0; a->named && i < a->n; i++)
		for (size_t k = 0; k < a->who[i]->demands.n; k++) {
			struct room r = room_named(n, a, a->who[i], k);
			cost with = planner_share(r.used + r.needed, r.has);

			if (with > l.without)
				l.without = larger(l.without, planner_share(r.used, r.has));
			l.named = with > l.with ? r.resource : l.named;
			l.with = larger(l.with, with);
		}
	return l;
}

/* ---- rules ---- */

static void add(struct verdict *v, const struct planner_rule *r, const char *what, uint64_t weight)
{
	v->cost += weight * PER_MILLE;
	if (v->terms)
		vec_push(v->terms, (struct place_term){ what, r->rule->line, (uint32_t)weight });
}

static void add_load(struct verdict *v, cost load)
{
	v->cost += load;
	if (v->terms)
		vec_push(v->terms, (struct place_term){ "load", 0, planner_per_mille(load) });
}

static void rule_out(struct verdict *v, const struct planner_rule *r, const char *why)
{
	v->out = why;
	v->line = r->rule->line;
}

static void judge_forbid(const struct planner *p, const struct planner_rule *r, uint32_t node, struct verdict *v)
{
	if (planner_in(p, r, node))
		rule_out(v, r, "forbidden");
}

static void judge_prefer(const struct planner *p, const struct planner_rule *r, uint32_t node, struct verdict *v)
{
	if (!planner_in(p, r, node))
		add(v, r, "not preferred", r->rule->weight);
}

static void judge_apart(const struct planner *p, const struct planner_rule *r, uint32_t node, struct verdict *v)
{
	uint32_t others = planner_tally(r, planner_place_of(p, r, node));

	if (others && !r->rule->weight)
		rule_out(v, r, "one that it must be apart from is there");
	else if (others)
		add(v, r, "not apart", (uint64_t)others * r->rule->weight);
}

static void judge_together(const struct planner *p, const struct planner_rule *r, uint32_t node, struct verdict *v)
{
	if (!r->placed || planner_tally(r, planner_place_of(p, r, node)))
		return;
	if (!r->rule->weight)
		rule_out(v, r, "those that it must be together with are elsewhere");
	else
		add(v, r, "not together", r->rule->weight);
}

typedef void judge_fn(const struct planner *, const struct planner_rule *, uint32_t, struct verdict *);

static void judge_rules(const struct planner *p, const struct planner_guest *g, uint32_t node, bool whole, struct verdict *v)
{
	static judge_fn *const judges[RULE_KIND_MAX] = {
		[RULE_FORBID] = judge_forbid, [RULE_PREFER] = judge_prefer,
		[RULE_APART] = judge_apart, [RULE_TOGETHER] = judge_together,
	};
	const uint32_t *number;

	vec_each(number, &g->rules) {
		const struct planner_rule *r = &p->rules.v[*number];

		if (judges[r->rule->kind] && (!whole || r->whole))
			judges[r->rule->kind](p, r, node, v);
		if (v->out)
			return;
	}
}

/* Two here and two there break the rule too, though no guest is alone. */
static void judge_scattered(const struct planner *p, const struct planner_guest *g, uint32_t node, struct verdict *v)
{
	const uint32_t *number;
	const struct tally *t;

	vec_each(number, &g->rules) {
		const struct planner_rule *r = &p->rules.v[*number];

		if (r->rule->kind != RULE_TOGETHER || r->rule->weight)
			continue;
		vec_each(t, &r->tallies)
			if (t->n > planner_tally(r, planner_place_of(p, r, node)))
				rule_out(v, r, "guests that it must be together with are elsewhere");
	}
}

/* A process moves; what only starts has nothing to do with failed migrations. */
static void judge_misses(const struct planner *p, const struct ask *a, uint32_t node, struct verdict *v)
{
	for (size_t i = 0; !v->out && i < a->n; i++) {
		const struct guest *g = a->who[i]->record;

		if (!g->misses.n || !g->owner.node || g->state == GUEST_LOST || miss_until(g, p->nodes.v[node].id) <= p->now)
			continue;
		v->cost += PLACE_LAST * PER_MILLE;
		v->missed = true;
		if (v->terms)
			vec_push(v->terms, (struct place_term){ "a migration there failed", 0, PLACE_LAST });
	}
}

static void judge_past(const struct planner *p, const struct ask *a, uint32_t node, struct verdict *v)
{
	for (size_t i = 0; !v->out && !a->wish.anew && i < a->n; i++)
		v->out = planner_failed_there(p->source, a->who[i]->record, p->nodes.v[node].id, p->now, &v->line);
}

static bool has_rule(const struct planner_guest *g, uint32_t number)
{
	const uint32_t *other;

	vec_each(other, &g->rules)
		if (*other == number)
			return true;
	return false;
}

/* Rules that contradict: who must go together must be apart too. Then they do not. */
static void judge_company(const struct planner *p, const struct ask *a, struct verdict *v)
{
	const uint32_t *number;

	for (size_t i = 0; !v->out && i + 1 < a->n; i++)
		vec_each(number, &a->who[i]->rules) {
			const struct planner_rule *r = &p->rules.v[*number];

			for (size_t k = i + 1; r->rule->kind == RULE_APART && !r->rule->weight && k < a->n; k++)
				if (has_rule(a->who[k], *number))
					rule_out(v, r, "they must be apart too");
		}
}

const struct volume *planner_out_of_reach(const struct planner *p, const struct ask *a, uint32_t node)
{
	const struct volume *v = NULL;

	for (size_t i = 0; p->scattered && !v && i < a->n; i++)
		v = carry_left_behind(p->m, a->who[i]->record, p->nodes.v[node].id);
	return v;
}

static void judge_live(const struct planner *p, const struct ask *a, uint32_t node, struct verdict *v)
{
	if (v->out || !planner_live(p, a, node).fault)
		return;
	if (!a->wish.force) {
		v->out = planner_not_live;
		return;
	}
	v->cost += PLACE_LAST * PER_MILLE;
	if (v->terms)
		vec_push(v->terms, (struct place_term){ "only by --force", 0, PLACE_LAST });
}

void planner_judge(const struct planner *p, struct ask *a, uint32_t node, struct verdict *v)
{
	const struct planner_node *n = &p->nodes.v[node];
	struct room room;

	*v = (struct verdict){ .terms = v->terms };
	if (n->id == a->wish.avoid)
		v->out = "it is there already";
	else if (n->closed)
		*v = (struct verdict){ .out = n->closed, .line = n->closed_line, .terms = v->terms };
	else if (planner_stray_at(p, a, node))
		v->out = planner_stray;
	else if (planner_out_of_reach(p, a, node))
		v->out = planner_no_disk;
	else if (planner_lacking(p, a, node))
		v->out = planner_lacks;
	else if (!a->cramped && planner_short(p, a, node, &room))
		v->out = planner_no_room;
	if (v->out)
		return;
	v->load = load_for(p, a, node);
	add_load(v, v->load.with);
	judge_live(p, a, node, v);
	for (size_t i = 0; !v->out && i < a->n; i++)
		judge_rules(p, a->who[i], node, false, v);
	for (size_t i = 0; a->gathers && !v->out && i < a->n; i++)
		judge_scattered(p, a->who[i], node, v);
	judge_company(p, a, v);
	judge_past(p, a, node, v);
	judge_misses(p, a, node, v);
}

void planner_judge_class(const struct planner *p, const struct ask *a, uint32_t node, struct verdict *v)
{
	for (size_t i = 0; !v->out && i < a->n; i++)
		judge_rules(p, a->who[i], node, true, v);
}

const char *planner_astray(struct planner *p, struct planner_guest *g, uint32_t *ret_line)
{
	struct ask a = planner_ask(&g, 1, &(struct place_wish){ .anew = true });
	struct verdict v = { 0 };

	if (g->at == NOWHERE || !g->rules.n || p->nodes.v[g->at].closed)
		return NULL;
	a.cramped = a.gathers = true;
	planner_count(p, g, -1);	/* it is not in its own way */
	planner_judge(p, &a, g->at, &v);
	planner_count(p, g, 1);
	*ret_line = v.line;
	return v.out;
}

const char *planner_fault(struct planner *p, const char *guest, uint32_t *ret_line)
{
	struct planner_guest *g = planner_find(p, guest);

	return g ? planner_astray(p, g, ret_line) : NULL;
}
