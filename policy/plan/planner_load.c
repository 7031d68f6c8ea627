/* SPDX-License-Identifier: Apache-2.0
 * Who is where, and nodes in the order of their load. */
#include "planner_priv.h"

#include <string.h>

/* Nodes whose capacities differ by less than 1 in 256 count as equal: no two hosts report quite the same. */
#define EXACT_BITS 9

cost planner_share(uint64_t amount, uint64_t has)
{
	while (amount >> 33) {
		amount >>= 1;
		has >>= 1;
	}
	return has ? amount * 1000 * PER_MILLE / has : 0;
}

static uint64_t rounded(uint64_t v)
{
	int more = v ? 64 - __builtin_clzll(v) - EXACT_BITS : 0;

	return more > 0 ? v >> more << more : v;
}

static bool same_class(const struct planner_class *a, const struct planner_class *b)
{
	return !memcmp(a->has, b->has, sizeof(a->has)) && a->marks.n == b->marks.n &&
	       (!a->marks.n || !memcmp(a->marks.v, b->marks.v, a->marks.n * sizeof(*a->marks.v)));
}

void planner_classify(struct planner *p, uint32_t node)
{
	struct planner_node *n = &p->nodes.v[node];
	struct planner_class *c, wanted = { .has = { rounded(n->has[MEMORY]), rounded(n->has[CPU]) } };

	planner_marks(p, node, &wanted.marks);
	vec_each(c, &p->classes)
		if (same_class(c, &wanted))
			break;
	n->class = (uint32_t)(c - p->classes.v);
	if (n->class == p->classes.n)
		vec_push(&p->classes, wanted);
	else
		vec_free(&wanted.marks);
}

/* ---- the order ---- */

static enum counted fullest(const struct planner_node *n)
{
	return n->load[CPU] > n->load[MEMORY] ? CPU : MEMORY;
}

static bool before(const struct planner *p, enum counted by, uint32_t a, uint32_t b)
{
	const struct planner_node *x = &p->nodes.v[a], *y = &p->nodes.v[b];

	if (x->load[by] != y->load[by])
		return x->load[by] < y->load[by];
	return x->guests.n != y->guests.n ? x->guests.n < y->guests.n : a < b;
}

static numbers *order_of(struct planner *p, uint32_t node)
{
	struct planner_node *n = &p->nodes.v[node];

	return &p->classes.v[n->class].order[fullest(n)];
}

/* Where it stands, or would stand. */
static size_t position(const struct planner *p, const numbers *order, uint32_t node)
{
	enum counted by = fullest(&p->nodes.v[node]);
	size_t low = 0, high = order->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (before(p, by, order->v[middle], node))
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

void planner_node_in(struct planner *p, uint32_t node)
{
	struct planner_node *n = &p->nodes.v[node];
	numbers *order;
	size_t i;

	for (int r = 0; r < COUNTED_MAX; r++)
		n->load[r] = planner_share(n->used[r], p->classes.v[n->class].has[r]);
	if (n->closed)
		return;
	order = order_of(p, node);
	i = position(p, order, node);
	vec_push(order, node);
	memmove(order->v + i + 1, order->v + i, (order->n - 1 - i) * sizeof(*order->v));
	order->v[i] = node;
}

void planner_node_out(struct planner *p, uint32_t node)
{
	numbers *order;

	if (p->nodes.v[node].closed)
		return;
	order = order_of(p, node);
	vec_remove(order, position(p, order, node));
}

const char *planner_close(struct planner *p, uint32_t node, const char *why)
{
	const char *before = p->nodes.v[node].closed;

	planner_node_out(p, node);
	p->nodes.v[node].closed = why;
	return before;
}

void planner_open(struct planner *p, uint32_t node, const char *before)
{
	p->nodes.v[node].closed = before;
	planner_node_in(p, node);
}

/* ---- the setter ---- */

static void take(struct planner *p, struct planner_guest *g, uint32_t node)
{
	struct planner_node *n;

	if (node == NOWHERE)
		return;
	n = &p->nodes.v[node];
	planner_node_out(p, node);
	vec_push(&n->guests, g);
	for (int r = 0; r < COUNTED_MAX; r++)
		n->used[r] += g->needs[r];
	n->overhead += g->overhead;
	planner_stocks_count(n, g, 1);
	planner_node_in(p, node);
}

static void give(struct planner *p, struct planner_guest *g, uint32_t node)
{
	struct planner_node *n;

	if (node == NOWHERE)
		return;
	n = &p->nodes.v[node];
	planner_node_out(p, node);
	vec_drop(&n->guests, g);
	for (int r = 0; r < COUNTED_MAX; r++)
		n->used[r] -= g->needs[r];
	n->overhead -= g->overhead;
	planner_stocks_count(n, g, -1);
	planner_node_in(p, node);
}

void planner_seat(struct planner *p, struct planner_guest *g, uint32_t at, uint32_t to)
{
	uint32_t was_at = g->at, was_to = g->to;

	planner_count(p, g, -1);
	g->at = at;
	g->to = to == at ? NOWHERE : to;
	planner_count(p, g, 1);
	if (was_at != g->at) {
		give(p, g, was_at);
		take(p, g, g->at);
	}
	if (was_to != g->to) {
		give(p, g, was_to);
		take(p, g, g->to);
	}
}

void planner_suppose(struct planner *p, struct planner_guest *g, uint32_t at, uint32_t to)
{
	vec_push(&p->moved, (struct moved){ g, g->at, g->to });
	planner_seat(p, g, at, to);
}

size_t planner_mark(const struct planner *p)
{
	return p->moved.n;
}

void planner_back(struct planner *p, size_t mark)
{
	while (p->moved.n > mark) {
		struct moved last = p->moved.v[--p->moved.n];

		planner_seat(p, last.guest, last.at, last.to);
	}
}
