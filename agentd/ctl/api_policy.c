/* SPDX-License-Identifier: Apache-2.0
 * Methods about the policy's text: those that were in force, and a new one. */
#include "api_priv.h"

#include "params.h"

#include <inttypes.h>

/* Without the text in a list: a history is short to read. */
static void version_json(struct jsonw *j, const struct policy_version *v, bool text)
{
	jsonw_object(j);
	jsonw_kv_str(j, "by", v->by);
	jsonw_kv_u64(j, "index", v->index);
	if (text)
		jsonw_kv_str(j, "text", v->text);
	jsonw_kv_i64(j, "time_us", v->time_us);
	jsonw_object_end(j);
}

void api_policy_history(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct policy_version *v;
	struct jsonw *j = call_result(call);

	jsonw_array(j);
	vec_each(v, &engine_model(api->engine)->policies)
		version_json(j, v, false);
	jsonw_array_end(j);
	call_answer(call);
}

/* By its index; 0: the one in force. */
void api_policy_show(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	const struct policy_version *v, *found = NULL;

	vec_each(v, &m->policies)
		if (!call->params.index || v->index == call->params.index)
			found = v;
	if (!found && call->params.index) {
		call_fail(call, REPLY_NOT_FOUND, "%" PRIu64 ": no such policy is kept; see `domus policy history`", call->params.index);
		return;
	}
	version_json(call_result(call), found ? found : &(struct policy_version){ .text = (char *)"" }, true);
	call_answer(call);
}

void api_policy_set(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_POLICY_SET);

	c.policy = params_text(call->params.text);
	c.ok = call->params.force;
	api_order(ctx, call, &c);
}
