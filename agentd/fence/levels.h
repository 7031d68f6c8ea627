/* SPDX-License-Identifier: Apache-2.0
 * Runs all fence devices of one node.
 *
 * The devices of a level are switched off one after the other. If there are several, each is then
 * asked again: only that shows that all were off at one time. The next level begins when a level
 * has failed or has used up the patience; a slow level goes on beside it. The first level that
 * succeeds is the proof. No device is switched on before that.
 *
 * Fabric devices are switched off beside the first level. Their answers count for nothing. */
#ifndef DOMUS_FENCE_LEVELS_H
#define DOMUS_FENCE_LEVELS_H

#include "fence/device.h"

struct fence_plan {
	VEC(struct fence_request) devices; /* by rising level */
	uint32_t retries; /* of each level; an agent that had to be killed gets none */
	int64_t patience_us;
};

/* @level gave the proof, unless @err has a code. -ETIMEDOUT: an `off` may still be on its way. */
typedef void levels_done_fn(void *ctx, const struct err *err, uint32_t level);

/*
 * Takes over and wipes the devices of @plan. Calls @done once, from the loop, and ends by itself.
 * cancel: ends all agents, and @done will not be called; accepts NULL.
 */
struct levels;
struct levels *levels_start(const struct env *env, const struct fence_runner *runner,
			    struct fence_plan *plan, levels_done_fn *done, void *ctx);
void levels_cancel(struct levels *run);

#endif
