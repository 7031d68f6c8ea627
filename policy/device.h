/* SPDX-License-Identifier: Apache-2.0
 * Fence devices as the model knows them: whether one can prove anything, and whether two nodes name the same outlet. */
#ifndef DOMUS_POLICY_DEVICE_H
#define DOMUS_POLICY_DEVICE_H

#include "policy/model.h"

/* What a fence device is worth, as its own answers and the cluster's knowledge tell. */
struct device_answer {
	enum fence_trust trust;
	bool off;                 /* it says that its node is off */
	bool denies_ring;         /* UNFIT because of that, though its node is in the ring */
	uint32_t off_s;           /* seconds that its `off` may take; 0: not known */
	char why[MODEL_TEXT_MAX]; /* why it is not trusted */
};
typedef void device_answer_fn(void *ctx, const struct device_answer *answer);

/* The node has a fence device, and nothing speaks against what it says. */
bool device_proves(const struct node *n);

/* What tells its outlet from others, as "ip=10.0.9.1 plug=3": for people, and never a secret. "": nothing does. */
void device_outlet(const struct node *n, char ret[static MODEL_TEXT_MAX]);

/* Longest time of the device's `off`, in microseconds; 0 while it is not known (set before level 5). */
int64_t device_off_us(const struct node *n);
/* How long no answer counts after an `off` was killed. Pacemaker's fencer outlives its client, and needs no such time. */
int64_t device_settle_us(const struct node *n);

/*
 * Another node than @node whose device switches the same outlet as @agent with @params: it would be switched off in that node's
 * place. NULL: none.
 */
const struct node *device_sharer(const struct model *m, uint32_t node, const char *agent,
				 const struct fence_conf_param *params, size_t n_params);

#endif
