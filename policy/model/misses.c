/* SPDX-License-Identifier: Apache-2.0
 * To which nodes a guest's migrations have failed. */
#include "policy/misses.h"

#include "base/mono.h"
#include "policy/level8.h"

#define FIRST_US (600 * US_PER_S)
#define MOST_US  (86400 * US_PER_S)

static struct move_miss *find(const struct guest *g, uint32_t node)
{
	struct move_miss *miss;

	vec_each(miss, &g->misses)
		if (miss->node == node)
			return miss;
	return NULL;
}

int64_t miss_until(const struct guest *g, uint32_t node)
{
	const struct move_miss *miss = find(g, node);

	return miss ? miss->until_us : 0;
}

static int64_t length(uint32_t count)
{
	int64_t us = FIRST_US;

	while (count-- > 1 && us < MOST_US)
		us *= 2;
	return us < MOST_US ? us : MOST_US;
}

void miss_add(const struct model *m, struct guest *g, uint32_t node)
{
	struct move_miss *miss = find(g, node);

	if (m->level < 5 || !node)
		return;
	if (!miss) {
		if (g->misses.n == MODEL_MISSES_MAX)
			vec_remove(&g->misses, 0);
		miss = vec_add(&g->misses);
		miss->node = node;
	}
	miss->count++;
	miss->until_us = m->time_us + length(miss->count);
}

void miss_forget(struct guest *g, uint32_t node)
{
	for (size_t i = g->misses.n; i-- > 0;)
		if (!node || g->misses.v[i].node == node)
			vec_remove(&g->misses, i);
}

static struct notice failure_in(const char *reason, const char *guest)
{
	const struct notice what = notice_load(reason), cause = notice_cause(what);

	if (notice_kind(what) == EVENT_TEXT)
		return notice_load(level8_failed_migration(reason, guest) ?: "");
	return notice_kind(cause) == EVENT_CAUSE_MIGRATION_FAILED ? cause : NO_NOTICE;
}

struct notice miss_last_failure(const struct guest *g)
{
	struct notice found = NO_NOTICE;

	for (size_t i = g->reasons.n; i-- > 0 && notice_kind(found) == EVENT_KIND_INVALID;)
		found = failure_in(g->reasons.v[i].body.notice, g->name);
	return found;
}
