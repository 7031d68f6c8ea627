/* SPDX-License-Identifier: Apache-2.0
 * Admission: whether the room that rules reserve for losses is still free. */
#ifndef DOMUS_POLICY_RESERVE_H
#define DOMUS_POLICY_RESERVE_H

#include "base/err.h"
#include "policy/lang/problem.h"
#include "policy/planner.h"

/*
 * 0, or -ENOSPC and an error in @out: a loss, the guests that would stay down, and whether room or a rule is the cause. Costs as much as planning each
 * of these losses; nothing where no rule reserves anything.
 */
int reserve_check(struct planner *p, const struct rules *rules, struct problems *out);
/* Makes the refusal of an @order ("start web1") of what reserve_check has @found. @forced: what --force does ("starts it"). Returns -ENOSPC. */
int reserve_refuse(const struct problems *found, const char *order, const char *forced,
		   struct err *ret_err);

#endif
