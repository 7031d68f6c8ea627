/* SPDX-License-Identifier: Apache-2.0
 * When a window of the policy is open. */
#include "policy/window.h"

#include "policy/zone.h"

#define DAY_S	  86400
#define US_PER_S  1000000
/* A weekly window may miss a week where clocks are changed: after so long nothing new comes. */
#define LOOK_AHEAD_S (35 * DAY_S)

/* Monday is 0. */
static bool on_day(const struct window *w, int64_t day)
{
	return w->days >> (day + 3) % 7 & 1;
}

/* @local: what the clocks show, as seconds since 1970. */
static bool shows(const struct window *w, int64_t local)
{
	int64_t day = local / DAY_S, minute = local % DAY_S / 60;

	if (w->from_min < w->to_min)
		return on_day(w, day) && minute >= w->from_min && minute < w->to_min;
	return (on_day(w, day) && minute >= w->from_min) || (on_day(w, day - 1) && minute < w->to_min);
}

/* Before 1970 plus two days nothing is open: so no day is negative anywhere. */
static bool open_at(const struct window *w, const struct zone *z, int64_t s)
{
	return s >= 2 * DAY_S && shows(w, s + zone_offset(z, s));
}

bool window_open(const struct window *w, int64_t us)
{
	struct zone z;

	return zone_parse(w->tz, &z) == 0 && open_at(w, &z, us / US_PER_S);
}

/* The first time after @local at which the clocks show @minute. */
static int64_t next_minute(int64_t local, int64_t minute)
{
	int64_t at = local - local % DAY_S + minute * 60;

	return at > local ? at : at + DAY_S;
}

/* Between two of these nothing can change. */
static int64_t next_edge(const struct window *w, const struct zone *z, int64_t s)
{
	int64_t offset = zone_offset(z, s), turn = zone_next(z, s);
	int64_t from = next_minute(s + offset, w->from_min) - offset, to = next_minute(s + offset, w->to_min) - offset;
	int64_t edge = from < to ? from : to;

	return edge < turn ? edge : turn;
}

int64_t window_change(const struct window *w, int64_t us)
{
	int64_t begin = us / US_PER_S, s = begin < 2 * DAY_S ? 2 * DAY_S : begin;
	struct zone z;
	bool now;

	if (zone_parse(w->tz, &z) < 0)
		return WINDOW_NEVER;
	now = open_at(w, &z, begin);
	if (open_at(w, &z, s) != now)
		return s * US_PER_S;
	while (s < begin + LOOK_AHEAD_S) {
		s = next_edge(w, &z, s);
		if (open_at(w, &z, s) != now)
			return s > INT64_MAX / US_PER_S ? WINDOW_NEVER : s * US_PER_S;
	}
	return WINDOW_NEVER;
}
