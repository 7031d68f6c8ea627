/* SPDX-License-Identifier: Apache-2.0
 * Subcommands of domus that run for a caller of domus-webd, and are no tasks. Each request of such a
 * process is checked as its caller's own; the checks here only save starting it. */
#include "api_priv.h"

#include "base/mem.h"
#include "runner/runner.h"

#include <jansson.h>

static bool is_all_text(json_t *list_or_object)
{
	const char *key;
	json_t *member;
	size_t i, texts = 0;

	json_array_foreach(list_or_object, i, member)
		texts += json_is_string(member);
	json_object_foreach(list_or_object, key, member)
		texts += json_is_string(member);
	return texts == json_array_size(list_or_object) + json_object_size(list_or_object);
}

bool api_command_is_valid(const struct call *call)
{
	json_t *command = call->params.data, *words = json_object_get(command, "words");
	json_t *files = call->peer.is_web ? json_object_get(command, "files") : NULL;

	return json_array_size(words) && is_all_text(words) && is_all_text(files) &&
	       json_object_size(command) == 1U + json_is_object(files);
}

static void ended(void *ctx, const struct child_end *end)
{
	struct call *call = ctx;
	struct jsonw *j;

	if (end->status < 0) {
		call_fail(call, REPLY_UNKNOWN,
			  "the command %s; see `domus events` for what it has done",
			  end->timed_out ? "took too long" : "was killed");
		return;
	}
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_str(j, "errors", end->err);
	jsonw_kv_i64(j, "exit_code", end->status);
	jsonw_kv_str(j, "output", end->out);
	jsonw_object_end(j);
	call_answer(call);
}

static void abandon(void *ctx, struct call *call)
{
	runner_abandon(((struct api *)ctx)->services.runner, call);
}

static int check(const struct api *api, const struct call *call, enum method main,
		 struct err *ret_err)
{
	if (!call->peer.is_web || call->peer.is_delegate || !api->services.runner)
		return err_set(ret_err, -EINVAL,
			       "only domus-webd can request this; run domus itself");
	if (main == METHOD_INVALID || !api_command_is_valid(call))
		return err_set(ret_err, -EBADMSG,
			       "give a method, and command as {words:[text], files?:{path:text}}");
	return call->peer.role < method_role(main) ? dispatch_refuse_role(main, ret_err) : 0;
}

static void start(struct api *api, struct call *call, bool only_reads)
{
	_cleanup_(mem_freep) char *command = params_text(call->params.data);
	enum method main = method_parse(call->params.kind);
	struct peer caller = call->peer;
	struct err err;

	if (check(api, call, main, &err) < 0) {
		call_fail_err(call, &err);
		return;
	}
	if (api_answer_changed(api, call, &(struct err){ .code = -ESTALE }))
		return;
	caller.only_reads = only_reads;
	caller.conditions = api_conditions_of(call);
	caller.conditions.method = main;
	if (runner_run(api->services.runner, &caller, command, ended, call, &err) < 0)
		call_fail_err(call, &err);
	else
		call->abandon = abandon;
}

void api_command_read(void *ctx, struct call *call)
{
	start(ctx, call, true);
}

void api_command_run(void *ctx, struct call *call)
{
	start(ctx, call, false);
}
