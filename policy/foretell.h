/* SPDX-License-Identifier: Apache-2.0
 * Foretelling: what policy would do if people gave an order, or nodes were lost. It is the same ha_step, on a copy of the model, with
 * executors that need as long as is known of them; nothing is touched. */
#ifndef DOMUS_POLICY_FORETELL_H
#define DOMUS_POLICY_FORETELL_H

#include "base/err.h"
#include "policy/ha.h"
#include "policy/majority.h"
#include "policy/predict.h"

/* What is assumed to happen at once: the orders in their order, then the loss of the nodes. */
struct whatif {
	const struct command *orders;
	size_t n_orders;
	const uint32_t *lost;		/* ids; they leave the ring together */
	size_t n_lost;
};

/* One thing that policy orders. Times count from the beginning. */
struct foretold_step {
	enum command_kind kind;		/* GUEST_START, GUEST_STOP, MOVE_BEGIN, FENCE, GUARD_EXPIRED */
	int64_t begins_us, ends_us;	/* INT64_MAX: not within the time that was looked at */
	char subject[MODEL_NAME_MAX];	/* the guest; of the last two kinds the node */
	uint32_t from, to;		/* nodes; 0: none */
	bool anyway;			/* also without what is assumed */
	char why[MODEL_TEXT_MAX];
	char cause[MODEL_TEXT_MAX];	/* @why without @from and @to */
};

/* A guest to which something happens that would not happen anyway, that the orders are about, or that is left on their node. */
struct foretold_guest {
	char name[MODEL_NAME_MAX];
	uint32_t before, after;		/* its nodes; 0: none */
	enum guest_state state;		/* in the end */
	enum manager manager;		/* what another one than Domus would do is not foretold */
	bool left;			/* it is to run, and does not in the end: @why */
	bool stays;			/* in the end it is on a node that is drained: @why */
	int64_t down_us;		/* in which it did not run though it was to; migrations' downtime included */
	int64_t down_low_us, down_high_us;
	int64_t boot_us;		/* of one that is started, as it took the last time; 0: not known */
	char why[MODEL_TEXT_MAX];
};

struct foretold {
	uint64_t index;			/* of the model from which it was told */
	VEC(struct foretold_step) steps;	/* as they begin */
	VEC(struct foretold_guest) guests;	/* by name */
	int64_t ends_us;		/* when all is at rest */
	int64_t ends_low_us, ends_high_us;
	bool guessed;			/* the history tells too little of some step */
	size_t refused;			/* orders of policy: always 0, or it has a fault */
	bool at_rest;			/* false: it was not within FORETELL_HORIZON_US or FORETELL_ROUNDS */
	struct majority majority;	/* after the loss; while it is missing no step is taken */
	uint64_t sum;			/* of what is done, in which order, times aside: equal for equal plans */
};

#define FORETELL_HORIZON_US (24 * 3600 * US_PER_S)
#define FORETELL_ROUNDS	    100000	/* decisions and reports together */

/*
 * @now_us: ledger time. Returns 0, or the refusal that one of the orders met (then @ret holds nothing). What orders own stays the
 * caller's. Does not block; costs about twice as much processor time as the decisions themselves would.
 */
int foretell(const struct model *m, const struct ha_conf *conf, int64_t now_us, const struct whatif *what,
	     struct foretold *ret, struct err *ret_err);
void foretold_free(struct foretold *f);

#endif
