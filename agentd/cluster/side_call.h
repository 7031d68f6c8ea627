/* SPDX-License-Identifier: Apache-2.0
 * Questions to one node, and its answers, over the side channel. A node can also ask itself.
 * Either message may be lost, so who asks needs a deadline. No call blocks. */
#ifndef DOMUS_CLUSTER_SIDE_CALL_H
#define DOMUS_CLUSTER_SIDE_CALL_H

#include "base/vec.h"
#include "cluster/side.h"

#define SIDE_CALL_BYTES ((size_t)24 * 1024) /* of a question or an answer */

struct side_caller {
	uint32_t node, ticket;
};

/* @code is 0 or a negative errno. @data is valid during the call. */
typedef void side_answer_fn(void *ctx, int code, const char *data, size_t len);

/* Its user sets the members up to @ticket, and passes each message to side_calls_take. */
struct side_calls {
	struct side *side;
	enum side_kind question, answer;
	uint32_t (*own_node)(void *ctx);
	void *own_node_ctx;
	/* Calls side_answer later, from the loop. False: it is too busy. */
	bool (*serve)(void *ctx, struct side_caller from, const char *data, size_t len);
	void *ctx;
	uint32_t ticket; /* random at first */
	VEC(struct side_question) open;
};

struct side_question {
	struct side_caller to;
	side_answer_fn *done;
	void *ctx;
};

/* 0, and @done is called at most once; or -EBUSY. */
int side_call(struct side_calls *calls, uint32_t node, const char *data, size_t len,
	      side_answer_fn *done, void *ctx);
void side_answer(struct side_calls *calls, struct side_caller to, int code, const char *data,
		 size_t len);
/* Ignores the messages of other kinds. */
void side_calls_take(struct side_calls *calls, uint32_t node, const void *data, size_t len);
/* Nothing is called with @ctx any more. */
void side_calls_forget(struct side_calls *calls, const void *ctx);
void side_calls_free(struct side_calls *calls);

#endif
