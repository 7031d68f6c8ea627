/* SPDX-License-Identifier: Apache-2.0
 * What contradicts in a policy, or cannot be kept by these nodes and guests. */
#include "policy/lang/check.h"

static struct concerned concerns(const struct check *c, const struct rule *r)
{
	static const struct set all = { .kind = SET_ANY };
	const struct set *nodes = r->kind == RULE_OVERCOMMIT && !r->nodes ? &all : r->nodes;

	return (struct concerned){ r, members_of(&c->guests, r->guests), members_of(&c->guests, r->after), members_of(&c->nodes, nodes) };
}

static void begin(struct check *c, const subjects *guests, const subjects *nodes)
{
	const struct rule *r;

	roll_begin(&c->guests, guests, "guest");
	roll_begin(&c->nodes, nodes, "node");
	vec_each (r, &c->rules->v)
		if (r->kind != RULE_GROUP)
			vec_push(&c->rules_of[r->kind], concerns(c, r));
}

static void end(struct check *c)
{
	struct concerned *each;

	for (size_t kind = 0; kind < RULE_KIND_MAX; kind++) {
		vec_each (each, &c->rules_of[kind]) {
			members_free(&each->guests);
			members_free(&each->after);
			members_free(&each->nodes);
		}
		vec_free(&c->rules_of[kind]);
	}
	roll_end(&c->guests);
	roll_end(&c->nodes);
}

void rules_check(const struct rules *r, const subjects *guests, const subjects *nodes, struct problems *out)
{
	struct check c = { .rules = r, .out = out };

	begin(&c, guests, nodes);
	check_names(&c);
	check_values(&c);
	check_order(&c);
	check_places(&c);
	check_room(&c);
	end(&c);
}
