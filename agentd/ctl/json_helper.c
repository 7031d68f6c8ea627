/* SPDX-License-Identifier: Apache-2.0
 * Runs a helper, and reads its answer. */
#include "json_helper.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "base/mono.h"

#include <jansson.h>

#define DEADLINE_US (20 * US_PER_S) /* less than a client waits */
#define ANSWER_MAX  ((size_t)256 * 1024)

static void ended(void *ctx, const struct child_end *end)
{
	json_auto_t *answer = end->status ? NULL : json_loadb(end->out, end->out_len, 0, NULL);
	struct json_helper *h = ctx;
	struct err err = { 0 };

	h->child = NULL;
	if (!answer)
		err_set(&err, -EIO, "%s %s", h->program,
			end->timed_out ? "has timed out" : "has failed");
	else if (*jsonr_str(answer, "error"))
		err_set(&err, -EINVAL, "%s", jsonr_str(answer, "error"));
	h->done(h->ctx, err.code ? NULL : answer, &err);
}

int json_helper_start(struct json_helper *h, const struct children *children, const char *program,
		      const json_t *request, json_helper_done_fn *done, void *ctx,
		      struct err *ret_err)
{
	_cleanup_(mem_freep) char *input = json_dumps(request, JSON_COMPACT);
	const char *const argv[] = { program, NULL };
	const struct child_spec spec = {
		.argv = argv, .input = input, .deadline_us = DEADLINE_US, .out_max = ANSWER_MAX
	};
	struct err err;

	*h = (struct json_helper){
		.children = *children, .program = program, .done = done, .ctx = ctx
	};
	if (!program)
		return err_set(ret_err, -EIO, "this agent runs no helper programs");
	if (children->ops->spawn(children->ctx, &spec, ended, h, &h->child, &err) < 0)
		return err_set(ret_err, -EIO, "%s", err.text);
	return 0;
}

void json_helper_cancel(struct json_helper *h)
{
	if (h->child)
		h->children.ops->cancel(h->children.ctx, TAKE_PTR(h->child));
}
