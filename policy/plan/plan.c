/* SPDX-License-Identifier: Apache-2.0
 * Plans for guests that need a node: those that run nowhere, and those whose node is to be empty. */
#include "plan_priv.h"

#include "policy/shutdown.h"

#include <stdlib.h>
#include <string.h>

/* To find room where there is none at first sight, for all guests of a plan: some milliseconds. */
#define STEPS_MAX 4000

void plan_free(struct plan *plan)
{
	vec_free(&plan->steps);
	vec_free(&plan->left);
}

/* ---- one unit ---- */

struct ask plan_ask(const struct work *w, struct unit u)
{
	struct planner_guest *const *who = w->row.v + u.first;

	return planner_ask(who, u.n,
			   &(struct place_wish){ .only = w->only ? w->only : who[0]->record->wanted_node, .anew = w->anew });
}

void plan_seat(struct work *w, struct unit u, uint32_t node)
{
	for (size_t i = u.first; i < u.first + u.n; i++)
		planner_suppose(w->p, w->row.v[i], node, NOWHERE);
}

void plan_move(struct work *w, struct planner_guest *g, uint32_t node, bool extra)
{
	uint32_t from = w->lost && !extra ? 0 : g->record->owner.node;

	planner_suppose(w->p, g, node, NOWHERE);
	vec_push(&w->plan->steps, (struct plan_step){ .guest = g->record, .from = from, .to = w->p->nodes.v[node].id, .extra = extra,
						      .later = w->awaits });
}

void plan_put(struct work *w, struct unit u, uint32_t node)
{
	for (size_t i = u.first; i < u.first + u.n; i++) {
		if (w->obeys && w->row.v[i]->record->owner.node == w->p->nodes.v[node].id) {
			planner_suppose(w->p, w->row.v[i], node, NOWHERE);
			continue; /* the others come to it */
		}
		plan_move(w, w->row.v[i], node, false);
		w->plan->steps.v[w->plan->steps.n - 1].joint = u.n > 1;
	}
}

/* Between the stop and the start of a reboot. A start request, whose node is binding, clears `ran`. */
static bool is_rebooting(const struct model *m, const struct guest *g)
{
	return m->level >= 9 && g->state == GUEST_STOPPED && g->ran;
}

bool plan_is_free_again(const struct work *w, struct unit u)
{
	const struct guest *g = w->row.v[u.first]->record;

	if (w->only || !g->wanted_node || shutdown_is_awaited(w->p->m, g->wanted_node))
		return false;
	return g->state == GUEST_RECOVERING || is_rebooting(w->p->m, g);
}

static bool place(struct work *w, struct unit u)
{
	size_t mark = planner_mark(w->p);
	struct ask a = plan_ask(w, u);
	uint32_t node;

	plan_seat(w, u, NOWHERE);
	node = w->obeys ? plan_meet(w, u, &a) : planner_choose(w->p, &a);
	if (node == NOWHERE && plan_is_free_again(w, u)) {
		a.wish.only = 0;
		node = planner_choose(w->p, &a);
	}
	if (node == NOWHERE)
		planner_back(w->p, mark);
	else
		plan_put(w, u, node);
	return node != NOWHERE;
}

/* What runs nowhere rather runs on a node that is only being evacuated. When there is room elsewhere it leaves that one as all others do. */
static bool place_at_last(struct work *w, struct unit u)
{
	size_t before = w->plan->steps.n;
	VEC(const char *) closed = { 0 };
	numbers opened = { 0 };
	const uint32_t *node;
	bool found;

	if (w->row.v[u.first]->at != NOWHERE || !w->p->evacuations.n)
		return false;
	for (uint32_t i = 0; i < w->p->nodes.n; i++)
		if (planner_is_last_resort(w->p, i))
			vec_push(&opened, i);
	vec_each(node, &opened) {
		vec_push(&closed, w->p->nodes.v[*node].closed);
		planner_open(w->p, *node, NULL);
	}
	found = place(w, u);
	for (size_t i = 0; i < opened.n; i++)
		planner_close(w->p, opened.v[i], closed.v[i]);
	for (size_t i = before; i < w->plan->steps.n; i++)
		w->plan->steps.v[i].unfit = true;
	vec_free(&opened);
	vec_free(&closed);
	return found;
}

static void list_coming(struct work *w)
{
	const struct planner_node *n;
	struct planner_guest *const *g;

	if (w->listed)
		return;
	w->listed = true;
	vec_each(n, &w->p->nodes)
		vec_each(g, &n->guests)
			if ((*g)->to != NOWHERE && &w->p->nodes.v[(*g)->to] == n)
				vec_push(&w->coming, *g);
}

/*
 * As if all migrations that are under way had ended: else others would be sent away for room that comes by itself. Whoever finds a
 * node so has it from now on, beside those who are still there.
 */
