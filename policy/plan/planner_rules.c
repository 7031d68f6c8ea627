/* SPDX-License-Identifier: Apache-2.0
 * What rules say about whom: which node is in which set, which rules concern a guest, and where the members of those are that
 * keep guests together or apart. */
#include "planner_priv.h"

#include "policy/text.h"

#include <stdlib.h>
#include <string.h>

#define PLACES_SPLIT 64
#define SETS_SPLIT   256

/* Those that are asked when a guest is placed. */
static const bool about_places[RULE_KIND_MAX] = {
	[RULE_APART] = true, [RULE_TOGETHER] = true, [RULE_PREFER] = true, [RULE_FORBID] = true,
	[RULE_STICK] = true, [RULE_PRIORITY] = true,
};

static bool counts_members(const struct rule *r)
{
	return r->kind == RULE_APART || r->kind == RULE_TOGETHER;
}

static bool is_one_node(const struct planner_rule *r)
{
	return r->rule->kind == RULE_TOGETHER && !r->rule->weight && !r->topology;
}

/* ---- topologies ---- */

static uint32_t topology_of(struct planner *p, const struct rule *r)
{
	const char *fact = counts_members(r) && strcmp(r->topology, "node") != 0 ? r->topology : "";
	struct topology *t;

	vec_each(t, &p->topologies)
		if (!strcmp(t->fact, fact))
			return (uint32_t)(t - p->topologies.v);
	t = vec_add(&p->topologies);
	STRCPY(t->fact, fact);
	t->places = map_new(NULL);
	return (uint32_t)(t - p->topologies.v);
}

/* The value, so that 1 and "1" differ. */
static void place_name(const struct fact *f, char ret[static FACT_TEXT_MAX + 1])
{
	ret[0] = (char)('a' + f->type);
	if (f->type == FACT_TEXT || f->type == FACT_LIST)
		strcpy(ret + 1, f->text);
	else
		strcpy(ret + 1, NUM(f->number));
}

/* Nobody knows what a node without the fact shares with others: it is a place of its own, beyond the numbers of all others. */
static uint32_t find_place(struct topology *t, const struct planner_node *n, uint32_t node)
{
	const struct fact *f = t->fact[0] ? fact_find(&n->record->facts, t->fact) : NULL;
	char name[FACT_TEXT_MAX + 1];
	uintptr_t place;

	if (!f)
		return t->fact[0] ? NOWHERE - 1 - node : node;
	place_name(f, name);
	place = (uintptr_t)map_get(t->places, name);
	if (!place) {
		place = map_count(t->places) + 1;
		map_put(t->places, name, (void *)place);
	}
	return (uint32_t)place - 1;
}

uint32_t planner_place_of(const struct planner *p, const struct planner_rule *r, uint32_t node)
{
	return node == NOWHERE ? NOWHERE : r->topology ? p->topologies.v[r->topology].of.v[node] : node;
}

/* ---- nodes ---- */

static size_t words(const struct planner *p)
{
	return (p->nodes.n + 63) / 64;
}

bool planner_in(const struct planner *p, const struct planner_rule *r, uint32_t node)
{
	return p->in_set[r->nodes * words(p) + node / 64] >> node % 64 & 1;
}

static void mark_sets(struct planner *p, uint32_t node, bool in)
{
	const uint32_t *set;
	uint64_t bit = UINT64_C(1) << node % 64;

	vec_each(set, &p->nodes.v[node].sets) {
		uint64_t *word = &p->in_set[*set * words(p) + node / 64];

		*word = in ? *word | bit : *word & ~bit;
	}
}

void planner_rules_of_node(struct planner *p, uint32_t node)
{
	struct planner_node *n = &p->nodes.v[node];
	struct topology *t;

	mark_sets(p, node, false);
	sets_of(p->node_sets, &(struct subject){ n->record->name, &n->record->facts }, &n->sets);
	mark_sets(p, node, true);
	vec_each(t, &p->topologies)
		t->of.v[node] = find_place(t, n, node);
}

