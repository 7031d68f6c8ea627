/* SPDX-License-Identifier: Apache-2.0
 * The cluster's events. From level 5 on repetitions are counted: when a subject goes through the
 * same events again within a quarter of an hour, the new ones take the place of the earlier ones.
 * They have new numbers, so a reader that follows the list misses none. */
#ifndef DOMUS_POLICY_EVENTS_H
#define DOMUS_POLICY_EVENTS_H

#include "policy/model.h"

/* The place in @m->events of the first event with a number above @seq; their count if none has. */
size_t events_after(const struct model *m, uint64_t seq);
/* The event that tells a reason of @g; NULL: it is forgotten, or counted in a later one. */
const struct event *events_of_reason(const struct model *m, const struct guest *g,
				     const struct reason *r);

#endif
