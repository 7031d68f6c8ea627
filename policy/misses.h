/* SPDX-License-Identifier: Apache-2.0
 * To which nodes a guest's migrations have failed. Such a node is tried last: for ten minutes, after each further failure twice as
 * long, up to a day. No start and no recovery asks for it. */
#ifndef DOMUS_POLICY_MISSES_H
#define DOMUS_POLICY_MISSES_H

#include "policy/notice.h"

/* Ledger time up to which that node is tried last; 0: it is like any other. */
int64_t miss_until(const struct guest *g, uint32_t node);

/* What its reasons tell of the last migration that failed; NO_NOTICE if they tell of none. */
struct notice miss_last_failure(const struct guest *g);

/* One more failure, at the model's time. Not before level 5: the others would not know of it. */
void miss_add(const struct model *m, struct guest *g, uint32_t node);
void miss_forget(struct guest *g, uint32_t node); /* 0: all */

#endif
