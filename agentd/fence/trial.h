/* SPDX-License-Identifier: Apache-2.0
 * Asks a fence device what it is and how its node stands. Switches nothing. */
#ifndef DOMUS_FENCE_TRIAL_H
#define DOMUS_FENCE_TRIAL_H

#include "fence/device.h"

enum fence_verdict {
	FENCE_VERDICT_ANSWERS,
	FENCE_VERDICT_SILENT, /* no answer, or an error: `off` may work all the same */
	FENCE_VERDICT_UNFIT,  /* this agent, or these parameters, can prove nothing */
};

struct fence_finding {
	enum fence_verdict verdict;
	bool off;            /* of ANSWERS: the device says that the node is off */
	uint32_t off_s;      /* seconds that `off` may take, and `status` after it; 0: not known */
	const char *outlets; /* of a request that lists: what `list` has printed */
	char why[ERR_TEXT_MAX]; /* unless ANSWERS: a sentence */
};

/* @finding is valid during the call only. */
typedef void fence_tried_fn(void *ctx, const struct fence_finding *finding);

/*
 * Reads the agent's metadata, then asks the device for `status`; of fence_sbd it also compares power_timeout with the time that
 * the device itself gives a node to die (msgwait). @request: timeout_us is for each call; power_on_after is ignored.
 * For FENCE_PACEMAKER each device that Pacemaker has for the node is tried so.
 *
 * Does not block. Calls @done once, later, or returns NULL with @ret_err and never calls it. The trial ends by itself just
 * before @done; @runner outlives it. cancel: @done will not be called; accepts NULL.
 */
struct fence_trial;
struct fence_trial *fence_try(const struct fence_runner *runner,
			      const struct fence_request *request, fence_tried_fn *done, void *ctx,
			      struct err *ret_err);
void fence_try_cancel(struct fence_trial *t);

#endif