static bool await(struct work *w, struct unit u)
{
	struct planner_guest *const *g;
	numbers from = { 0 };
	bool found;

	if (w->still)
		return false;
	list_coming(w);
	vec_each(g, &w->coming) {
		vec_push(&from, (*g)->at);
		planner_suppose(w->p, *g, (*g)->to, NOWHERE);
	}
	w->awaits = w->coming.n > 0;
	found = (w->awaits && place(w, u)) || plan_make_room(w, u);
	w->awaits = false;
	for (size_t i = 0; i < from.n; i++)
		planner_suppose(w->p, w->coming.v[i], from.v[i], w->coming.v[i]->at);
	vec_free(&from);
	return found;
}

/* Nobody else moves for one that cannot start yet: until it can, its room may be needed for something else again. */
static bool serve(struct work *w, struct unit u, enum wait wait)
{
	if (!place(w, u) && !plan_rearrange(w, u) && (wait || !await(w, u)) && !place_at_last(w, u))
		return false;
	vec_push(&w->served, u);
	for (size_t i = u.first; i < u.first + u.n; i++)
		w->row.v[i]->wanted = false;
	return true;
}

/* ---- who belongs together ---- */

static bool in_unit(const struct work *w, struct unit u, const struct planner_guest *g)
{
	for (size_t i = u.first; i < w->row.n; i++)
		if (w->row.v[i] == g)
			return true;
	return false;
}

/* Those who are to obey may be scattered. */
static bool goes_with(const struct work *w, const struct planner_guest *g, const struct planner_guest *other)
{
	return other->wanted && (w->obeys || other->at == g->at);
}

/* With all who must be on one node with it, or with one of them. */
static struct unit gather(struct work *w, struct planner_guest *g)
{
	struct unit u = { w->row.n, 0 };
	struct planner_guest *const *other;
	const uint32_t *number;

	vec_push(&w->row, g);
	for (size_t i = u.first; i < w->row.n; i++)
		vec_each(number, &w->row.v[i]->rules)
			vec_each(other, &w->p->rules.v[*number].members)
				if (goes_with(w, g, *other) && !in_unit(w, u, *other))
					vec_push(&w->row, *other);
	u.n = w->row.n - u.first;
	return u;
}

/* ---- who is served first ---- */

static int64_t priority_of(const struct planner *p, const struct planner_guest *g)
{
	const uint32_t *number;

	vec_each(number, &g->rules)
		if (p->rules.v[*number].rule->kind == RULE_PRIORITY)
			return p->rules.v[*number].rule->number;
	return 0;
}

/* What ran before has the first claim to room. */
static bool ran(const struct planner_guest *g)
{
	return g->record->state != GUEST_STOPPED;
}

/* Large ones first: small ones find a place between them, and make even what they have left uneven. */
static int order_turns(const void *a, const void *b)
{
	const struct turn *x = a, *y = b;

	if (x->left != y->left)
		return x->left ? -1 : 1;
	if (x->priority != y->priority)
		return x->priority > y->priority ? -1 : 1;
	if (x->rank != y->rank)
		return x->rank < y->rank ? -1 : 1;
	if (x->reboots != y->reboots)
		return x->reboots ? -1 : 1;
	if (ran(x->guest) != ran(y->guest))
		return ran(x->guest) ? -1 : 1;
	for (int r = 0; r < COUNTED_MAX; r++)
		if (x->guest->needs[r] != y->guest->needs[r])
			return x->guest->needs[r] > y->guest->needs[r] ? -1 : 1;
	return strcmp(x->guest->record->name, y->guest->record->name);
}

/* Those who cannot go together start as they can: one that has its place already says where the others have to go. */
static void take_turn(struct work *w, const struct turn *t)
{
	enum wait wait = plan_waits(w, t->guest);
	struct unit u;

	if (t->guest->at != t->at || !t->guest->wanted)
		return; /* it went with one before it, or cannot go */
	if (wait == WAIT_IN_VAIN || (w->obeys && !plan_is_astray(w->p, t->guest)))
		return;
	u = gather(w, t->guest);
	if (!serve(w, u, wait) && u.n > 1 && (t->at == NOWHERE || w->obeys))
		serve(w, (struct unit){ u.first, 1 }, wait);
}

/* What was found once others have moved is not there before. */
static void order_after_moves(struct plan *plan)
{
	bool moved = false;

	for (size_t i = 0; i < plan->steps.n; i++) {
		plan->steps.v[i].later |= moved;
		moved |= plan->steps.v[i].extra;
	}
}

void plan_work(struct work *w, const planner_guests *who)
{
	size_t mark = planner_mark(w->p);
	VEC(struct turn) turns = { 0 };
	struct planner_guest *const *g;
	const struct turn *t;

	w->steps = STEPS_MAX;
	vec_each(g, who) {
		vec_push(&turns, (struct turn){ .guest = *g, .priority = priority_of(w->p, *g), .at = (*g)->at,
						.reboots = is_rebooting(w->p->m, (*g)->record),
						.left = (*g)->at != NOWHERE && planner_left(w->p, *g) });
		(*g)->wanted = (*g)->at == NOWHERE || plan_movable(w->p, *g);
	}
	plan_rank(w, turns.v, turns.n);
	if (turns.n)
		qsort(turns.v, turns.n, sizeof(*turns.v), order_turns);
	vec_each(t, &turns)
		take_turn(w, t);
	vec_each(t, &turns) {
		t->guest->wanted = false;
		if (w->obeys ? plan_is_astray(w->p, t->guest) : t->guest->at == t->at)
			vec_push(&w->plan->left, t->guest->record);
	}
	order_after_moves(w->plan);
	vec_free(&turns);
	vec_free(&w->row);
	vec_free(&w->served);
	vec_free(&w->coming);
	plan_chains_free(w);
	planner_back(w->p, mark);
}

