/* SPDX-License-Identifier: Apache-2.0
 * A random walk through all commands of command_list.h. In between, policy decides, operations end,
 * nodes come and go, and time passes. */
#ifndef DOMUS_TESTS_ARENA_WALK_H
#define DOMUS_TESTS_ARENA_WALK_H

#include "policy/command.h"

struct walk_step {
	const struct model *m; /* afterwards */
	const struct command *command;
	bool by_policy;
	bool changed;       /* anything but events, revisions, the index and the time */
	uint64_t events_of; /* its events have at least this number */
};

/* Calls @fn after each command that was accepted. The same seed gives the same walk. */
typedef void walk_fn(void *ctx, const struct walk_step *step);
void walk(uint64_t seed, uint32_t level, walk_fn *fn, void *ctx);

#endif