void planner_marks(const struct planner *p, uint32_t node, numbers *ret)
{
	const struct topology *t;
	const uint32_t *set;

	vec_each(set, &p->nodes.v[node].sets)
		if (p->splits[*set])
			vec_push(ret, *set);
	vec_each(t, &p->topologies)
		if (t->splits)
			vec_push(ret, t->of.v[node]);
}

/* ---- guests ---- */

/* By name, so that an index that has followed a model decides as a new one does. */
static void add_member(planner_guests *members, struct planner_guest *g)
{
	size_t i = members->n;

	vec_push(members, g);
	for (; i > 0 && strcmp(members->v[i - 1]->record->name, g->record->name) > 0; i--)
		members->v[i] = members->v[i - 1];
	members->v[i] = g;
}

void planner_rules_of_guest(struct planner *p, struct planner_guest *g)
{
	const uint32_t *set, *rule;

	sets_of(p->guest_sets, &(struct subject){ g->record->name, &g->record->facts }, &p->found);
	vec_clear(&g->rules);
	if (g->record->is_probe)
		return;
	if (g->record->manager == MANAGER_PACEMAKER)
		return;	/* its constraints place it, and no rule here may refuse that */
	vec_each(set, &p->found)
		vec_each(rule, &p->rules_of.v[*set]) {
			numbers_add(&g->rules, *rule);
			if (is_one_node(&p->rules.v[*rule]))
				add_member(&p->rules.v[*rule].members, g);
		}
}

void planner_rules_leave(struct planner *p, struct planner_guest *g)
{
	const uint32_t *rule;

	vec_each(rule, &g->rules)
		if (is_one_node(&p->rules.v[*rule]))
			vec_drop(&p->rules.v[*rule].members, g);
	vec_clear(&g->rules);
}