/* ---- plans ---- */

void plan_starts(struct planner *p, struct plan *ret)
{
	struct work w = { .p = p, .plan = ret };
	struct planner_guest *const *g;
	planner_guests who = { 0 };

	vec_each(g, &p->waiting)
		if ((*g)->at == NOWHERE) /* not promised */
			vec_push(&who, *g);
	plan_chains(&w);
	plan_work(&w, &who);
	vec_free(&who);
}

bool plan_start(struct planner *p, const char *guest, uint32_t only, struct plan *ret)
{
	struct work w = { .p = p, .plan = ret, .anew = true, .only = only };
	planner_guests who = { 0 };

	vec_push(&who, planner_find(p, guest));
	plan_work(&w, &who);
	vec_free(&who);
	return !ret->left.n;
}

/* By their ids; who is not there is left out. */
static numbers number_nodes(const struct planner *p, const uint32_t *nodes, size_t n)
{
	numbers all = { 0 };

	for (size_t i = 0; i < n; i++)
		if (planner_number(p, nodes[i]) != NOWHERE)
			numbers_add(&all, planner_number(p, nodes[i]));
	return all;
}

void plan_drain(struct planner *p, const uint32_t *nodes, size_t n, struct plan *ret)
{
	struct work w = { .p = p, .plan = ret };
	VEC(const char *) closed = { 0 };
	planner_guests who = { 0 };
	struct planner_guest *const *g;
	numbers drained = number_nodes(p, nodes, n);

	for (size_t i = 0; i < drained.n; i++) {
		vec_each(g, &p->nodes.v[drained.v[i]].guests)
			if ((*g)->at == drained.v[i])
				vec_push(&who, *g);
		vec_push(&closed, planner_close(p, drained.v[i], "is drained"));
	}
	plan_work(&w, &who);
	for (size_t i = 0; i < drained.n; i++)
		planner_open(p, drained.v[i], closed.v[i]);
	vec_free(&drained);
	vec_free(&closed);
	vec_free(&who);
}

/* Those that are on their way from a lost node to another one have not arrived; those on their way to one stay where they are. */
static void lose(struct planner *p, uint32_t node, planner_guests *victims)
{
	planner_guests there = { 0 };
	struct planner_guest **g;

	p->nodes.v[node].supposed_lost = true;
	vec_each(g, &p->nodes.v[node].guests)
		vec_push(&there, *g);
	vec_each(g, &there) {
		if ((*g)->at == node && (*g)->record->desired != DESIRED_STOPPED)
			vec_push(victims, *g);
		planner_suppose(p, *g, (*g)->at == node ? NOWHERE : (*g)->at, NOWHERE);
	}
	vec_free(&there);
}

/* The line of a rule that keeps @g from an open node with room, or 0. The judge asks for room before it asks the rules. */
static uint32_t barring_line(const struct planner *p, struct planner_guest *g)
{
	struct ask a = planner_ask(&g, 1, &(struct place_wish){ .anew = true });
	struct verdict v = { 0 };

	for (uint32_t i = 0; i < p->nodes.n && !v.line; i++)
		if (!p->nodes.v[i].closed)
			planner_judge(p, &a, i, &v);
	return v.line;
}

/* Leaves the planner as it would be after the plan's steps. */
static void find_barred(struct planner *p, struct plan *plan)
{
	const struct plan_step *s;

	vec_each(s, &plan->steps)
		planner_suppose(p, planner_find(p, s->guest->name), planner_number(p, s->to), NOWHERE);
	for (size_t i = 0; i < plan->left.n && !plan->barred; i++) {
		struct planner_guest *g = planner_find(p, plan->left.v[i]->name);

		plan->barred_line = g->rules.n ? barring_line(p, g) : 0;
		plan->barred = plan->barred_line ? g->record : NULL;
	}
}

void plan_loss(struct planner *p, const numbers *nodes, bool still, struct plan *ret)
{
	struct work w = { .p = p, .plan = ret, .lost = true, .still = still };
	size_t mark = planner_mark(p);
	VEC(const char *) closed = { 0 };
	planner_guests victims = { 0 };

	for (size_t i = 0; i < nodes->n; i++)
		vec_push(&closed, planner_close(p, nodes->v[i], "lost"));
	for (size_t i = 0; i < nodes->n; i++)
		lose(p, nodes->v[i], &victims);
	plan_chains(&w);
	plan_work(&w, &victims);
	if (still && ret->left.n)
		find_barred(p, ret);
	planner_back(p, mark);
	for (size_t i = 0; i < nodes->n; i++) {
		p->nodes.v[nodes->v[i]].supposed_lost = false;
		planner_open(p, nodes->v[i], closed.v[i]);
	}
	vec_free(&victims);
	vec_free(&closed);
}
