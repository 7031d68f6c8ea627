/* SPDX-License-Identifier: Apache-2.0
 * What a rule allows of live migrations. */
#ifndef DOMUS_POLICY_LIMITS_H
#define DOMUS_POLICY_LIMITS_H

#include "policy/rule.h"

/* 0: no limit. */
struct move_limits {
	uint32_t at_once;	/* in the cluster */
	uint32_t per_node;	/* that leave it or come to it */
	uint32_t mib_per_s;	/* of each */
	uint32_t line;		/* of the rule */
};

/* @rules NULL: none. */
struct move_limits move_limits(const struct rules *rules);

struct guest;
struct model;
/* The limit of the migration that @g has under way; 0: none. */
uint32_t move_mib_per_s(const struct model *m, const struct guest *g);

#endif
