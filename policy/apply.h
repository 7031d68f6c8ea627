/* SPDX-License-Identifier: Apache-2.0
 * Applying commands to the model: the only way it changes. Pure functions of (model, command)
 * (rule L11). */
#ifndef DOMUS_POLICY_APPLY_H
#define DOMUS_POLICY_APPLY_H

#include "base/err.h"
#include "policy/command.h"
#include "policy/notice.h"

/* Where and when in the ledger. */
struct apply_at {
	uint64_t index, term;
	int64_t time_us;	/* the proposer's stamp; ledger time becomes max(before, this) */
};

/*
 * Applies @c. Returns 0, or a negative errno with one line for whoever asked; then nothing has
 * changed but index, term and time.
 * -ENOENT no such record, -EEXIST, -EINVAL the command makes no sense in this state, -ESTALE a
 * record it read has changed (policy decides anew), -ENOSPC no room, -EBUSY.
 */
int model_apply(struct model *m, const struct apply_at *at, const struct command *c,
		struct err *ret_err);

/* CMD_POOL_LOCK of that life would be taken now: it would hold the lock, or be the one that waits for it. */
bool pool_would_lock(const struct model *m, const struct pool *p, const struct owner *life);

/* -EINVAL if a start cannot bring @g to @node (0: any), since the guest has another node. Below level 5 the API asks, not apply. */
int guest_check_start_on(const struct model *m, const struct guest *g, uint32_t node, struct err *ret_err);

/*
 * -ENOSPC if the running guest @g would stay off after a reboot; -EBUSY if another rebooting guest would.
 * It copies the model, so the API calls it once, and model_apply does not.
 */
int guest_check_reboot(const struct model *m, const struct guest *g, struct err *ret_err);

/* A member of a term that opens. */
struct apply_member {
	uint32_t node;
	/* none: its agent is in the group and has not spoken: treated as away */
	struct id incarnation;
};

/* One who had a vote is not in it, and is known to be off (rule L9). */
struct apply_proven {
	uint32_t node, by;
	bool seen;	/* by a person, at node @by; else by its fence device, asked by node @by */
};

/* A term that opens: its agents, the nodes in its ring (sorted), and those whose end is proven. */
struct apply_open {
	const struct apply_member *members;
	size_t n_members;
	const uint32_t *ring;
	size_t n_ring;
	const struct apply_proven *proven;
	size_t n_proven;
	/* so long no member had an open term; 0: hardly, or it is not known */
	int64_t closed_us;
};

/*
 * Nodes come, go away or are lost; who came back in another life has ended the one before; the
 * last lives of those who are proven off are over.
 */
void model_open(struct model *m, const struct apply_at *at, const struct apply_open *open);

/* The voters are now these: nodes appear (online if the last OPEN listed them) and leave. */
struct apply_voter {
	uint32_t node;
	bool arbiter;
	char name[MODEL_NAME_MAX];
};
void model_voters(struct model *m, const struct apply_at *at, const struct apply_voter *voters,
		  size_t n);

/* Before a new cluster begins with the export @m: drops what was true only while nothing happened after the export. */
void model_imported(struct model *m);

/* What a guest hears when its node is lost: what it waits for, and what a person can do. */
struct notice apply_lost_cause(const struct model *m, const struct node *n);

#endif
