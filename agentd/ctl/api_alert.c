/* SPDX-License-Identifier: Apache-2.0
 * Methods about the recipients of alerts. */
#include "api_priv.h"

#include "alert/letter.h"
#include "base/url.h"
#include "policy/text.h"
#include "policy/user.h"

/* The further parameters of mail and webhook name a host's program or file, or a header. */
static bool is_allowed(const struct model *m, const struct recipient *r)
{
	bool is_mail = !strcmp(r->program, "mail");
	const struct fence_conf_param *p;

	if (!is_mail && strcmp(r->program, "webhook") != 0)
		return allowed_has(m, r->program);
	vec_each(p, &r->params)
		if (is_mail ? strcmp(p->key, "to") != 0 && strcmp(p->key, "from") != 0
			    : strcmp(p->key, "url") != 0 || !url_ok(p->value) ||
				      !allowed_has(m, p->value))
			return false;
	return true;
}

void api_alert_set(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_ALERT_SET);
	struct recipient r = { 0 };
	struct err err;

	if (!api_take_params(call, &c))
		return;
	STRCPY(c.text, call->params.path);
	STRCPY(r.program, c.text);
	r.params = c.params;
	if (call->peer.role < ROLE_ROOT &&
	    !is_allowed(engine_model(((struct api *)ctx)->engine), &r)) {
		command_free(&c);
		call_fail(call, REPLY_DENIED,
			  "permission denied: others than root may give to= and from= of mail, and "
			  "a url= or a program of `domus allow list`");
		return;
	}
	if (letter_check(&r, &err) == 0) {
		api_order(ctx, call, &c);
		return;
	}
	command_free(&c);
	call_fail(call, REPLY_REFUSED, "%s", err.text);
}

void api_alert_remove(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_ALERT_REMOVE);

	api_order(ctx, call, &c);
}

void api_alert_test(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct command c = api_command(api, call, CMD_ALERT_TEST);
	struct engine_status s;

	engine_status(api->engine, &s);
	c.node = s.node;
	api_order(api, call, &c);
}

void api_alert_list(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct jsonw *j = call_result(call);
	const struct recipient *r;

	jsonw_array(j);
	vec_each(r, &m->recipients) {
		jsonw_object(j);
		jsonw_kv_str(j, "failed", r->failed[0] ? r->failed : NULL);
		jsonw_kv_u64(j, "left_out", r->box.left_out);
		jsonw_kv_str(j, "name", r->name);
		api_params_json(&r->params, j);
		jsonw_kv_str(j, "program", r->program);
		jsonw_kv_u64(j, "tested", r->tested);
		jsonw_kv_u64(j, "waiting", r->box.queue.n);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	call_answer(call);
}

void api_alert_alarms(const struct model *m, struct jsonw *j)
{
	const struct recipient *r;

	vec_each(r, &m->recipients)
		if (r->failed[0])
			jsonw_str(j, SAY("the last alert for ", r->name, " failed ", r->failed));
}
