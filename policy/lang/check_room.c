/* SPDX-License-Identifier: Apache-2.0
 * Whether what is left after failures, and during drains, could hold all guests. What is said here is certain; that guests fit in fact only the
 * planner can tell. */
#include "policy/lang/check.h"

#include <stdlib.h>
#include <string.h>

/* What nodes and guests have and need. Memory is MiB; unknown: @memory is false. */
struct room {
	bool memory;
	uint64_t needed;
	uint64_t *of_node;
};

static int64_t memory_of(const struct subject *who)
{
	const struct fact *f = who->facts ? fact_find(who->facts, "memory") : NULL;

	/* What no machine has is no number to count with. */
	return f && f->type == FACT_INTEGER && f->number > 0 && f->number < INT64_C(1) << 40 ? f->number : 0;
}

/* By the first rule that holds for the node. */
static uint64_t with_overcommit(const struct check *c, size_t node, uint64_t memory)
{
	const struct concerned *r;

	kind_each (r, c, RULE_OVERCOMMIT)
		if (strcmp(r->rule->name, "memory") == 0 && members_has(&r->nodes, node))
			return memory * r->rule->percent / 100;
	return memory;
}

static struct room measure(const struct check *c)
{
	struct room room = { .memory = true, .of_node = mem_alloc0(c->nodes.all->n * sizeof(*room.of_node)) };
	const struct subject *guest;

	for (size_t i = 0; i < c->nodes.all->n; i++) {
		int64_t memory = memory_of(&c->nodes.all->v[i]);

		room.memory = room.memory && memory;
		room.of_node[i] = with_overcommit(c, i, (uint64_t)memory);
	}
	vec_each (guest, c->guests.all)
		room.needed += (uint64_t)memory_of(guest);
	return room;
}

static int larger_first(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return x > y ? -1 : x < y;
}

/* The memory of @nodes without the @fail largest places. */
static uint64_t left_after(const struct room *room, const struct places *places, const struct members *nodes, uint32_t fail)
{
	uint64_t *of_place = mem_alloc0(places->n * sizeof(*of_place)), left = 0;
	size_t node;

	members_each (node, nodes)
		of_place[places->of[node]] += room->of_node[node];
	if (places->n)
		qsort(of_place, places->n, sizeof(*of_place), larger_first);
	for (size_t i = fail; i < places->n; i++)
		left += of_place[i];
	mem_freep(&of_place);
	return left;
}

/* @reserve: NULL for none. @drain: the rule that leaves only @nodes, or NULL. */
static void judge(struct check *c, const struct room *room, const struct rule *reserve, const struct rule *drain, const struct members *nodes)
{
	const char *topology = reserve ? reserve->topology : "node";
	const struct rule *at = drain ? drain : reserve, *other = drain ? reserve : NULL;
	uint32_t fail = reserve ? reserve->count : 0;
	struct places places = places_by(c, topology);
	size_t n = places_of(&places, nodes);
	uint64_t left = left_after(room, &places, nodes, fail);

	places_free(&places);
	if (n <= fail && fail && !c->out->level4_words)
		check_error(c, at, other, SAY(drain ? "this leaves " : "the cluster has ", places_text(n, topology).text,
					      ", but a reserve for the loss of ", NUM(fail), " needs ", NUM(fail + 1)),
			    drain ? "drain fewer nodes at a time, or reserve less" : "add nodes first, or reserve less");
	else if (n <= fail)
		check_error(c, at, other, SAY(drain ? "this leaves " : "there are ", places_text(n, topology).text,
					      fail ? ", and that many are to be able to fail" : ""), NULL);
	else if (room->memory && left < room->needed)
		check_error(c, at, other, SAY("this leaves ", NUM(left), " MiB of memory for guests that need ", NUM(room->needed)), NULL);
}

/* All that is drained in one window counts together, and is told at the last of these rules. */
static void check_drain(struct check *c, const struct room *room, const struct concerned *drain)
{
	struct members nodes = members_all(&c->nodes);
	const struct concerned *r, *last = drain;

	kind_each (r, c, RULE_DRAIN) {
		if (strcmp(r->rule->name, drain->rule->name) != 0)
			continue;
		members_drop(&nodes, &r->nodes);
		last = r;
	}
	if (last == drain && c->rules_of[RULE_RESERVE].n == 0)
		judge(c, room, NULL, drain->rule, &nodes);
	kind_each (r, c, RULE_RESERVE)
		if (last == drain)
			judge(c, room, r->rule, drain->rule, &nodes);
	members_free(&nodes);
}

void check_room(struct check *c)
{
	struct members all;
	struct room room;
	const struct concerned *r;

	if (c->nodes.all->n == 0)
		return;
	all = members_all(&c->nodes);
	room = measure(c);
	kind_each (r, c, RULE_RESERVE)
		judge(c, &room, r->rule, NULL, &all);
	kind_each (r, c, RULE_DRAIN)
		check_drain(c, &room, r);
	members_free(&all);
	mem_freep(&room.of_node);
}
