/* SPDX-License-Identifier: Apache-2.0
 * Unfencing: a node switches its own fabric devices on, in each new life and after each attempt to
 * fence it. It does so only with the majority, and when it has no process that the model forbids. */
#include "exec_priv.h"

#include "policy/text.h"

#define AGAIN_US (10 * US_PER_S)

static const struct node *me(const struct exec *x)
{
	return model_node(x->conf.model, x->node);
}

static void look_again(void *ctx)
{
	unfence_follow(ctx);
}

static void report(struct exec *x, const struct err *err)
{
	struct command c = {
		.kind = CMD_UNFENCED, .node = x->node, .epoch = x->unfence.cut, .ok = !err->code
	};
	bool known = err->code && x->unfence.failure[0];

	STRCPY(c.text, err->text);
	STRCPY(x->unfence.failure, err->text);
	env_timer(&x->conf.env, &x->unfence.again, AGAIN_US, look_again, x);
	if (!known)
		x->conf.events->report(x->conf.ctx, &c);
}

static void switched(void *ctx, const struct err *err)
{
	struct exec *x = ctx;

	x->unfence.job = NULL;
	if (err->code) {
		report(x, err);
		return;
	}
	x->unfence.after = x->unfence.at;
	unfence_follow(x);
}

static const struct fence_device *next_device(const struct exec *x)
{
	const struct fence_device *d;

	vec_each(d, &me(x)->fence.more)
		if (d->level == LEVEL_FABRIC && d->state.set > x->unfence.after)
			return d;
	return NULL;
}

static void switch_next(struct exec *x)
{
	const struct fence_device *d = next_device(x);
	const struct fence_runner runner = exec_gated_fence(x);
	struct fence_request request;
	struct err err = { 0 };

	if (d) {
		exec_fence_request(me(x), d, &request);
		request.aim = FENCE_AIM_ON;
		x->unfence.at = d->state.set;
		x->unfence.job = fence_start(&x->conf.env, &runner, &request, switched, x, &err);
		explicit_bzero(&request, sizeof(request));
	}
	if (!x->unfence.job)
		report(x, &err);
}

void unfence_stop(struct exec *x)
{
	fence_cancel(x->unfence.job);
	env_cancel(&x->conf.env, &x->unfence.again);
	memset(&x->unfence, 0, sizeof(x->unfence));
}

void unfence_follow(struct exec *x)
{
	uint64_t cut = me(x) && !me(x)->fence_operation ? me(x)->fence.cut : 0;

	if (cut != x->unfence.cut)
		unfence_stop(x);
	x->unfence.cut = cut;
	if (cut && !x->unfence.job && !x->unfence.again && exec_may_run(x) && exec_may_thaw(x))
		switch_next(x);
}

bool unfence_holds(struct job *j)
{
	const struct exec *x = j->x;
	bool starts = (j->op.kind == OP_START || j->op.kind == OP_PREPARE_IN) &&
		      !local_get(x, j->op.guest);

	if ((!starts && !j->op.volume[0]) || !me(x) || !me(x)->fence.cut)
		return false;
	if (starts && x->unfence.failure[0])
		job_fail(j, SAY("the node is not unfenced: ", x->unfence.failure));
	return !x->unfence.failure[0];
}
