/* SPDX-License-Identifier: Apache-2.0
 * High availability as a function: what must be ordered now, and why. */
#ifndef DOMUS_POLICY_HA_H
#define DOMUS_POLICY_HA_H

#include "policy/command.h"

/*
 * How long things may take, in ledger time. Microseconds. Deadlines and back-off stand in the
 * records and are written when a command is applied: they come from ha_conf_default, on all
 * nodes alike. The rest is the leader's, as given to ha_step.
 */
struct ha_conf {
	/* an agent that is away while its node is in the ring: so long before its node is fenced */
	int64_t agent_grace_us;
	/*
	 * a node that is missing when the whole cluster comes up anew: so long, at most, before it
	 * is fenced. Hosts on which the power returns together differ by less.
	 */
	int64_t boot_grace_us;
	int64_t start_deadline_us;	/* of OP_START, OP_ACTIVATE, OP_PAUSE ... */
	int64_t move_deadline_us;	/* of a whole migration */
	int64_t hand_over_deadline_us;	/* once all is sent: the guest stands still meanwhile */
	int64_t fence_deadline_us;	/* of one fence operation */
	int64_t fence_retry_us;		/* before the second try; doubles up to 30 s */
	int64_t drain_retry_us;		/* before a drain tries a migration again that failed */
	int64_t resume_retry_us;	/* before a resume is ordered again that failed */
	/*
	 * of two nodes that are cut off from each other the one with fewer guests waits so long before
	 * it has the other one fenced, so that they do not switch each other off at once: longer than a
	 * power switch takes (some seconds) and the two notice the cut apart (a token's time)
	 */
	int64_t half_wait_us;
	/* before a node is tried again where a guest that has run before failed to start; doubles */
	int64_t start_retry_us, start_retry_max_us;
};
extern const struct ha_conf ha_conf_default;

/* Its migration away from a node that is drained has failed, and is tried again after drain_retry_us. */
bool ha_drains_again(const struct guest *g);

struct ha_out {
	/* each with its reason and its reads; in the order in which they are to be proposed */
	VEC(struct command) commands;
	/* ledger time at which to call again even if nothing happens; INT64_MAX: never */
	int64_t again_us;
};
void ha_out_free(struct ha_out *out);

/*
 * Rule L9, at half of a pair: how long @me waits, from the cut on, before it has @other fenced. @on_ring: its corosync is
 * here, its agent is not, and may come back. (Nor is one in a hurry that is drained and owns nothing.)
 */
int64_t ha_half_wait_us(const struct model *m, const struct ha_conf *conf, uint32_t me, uint32_t other, bool on_ring);
/* The wait after so many failed tries to fence a node; at most 30 s. */
int64_t ha_fence_retry_us(uint32_t attempts);

struct planner;
/*
 * Called by the leader, whenever the model has changed and all that it ordered before is
 * applied, and at again_us. Pure: the same model and time give the same commands, byte for byte,
 * on every machine.
 *
 * @kept is the planner's index, which costs only what has changed since the last call. NULL at
 * first; the caller frees it (planner_free) before the model goes.
 */
void ha_step(const struct model *m, const struct ha_conf *conf, struct planner **kept, int64_t now_us, struct ha_out *out);

#endif
