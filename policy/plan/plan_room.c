/* SPDX-License-Identifier: Apache-2.0
 * Room where there is none at first sight: other nodes for those that are on their way anyway, then migrations of others. Bounded by
 * steps, never by time, so that all machines give up at the same point. */
#include "plan_priv.h"

#include <string.h>

#define REARRANGED_MAX 24	/* units: beyond that the search would end without a result */
#define MOVES_MAX      4
#define FAILURES       3
#define FAILED_US      (600 * US_PER_S)

/* False when too many have been taken. One that looks at all nodes costs accordingly. */
static bool step(struct work *w)
{
	unsigned costs = 1 + (unsigned)w->p->nodes.n / 64;

	if (w->steps < costs)
		return false;
	w->steps -= costs;
	return true;
}

static bool picked_before(const struct pick *a, const struct pick *b)
{
	if (a->order != b->order || !a->guest)
		return a->order < b->order;
	return strcmp(a->guest->record->name, b->guest->record->name) < 0;
}

void shortlist_add(struct shortlist *l, struct pick new)
{
	size_t i = l->n;

	while (i > 0 && picked_before(&new, &l->v[i - 1]))
		i--;
	if (i == PICKS_MAX)
		return;
	l->n += l->n < PICKS_MAX;
	memmove(&l->v[i + 1], &l->v[i], (l->n - 1 - i) * sizeof(*l->v));
	l->v[i] = new;
}

/* The cheapest nodes. Without regard to room: where least of it is missing. */
static struct shortlist cheapest(const struct work *w, struct ask *a)
{
	struct shortlist l = { .n = 0 };

	for (uint32_t i = 0; i < w->p->nodes.n; i++) {
		struct verdict v = { 0 };

		if (a->wish.only && w->p->nodes.v[i].id != a->wish.only)
			continue;
		planner_judge(w->p, a, i, &v);
		if (!v.out)
			shortlist_add(&l, (struct pick){ .order = v.cost, .node = i });
	}
	return l;
}

/* ---- those that are on their way ---- */

static uint32_t origin(const struct work *w, const struct planner_guest *g)
{
	return w->lost ? NOWHERE : planner_number(w->p, g->record->owner.node);
}

/* All from @i on: each on its cheapest node where the rest still finds one. */
static bool assign(struct work *w, size_t i)
{
	size_t mark = planner_mark(w->p), lifted;
	struct shortlist l;
	struct ask a;

	if (i == w->served.n)
		return true;
	if (!step(w))
		return false;
	plan_seat(w, w->served.v[i], NOWHERE);
	lifted = planner_mark(w->p);
	a = plan_ask(w, w->served.v[i]);
	l = cheapest(w, &a);
	for (size_t k = 0; k < l.n; k++) {
		plan_seat(w, w->served.v[i], l.v[k].node);
		if (assign(w, i + 1))
			return true;
		planner_back(w->p, lifted);
	}
	planner_back(w->p, mark);
	return false;
}

static bool anybody_moved(const struct plan *plan)
{
	for (size_t i = 0; i < plan->steps.n; i++)
		if (plan->steps.v[i].extra)
			return true;
	return false;
}

static void write_anew(struct work *w)
{
	const struct unit *u;

	vec_clear(&w->plan->steps);
	vec_each(u, &w->served)
		plan_put(w, *u, w->row.v[u->first]->at);
}

bool plan_rearrange(struct work *w, struct unit u)
{
	size_t mark = planner_mark(w->p);
	const struct unit *other;
	bool found;

	if (w->served.n == 0 || w->served.n >= REARRANGED_MAX || anybody_moved(w->plan) ||
	    w->row.v[u.first]->record->is_probe)
		return false;
	vec_each(other, &w->served)
		for (size_t i = other->first; i < other->first + other->n; i++)
			planner_suppose(w->p, w->row.v[i], origin(w, w->row.v[i]), NOWHERE);
	vec_push(&w->served, u);
	found = assign(w, 0);
	if (found)
		write_anew(w);
	else
		planner_back(w->p, mark);
	w->served.n--;
	return found;
}

/* ---- others ---- */

bool plan_movable(const struct planner *p, const struct planner_guest *g)
{
	const struct guest *r = g->record;
	const struct node *n = g->at == NOWHERE ? NULL : p->nodes.v[g->at].record;

	return r->state == GUEST_RUNNING && r->desired == DESIRED_RUNNING && !r->operation && !r->wants_move && g->to == NOWHERE &&
	       r->manager == MANAGER_DOMUS && n && node_online(n) && owner_is(&r->owner, n->id, &n->incarnation);
}

static bool is_tied(const struct planner *p, const struct planner_guest *g)
{
	struct planner_guest *const *other;
	const uint32_t *number;

	vec_each(number, &g->rules)
		vec_each(other, &p->rules.v[*number].members)
			if (*other != g && (*other)->at != NOWHERE)
				return true;
	return false;
}

int64_t plan_tried_again_us(const struct guest *g)
{
	return g->move_retry_us + g->move_failures / FAILURES * FAILED_US;
}

static bool has_rested(const struct planner *p, const struct planner_guest *g)
{
	return !g->record->last_move.index || p->now >= g->record->last_move.time_us + PLAN_REST_US;
}

/* One that could not be moved is tried again for who waits for its room, and for nobody else. */
static bool has_failed(const struct planner *p, const struct planner_guest *g, bool urgent)
{
	return g->record->move_failures && !(urgent && p->now >= plan_tried_again_us(g->record));
}

bool plan_willing(const struct planner *p, const struct planner_guest *g, bool urgent)
{
	return plan_movable(p, g) && !g->record->is_probe && !has_failed(p, g, urgent) && !is_tied(p, g) && (urgent || has_rested(p, g));
}

