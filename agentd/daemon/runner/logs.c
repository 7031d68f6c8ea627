/* SPDX-License-Identifier: Apache-2.0
 * Reads a task's log, or scans a host, for any node. A child does that, since a disk can hang. */
#include "runner_priv.h"

#include "base/mem.h"
#include "base/wire.h"
#include "policy/text.h"

#include <stdlib.h>

#define READERS_MAX 8
#define READ_US     (10 * US_PER_S)

static_assert(PROTO_LOG_PART <= SIDE_CALL_BYTES, "a part is one answer");

struct log_reader {
	struct runner *runner;
	struct child *child;
	struct side_caller from;
};

static void read_done(void *ctx, const struct child_end *end)
{
	_cleanup_(mem_freep) struct log_reader *reader = ctx;

	vec_drop(&reader->runner->readers, reader);
	side_answer(&reader->runner->calls, reader->from, end->status ? -ENOENT : 0, end->out,
		    end->out_len);
}

static bool start_reader(void *ctx, struct side_caller from, const char *data, size_t len)
{
	_cleanup_(mem_freep) struct log_reader *reader = mem_new(struct log_reader);
	_cleanup_(buf_free) struct buf input = { 0 };
	struct wire w = wire_reader(data, len);
	enum runner_text kind = wire_u8(&w);
	uint64_t task = wire_u64(&w), offset = wire_u64(&w);
	struct line skip = LINE("skip=", NUM(offset)), size = LINE("bs=", NUM(PROTO_LOG_PART));
	const char *argv[] = { "/bin/dd", NULL, "iflag=skip_bytes", skip.text, size.text,
			       "count=1", NULL };
	struct runner *r = ctx;
	const char *scan[] = { r->conf.discover, "scan", NULL };
	const struct child_spec spec = { .argv = kind == RUNNER_SCAN ? scan : argv,
					 .deadline_us = READ_US,
					 .out_max = PROTO_LOG_PART };
	struct err err;

	buf_printf(&input, "if=%s%s/%s" PROTO_LOG_SUFFIX, r->conf.logs,
		   kind == RUNNER_PART_LOG ? PROTO_PART_LOGS : "", NUM(task));
	argv[1] = input.data;
	*reader = (struct log_reader){ .runner = r, .from = from };
	if (r->readers.n == READERS_MAX ||
	    r->conf.children.ops->spawn(r->conf.children.ctx, &spec, read_done, reader,
					&reader->child, &err) < 0)
		return false;
	vec_push(&r->readers, TAKE_PTR(reader));
	return true;
}

static bool serve(void *ctx, struct side_caller from, const char *data, size_t len)
{
	struct wire w = wire_reader(data, len);

	return wire_u8(&w) == RUNNER_PROBE ? probes_serve(ctx, from, &w)
					   : start_reader(ctx, from, data, len);
}

int runner_read(struct runner *r, uint32_t node, const struct runner_question *q,
		side_answer_fn *done, void *ctx)
{
	_cleanup_(buf_free) struct buf question = { 0 };

	wire_put_u8(&question, q->kind);
	wire_put_u64(&question, q->task);
	wire_put_u64(&question, q->offset);
	return side_call(&r->calls, node, question.data, question.len, done, ctx);
}

void runner_forget(struct runner *r, const void *ctx)
{
	side_calls_forget(&r->calls, ctx);
}

static void on_message(void *ctx, uint32_t node, const void *data, size_t len)
{
	struct runner *r = ctx;

	if (model_node(engine_model(r->conf.engine), node))
		side_calls_take(&r->calls, node, data, len);
}

void logs_open(struct runner *r)
{
	r->calls = (struct side_calls){ .side = r->conf.side,
					.question = SIDE_LOG_QUESTION,
					.answer = SIDE_LOG_ANSWER,
					.own_node = engine_own_node,
					.own_node_ctx = r->conf.engine,
					.serve = serve,
					.ctx = r };
	env_random(&r->conf.env, &r->calls.ticket, sizeof(r->calls.ticket));
	r->conf.side->message = on_message;
	r->conf.side->ctx = r;
}

void logs_close(struct runner *r)
{
	r->conf.side->message = NULL;
	for (size_t i = 0; i < r->readers.n; i++) {
		r->conf.children.ops->cancel(r->conf.children.ctx, r->readers.v[i]->child);
		free(r->readers.v[i]);
	}
	vec_free(&r->readers);
	probes_close(r);
	side_calls_free(&r->calls);
}
