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

/* The first byte of a message in SIDE_GROUP. Each user ignores the kinds that are not its own, and so do older agents. */
enum side_kind {
	SIDE_METER_ASK = 1,
	SIDE_METER_PART,
	SIDE_METER_LAST_PART,
	SIDE_METER_NODE,
	SIDE_HISTORY_SAMPLES,
	SIDE_HISTORY_PULL,
	SIDE_HISTORY_FRAMES,
	SIDE_INFO_HELLO,
	SIDE_INFO_RECORDS,
	SIDE_LOG_QUESTION,
	SIDE_LOG_ANSWER,
	SIDE_AUDIT_RECORD,
	SIDE_AUDIT_QUESTION,
	SIDE_AUDIT_ANSWER,
};

/* The users of SIDE_GROUP share one connection, since each one to corosync takes 3 MiB of buffers. */
enum side_user {
	SIDE_FOR_METER,
	SIDE_FOR_HISTORY,
	SIDE_FOR_INFO,
	SIDE_FOR_LOGS,
	SIDE_FOR_AUDIT,
	SIDE_USER_MAX
};
struct side_share {
	struct side_branch {
		struct side side;
		struct side *trunk;
	} branches[SIDE_USER_MAX];
};
/* Each branch sends on @trunk, and hears all its messages. @share must not move afterwards. */
void side_share_init(struct side_share *share, struct side *trunk);

struct loop;
/* The real one, in corosync's @group. It connects by itself, and again whenever corosync was away. */
struct side *corosync_side_new(struct loop *loop, const char *group);
void corosync_side_free(struct side *side); /* accepts NULL */

#endif
