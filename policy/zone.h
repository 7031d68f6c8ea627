/* SPDX-License-Identifier: Apache-2.0
 * The clock of a time zone, from its POSIX TZ text alone: no files, so the same on every machine. */
#ifndef DOMUS_POLICY_ZONE_H
#define DOMUS_POLICY_ZONE_H

#include <stdint.h>

/* A day that comes each year, and a time on it: when the clocks are changed. */
struct zone_turn {
	char kind;		/* 'M': the @week-th @day (0: sunday) of @month, 5 being the last; 'J': day 1..365, which never is 29
				 * february; 'D': day 0..365 */
	int32_t month, week, day;
	int32_t time_s;		/* by the clock that is in force until then; may lie on a day before or after */
};

/* A plain value. Offsets are seconds east of UTC. */
struct zone {
	int32_t standard_s, summer_s;
	bool turns;		/* false: standard time all the year */
	struct zone_turn to_summer, to_standard;
};

/*
 * Reads a text such as "CET-1CEST,M3.5.0,M10.5.0/3" or "<+0330>-3:30". -EINVAL for everything else; a summer time without its two days
 * is refused too.
 */
int zone_parse(const char *tz, struct zone *ret);

/* What its clocks show at @s (seconds since 1970, UTC), less what UTC shows. */
int32_t zone_offset(const struct zone *z, int64_t s);
/* The first moment after @s at which its clocks are changed; INT64_MAX: never. */
int64_t zone_next(const struct zone *z, int64_t s);

#endif
