/* SPDX-License-Identifier: Apache-2.0
 * Rules against the nodes and guests that there are. */
#include "policy/policy.h"

#include "policy/reserve.h"

#include <stdlib.h>

/* A subject with facts of its own: those of the record, how much memory it has or needs (0: none, or nobody knows), and whether a guest can say that it is ready. */
static facts *add(subjects *list, const char *name, const facts *known, uint64_t memory_mib)
{
	struct fact memory = { .name = "memory", .type = FACT_INTEGER, .number = (int64_t)memory_mib };
	facts *all = mem_new(facts);
	const struct fact *f;

	vec_each(f, known)
		vec_push(all, *f);
	fact_set(all, &memory, NULL);
	vec_push(list, (struct subject){ name, all });
	return all;
}

static void add_guest(subjects *list, const struct guest *g)
{
	struct fact agent = { .name = "guest_agent", .type = FACT_BOOL, .number = g->guest_agent };

	fact_set(add(list, g->name, &g->facts, g->desired == DESIRED_STOPPED ? 0 : g->memory_mib), &agent, NULL);
}

static void drop(subjects *list)
{
	const struct subject *s;

	vec_each(s, list) {
		facts *own = (facts *)s->facts;

		vec_free(own);
		free(own);
	}
	vec_free(list);
}

void policy_check(const struct model *m, const struct rules *r, struct problems *out)
{
	struct map_iter guest_it = { 0 }, node_it = { 0 };
	subjects guests = { 0 }, nodes = { 0 };
	const struct guest *g;
	const struct node *n;

	while ((g = map_next(m->guests, &guest_it)))
		add_guest(&guests, g);
	while ((n = map_next(m->nodes, &node_it)))
		if (!n->arbiter && !n->leaving && !n->going)
			add(&nodes, n->name, &n->facts, n->memory_mib);
	rules_check(r, &guests, &nodes, out);
	drop(&guests);
	drop(&nodes);
}

int policy_judge(const struct model *m, const struct rules *r, struct problems *out)
{
	_cleanup_(planner_freep) struct planner *p = NULL;

	policy_check(m, r, out);
	if (out->errors)
		return -EINVAL;
	if (out->v.n == PROBLEMS_MAX) /* warnings must not crowd the error out */
		out->v.n--;
	p = planner_new(m, r, m->time_us);
	return reserve_check(p, r, out);
}
