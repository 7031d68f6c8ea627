/* SPDX-License-Identifier: Apache-2.0
 * Which events a person has asked for. The command line chooses them, so any agent will do. */
#include "event_filter.h"

#include "base/mem.h"
#include "base/mono.h"
#include "cli/cli.h"
#include "cli/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static bool read_age(const char *text, int64_t now_us, int64_t *ret_us)
{
	int64_t seconds;

	if (text_parse_seconds(text, &seconds) < 0)
		return false;
	*ret_us = now_us - seconds * US_PER_S;
	return true;
}

static bool read_clock(const char *text, const char *form, int64_t now_us, int64_t *ret_us)
{
	time_t now = now_us / US_PER_S;
	struct tm tm, copy;
	const char *rest;

	if (!localtime_r(&now, &tm))
		return false;
	tm.tm_hour = tm.tm_min = tm.tm_sec = 0;
	tm.tm_isdst = -1;
	rest = strptime(text, form, &tm);
	if (!rest || *rest)
		return false;
	copy = tm;
	tm.tm_mday -= !strstr(form, "%F") && mktime(&copy) > now;
	*ret_us = mktime(&tm) * US_PER_S;
	return true;
}

bool event_filter_time(const char *text, int64_t now_us, int64_t *ret_us)
{
	static const char *const forms[] = { "%F", "%F %R", "%F %T", "%FT%R", "%FT%T", "%R", "%T" };

	for (size_t i = 0; i < ARRAY_SIZE(forms); i++)
		if (read_clock(text, forms[i], now_us, ret_us))
			return true;
	return read_age(text, now_us, ret_us);
}

static bool is_of_name(char c)
{
	return c && (isalnum((unsigned char)c) || strchr("._-", c));
}

/* Brackets compare all nodes, and "ordered by" tells only where a person sat: neither counts. */
static bool names_node(const char *text, const char *node)
{
	const char *end = text + strcspn(text, "("), *by = strstr(text, "ordered by ");

	if (by && by < end)
		end = by;
	for (const char *at = text; (at = strstr(at, node)) && at < end; at++)
		if ((at == text || !is_of_name(at[-1])) && !is_of_name(at[strlen(node)]))
			return true;
	return false;
}

static bool is_wanted(const struct event_filter *f, const json_t *event)
{
	const char *subject = cli_str(event, "subject");

	return cli_int(event, "time_us") >= f->since_us &&
	       (!f->guest || !strcmp(subject, f->guest)) &&
	       (!f->node || !strcmp(subject, f->node) ||
		names_node(cli_str(event, "text"), f->node));
}

void event_filter_apply(const struct event_filter *f, json_t *events)
{
	for (size_t i = json_array_size(events); i-- > 0;)
		if (!is_wanted(f, json_array_get(events, i)))
			json_array_remove(events, i);
}
