/* SPDX-License-Identifier: Apache-2.0
 * POSIX TZ texts: reading them, and the days on which clocks are changed. */
#include "policy/zone.h"

#include <errno.h>
#include <stddef.h>
#include <string.h>

#define DAY_S 86400

/* Readers step @p over what they have read and say whether it was there. */

static bool read_number(const char **p, int32_t min, int32_t max, int32_t *ret)
{
	const char *start = *p;
	int32_t n = 0;

	for (; **p >= '0' && **p <= '9' && *p - start < 4; (*p)++)
		n = n * 10 + (**p - '0');
	*ret = n;
	return *p > start && n >= min && n <= max;
}

static bool skip(const char **p, char c)
{
	if (**p != c)
		return false;
	(*p)++;
	return true;
}

static bool is_letter(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* "CET", or "<+0330>": what the zone calls its time does not matter here. */
static bool read_name(const char **p)
{
	const char *start = *p;
	bool quoted = skip(p, '<');

	while (is_letter(**p) || (quoted && (**p == '+' || **p == '-' || (**p >= '0' && **p <= '9'))))
		(*p)++;
	return *p - start >= 3 && (!quoted || skip(p, '>'));
}

/* [+-]hh[:mm[:ss]] */
static bool read_time(const char **p, int32_t hours_max, int32_t *ret)
{
	int32_t h, m = 0, s = 0;
	bool minus = skip(p, '-');

	if (!minus)
		skip(p, '+');
	if (!read_number(p, 0, hours_max, &h) || (skip(p, ':') && !read_number(p, 0, 59, &m)) ||
	    (skip(p, ':') && !read_number(p, 0, 59, &s)))
		return false;
	*ret = (h * 60 + m) * 60 + s;
	if (minus)
		*ret = -*ret;
	return true;
}

static bool read_day(const char **p, struct zone_turn *t)
{
	t->kind = 'D';
	if (skip(p, 'M')) {
		t->kind = 'M';
		return read_number(p, 1, 12, &t->month) && skip(p, '.') && read_number(p, 1, 5, &t->week) && skip(p, '.') &&
		       read_number(p, 0, 6, &t->day);
	}
	if (skip(p, 'J'))
		t->kind = 'J';
	return read_number(p, t->kind == 'J', 365, &t->day);
}

static bool read_turn(const char **p, struct zone_turn *t)
{
	t->time_s = 2 * 3600;
	return skip(p, ',') && read_day(p, t) && (!skip(p, '/') || read_time(p, 167, &t->time_s));
}

/* The text counts offsets west of UTC. */
static bool read_zone(const char *p, struct zone *z)
{
	int32_t west;

	if (!read_name(&p) || !read_time(&p, 24, &west))
		return false;
	z->standard_s = -west;
	z->summer_s = z->standard_s + 3600;
	if (!*p)
		return true;
	z->turns = true;
	if (!read_name(&p))
		return false;
	if (*p != ',') {
		if (!read_time(&p, 24, &west))
			return false;
		z->summer_s = -west;
	}
	return read_turn(&p, &z->to_summer) && read_turn(&p, &z->to_standard) && !*p;
}

int zone_parse(const char *tz, struct zone *ret)
{
	struct zone z = { 0 };

	if (!read_zone(tz, &z))
		return -EINVAL;
	*ret = z;
	return 0;
}

static bool is_leap(int64_t year)
{
	return (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
}

/* Days from 1970 to the first of january. */
static int64_t year_begins(int64_t year)
{
	int64_t y = year - 1;

	return 365 * (year - 1970) + (y / 4 - y / 100 + y / 400) - (1969 / 4 - 1969 / 100 + 1969 / 400);
}

/* Days from the first of january to the first of @month. */
static int32_t month_begins(int64_t year, int32_t month)
{
	static const int16_t days[] = { 0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365 };

	return days[month - 1] + (month > 2 && is_leap(year));
}

/* The day of the year, from 0 on, on which @t falls. */
static int32_t turn_day(const struct zone_turn *t, int64_t year)
{
	int32_t first, weekday, day;

	if (t->kind == 'D')
		return t->day;
	if (t->kind == 'J')
		return t->day - 1 + (t->day >= 60 && is_leap(year));
	first = month_begins(year, t->month);
	/* 1 january 1970 was a thursday. */
	weekday = (int32_t)((year_begins(year) + first + 4) % 7);
	day = first + (t->day - weekday + 7) % 7 + 7 * (t->week - 1);
	return day >= month_begins(year, t->month + 1) ? day - 7 : day;
}

static int64_t turn_at(const struct zone_turn *t, int64_t year, int32_t offset_before)
{
	return (year_begins(year) + turn_day(t, year)) * DAY_S + t->time_s - offset_before;
}

/* The last change at or before @s and the first one after it; those of the neighbouring years may be the nearest ones. */
static void look_around(const struct zone *z, int64_t s, int32_t *ret_offset, int64_t *ret_next)
{
	int64_t year = 1970 + s / (365 * DAY_S + DAY_S / 4), last = INT64_MIN;

	*ret_next = INT64_MAX;
	for (int64_t y = year - 2; y <= year + 2; y++) {
		const struct { int64_t at; int32_t offset; } turns[] = {
			{ turn_at(&z->to_summer, y, z->standard_s), z->summer_s },
			{ turn_at(&z->to_standard, y, z->summer_s), z->standard_s },
		};

		for (size_t i = 0; i < 2; i++) {
			/* Of two at the same moment the later year's counts: that is how a summer without end is written. */
			if (turns[i].at <= s && turns[i].at >= last) {
				last = turns[i].at;
				*ret_offset = turns[i].offset;
			} else if (turns[i].at > s && turns[i].at < *ret_next) {
				*ret_next = turns[i].at;
			}
		}
	}
}

/* More than ledger time can hold, and far from what would overflow. */
#define LATEST INT64_C(10000000000000)

int32_t zone_offset(const struct zone *z, int64_t s)
{
	int32_t offset = z->standard_s;
	int64_t next;

	if (z->turns)
		look_around(z, s < 0 ? 0 : s > LATEST ? LATEST : s, &offset, &next);
	return offset;
}

int64_t zone_next(const struct zone *z, int64_t s)
{
	int32_t offset;
	int64_t next = INT64_MAX;

	if (z->turns && s <= LATEST)
		look_around(z, s < 0 ? 0 : s, &offset, &next);
	return next;
}
