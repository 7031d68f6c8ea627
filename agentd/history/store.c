/* SPDX-License-Identifier: Apache-2.0
 * Stores samples, and computes the coarser frames above them anew. A coarse frame whose finer ones
 * have partly expired keeps its samples, since they cover more seconds. */
#include "verbs.h"

#include "base/map.h"

#include <stdlib.h>

struct series_sum {
	uint64_t series;
	struct sample_sum sum;
};

typedef VEC(uint64_t) slot_list;

static uint32_t slots_per_parent(unsigned tier)
{
	return tiers[tier + 1].intervals / tiers[tier].intervals;
}

static void note_parent(slot_list stale[static TIERS], unsigned tier, uint64_t slot)
{
	if (tier + 1 == TIERS)
		return;
	vec_drop(&stale[tier + 1], slot / slots_per_parent(tier));
	vec_push(&stale[tier + 1], slot / slots_per_parent(tier));
}

static void add_frame(struct map *sums, const struct buf *samples)
{
	struct wire w = wire_reader(buf_cstr(samples), samples->len);
	struct sample s;

	while (sample_in(&w, &s)) {
		struct series_sum *of = map_get_u64(sums, s.series);

		if (!of) {
			of = mem_new(struct series_sum);
			of->series = s.series;
			map_put_u64(sums, s.series, of);
		}
		sample_sum_add(&of->sum, &s);
	}
}

static bool compute(struct database *db, unsigned tier, uint64_t slot)
{
	_cleanup_(buf_free) struct buf samples = { 0 };
	uint32_t n = slots_per_parent(tier - 1);
	struct map *sums = map_new(free);
	struct map_iter it = { 0 };
	const struct series_sum *of;

	for (uint64_t child = slot * n; child < (slot + 1) * n && child <= SLOT_MAX; child++)
		if (database_read(db, tier - 1, child, &samples))
			add_frame(sums, &samples);
	buf_clear(&samples);
	while ((of = map_next(sums, &it))) {
		struct sample mean = sample_sum_mean(&of->sum, of->series);

		if (mean.seconds)
			sample_out(&mean, &samples);
	}
	map_free(sums);
	return database_merge(db, tier, slot, buf_cstr(&samples), samples.len);
}

void verb_store(struct database *db, struct wire *w, struct buf *out)
{
	slot_list stale[TIERS] = { 0 };
	struct history_part part;

	(void)out;
	while (history_part_in(w, &part))
		if (database_merge(db, part.tier, part.slot, part.samples, part.len))
			note_parent(stale, part.tier, part.slot);
	for (unsigned tier = 1; tier < TIERS; tier++) {
		for (size_t i = 0; i < stale[tier].n; i++)
			if (compute(db, tier, stale[tier].v[i]))
				note_parent(stale, tier, stale[tier].v[i]);
		vec_free(&stale[tier]);
	}
	for (unsigned tier = 0; tier < TIERS; tier++)
		database_expire(db, tier);
}