/* Who may leave @node: the smallest that is enough by itself, then larger ones, then the largest of the others. */
static struct shortlist leavers(const struct work *w, uint32_t node, const struct room *r)
{
	uint64_t missing = r->used + r->needed - r->has;
	struct shortlist l = { .n = 0 };
	struct planner_guest *const *g;

	vec_each(g, &w->p->nodes.v[node].guests) {
		uint64_t amount = room_needed((*g)->record, r->resource);

		if (!strcmp(r->resource, "memory") && w->p->m->level >= 5)
			amount += (*g)->overhead;
		if (amount && plan_willing(w->p, *g, w->urgent))
			shortlist_add(&l, (struct pick){ .order = amount >= missing ? amount : UINT64_MAX - amount, .guest = *g });
	}
	return l;
}

static bool clear_one(struct work *w, struct ask *a, unsigned moves);

/* @g goes elsewhere; @moves others at most move before it. */
static bool send_away(struct work *w, struct planner_guest *g, unsigned moves)
{
	struct ask a = planner_ask(&g, 1, &(struct place_wish){ 0 });
	uint32_t node;

	planner_suppose(w->p, g, NOWHERE, NOWHERE);
	node = planner_choose(w->p, &a);
	if (node == NOWHERE && moves && clear_one(w, &a, moves))
		node = planner_choose(w->p, &a);
	if (node != NOWHERE)
		plan_move(w, g, node, true);
	return node != NOWHERE;
}

/*
 * At most @moves guests leave @node, and those who make room for them theirs, so that there is room for @a. Nobody comes to @node
 * meanwhile: so each step finds its room when those before it are done.
 */
static bool clear(struct work *w, const struct ask *a, uint32_t node, unsigned moves)
{
	size_t mark = planner_mark(w->p), before = w->plan->steps.n;
	struct shortlist l;
	struct room r;

	if (!planner_short(w->p, a, node, &r))
		return true;
	if (!moves || !step(w))
		return false;
	l = leavers(w, node, &r);
	for (size_t i = 0; i < l.n; i++) {
		if (send_away(w, l.v[i].guest, moves - 1) &&
		    clear(w, a, node, moves - (unsigned)(w->plan->steps.n - before)))
			return true;
		planner_back(w->p, mark);
		w->plan->steps.n = before;
	}
	return false;
}

/* Those who left may have gone to where @a must not meet them. */
static bool fits_now(const struct work *w, struct ask *a, uint32_t node)
{
	struct verdict v = { 0 };

	planner_judge(w->p, a, node, &v);
	return !v.out;
}

/* Makes room for @a on one node. */
static bool clear_one(struct work *w, struct ask *a, unsigned moves)
{
	size_t mark = planner_mark(w->p), before = w->plan->steps.n;
	struct shortlist l;

	if (!step(w))
		return false;
	a->cramped = true;
	l = cheapest(w, a);
	a->cramped = false;
	for (size_t i = 0; i < l.n; i++) {
		const char *open = planner_close(w->p, l.v[i].node, "makes room");
		bool cleared = clear(w, a, l.v[i].node, moves);

		planner_open(w->p, l.v[i].node, open);
		if (cleared && fits_now(w, a, l.v[i].node))
			return true;
		planner_back(w->p, mark);
		w->plan->steps.n = before;
	}
	return false;
}

/* Where it is now nobody else may go meanwhile: it leaves only when they have made room. */
static bool clear_but_here(struct work *w, struct ask *a, uint32_t here, unsigned moves)
{
	const char *open;
	bool cleared;

	if (here == NOWHERE)
		return clear_one(w, a, moves);
	open = planner_close(w->p, here, "is there already");
	cleared = clear_one(w, a, moves);
	planner_open(w->p, here, open);
	return cleared;
}

/*
 * All that was found while @u was lifted, once more with it where it is: others must be able to meet it there, or not to. Leaves them
 * moved. @first: the first step that makes room for it.
 */
static bool works_out(struct work *w, size_t first)
{
	for (size_t i = first; i < w->plan->steps.n; i++) {
		const struct plan_step *s = &w->plan->steps.v[i];
		struct planner_guest *g = planner_find(w->p, s->guest->name);
		struct ask a = planner_ask(&g, 1, &(struct place_wish){ .only = s->to });

		planner_suppose(w->p, g, NOWHERE, NOWHERE);
		if (planner_choose(w->p, &a) == NOWHERE)
			return false;
		planner_suppose(w->p, g, planner_number(w->p, s->to), NOWHERE);
	}
	return true;
}

/* Clears a node for @a with as few migrations as it can be done with; NOWHERE: with none that are allowed. */
static uint32_t clear_any(struct work *w, struct ask *a, uint32_t here)
{
	uint32_t node = NOWHERE;

	for (unsigned moves = 1; node == NOWHERE && moves <= MOVES_MAX; moves++)
		if (clear_but_here(w, a, here, moves))
			node = planner_choose(w->p, a);
	return node;
}

bool plan_make_room(struct work *w, struct unit u)
{
	size_t mark = planner_mark(w->p), before = w->plan->steps.n;
	uint32_t here = w->row.v[u.first]->at, node;
	struct ask a = plan_ask(w, u);

	if (w->row.v[u.first]->record->is_probe)
		return false;
	w->urgent = here == NOWHERE;
	plan_seat(w, u, NOWHERE);
	node = clear_any(w, &a, here);
	if (node == NOWHERE && plan_is_free_again(w, u)) {
		a.wish.only = 0;
		node = clear_any(w, &a, here);
	}
	planner_back(w->p, mark);
	if (node != NOWHERE && works_out(w, before)) {
		plan_put(w, u, node);
		return true;
	}
	planner_back(w->p, mark);
	w->plan->steps.n = before;
	return false;
}
