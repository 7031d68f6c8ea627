/* SPDX-License-Identifier: Apache-2.0
 * Methods that submit and cancel tasks, and those that a task's process calls. */
#include "api_priv.h"
#include "rights.h"

#include "base/mem.h"
#include "policy/selftest.h"
#include "policy/task.h"
#include "policy/text.h"
#include "runner/runner.h"

static void answer_submitted(struct call *call, uint64_t index)
{
	_cleanup_(mem_freep) char *command = params_text(call->params.data);
	struct api *api = call_ctx(call);
	struct jsonw *j = call_result(call);

	runner_start(api->services.runner, index, &call->peer, command, call->params.follower);
	call->peer.task = index; /* for its audit record */
	jsonw_object(j);
	jsonw_kv_u64(j, "index", index);
	jsonw_object_end(j);
	call_answer(call);
}

static void end_submission(void *ctx)
{
	runner_submitted(((struct api *)ctx)->services.runner);
}

static int check_submit(struct api *api, const struct call *call, struct err *ret_err)
{
	if (!task_kind_has_process(task_kind_parse(call->params.kind)))
		return err_set(
			ret_err, -EBADMSG,
			"task.submit: no task of kind %s can be submitted; see domus-task(7)",
			call->params.kind);
	if (!api_command_is_valid(call) || (call->peer.is_web && call->params.follower[0]))
		return err_set(ret_err, -EBADMSG, "task.submit: command must be {words:[text]}");
	if (!api->services.runner || engine_model(api->engine)->level < TASK_LEVEL)
		return err_set(ret_err, -EINVAL,
			       "tasks need a cluster whose agents are all of this version");
	if (task_kind_parse(call->params.kind) == TASK_SELFTEST &&
	    engine_model(api->engine)->level < SELFTEST_LEVEL)
		return err_set(ret_err, -EINVAL, "some agent is of an earlier release");
	if (call->peer.is_delegate)
		return err_set(ret_err, -EINVAL, "a task cannot submit another one");
	return runner_check(api->services.runner, &call->peer, ret_err);
}

void api_task_submit(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_TASK_SUBMIT);
	struct api *api = ctx;
	struct err err;

	if (check_submit(api, call, &err) < 0) {
		call_fail_err(call, &err);
		return;
	}
	c.name[0] = '\0';
	c.node = api_own_node(api);
	c.incarnation = runner_incarnation(api->services.runner);
	STRCPY(c.detail, call->params.kind);
	call->applied = answer_submitted;
	call->ended = end_submission;
	runner_submitting(api->services.runner);
	api_order(api, call, &c);
}

const struct task *api_task(struct api *api, struct call *call)
{
	const struct task *t = task_find(engine_model(api->engine), call->params.index);

	if (t && rights_see_task(engine_model(api->engine), &call->peer, t))
		return t;
	call_fail(call, REPLY_NOT_FOUND, "%s: no such task; see `domus task list`",
		  NUM(call->params.index));
	return NULL;
}

static bool answer_if_ended(void *ctx, struct call *call)
{
	const struct task *t =
		task_find(engine_model(((struct api *)ctx)->engine), call->params.index);

	if (t && t->state == TASK_RUNNING)
		return false;
	api_task_show(ctx, call);
	return true;
}

void api_task_wait(void *ctx, struct call *call)
{
	if (!api_task(ctx, call) || answer_if_ended(ctx, call))
		return;
	call->ready = answer_if_ended;
	call_wait(call, (int64_t)call->params.timeout_ms, api_task_show);
}

void api_task_cancel(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_TASK_CANCEL);

	c.operation = call->params.index;
	if (api_task(ctx, call))
		api_order(ctx, call, &c);
}

/* NULL: the call is answered. */
static const struct task *own_task(struct api *api, struct call *call)
{
	const struct task *t = task_find(engine_model(api->engine), call->peer.task);

	if (!t)
		call_fail(call, REPLY_REFUSED, "%s: only a task's process can request this",
			  method_text(call->request.method));
	return t;
}

static void answer_claimed(struct call *call, uint64_t index)
{
	const struct model *m = engine_model(((struct api *)call_ctx(call))->engine);
	const struct task *t = task_find(m, call->peer.task);
	const struct task *before =
		t ? task_cleaning(m, t->part.type ? &t->part : &t->object) : NULL;
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_u64(j, "cleaning", before ? before->id : 0);
	jsonw_kv_u64(j, "index", index);
	jsonw_object_end(j);
	call_answer(call);
}

void api_task_claim(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_TASK_CLAIM);

	STRCPY(c.detail, call->params.kind);
	STRCPY(c.pool, call->params.pool);
	c.ok = call->params.only_new;
	call->applied = answer_claimed;
	if (own_task(ctx, call))
		api_order(ctx, call, &c);
}

void api_task_discard(void *ctx, struct call *call)
{
	struct command c = api_volume_command(ctx, call, CMD_TASK_DISCARD);

	if (own_task(ctx, call))
		api_order(ctx, call, &c);
}

void api_task_keep(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_TASK_KEEP);
	const struct task *t = own_task(ctx, call);

	if (t && task_has_leftovers(t)) {
		api_order(ctx, call, &c);
	} else if (t) {
		jsonw_raw(call_result(call), "{}");
		call_answer(call);
	}
}
