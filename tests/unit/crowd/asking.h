/* SPDX-License-Identifier: Apache-2.0
 * Questions that only tests ask of the policy. */
#ifndef DOMUS_CROWD_ASKING_H
#define DOMUS_CROWD_ASKING_H

#include "policy/ha.h"
#include "policy/plan.h"
#include "policy/rule.h"

/* ha_step with an index of its own. */
void ha_step_cold(const struct model *m, const struct ha_conf *conf, int64_t now_us,
		  struct ha_out *out);
/* What follows when the nodes with these ids fail together, and are proven off. */
void plan_fail(struct planner *p, const uint32_t *nodes, size_t n, struct plan *ret);

/* Written alike. Both may be NULL; of groups the names are compared. */
bool set_equal(const struct set *a, const struct set *b);
/* Written alike, lines aside. */
bool rule_equal(const struct rule *a, const struct rule *b);

#endif
