/* SPDX-License-Identifier: Apache-2.0
 * The model's records about an update of the hosts; a part of model.h. Since level 8. */
#ifndef DOMUS_POLICY_MODEL_UPDATE_H
#define DOMUS_POLICY_MODEL_UPDATE_H

#include "policy/model/model_fence.h"

enum update_state {
	UPDATE_NONE,
	UPDATE_RUNNING,
	UPDATE_STOPPED, /* by trouble: a person resumes or cancels it */
	UPDATE_REFUSED, /* by trouble, before it had touched a host */
	UPDATE_CANCELLED,
	UPDATE_DONE,
	UPDATE_STATE_MAX,
	UPDATE_STATE_INVALID = -1
};
TABLE_DECLARE(update_state, enum update_state);

/* A host is WAITING between any two steps but the last two: policy checks the cluster there. */
enum host_step {
	HOST_LOOKING,
	HOST_WAITING,
	HOST_EMPTYING,
	HOST_INSTALLING,
	HOST_REBOOTING,
	HOST_FILLING,
	HOST_DONE,
	HOST_STEP_MAX,
	HOST_STEP_INVALID = -1
};
TABLE_DECLARE(host_step, enum host_step);

enum reboots { REBOOTS_AUTO, REBOOTS_ALWAYS, REBOOTS_NEVER, REBOOTS_MAX, REBOOTS_INVALID = -1 };
TABLE_DECLARE(reboots, enum reboots);

/* What a host's program has found. */
#define NEEDS_INSTALL 1u
#define NEEDS_EMPTY   2u
#define NEEDS_REBOOT  4u

struct update_wish {
	bool dry_run, only_domus;
	enum reboots reboots;
};

struct update_host {
	uint32_t node;
	enum host_step step;
	uint64_t index; /* at which @step began; it names the job of the host's program */
	uint32_t needs;
	char packages[MODEL_TEXT_MAX]; /* for people */
	bool changed;                  /* an installation or a reboot was ordered */
	uint64_t installed;            /* index at which the installation succeeded */
	bool drained;                  /* by the update, which therefore ends the drain */
	bool guarded;                  /* it was so at the beginning, and has to be so again */
};

struct update_guest {
	char name[MODEL_NAME_MAX];
};

/* The present update, or the last one. */
struct update {
	enum update_state state;
	struct update_wish wish;
	uint64_t index, revision;        /* of its beginning, and of its last change */
	int64_t since_us;                /* ledger time of the last step of any host */
	bool touched;                    /* a host was drained or changed */
	bool cancels;                    /* it ends after the present host */
	char why[MODEL_TEXT_MAX];        /* the trouble; while RUNNING, what it waits for */
	VEC(struct update_host) hosts;   /* in their order */
	VEC(struct update_guest) guests; /* that have to come back to the present host */
};

#endif
