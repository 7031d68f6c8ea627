/* SPDX-License-Identifier: Apache-2.0
 * The choice of a node: from the least loaded one on, as far as a better one can still come. */
#include "planner_priv.h"

#include "policy/storage_migration.h"
#include "policy/sites.h"
#include "policy/text.h"

#include <string.h>

/* Beyond this there is no room on any node of a class, whose capacities differ by less than 1 in 256. */
#define FULL (1004 * PER_MILLE)

struct best {
	uint32_t node;
	cost cost;
	size_t guests;
};

/* Costs, then the fewest guests, then the lowest id. */
static bool beats(const struct planner *p, uint32_t node, cost costs, const struct best *best)
{
	size_t guests = p->nodes.v[node].guests.n;

	if (best->node == NOWHERE || costs != best->cost)
		return best->node == NOWHERE || costs < best->cost;
	return guests != best->guests ? guests < best->guests : node < best->node;
}

static void consider(const struct planner *p, struct ask *a, uint32_t node, struct best *best)
{
	struct verdict v = { 0 };

	planner_judge(p, a, node, &v);
	if (!v.out && beats(p, node, v.cost, best))
		*best = (struct best){ node, v.cost, p->nodes.v[node].guests.n };
}

/*
 * Each costs at least the load that the ask makes of the resource by which they stand in order, and what rules say of the whole class;
 * no rule makes anything cheaper: so the search ends at the first one that would lose if it cost no more than that.
 */
static void search(const struct planner *p, struct ask *a, uint32_t class, enum counted by, struct best *best)
{
	const numbers *order = &p->classes.v[class].order[by];
	struct verdict all = { 0 };
	const uint32_t *node;

	planner_measure(p, a, class);
	vec_each(node, order) {
		cost load = p->nodes.v[*node].load[by] + a->more[by];

		if (load > FULL || !beats(p, *node, load + all.cost, best))
			return;
		if (node == order->v)
			planner_judge_class(p, a, *node, &all);
		if (all.out)
			return;
		if (beats(p, *node, load + all.cost, best))
			consider(p, a, *node, best);
	}
}

uint32_t planner_choose(const struct planner *p, struct ask *a)
{
	struct best best = { .node = NOWHERE };

	if (a->wish.only) {
		uint32_t only = planner_number(p, a->wish.only);

		if (only != NOWHERE)
			consider(p, a, only, &best);
		return best.node;
	}
	for (uint32_t class = 0; class < p->classes.n; class++)
		for (int by = 0; by < COUNTED_MAX; by++)
			search(p, a, class, (enum counted)by, &best);
	return best.node;
}

/* ---- in words ---- */

static void add_line(struct buf *out, uint32_t line)
{
	if (!line)
		return;
	buf_str(out, " (line ");
	buf_u64(out, line);
	buf_char(out, ')');
}

static void tell_room(const struct planner *p, const struct ask *a, uint32_t node, struct buf *out)
{
	struct room r;

	if (!planner_short(p, a, node, &r))
		return;
	buf_str(out, ", ");
	buf_u64(out, r.has > r.used ? r.has - r.used : 0);
	buf_str(out, !strcmp(r.resource, "memory") ? " MiB" : " ");
	if (strcmp(r.resource, "memory") != 0)
		buf_str(out, r.resource);
	buf_str(out, " free, ");
	buf_u64(out, r.needed);
	buf_str(out, " needed");
	if (!r.overhead)
		return;
	buf_str(out, " (");
	buf_u64(out, r.overhead);
	buf_str(out, " for QEMU)");
}

/* "memory 12 %", and what rules add: ", +50 not preferred (line 7)". */
static void tell_terms(const struct planner *p, const struct ask *a, uint32_t node, const struct verdict *v, struct buf *out)
{
	const place_terms *terms = v->terms;
	const struct place_term *t;
	const struct planner_node *n = &p->nodes.v[node];

	if (v->load.named)
		buf_str(out, SAY(v->load.named, " "));
	else
		buf_str(out, n->load[CPU] + a->more[CPU] > n->load[MEMORY] + a->more[MEMORY] ? "cpu " : "memory ");
	buf_u64(out, terms->v[0].per_mille / 10);
	buf_str(out, " %");
	for (t = terms->v + 1; t < terms->v + terms->n; t++) {
		if (t->per_mille == PLACE_LAST) {
			buf_str(out, ", last: ");
		} else {
			buf_str(out, ", +");
			buf_u64(out, t->per_mille);
			buf_char(out, ' ');
		}
		buf_str(out, t->what);
		add_line(out, t->line);
	}
}

