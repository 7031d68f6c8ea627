/* SPDX-License-Identifier: Apache-2.0
 * A round of the self-test: one pool and format, on nodes of one hypervisor that share its volumes.
 * storage.c decides which steps it takes where, and steps.c takes them. All calls block. */
#ifndef DOMUS_CLI_SELFTEST_ROUND_H
#define DOMUS_CLI_SELFTEST_ROUND_H

#include "selftest.h"

enum step_kind {
	STEP_START,
	STEP_WRITE,
	STEP_ZERO,
	STEP_TRIM,
	STEP_MIGRATE, /* to the other node */
	STEP_SNAPSHOT,
	STEP_REVERT,
	STEP_CLONE,
	STEP_BACK_UP,
	STEP_BACK_UP_CHANGES,
	STEP_RESTORE,
	STEP_START_RESTORED,
	STEP_DELETE_BACKUP,
	STEP_MOVE, /* to the other pool */
	STEP_DELETE,
	STEP_KIND_MAX
};

/* The pointers are borrowed. Those below the probe are set for the steps that use them. */
struct round {
	const json_t *pool;
	struct probe probe;
	const json_t *other_node, *other_pool, *repository;
	uint32_t kept;      /* the probe's data in its last snapshot or backup */
	struct line backup; /* the id of its last full backup */
};

/*
 * Takes a step with the probe on @node, and adds its row. False: it has failed, and the next step
 * gets a new probe, so those that build on this one cannot be taken.
 */
bool round_step(struct round *r, enum step_kind kind, const json_t *node);
void round_skip(const struct round *r, enum step_kind kind, const json_t *node, const char *why);

#endif
