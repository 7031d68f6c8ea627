/* SPDX-License-Identifier: Apache-2.0
 * Questions that only tests ask of the policy. */
#include "asking.h"

#include "policy/plan/plan_priv.h"

#include <string.h>

void ha_step_cold(const struct model *m, const struct ha_conf *conf, int64_t now_us,
		  struct ha_out *out)
{
	struct planner *planner = NULL;

	ha_step(m, conf, &planner, now_us, out);
	planner_free(planner);
}

void plan_fail(struct planner *p, const uint32_t *nodes, size_t n, struct plan *ret)
{
	numbers lost = { 0 };

	for (size_t i = 0; i < n; i++)
		if (planner_number(p, nodes[i]) != NOWHERE)
			numbers_add(&lost, planner_number(p, nodes[i]));
	plan_loss(p, &lost, false, ret);
	vec_free(&lost);
}

static bool same_but_parts(const struct set *a, const struct set *b)
{
	return a->kind == b->kind && a->op == b->op && strcmp(a->text, b->text) == 0 &&
	       fact_equal(&a->value, &b->value);
}

bool set_equal(const struct set *a, const struct set *b)
{
	for (; a && b; a = a->b, b = b->b) {
		if (!same_but_parts(a, b))
			return false;
		/* A group's definition is looked at where it stands. */
		if (a->kind != SET_GROUP && !set_equal(a->a, b->a))
			return false;
	}
	return !a && !b;
}

static bool window_equal(const struct window *a, const struct window *b)
{
	return a->days == b->days && a->from_min == b->from_min && a->to_min == b->to_min &&
	       strcmp(a->tz_name, b->tz_name) == 0 && strcmp(a->tz, b->tz) == 0;
}

bool rule_equal(const struct rule *a, const struct rule *b)
{
	return a->kind == b->kind && strcmp(a->name, b->name) == 0 &&
	       set_equal(a->guests, b->guests) && set_equal(a->after, b->after) &&
	       set_equal(a->nodes, b->nodes) && strcmp(a->topology, b->topology) == 0 &&
	       a->weight == b->weight && a->count == b->count && a->per_node == b->per_node &&
	       a->percent == b->percent && a->mib_per_s == b->mib_per_s && a->number == b->number &&
	       a->seconds == b->seconds && a->until == b->until && a->then == b->then &&
	       window_equal(&a->window, &b->window);
}
