/* SPDX-License-Identifier: Apache-2.0
 * Which slots exist, and which of them answer a query. */
#include "tiers.h"

#include <sys/param.h>

const struct tier tiers[TIERS] = {
	{ 1, 25 * 60 },   /* a minute, for 25 hours */
	{ 30, 32 * 48 },  /* half an hour, for 32 days */
	{ 360, 367 * 4 }, /* six hours, for 367 days */
};

uint64_t tier_step_s(const struct history_time *t, unsigned tier)
{
	return (uint64_t)t->interval_s * tiers[tier].intervals;
}

/* The running interval has no samples yet. */
uint64_t tier_newest(const struct history_time *t, unsigned tier)
{
	return (MAX(t->now_s, t->interval_s) - t->interval_s) / tier_step_s(t, tier);
}

uint64_t tier_oldest(const struct history_time *t, unsigned tier)
{
	return MAX(tier_newest(t, tier) + 1, tiers[tier].slots) - tiers[tier].slots;
}

struct history_range history_range(const struct history_time *t, uint64_t since_s, uint64_t until_s,
				   uint32_t points)
{
	struct history_range r = { .width = 1 };
	uint64_t step_s, first, last;

	while (r.tier + 1 < TIERS && since_s / tier_step_s(t, r.tier) < tier_oldest(t, r.tier))
		r.tier++;
	step_s = tier_step_s(t, r.tier);
	last = MIN((MAX(until_s, 1) - 1) / step_s, tier_newest(t, r.tier));
	first = MIN(MAX(since_s / step_s, tier_oldest(t, r.tier)), last);
	while (last / r.width - first / r.width >= points)
		r.width++;
	r.first = first - first % r.width;
	r.points = (uint32_t)(last / r.width - first / r.width + 1);
	return r;
}
