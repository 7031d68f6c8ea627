/* SPDX-License-Identifier: Apache-2.0
 * The resolutions of the history. Slot N of a tier begins N of its steps after 1970. */
#ifndef DOMUS_HISTORY_TIERS_H
#define DOMUS_HISTORY_TIERS_H

#include <stdint.h>

#define HISTORY_INTERVAL_S     60
#define HISTORY_INTERVAL_MAX_S 3600
#define HISTORY_POINTS_MAX     1600 /* of one series in an answer: more than any tier has */
#define TIERS                  3
#define SLOT_BITS              40
#define SLOT_MAX               ((UINT64_C(1) << SLOT_BITS) - 1)

struct tier {
	uint32_t intervals; /* in a step; a multiple of the tier's before */
	uint32_t slots;     /* that are kept */
};
extern const struct tier tiers[TIERS];

struct history_time {
	uint32_t interval_s; /* 1 to HISTORY_INTERVAL_MAX_S */
	uint64_t now_s;      /* the cluster's clock; at most SLOT_MAX */
};

uint64_t tier_step_s(const struct history_time *t, unsigned tier);
uint64_t tier_newest(const struct history_time *t, unsigned tier);
uint64_t tier_oldest(const struct history_time *t, unsigned tier);

/* What a query reads: @points means of @width slots each. */
struct history_range {
	uint8_t tier;
	uint64_t first;
	uint32_t width, points;
};

/*
 * The finest range of 1 to @points points that covers what is kept of that time. A point begins at
 * a multiple of its width, so that it keeps its value when a chart is refreshed. @points is 2 or more.
 */
struct history_range history_range(const struct history_time *t, uint64_t since_s, uint64_t until_s,
				   uint32_t points);

#endif