static void tell_site(const struct model *m, const struct volume *v, uint32_t node, struct buf *out)
{
	const struct guest *g = model_volume_user(m, v->pool, v->name);
	const char *obstacle = g && carry_is_wanted(m, g) ? carry_obstacle(m, g, v, node) : NULL;
	uint32_t finder = sites_finder(m, v);

	buf_str(out, SAY(" in pool ", v->pool, finder ? SAY(" (", model_node_name(m, finder), " does)") : ""));
	if (obstacle)
		buf_str(out, SAY(", and ", obstacle));
}

/* How @node stands. Gives its verdict; @terms are cleared first. */
static struct verdict tell(const struct planner *p, struct ask *a, uint32_t node, place_terms *terms, struct buf *out)
{
	struct verdict v = { .terms = terms };

	vec_clear(terms);
	planner_judge(p, a, node, &v);
	if (v.out == planner_not_live) {
		struct live_verdict live = planner_live(p, a, node);

		buf_str(out, live_text(&live).text);
	} else if (v.out) {
		buf_str(out, v.out);
		add_line(out, v.line);
		if (!strcmp(v.out, planner_no_room))
			tell_room(p, a, node, out);
		if (!strcmp(v.out, planner_no_disk))
			tell_site(p->m, planner_out_of_reach(p, a, node), node, out);
		if (!strcmp(v.out, planner_lacks))
			buf_str(out, SAY(" ", planner_lacking(p, a, node)));
		if (v.out == planner_stray)
			buf_str(out, SAY(" ", planner_stray_at(p, a, node)->name));
	} else {
		struct live_verdict live = planner_live(p, a, node);

		tell_terms(p, a, node, &v, out);
		if (live.fault)
			buf_str(out, SAY(", overriding: ", live_text(&live).text));
	}
	return v;
}

static bool is_asked_for(const struct place_wish *wish, uint32_t id)
{
	return wish->only ? id == wish->only : id != wish->avoid;
}

/* "with db1, web2: ", where several go together. */
static void tell_company(const struct ask *a, struct buf *out)
{
	for (size_t i = 1; i < a->n; i++) {
		buf_str(out, i == 1 ? "with " : ", ");
		buf_str(out, a->who[i]->record->name);
	}
	buf_str(out, a->n > 1 ? ": " : "");
}

static void tell_all(const struct planner *p, struct ask *a, char ret_why[MODEL_TEXT_MAX])
{
	const struct planner_node *n;
	place_terms terms = { 0 };
	struct buf out = { 0 };
	bool any = false;

	tell_company(a, &out);
	vec_each(n, &p->nodes) {
		if (!is_asked_for(&a->wish, n->id))
			continue;
		if (out.len >= MODEL_TEXT_MAX)
			break;
		buf_str(&out, any ? "; " : "");
		any = true;
		buf_str(&out, n->record->name);
		buf_str(&out, ": ");
		tell(p, a, (uint32_t)(n - p->nodes.v), &terms, &out);
	}
	mem_strcpy(ret_why, MODEL_TEXT_MAX, SAY(any ? buf_cstr(&out) : "no node is there"));
	vec_free(&terms);
	buf_free(&out);
}

uint32_t planner_place(struct planner *p, const char *guest, const struct place_wish *wish, char *ret_why)
{
	struct planner_guest *g = planner_find(p, guest);
	struct ask a = planner_ask(&g, 1, wish);
	uint32_t node;

	planner_count(p, g, -1);	/* it is not in its own way */
	node = planner_choose(p, &a);
	if (ret_why)
		tell_all(p, &a, ret_why);
	planner_count(p, g, 1);
	return node == NOWHERE ? 0 : p->nodes.v[node].id;
}

static bool has_guest(const planner_guests *list, const struct planner_guest *g)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i] == g)
			return true;
	return false;
}

/* Whether @other, which a rule ties to @g, goes with it. */
typedef bool company_fn(const struct planner_guest *other, const struct planner_guest *g);

static bool is_to_run(const struct planner_guest *other)
{
	return other->record->desired != DESIRED_STOPPED && other->record->state != GUEST_HELD;
}

static bool is_beside(const struct planner_guest *other, const struct planner_guest *g)
{
	return is_to_run(other) && other->record->owner.node == g->record->owner.node;
}

