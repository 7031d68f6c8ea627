/* SPDX-License-Identifier: Apache-2.0
 * The policy in force, and whether another one would fit the cluster. */
#ifndef DOMUS_POLICY_POLICY_H
#define DOMUS_POLICY_POLICY_H

#include "policy/lang/lang.h"
#include "policy/model.h"

/* rules_check with the model's own nodes and guests, what they have and need included. */
void policy_check(const struct model *m, const struct rules *r, struct problems *out);
/*
 * Whether the cluster takes these rules without --force: the one judge for `policy check` and for apply. Returns 0, -EINVAL for errors of
 * policy_check, or -ENOSPC for the error of reserve_check.
 */
int policy_judge(const struct model *m, const struct rules *r, struct problems *out);

#endif
