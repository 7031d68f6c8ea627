/* SPDX-License-Identifier: Apache-2.0
 * Which events a person has asked for. */
#ifndef DOMUS_CLI_EVENT_FILTER_H
#define DOMUS_CLI_EVENT_FILTER_H

#include "cli/cli.h"

#include <jansson.h>
#include <stdint.h>

struct event_filter {
	int64_t since_us, until_us;      /* 0: no limit */
	const char *guest, *node, *user; /* NULL: any */
	const char *kinds;               /* patterns, separated by commas; NULL: any */
};

/*
 * Reads a time: "90s", "10min", "2h" or "1d" before @now_us; or local time as "2026-03-01",
 * "2026-03-01 14:05[:30]", or "14:05[:30]" of the last 24 hours. False for anything else.
 */
bool event_filter_time(const char *text, int64_t now_us, int64_t *ret_us);

/* The same for the value of @option; without one, @ret_us stays. Returns 0, or EXIT_USAGE after a message. */
int event_filter_option(struct cli *cli, enum cli_option option, int64_t now_us, int64_t *ret_us);

/* Whether each of the patterns in @kinds matches some kind of event. */
bool event_filter_kinds_exist(const char *kinds);

/* Removes the events that were not asked for from the array. */
void event_filter_apply(const struct event_filter *f, json_t *events);

#endif