static size_t tally_at(const struct planner_rule *r, uint32_t place)
{
	size_t low = 0, high = r->tallies.n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (r->tallies.v[middle].place < place)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

uint32_t planner_tally(const struct planner_rule *r, uint32_t place)
{
	size_t i = tally_at(r, place);

	return i < r->tallies.n && r->tallies.v[i].place == place ? r->tallies.v[i].n : 0;
}

static void count_at(struct planner_rule *r, uint32_t place, int by)
{
	size_t i;

	if (place == NOWHERE)
		return;
	r->placed += (uint32_t)by;
	i = tally_at(r, place);
	if (i == r->tallies.n || r->tallies.v[i].place != place) {
		vec_add(&r->tallies);
		memmove(&r->tallies.v[i + 1], &r->tallies.v[i], (r->tallies.n - 1 - i) * sizeof(*r->tallies.v));
		r->tallies.v[i] = (struct tally){ place, 0 };
	}
	r->tallies.v[i].n += (uint32_t)by;
	if (!r->tallies.v[i].n)
		vec_remove(&r->tallies, i);
}

/*
 * One that migrates is at both ends for those that must keep apart from it; for those that belong to it, where it goes.
 */
void planner_count(struct planner *p, const struct planner_guest *g, int by)
{
	const uint32_t *number;

	vec_each(number, &g->rules) {
		struct planner_rule *r = &p->rules.v[*number];
		uint32_t at = planner_place_of(p, r, g->at), to = planner_place_of(p, r, g->to);

		if (!counts_members(r->rule))
			continue;
		if (to != at)
			count_at(r, to, by);
		if (to == NOWHERE || to == at || r->rule->kind == RULE_APART)
			count_at(r, at, by);
	}
}

/* As it is, not as it was promised. */
static uint32_t whereabouts(const struct guest *g)
{
	return guest_coming_to(g) ? guest_coming_to(g) : g->owner.node;
}

bool planner_left(const struct planner *p, const struct planner_guest *g)
{
	uint32_t here = whereabouts(g->record);
	struct planner_guest *const *other;
	const uint32_t *number;

	vec_each(number, &g->rules)
		vec_each(other, &p->rules.v[*number].members)
			if (whereabouts((*other)->record) && whereabouts((*other)->record) != here)
				return true;
	return false;
}

bool planner_is_left(struct planner *p, const char *guest)
{
	return planner_left(p, planner_find(p, guest));
}

/* ---- reading the rules ---- */

static void number_sets(struct planner *p)
{
	size_t n = p->rules.n;
	const struct set **guests = mem_resize(NULL, n, sizeof(*guests)), **nodes = mem_resize(NULL, n, sizeof(*nodes));
	uint32_t *numbers_of = mem_resize(NULL, 2 * n, sizeof(*numbers_of));

	for (size_t i = 0; i < n; i++) {
		guests[i] = about_places[p->rules.v[i].rule->kind] ? p->rules.v[i].rule->guests : NULL;
		nodes[i] = p->rules.v[i].rule->nodes;
	}
	p->guest_sets = sets_new(guests, n, numbers_of);
	p->node_sets = sets_new(nodes, n, numbers_of + n);
	for (size_t i = 0; i < n; i++) {
		p->rules.v[i].guests = numbers_of[i];
		p->rules.v[i].nodes = numbers_of[n + i];
	}
	free(guests);
	free(nodes);
	free(numbers_of);
}

static void file_rules(struct planner *p)
{
	struct planner_rule *r;

	for (size_t i = 0; i < sets_count(p->guest_sets); i++)
		vec_add(&p->rules_of);
	vec_each(r, &p->rules)
		if (about_places[r->rule->kind])
			vec_push(&p->rules_of.v[r->guests], (uint32_t)(r - p->rules.v));
	for (uint32_t i = 0; i < p->rules.n; i++)
		if (p->rules.v[i].rule->kind == RULE_EVACUATE)
			vec_push(&p->evacuations, i);
}

/*
 * What is said of whole classes need not be asked of each node. But to make classes costs too: so sets of few nodes, and places of which
 * there are many, do not make any. That decides how long a search takes, and nothing else.
 */
static void split_classes(struct planner *p)
{
	size_t *members = mem_alloc0((sets_count(p->node_sets) + 1) * sizeof(*members));
	const struct planner_node *n;
	struct planner_rule *r;
	struct topology *t;
	const uint32_t *set;

	vec_each(n, &p->nodes)
		vec_each(set, &n->sets)
			members[*set]++;
	vec_each(t, &p->topologies)
		t->splits = t->fact[0] && map_count(t->places) <= PLACES_SPLIT;
	vec_each(r, &p->rules) {
		if (r->rule->kind != RULE_PREFER && r->rule->kind != RULE_FORBID)
			r->whole = p->topologies.v[r->topology].splits;
		else
			r->whole = p->splits[r->nodes] = members[r->nodes] >= p->nodes.n / SETS_SPLIT;
	}
	free(members);
}

void planner_rules_read(struct planner *p)
{
	struct topology *t;

	topology_of(p, &(struct rule){ 0 });
	for (size_t i = 0; p->source && i < p->source->v.n; i++) {
		const struct rule *r = &p->source->v.v[i];

		vec_push(&p->rules, (struct planner_rule){ .rule = r, .topology = topology_of(p, r) });
	}
	number_sets(p);
	file_rules(p);
	p->splits = mem_alloc0(sets_count(p->node_sets) + 1);
	p->in_set = mem_alloc0(sets_count(p->node_sets) * words(p) * sizeof(*p->in_set));
	vec_each(t, &p->topologies)
		for (size_t i = 0; i < p->nodes.n; i++)
			vec_push(&t->of, 0);
	for (uint32_t i = 0; i < p->nodes.n; i++)
		planner_rules_of_node(p, i);
	split_classes(p);
}

void planner_rules_free(struct planner *p)
{
	struct planner_rule *r;
	struct topology *t;
	numbers *n;

	vec_each(r, &p->rules) {
		vec_free(&r->tallies);
		vec_free(&r->members);
	}
	vec_each(t, &p->topologies) {
		map_free(t->places);
		vec_free(&t->of);
	}
	vec_each(n, &p->rules_of)
		vec_free(n);
	vec_free(&p->rules);
	vec_free(&p->topologies);
	vec_free(&p->rules_of);
	vec_free(&p->evacuations);
	sets_free(p->guest_sets);
	sets_free(p->node_sets);
	mem_freep(&p->in_set);
	mem_freep(&p->splits);
}
