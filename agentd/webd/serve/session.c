/* SPDX-License-Identifier: Apache-2.0
 * Login and logout. A session's secret is only in the cookie, where no script can read it. */
#include "serve.h"

#define ATTRIBUTES "; Path=/; Secure; HttpOnly; SameSite=Strict"

static void logged_in(struct exchange *x, json_t *reply)
{
	json_t *session = json_object_get(reply, "result");
	char secret[SECRET_SIZE] = "";

	STRCPY(secret, jsonr_str(session, "secret"));
	json_object_del(session, "secret");
	respond_json(x, MHD_HTTP_OK, session);
	respond_header(x, "Set-Cookie", SESSION_COOKIE "=%s" ATTRIBUTES, secret);
}

static void refuse_login(struct exchange *x, json_t *refusal)
{
	if (reply_code_parse(jsonr_str(refusal, "code")) == REPLY_BUSY)
		json_object_set_new(refusal, "status", json_integer(MHD_HTTP_TOO_MANY_REQUESTS));
	respond_refusal(x, refusal);
}

void serve_login(struct exchange *x)
{
	x->refused = refuse_login;
	exchange_ask(x, METHOD_WEB_LOGIN, translate_params(x->route, x->values), logged_in);
}

static void logged_out(struct exchange *x, json_t *reply)
{
	serve_result(x, reply);
	respond_header(x, "Set-Cookie", SESSION_COOKIE "=; Max-Age=0" ATTRIBUTES);
}

void serve_logout(struct exchange *x)
{
	exchange_ask(x, METHOD_WEB_LOGOUT, NULL, logged_out);
}
