/* SPDX-License-Identifier: Apache-2.0
 * Questions about users, tokens and groups of guests; see domus-users(7). Results are valid until
 * the next command is applied, and NULL means none. */
#ifndef DOMUS_POLICY_USER_H
#define DOMUS_POLICY_USER_H

#include "policy/model.h"

#define USER_LEVEL 9
#define ALL_GROUPS "all"  /* for people: a grant without a limit */
#define NO_GROUP   "none" /* for people: a guest without a group */

struct user *user_find(const struct model *m, const char *name);
struct user_token *token_find(const struct model *m, const char *user, const char *name);
const struct user_token *token_with_sum(const struct model *m, const struct id *sum);

/* Whether @group is one of @groups, which are separated by commas. "" is in no list. */
bool groups_have(const char *groups, const char *group);
/* What both give. False: that is nothing, since they have no group in common. */
bool grant_intersect(const struct grant *a, const struct grant *b, struct grant *ret);

/* Whether root has listed this program, or a prefix of this URL that the rest cannot leave. */
bool allowed_has(const struct model *m, const char *text);

#endif
