/* SPDX-License-Identifier: Apache-2.0
 * A message is its kind, the node that it is for, the asking node's ticket, an errno, and bytes. */
#include "side_call.h"

#include "base/wire.h"

#include <errno.h>

#define OPEN_MAX 16

static void send_to(struct side_calls *calls, enum side_kind kind, struct side_caller to, int code,
		    const char *data, size_t len)
{
	_cleanup_(buf_free) struct buf message = { 0 };

	wire_put_u8(&message, (uint8_t)kind);
	wire_put_u32(&message, to.node);
	wire_put_u32(&message, to.ticket);
	wire_put_u8(&message, (uint8_t)-code);
	wire_put_bytes(&message, data, len);
	calls->side->send(calls->side, message.data, message.len);
}

int side_call(struct side_calls *calls, uint32_t node, const char *data, size_t len,
	      side_answer_fn *done, void *ctx)
{
	const struct side_question q = { { node, ++calls->ticket }, done, ctx };
	bool is_here = node == calls->own_node(calls->own_node_ctx);

	if (calls->open.n == OPEN_MAX || (is_here && !calls->serve(calls->ctx, q.to, data, len)))
		return -EBUSY;
	vec_push(&calls->open, q);
	if (!is_here)
		send_to(calls, calls->question, q.to, 0, data, len);
	return 0;
}

static void deliver(struct side_calls *calls, struct side_caller from, int code, const char *data,
		    size_t len)
{
	for (size_t i = 0; i < calls->open.n; i++) {
		struct side_question q = calls->open.v[i];

		if (q.to.node != from.node || q.to.ticket != from.ticket)
			continue;
		vec_remove(&calls->open, i);
		q.done(q.ctx, code, data, len);
		return;
	}
}

void side_answer(struct side_calls *calls, struct side_caller to, int code, const char *data,
		 size_t len)
{
	if (len > SIDE_CALL_BYTES) {
		code = -EMSGSIZE;
		len = 0;
	}
	if (to.node == calls->own_node(calls->own_node_ctx))
		deliver(calls, to, code, data, len);
	else
		send_to(calls, calls->answer, to, code, data, len);
}

void side_calls_take(struct side_calls *calls, uint32_t node, const void *data, size_t len)
{
	struct wire w = wire_reader(data, len);
	enum side_kind kind = wire_u8(&w);
	uint32_t to = wire_u32(&w);
	struct side_caller from = { node, wire_u32(&w) };
	int code = -wire_u8(&w);
	const char *bytes = wire_bytes(&w, SIDE_CALL_BYTES, &len);

	if (w.failed || (kind != calls->question && kind != calls->answer) ||
	    to != calls->own_node(calls->own_node_ctx))
		return;
	if (kind == calls->answer)
		deliver(calls, from, code, bytes, len);
	else if (!calls->serve(calls->ctx, from, bytes, len))
		side_answer(calls, from, -EBUSY, "", 0);
}

void side_calls_forget(struct side_calls *calls, const void *ctx)
{
	for (size_t i = calls->open.n; i-- > 0;)
		if (calls->open.v[i].ctx == ctx)
			vec_remove(&calls->open, i);
}

void side_calls_free(struct side_calls *calls)
{
	vec_free(&calls->open);
}
