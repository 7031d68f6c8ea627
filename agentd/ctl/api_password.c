/* SPDX-License-Identifier: Apache-2.0
 * Sets a user's password and TOTP secret. A token may have fewer rights than its user, so it must
 * not lead to a login that its holder did not have before. */
#include "api_priv.h"
#include "rights.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "policy/text.h"

#include <jansson.h>

#define PASSWORD_MIN 8

static void order_password(struct api *api, struct call *call, const json_t *answer)
{
	struct command c = api_command(api, call, CMD_USER_PASSWORD);

	STRCPY(c.text, jsonr_str(answer, "hash"));
	c.ok = call->params.pam;
	c.epoch = call->params.version;
	api_order(api, call, &c);
}

static void answer_totp(struct call *call, uint64_t index)
{
	const char *cluster = engine_model(((struct api *)call_ctx(call))->engine)->cluster;
	const struct params *p = &call->params;
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_u64(j, "index", index);
	jsonw_kv_str(j, "name", p->name);
	jsonw_kv_str(j, "secret", p->remove ? NULL : p->digest);
	jsonw_kv_str(j, "uri",
		     p->remove ? NULL
			       : SAY("otpauth://totp/Domus:", p->name, "@", cluster,
				     "?secret=", p->digest, "&issuer=Domus"));
	jsonw_object_end(j);
	call_answer(call);
}

static void order_totp(struct api *api, struct call *call)
{
	static const char base32[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
	struct command c = api_command(api, call, CMD_USER_TOTP);
	unsigned char random[TOTP_LENGTH];

	env_random(&api->env, random, sizeof(random));
	for (size_t i = 0; i < sizeof(random) && !call->params.remove; i++)
		c.text[i] = base32[random[i] % (sizeof(base32) - 1)];
	STRCPY(call->params.digest, c.text);
	c.epoch = call->params.version;
	call->applied = answer_totp;
	api_order(api, call, &c);
}

static void old_password_checked(struct api *api, struct call *call, const json_t *answer)
{
	if (!api_accept_password(api, call, answer))
		call_fail(call, REPLY_DENIED, "permission denied: the old password is wrong");
	else if (call->request.method == METHOD_USER_TOTP)
		order_totp(api, call);
	else
		order_password(api, call, answer);
}

static const char *why_denied(const struct model *m, const struct call *call, const struct user *u)
{
	bool is_totp = call->request.method == METHOD_USER_TOTP;
	const struct peer *peer = &call->peer;

	if (call->params.pam && peer->role < ROLE_ROOT)
		return "only root lets PAM check a password";
	if (peer->role >= ROLE_ADMIN)
		return NULL;
	if (!u || !rights_are_of(m, peer, u->name))
		return "only an admin changes the login of others";
	if (u->uses_pam && !is_totp)
		return "PAM checks your password, so change it on the hosts";
	if (peer->token[0] && (is_totp || !u->password[0]))
		return "only an admin's token can set a first password or change TOTP";
	return NULL;
}

/* The user that the call is about. NULL: the call is answered. */
static const struct user *take_user(struct api *api, struct call *call)
{
	const struct model *m = engine_model(api->engine);
	struct params *p = &call->params;
	const struct user *u = user_find(m, p->name[0] ? p->name : call->peer.user);
	const char *why = why_denied(m, call, u);

	if (why) {
		call_fail(call, REPLY_DENIED, "permission denied: %s", why);
		return NULL;
	}
	if (!u) {
		call_fail(call, REPLY_NOT_FOUND, "%s: no such user; see `domus user list`",
			  p->name[0] ? p->name : call->peer.user);
		return NULL;
	}
	STRCPY(p->name, u->name);
	STRCPY(p->user, u->name);
	p->version = u->login_revision;
	return u;
}

static bool needs_old_password(const struct call *call, const struct user *u)
{
	return call->peer.role < ROLE_ADMIN && (u->password[0] || u->uses_pam);
}

static json_t *hash_request(const struct call *call)
{
	return json_pack("{s:s}", "new_password", call->params.password);
}

static void check_old_password(struct api *api, struct call *call)
{
	if (call->params.old_password[0])
		api_check_password(api, call, call->params.old_password, hash_request(call),
				   old_password_checked);
	else
		call_fail(call, REPLY_DENIED, "permission denied: the old password is missing");
}

static size_t count_characters(const char *utf8)
{
	size_t n = 0;

	for (; *utf8; utf8++)
		n += ((unsigned char)*utf8 & 0xc0) != 0x80;
	return n;
}

void api_user_password(void *ctx, struct call *call)
{
	const struct user *u = take_user(ctx, call);
	const struct params *p = &call->params;
	struct api *api = ctx;

	if (!u)
		return;
	if (!!p->password[0] + p->pam + p->remove != 1)
		call_fail(call, REPLY_BAD_REQUEST, "give one of password, pam and remove");
	else if (p->password[0] && count_characters(p->password) < PASSWORD_MIN)
		call_fail(call, REPLY_BAD_REQUEST, "a password has at least %d characters",
			  PASSWORD_MIN);
	else if (needs_old_password(call, u))
		check_old_password(api, call);
	else if (p->password[0])
		api_run_helper(api, call, api->services.helpers.login, hash_request(call),
			       order_password);
	else
		order_password(api, call, NULL);
}

void api_user_totp(void *ctx, struct call *call)
{
	const struct user *u = take_user(ctx, call);

	if (u && needs_old_password(call, u))
		check_old_password(ctx, call);
	else if (u)
		order_totp(ctx, call);
}
