/* SPDX-License-Identifier: Apache-2.0
 * Methods about users, tokens, the groups of guests, and what root allows. */
#include "api_priv.h"
#include "rights.h"
#include "sum.h"

#include "base/mem.h"
#include "base/url.h"

#include <jansson.h>

#define SECRET_BYTES 32
#define USUAL_LIFE_S (UINT64_C(90) * 86400)

void api_words_json(struct jsonw *j, const char *key, const char *words)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(words);

	jsonw_key(j, key);
	jsonw_array(j);
	for (char *rest = copy; rest && *rest;)
		jsonw_str(j, strsep(&rest, ","));
	jsonw_array_end(j);
}

void api_groups_json(struct jsonw *j, const char *groups)
{
	if (*groups)
		api_words_json(j, "groups", groups);
	else
		jsonw_kv_str(j, "groups", NULL);
}

/* @u may be NULL. */
static void login_json(struct jsonw *j, const struct user *u)
{
	jsonw_kv_str(j, "login",
		     u && u->uses_pam      ? "pam"
		     : u && u->password[0] ? "password"
					   : NULL);
	jsonw_kv_bool(j, "totp", u && u->totp[0]);
}

void api_whoami(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	const struct peer *peer = &call->peer;
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_str(j, "account", peer->account);
	api_groups_json(j, peer->groups);
	jsonw_kv_str(j, "name", peer->user);
	jsonw_kv_str(j, "role", role_text(peer->role));
	jsonw_kv_str(j, "token", peer->token[0] ? peer->token : NULL);
	login_json(j, rights_are_of(m, peer, peer->user) ? user_find(m, peer->user) : NULL);
	jsonw_object_end(j);
	call_answer(call);
}

void api_user_list(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct jsonw *j = call_result(call);
	const struct user *u;

	jsonw_array(j);
	vec_each(u, &m->users) {
		jsonw_object(j);
		api_groups_json(j, u->grant.groups);
		jsonw_kv_str(j, "name", u->name);
		jsonw_kv_str(j, "role", user_role_text(u->grant.role));
		jsonw_kv_bool(j, "unix", u->is_unix);
		login_json(j, u);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	call_answer(call);
}

static bool is_given(const struct call *call, const char *key)
{
	const json_t *value = json_object_get(call->request.params, key);

	return value && !json_is_null(value);
}

/* An empty list, as from an unset shell variable, must not mean all. False: the call is answered. */
static bool take_grant(struct call *call, struct command *c)
{
	STRCPY(c->detail, call->params.role);
	STRCPY(c->text, call->params.groups);
	if (c->text[0] || !is_given(call, "groups"))
		return true;
	call_fail(call, REPLY_BAD_REQUEST, "groups is empty; for no limit give " ALL_GROUPS);
	return false;
}

static void order_user(struct api *api, struct call *call, bool is_new)
{
	struct command c = api_command(api, call, CMD_USER_SET);

	c.only_new = is_new;
	c.size = is_given(call, "unix");
	c.ok = call->params.is_unix;
	if (take_grant(call, &c))
		api_order(api, call, &c);
}

void api_user_create(void *ctx, struct call *call)
{
	order_user(ctx, call, true);
}

void api_user_set(void *ctx, struct call *call)
{
	order_user(ctx, call, false);
}

void api_user_delete(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_USER_DELETE);

	api_order(ctx, call, &c);
}

static void token_json(struct jsonw *j, const struct user_token *t)
{
	jsonw_kv_i64(j, "created_us", t->created_us);
	jsonw_kv_i64(j, "expires_us", t->expires_us);
	api_groups_json(j, t->grant.groups);
	jsonw_kv_str(j, "name", t->name);
	jsonw_kv_str(j, "role", user_role_text(t->grant.role));
	jsonw_kv_str(j, "user", t->user);
}

