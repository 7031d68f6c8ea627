/* SPDX-License-Identifier: Apache-2.0
 * The side channel: messages between agents that are no business of the ledger, and may be lost.
 *
 * It is a group of its own, so an agent that does not know it hears nothing of it. */
#ifndef DOMUS_CLUSTER_SIDE_H
#define DOMUS_CLUSTER_SIDE_H

#include <stddef.h>
#include <stdint.h>

/* A message of another node. Called from the loop. */
typedef void side_message_fn(void *ctx, uint32_t node, const void *data, size_t len);

struct side {
	/* Sends at most ORDER_MESSAGE_MAX bytes to all. Returns how many other nodes listen. */
	size_t (*send)(struct side *side, const void *data, size_t len);
	side_message_fn *message; /* the user sets these two; NULL: messages are dropped */
	void *ctx;
};

#define SIDE_GROUP "domus-side"

struct loop;
/* The real one, in corosync's @group. It connects by itself, and again whenever corosync was away. */
struct side *corosync_side_new(struct loop *loop, const char *group);
void corosync_side_free(struct side *side); /* accepts NULL */

#endif