static bool has_node(const struct planner_guest *other, const struct planner_guest *g)
{
	(void)g;
	return is_to_run(other) && other->at != NOWHERE;
}

/* @who has one, and gets all that go with it, and with them. */
static void add_company(const struct planner *p, planner_guests *who, company_fn *goes_with)
{
	struct planner_guest *const *other;
	const uint32_t *number;

	for (size_t i = 0; i < who->n; i++)
		vec_each(number, &who->v[i]->rules)
			vec_each(other, &p->rules.v[*number].members)
				if (goes_with(*other, who->v[0]) && !has_guest(who, *other))
					vec_push(who, *other);
}

planner_guests planner_company_of(const struct planner *p, struct planner_guest *g)
{
	planner_guests who = { 0 };

	vec_push(&who, g);
	add_company(p, &who, has_node);
	return who;
}

void planner_company(struct planner *p, const char *guest, guest_company *ret)
{
	planner_guests who = planner_company_of(p, planner_find(p, guest));

	for (size_t i = 0; i < who.n; i++)
		vec_push(ret, who.v[i]->record);
	vec_free(&who);
}

uint32_t planner_place_company(struct planner *p, const char *guest, const struct place_wish *wish, char *ret_why)
{
	planner_guests who = planner_company_of(p, planner_find(p, guest));
	size_t mark = planner_mark(p);
	struct ask a = planner_lift(p, &who, wish);
	uint32_t node = planner_choose(p, &a);

	if (ret_why)
		tell_all(p, &a, ret_why);
	planner_back(p, mark);
	vec_free(&who);
	return node == NOWHERE ? 0 : p->nodes.v[node].id;
}

struct ask planner_lift(struct planner *p, const planner_guests *who, const struct place_wish *wish)
{
	struct planner_guest **g;

	vec_each(g, who)
		planner_suppose(p, *g, NOWHERE, NOWHERE);
	return planner_ask(who->v, who->n, wish);
}

bool planner_can_go(struct planner *p, const char *guest, uint32_t node, bool joint)
{
	size_t mark = planner_mark(p);
	planner_guests who = { 0 };
	struct ask a;
	bool can;

	vec_push(&who, planner_find(p, guest));
	if (joint)
		add_company(p, &who, has_node);
	a = planner_lift(p, &who, &(struct place_wish){ .only = node });
	can = planner_choose(p, &a) != NOWHERE;
	planner_back(p, mark);
	vec_free(&who);
	return can;
}

void planner_tell(struct planner *p, const char *guest, const struct place_wish *wish, char *ret_why)
{
	size_t mark = planner_mark(p);
	planner_guests who = { 0 };
	struct ask a;

	vec_push(&who, planner_find(p, guest));
	add_company(p, &who, is_beside);
	a = planner_lift(p, &who, wish);
	tell_all(p, &a, ret_why);
	planner_back(p, mark);
	vec_free(&who);
}

void planner_explain(struct planner *p, const char *guest, const struct place_wish *wish, place_candidates *ret)
{
	struct planner_guest *g = planner_find(p, guest);
	struct ask a = planner_ask(&g, 1, wish);
	size_t mark = planner_mark(p);
	struct buf why = { 0 };

	planner_suppose(p, g, NOWHERE, NOWHERE);
	for (uint32_t i = 0; i < p->nodes.n; i++) {
		struct place_candidate c = { .node = p->nodes.v[i].id };
		struct verdict v;

		if (!is_asked_for(wish, c.node))
			continue;
		buf_clear(&why);
		v = tell(p, &a, i, &c.terms, &why);
		c.out = v.out != NULL;
		c.line = c.out ? v.line : 0;
		c.per_mille = c.out ? 0 : planner_per_mille(v.cost);
		STRCPY(c.why, SAY(buf_cstr(&why)));
		vec_push(ret, c);
	}
	planner_back(p, mark);
	buf_free(&why);
}

void place_candidates_free(place_candidates *c)
{
	struct place_candidate *one;

	vec_each(one, c)
		vec_free(&one->terms);
	vec_free(c);
}

void planner_promise(struct planner *p, const char *guest, uint32_t node)
{
	struct planner_guest *g = planner_find(p, guest);
	uint32_t to = planner_number(p, node);

	if (g->at == NOWHERE)
		planner_suppose(p, g, to, NOWHERE);
	else
		planner_suppose(p, g, g->at, to);
}
