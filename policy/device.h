/* SPDX-License-Identifier: Apache-2.0
 * Fence devices as the model knows them: whether one can prove anything, and whether two nodes name the same outlet. */
#ifndef DOMUS_POLICY_DEVICE_H
#define DOMUS_POLICY_DEVICE_H

#include "policy/model.h"

#define DEVICE_PATIENCE_S 3

struct device_question {
	const struct node *node; /* NULL: the device is asked for its outlets */
	struct fence_device device;
};

/* What a fence device is worth, as its own answers and the cluster's knowledge tell. */
struct device_answer {
	enum fence_trust trust;
	bool off;                 /* it says that its node is off */
	bool denies_ring;         /* UNFIT because of that, though its node is in the ring */
	uint32_t off_s;           /* seconds that its `off` may take; 0: not known */
	char why[MODEL_TEXT_MAX]; /* why it is not trusted */
	const char *outlets;      /* if it was asked for them: lines of "outlet,name" */
};
typedef void device_answer_fn(void *ctx, const struct device_answer *answer);

/* A node's devices count from 0. The result borrows its parameters from @n. */
size_t device_count(const struct node *n);
struct fence_device device_at(const struct node *n, size_t i);
/* The place of the device that was set at this index; -1: none. */
int device_find(const struct node *n, uint64_t set);
size_t device_count_at(const struct node *n, uint32_t level);
/* How long a level has before the next one begins beside it, and when the last one begins at the latest. */
int64_t device_patience_us(const struct node *n);
int64_t device_last_level_us(const struct node *n);
/* How long a fence operation may take. */
int64_t device_deadline_us(const struct node *n);

/* The level has devices that switch power, and nothing speaks against what any of them says. */
bool device_level_proves(const struct node *n, uint32_t level);
/* The node has such a level. */
bool device_proves(const struct node *n);

/* What tells its outlet from others, as "ip=10.0.9.1 plug=3": for people, and never a secret. "": nothing does. */
void device_outlet(const struct fence_device *d, char ret[static MODEL_TEXT_MAX]);

/* Longest time of any device's `off`, in microseconds; 0 while it is not known (set before level 5). */
int64_t device_off_us(const struct node *n);
/* How long no answer counts after an `off` was killed. Pacemaker's fencer outlives its client, and needs no such time. */
int64_t device_settle_us(const struct node *n);

/*
 * Another node than @node whose device switches the same outlet as @agent with @params: it would be switched off in that node's
 * place. NULL: none.
 */
const struct node *device_sharer(const struct model *m, uint32_t node, const char *agent,
				 const struct fence_conf_param *params, size_t n_params);
/* One of the node's devices, from the place @from on, switches the outlet of @d. */
bool device_has_outlet(const struct node *n, size_t from, const struct fence_device *d);

#endif
