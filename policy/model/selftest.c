/* SPDX-License-Identifier: Apache-2.0
 * The names that belong to a self-test. */
#include "policy/selftest.h"

struct line selftest_prefix(uint64_t task)
{
	return LINE(SELFTEST_PREFIX, NUM(task), "-");
}

bool selftest_names(uint64_t task, const char *name)
{
	const struct line prefix = selftest_prefix(task);

	return !strncmp(name, prefix.text, strlen(prefix.text));
}

struct task *selftest_owner(const struct model *m, const char *name)
{
	struct task *t;

	if (strncmp(name, SELFTEST_PREFIX, strlen(SELFTEST_PREFIX)) != 0)
		return NULL;
	vec_each(t, &m->tasks)
		if (t->kind == TASK_SELFTEST && selftest_names(t->id, name))
			return t;
	return NULL;
}
