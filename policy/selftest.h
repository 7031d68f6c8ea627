/* SPDX-License-Identifier: Apache-2.0
 * What belongs to a self-test (domus-selftest(7)).
 *
 * Its guests, its volumes and the directories of its backups are those whose names begin with its
 * prefix. No such name exists when the task begins, and only the task can create one. */
#ifndef DOMUS_POLICY_SELFTEST_H
#define DOMUS_POLICY_SELFTEST_H

#include "policy/model.h"
#include "policy/text.h"

#define SELFTEST_LEVEL  10
#define SELFTEST_PREFIX "selftest-"

/* "selftest-ID-" */
struct line selftest_prefix(uint64_t task);
/* The self-test that runs or is being cleaned up, and whose prefix @name has; NULL: none. */
struct task *selftest_owner(const struct model *m, const char *name);
/* Whether @name has the prefix of that task. */
bool selftest_names(uint64_t task, const char *name);

#endif
