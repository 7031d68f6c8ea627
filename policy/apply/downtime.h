/* SPDX-License-Identifier: Apache-2.0
 * Alerts about guests that should run and do not. Private to policy/. Nothing happens below level 9. */
#ifndef DOMUS_POLICY_DOWNTIME_H
#define DOMUS_POLICY_DOWNTIME_H

#include "policy/text.h"

/* To be called after each change of a guest's state, desired state or readiness. */
void downtime_follow(struct model *m, struct guest *g);
/* Marks the guests that @n was to run when it was lost. Returns their names; "": none. */
struct line downtime_node_lost(struct model *m, const struct node *n);
/* Its guests may have run all the time, so nothing else reports their return. */
void downtime_node_back(struct model *m, const struct node *n);

/* Whether downtime_raise would raise an alert at that time. */
bool downtime_is_due(const struct model *m, int64_t now_us);
void downtime_raise(struct model *m);

#endif
