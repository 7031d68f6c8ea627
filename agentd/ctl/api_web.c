/* SPDX-License-Identifier: Apache-2.0
 * Root's methods for the web: its settings, an own certificate, and login links. */
#include "api_priv.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "policy/records.h"
#include "policy/text.h"
#include "policy/user.h"
#include "policy/web.h"

#include <jansson.h>

#define DAY_US               (86400 * US_PER_S)
#define AUTHORITY_ALARM_DAYS 180
#define OWN_ALARM_DAYS       21 /* ACME clients renew 30 days ahead */
#define NO_WORDS             "none"
#define FIRST_ADMIN          "admin"

struct key_pair api_key_pair(const json_t *answer)
{
	struct key_pair pair = {
		.certificate = (char *)jsonr_str(answer, "certificate"),
		.key = (char *)jsonr_str(answer, "key"),
		.expires_us = json_integer_value(json_object_get(answer, "expires_us")),
	};

	STRCPY(pair.fingerprint, jsonr_str(answer, "fingerprint"));
	return pair;
}

static void order_web(struct api *api, struct call *call, enum command_kind kind,
		      const struct web_settings *w)
{
	struct command c = api_command(api, call, kind);

	c.force = call->params.force;
	c.web = mem_dup(w, sizeof(*w));
	record_own(&web_record, c.web);
	api_order(api, call, &c);
}

static const char *setting_of(const char *given, const char *old)
{
	return !strcmp(given, NO_WORDS) ? "" : *given ? given : old;
}

/* @answer: a new authority, or NULL. */
static void order_on(struct api *api, struct call *call, const json_t *answer)
{
	const struct web_settings *old =
		engine_model(api->engine)->web ?: &(struct web_settings){ 0 };
	struct key_pair authority = api_key_pair(answer);
	struct web_settings w = { .port = call->params.size ?: old->port,
				  .authority = answer ? &authority : NULL };

	w.port = w.port ?: WEB_USUAL_PORT;
	STRCPY(w.names, setting_of(call->params.names, old->names));
	STRCPY(w.proxies, setting_of(call->params.proxies, old->proxies));
	order_web(api, call, CMD_WEB_ON, &w);
}

static int check_hosts(const char *key, const char *list, bool takes_names, struct err *ret_err)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(setting_of(list, ""));

	for (char *rest = *copy ? copy : NULL; rest;) {
		const char *word = strsep(&rest, ",");

		if (!hosts_is_address(word) && !(takes_names && hosts_is_name(word)))
			return err_set(ret_err, -EBADMSG, "%s: \"%.100s\" is not %san IP address",
				       key, word, takes_names ? "a host name or " : "");
	}
	return 0;
}

void api_web_on(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	struct err err;

	if (check_hosts("names", call->params.names, true, &err) < 0 ||
	    check_hosts("proxies", call->params.proxies, false, &err) < 0)
		call_fail_err(call, &err);
	else if (m->web && m->web->authority && !call->params.force)
		order_on(api, call, NULL);
	else
		api_run_helper(api, call, api->services.helpers.certify,
			       json_pack("{s:s, s:s}", "step", "authority", "cluster", m->cluster),
			       order_on);
}

void api_web_off(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_WEB_OFF);

	api_order(ctx, call, &c);
}

static void order_own(struct api *api, struct call *call, const json_t *answer)
{
	struct key_pair own = api_key_pair(answer);

	if (strlen(own.certificate) >= WEB_CHAIN_MAX || strlen(own.key) >= WEB_KEY_MAX)
		call_fail(call, REPLY_REFUSED,
			  "the certificates may have %d KiB, and the key %d KiB",
			  WEB_CHAIN_MAX / 1024, WEB_KEY_MAX / 1024);
	else
		order_web(api, call, CMD_WEB_CERTIFICATE, &(struct web_settings){ .own = &own });
}

void api_web_certificate(void *ctx, struct call *call)
{
	const struct params *p = &call->params;
	struct api *api = ctx;

	if (!p->text && !p->data)
		order_web(api, call, CMD_WEB_CERTIFICATE, &(struct web_settings){ 0 });
	else
		api_run_helper(api, call, api->services.helpers.certify,
			       json_pack("{s:s, s:O?, s:O?}", "step", "own", "certificate", p->text,
					 "key", p->data),
			       order_own);
}

static void answer_link(struct call *call, uint64_t index)
{
	const struct model *m = engine_model(((struct api *)call_ctx(call))->engine);
	struct jsonw *j = call_result(call);

	(void)index;
	jsonw_object(j);
	jsonw_kv_i64(j, "expires_us", m->time_us + LINK_LIFE_US);
	jsonw_kv_str(j, "secret", call->params.digest);
	jsonw_kv_str(j, "user", call->params.name);
	jsonw_object_end(j);
	call_answer(call);
}

/* NULL: there is none. */
static const char *find_admin(const struct model *m)
{
	const char *name = NULL;
	const struct user *u;

	vec_each(u, &m->users)
		if (u->grant.role == USER_ADMIN && (!name || !strcmp(u->name, FIRST_ADMIN)))
			name = u->name;
	return name;
}

static void propose_admin(struct api *api, const struct call *call)
{
	struct command c = api_command(api, call, CMD_USER_SET);

	c.only_new = true;
	STRCPY(c.detail, user_role_text(USER_ADMIN));
	api_propose(api, &c);
}

void api_web_link(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct command c;

	if (!call->params.name[0]) {
		STRCPY(call->params.name, find_admin(m) ?: FIRST_ADMIN);
		if (web_is_on(m) && !user_find(m, call->params.name))
			propose_admin(ctx, call);
	}
	c = api_command(ctx, call, CMD_LINK_CREATE);
	c.secret_sum = api_draw_secret(ctx, call, "");
	call->applied = answer_link;
	api_order(ctx, call, &c);
}

static void expiry_alarm(const char *what, int64_t left_us, int days, const char *remedy,
			 struct jsonw *j)
{
	if (left_us <= 0)
		jsonw_str(j, SAY(what, " has expired; replace it with ", remedy));
	else if (left_us < days * DAY_US)
		jsonw_str(j, SAY(what, " expires within ", NUM(left_us / DAY_US + 1),
				 " d; replace it with ", remedy));
}

void api_web_alarms(const struct api *api, struct jsonw *j)
{
	const struct model *m = engine_model(api->engine);
	int64_t now_us = env_wall(&api->env).us;

	if (!web_is_on(m))
		return;
	expiry_alarm("the web's certificate authority", m->web->authority->expires_us - now_us,
		     AUTHORITY_ALARM_DAYS, "`domus web on authority=new`", j);
	if (m->web->own)
		expiry_alarm("the web's certificate", m->web->own->expires_us - now_us,
			     OWN_ALARM_DAYS, "`domus web certificate`", j);
	if (api->certificate.problem.code)
		jsonw_str(j, SAY("this node's web certificate: ", api->certificate.problem.text));
}