void api_token_list(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct jsonw *j = call_result(call);
	const struct user_token *t;

	jsonw_array(j);
	vec_each(t, &m->tokens) {
		if (call->peer.role < ROLE_ADMIN && !rights_are_of(m, &call->peer, t->user))
			continue;
		jsonw_object(j);
		token_json(j, t);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	call_answer(call);
}

/* A weak token must not get a stronger one, nor delete another. False: the call is answered. */
static bool take_owner(struct api *api, struct call *call, struct command *c)
{
	const struct peer *peer = &call->peer;
	bool is_same = c->kind == CMD_TOKEN_DELETE && !strcmp(peer->token, c->name);

	if (!call->params.user[0])
		STRCPY(call->params.user, peer->user);
	STRCPY(c->from, call->params.user);
	if (peer->role < ROLE_ADMIN && !rights_are_of(engine_model(api->engine), peer, c->from))
		call_fail(call, REPLY_DENIED,
			  "permission denied: only an admin manages the tokens of others");
	else if (peer->role < ROLE_ADMIN && peer->token[0] && !is_same)
		call_fail(call, REPLY_DENIED,
			  "permission denied: a token can only delete itself, unless it is an "
			  "admin's");
	else if (!strcmp(c->from, "root"))
		call_fail(call, REPLY_BAD_REQUEST,
			  "root has no tokens; name the token as USER/NAME");
	else
		return true;
	return false;
}

static void answer_created(struct call *call, uint64_t index)
{
	const struct model *m = engine_model(((struct api *)call_ctx(call))->engine);
	const struct user_token *t = token_find(m, call->params.user, call->params.name);
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_u64(j, "index", index);
	jsonw_kv_str(j, "secret", call->params.digest);
	if (t)
		token_json(j, t);
	jsonw_object_end(j);
	call_answer(call);
}

struct id api_draw_secret(struct api *api, struct call *call, const char *prefix)
{
	_cleanup_(buf_free) struct buf secret = { 0 };
	unsigned char random[SECRET_BYTES];

	env_random(&api->env, random, sizeof(random));
	buf_str(&secret, prefix);
	buf_hex(&secret, random, sizeof(random));
	STRCPY(call->params.digest, secret.data);
	return sum_of_text(secret.data);
}

void api_token_create(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_TOKEN_CREATE);
	struct api *api = ctx;

	if (!take_owner(api, call, &c) || !take_grant(call, &c))
		return;
	c.secret_sum = api_draw_secret(api, call, PROTO_TOKEN_PREFIX);
	c.size = call->params.size ?: USUAL_LIFE_S;
	call->applied = answer_created;
	api_order(api, call, &c);
}

void api_token_delete(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_TOKEN_DELETE);

	if (take_owner(ctx, call, &c))
		api_order(ctx, call, &c);
}

void api_guest_group(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUEST_GROUP);

	STRCPY(c.detail, call->params.to);
	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

void api_allow_list(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct jsonw *j = call_result(call);

	jsonw_array(j);
	for (size_t i = 0; i < m->allowed.n; i++)
		jsonw_str(j, m->allowed.v[i].text);
	jsonw_array_end(j);
	call_answer(call);
}

static void order_allow(struct api *api, struct call *call, bool adds)
{
	struct command c = api_command(api, call, CMD_ALLOW);
	const char *text = call->params.path;

	c.ok = adds;
	if (strlen(text) >= sizeof(struct allowed) || STRCPY(c.text, text) < 0 ||
	    (url_is(text) && !url_ok(text)))
		call_fail(call, REPLY_BAD_REQUEST,
			  "an entry has up to %zu bytes, and a URL has no blanks, quotes, name or "
			  "password",
			  sizeof(struct allowed) - 1);
	else
		api_order(api, call, &c);
}

void api_allow_add(void *ctx, struct call *call)
{
	order_allow(ctx, call, true);
}

void api_allow_remove(void *ctx, struct call *call)
{
	order_allow(ctx, call, false);
}
