/* SPDX-License-Identifier: Apache-2.0
 * Logging in and out. Only a credential that has been checked here reaches the ledger, which
 * checks it again. The call's peer becomes whoever logs in, for the audit record. */
#include "api_priv.h"
#include "rights.h"
#include "sum.h"

#include "base/mem.h"

#include <jansson.h>

/* False: the call is answered. */
static bool admit_attempt(struct api *api, struct call *call, const char *user)
{
	int64_t wait_us =
		attempts_wait_us(&api->attempts, user, call->peer.from, env_now(&api->env));

	if (wait_us)
		call_fail(call, REPLY_BUSY, "too many failed logins; try again in %d s",
			  (int)((wait_us + US_PER_S - 1) / US_PER_S));
	return !wait_us;
}

static void count_attempt(struct api *api, const struct call *call, const char *user, int n)
{
	attempts_count(&api->attempts, user, call->peer.from, n, env_now(&api->env));
}

/* It counts from its start: the caller may leave before its end, or send several at once. */
void api_check_password(struct api *api, struct call *call, const char *password, json_t *more,
			api_helper_fn *then)
{
	const struct user *u = user_find(engine_model(api->engine), call->params.user);
	json_auto_t *request = json_pack("{s:s, s:s, s:s, s:s}", "password", password, "hash",
					 u ? u->password : "", "pam",
					 u && u->uses_pam ? u->name : "", "from", call->peer.from);

	json_object_update_new(request, more);
	call->params.version = u ? u->login_revision : 0;
	if (admit_attempt(api, call, call->params.user) &&
	    api_run_helper(api, call, api->services.helpers.login, json_incref(request), then))
		count_attempt(api, call, call->params.user, 1);
}

const struct user *api_accept_password(struct api *api, const struct call *call,
				       const json_t *answer)
{
	const struct user *u = user_find(engine_model(api->engine), call->params.user);
	uint64_t step = (uint64_t)json_integer_value(json_object_get(answer, "step"));

	if (!u || u->login_revision != call->params.version ||
	    !json_is_true(json_object_get(answer, "ok")) ||
	    (step && step <= local_sessions_step(&api->local_sessions, u)))
		return NULL;
	count_attempt(api, call, u->name, -1);
	return u;
}

static void answer_session(struct call *call, uint64_t index)
{
	struct api *api = call_ctx(call);
	struct peer *peer = &call->peer;
	struct jsonw *j;
	struct err err;

	(void)index;
	peer->token_sum = sum_of_text(call->params.digest);
	if (api_authenticate(api, peer, &err) < 0) {
		api_refuse_credential(call, err.text);
		return;
	}
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_i64(j, "expires_us", peer->session_expires_us);
	api_groups_json(j, peer->groups);
	jsonw_kv_str(j, "role", role_text(peer->role));
	jsonw_kv_str(j, "secret", call->params.digest);
	jsonw_kv_str(j, "user", peer->user);
	jsonw_object_end(j);
	call_answer(call);
}

static struct command session_command(struct api *api, struct call *call)
{
	struct command c = api_command(api, call, CMD_SESSION_BEGIN);

	c.secret_sum = api_draw_secret(api, call, PROTO_TOKEN_PREFIX);
	call->applied = answer_session;
	return c;
}

static void password_checked(struct api *api, struct call *call, const json_t *answer)
{
	const struct user *u = api_accept_password(api, call, answer);
	const struct model *m = engine_model(api->engine);
	struct command c = session_command(api, call);
	struct engine_status s;

	if (!u) {
		api_refuse_credential(call, WRONG_PASSWORD);
		return;
	}
	STRCPY(c.name, u->name);
	c.epoch = u->login_revision;
	c.size = (uint64_t)json_integer_value(json_object_get(answer, "step"));
	engine_status(api->engine, &s);
	if (s.current || !web_is_on(m)) {
		api_order(api, call, &c);
		return;
	}
	local_session_begin(&api->local_sessions, m, u, &c.secret_sum, c.size, s.clock_us);
	answer_session(call, 0);
}

/* A name that is no user's is not recorded: it may be a password in the wrong field. */
static void log_in_by_password(struct api *api, struct call *call)
{
	const struct user *u = user_find(engine_model(api->engine), call->params.user);

	if (u)
		STRCPY(call->peer.user, u->name);
	api_check_password(
		api, call, call->params.password,
		json_pack("{s:s, s:s}", "totp", u ? u->totp : "", "code", call->params.code),
		password_checked);
}

static int check_link(struct api *api, struct call *call, const struct id *sum, struct err *ret_err)
{
	const struct web_session *link =
		link_with_sum(engine_model(api->engine), sum, api_clock_us(api));

	if (!link)
		return err_set(ret_err, -EACCES, WRONG_LINK);
	return STRCPY(call->peer.user, link->user);
}

/* A session that could begin another one would never end. */
static int check_token(struct api *api, struct call *call, const struct id *sum,
		       struct err *ret_err)
{
	call->peer.token_sum = *sum;
	if (api_authenticate(api, &call->peer, ret_err) < 0)
		return -EACCES;
	return call->peer.session == SESSION_NONE
		       ? 0
		       : err_set(ret_err, -EACCES, "this is the secret of a session, not a token");
}

static void log_in_by_secret(void *ctx, struct call *call)
{
	bool is_link = call->params.link[0];
	const struct id sum = sum_of_text(is_link ? call->params.link : call->params.secret);
	struct command c;
	struct err err;

	if ((is_link ? check_link : check_token)(ctx, call, &sum, &err) < 0) {
		count_attempt(ctx, call, "", 1);
		api_refuse_credential(call, err.text);
		return;
	}
	c = session_command(ctx, call);
	c.credential = sum;
	c.ok = is_link;
	api_order(ctx, call, &c);
}

void api_web_login(void *ctx, struct call *call)
{
	const struct params *p = &call->params;
	struct api *api = ctx;

	if (!!p->link[0] + !!p->secret[0] + !!p->user[0] != 1)
		call_fail(call, REPLY_BAD_REQUEST,
			  "a login needs one of these: link, secret, or user with password");
	else if (!web_is_on(engine_model(api->engine)))
		call_fail(call, REPLY_REFUSED, WEB_IS_OFF);
	else if (p->user[0])
		log_in_by_password(api, call);
	else if (admit_attempt(api, call, ""))
		call_when_current(call, log_in_by_secret);
}

void api_web_logout(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_SESSION_END);
	struct api *api = ctx;

	c.secret_sum = call->peer.token_sum;
	if (call->peer.session == SESSION_NONE) {
		call_fail(call, REPLY_REFUSED,
			  "only a session can log out; revoke a token with `domus token delete`");
	} else if (call->peer.session == SESSION_IN_LEDGER) {
		api_order(api, call, &c);
	} else {
		local_session_end(&api->local_sessions, &c.secret_sum);
		api_answer_applied(call, engine_model(api->engine)->index);
	}
}
