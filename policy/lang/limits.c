/* SPDX-License-Identifier: Apache-2.0
 * Limits of live migrations, out of the rules. */
#include "policy/limits.h"
#include "policy/model.h"

struct move_limits move_limits(const struct rules *rules)
{
	const struct rule *r = rules_first(rules, RULE_MIGRATE);

	return r ? (struct move_limits){ r->count, r->per_node, r->mib_per_s, r->line } : (struct move_limits){ 0 };
}

uint32_t move_mib_per_s(const struct model *m, const struct guest *g)
{
	return g->manner.mib_per_s ?: g->resource.mib_per_s ?: move_limits(m->rules).mib_per_s;
}
