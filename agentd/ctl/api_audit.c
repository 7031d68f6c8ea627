/* SPDX-License-Identifier: Apache-2.0
 * Which requests get an audit record, what it holds, and the method that reads them. */
#include "api_priv.h"
#include "sum.h"

#include "auditor/auditor.h"
#include "policy/text.h"

#include <jansson.h>
#include <stdlib.h>

#define REPEAT_US   (600 * US_PER_S)
#define REFUSALS_US (60 * US_PER_S)
#define REFUSALS    120  /* that are recorded in that time */
#define PARAMS_MAX  1024 /* bytes */
#define ANSWER_MS   20000
#define LOGINS_MAX  4096 /* that are remembered for REPEAT_US */

/* Steps of something that has its own record. */
static const bool is_step[METHOD_MAX] = {
	[METHOD_TASK_DISCARD] = true,       [METHOD_TASK_KEEP] = true,
	[METHOD_LEDGER_EXPORT_PART] = true, [METHOD_LEDGER_IMPORT_PART] = true,
	[METHOD_UPLOAD_LIST] = true,        [METHOD_UPLOAD_SHOW] = true,
	[METHOD_COMMAND_RUN] = true,        [METHOD_WEB_WAIT] = true,
	[METHOD_WEB_SYNC] = true,           [METHOD_WEB_CONFIG] = true,
	[METHOD_SELFTEST_ASK] = true,
};

/* These come in bursts, and the number of keys would tell the length of a password. */
static const bool repeats[METHOD_MAX] = {
	[METHOD_GUEST_SEND_KEY] = true,
	[METHOD_GUEST_SCREENSHOT] = true,
	[METHOD_AUDIT] = true,
};

/* A free text may be a secret, such as a URL's query or the keys for a guest. */
static bool is_harmless(const struct param *row, const json_t *value)
{
	if (row->type == PARAM_TEXT)
		return !strcmp(row->name, "groups") || !strcmp(row->name, "verified_off") ||
		       (!strcmp(row->name, "path") && *(json_string_value(value) ?: "") == '/');
	return row->type != PARAM_OBJECT && row->type != PARAM_OBJECT_OR_TEXT &&
	       strcmp(row->name, "follower") != 0;
}

/* Only checked parameters are recorded. A handler may have taken the name from a definition. */
static json_t *params_of(const struct call *call)
{
	json_t *params = json_object();

	if (!call->is_decoded || call->request.method == METHOD_AUDIT)
		return params;
	for (const struct param *row = call->method->params;
	     row < call->method->params + PROTO_PARAMS_MAX && row->name; row++) {
		json_t *value = json_object_get(call->request.params, row->name);

		if (value && !json_is_false(value) && is_harmless(row, value))
			json_object_set(params, row->name, value);
	}
	if (call->params.name[0] && !json_object_get(params, "guest"))
		json_object_set_new(params, "name", json_string(call->params.name));
	if (json_dumpb(params, NULL, 0, JSON_COMPACT) > PARAMS_MAX) {
		json_object_del(params, "path");
		json_object_del(params, "verified_off");
	}
	return params;
}

static struct line credential_of(const struct peer *peer)
{
	if (peer->job[0])
		return LINE("job");
	if (peer->session != SESSION_NONE)
		return LINE("session", peer->token[0] ? " " : "", peer->token);
	if (peer->is_web && id_is_none(&peer->token_sum))
		return LINE("none");
	if (!id_is_none(&peer->token_sum))
		return LINE("token", peer->token[0] ? " " : "", peer->token);
	return LINE(peer->role == ROLE_ROOT ? "root" : peer->role == ROLE_HOSTS ? "group" : "unix");
}

static const char *or_null(const char *text)
{
	return *text ? text : NULL;
}

static json_t *record_of(const struct peer *peer, const char *method, json_t *params,
			 enum reply_code code)
{
	json_t *record = json_pack("{s:s, s:s, s:o}", "method", method, "outcome",
				   reply_code_text(code), "params", params);
	const struct line credential = credential_of(peer);
	const char *const texts[][2] = {
		{ "user", peer->user[0] ? peer->user : peer->account },
		{ "account", peer->account },
		{ "credential", credential.text },
		{ "from", peer->from },
		{ "sudo_user", peer->sudo_user },
	};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		json_object_set_new(record, texts[i][0],
				    json_string(or_null(texts[i][1])) ?: json_null());
	json_object_set_new(record, "task",
			    peer->task ? json_integer((json_int_t)peer->task) : json_null());
	return record;
}

static bool is_repeated(struct api *api, const json_t *record)
{
	_cleanup_(mem_freep) char *text = json_dumps(record, JSON_COMPACT | JSON_SORT_KEYS);
	struct audit_recent now = { sum_of_text(text ?: ""), env_now(&api->env) };
	struct audit_state *s = &api->audit;

	for (size_t i = 0; i < ARRAY_SIZE(s->recent); i++)
		if (id_equal(&s->recent[i].sum, &now.sum) &&
		    mono_diff_us(now.at, s->recent[i].at) < REPEAT_US)
			return true;
	s->recent[s->n_recent++ % ARRAY_SIZE(s->recent)] = now;
	return false;
}

/* Any local account can be refused, and must not fill the disk by that. The next record counts the rest. */
static bool has_room_for_refusal(struct api *api, json_t *record)
{
	struct audit_state *s = &api->audit;

	if (!s->refusals || mono_diff_us(env_now(&api->env), s->refusals_since) > REFUSALS_US) {
		s->refusals_since = env_now(&api->env);
		s->refusals = 0;
	}
	if (s->refusals++ >= REFUSALS) {
		s->skipped++;
		return false;
	}
	if (s->skipped)
		json_object_set_new(record, "skipped", json_integer(s->skipped));
	s->skipped = 0;
	return true;
}

/* Its node and its time identify a record. */
static void add(struct api *api, json_t *record)
{
	_cleanup_(mem_freep) char *text = NULL;
	struct engine_status s;

	engine_status(api->engine, &s);
	api->audit.last_us = s.clock_us > api->audit.last_us ? s.clock_us : api->audit.last_us + 1;
	json_object_set_new(record, "node", json_string(s.node_name) ?: json_string(""));
	json_object_set_new(record, "time_us", json_integer(api->audit.last_us));
	text = json_dumps(record, JSON_COMPACT | JSON_SORT_KEYS);
	auditor_add(api->services.auditor, text ?: "");
}

/* It runs for each request of a user. False: this login is known. */
static bool remember_login(struct api *api, const struct peer *peer)
{
	struct audit_login now = { .token_sum = peer->token_sum,
				   .uid = peer->uid,
				   .at = env_now(&api->env) };
	struct audit_state *s = &api->audit;
	const struct audit_login *old;

	while (s->logins.n > LOGINS_MAX ||
	       (s->logins.n && mono_diff_us(now.at, s->logins.v->at) >= REPEAT_US))
		vec_remove(&s->logins, 0);
	vec_each(old, &s->logins)
		if (id_equal(&old->token_sum, &now.token_sum) && old->uid == now.uid &&
		    !strcmp(old->from, peer->from))
			return false;
	STRCPY(now.from, peer->from);
	vec_push(&s->logins, now);
	return true;
}

static void audit_login(struct api *api, const struct peer *peer)
{
	json_auto_t *record = NULL;

	if (peer->is_delegate || peer->task || peer->role == ROLE_NONE ||
	    (peer->host_role && id_is_none(&peer->token_sum)) || !remember_login(api, peer))
		return;
	record = record_of(peer, "login", json_object(), REPLY_OK);
	add(api, record);
}

/* Each wrong guess has its record, since the limit on attempts keeps them few. */
static void audit_web_login(struct api *api, const struct call *call, enum reply_code code)
{
	json_auto_t *record = record_of(&call->peer, "login", json_object(), code);
	const struct params *p = &call->params;
	const char *token = call->peer.token;

	json_object_set_new(record, "credential",
			    json_string(p->link[0]     ? "link"
					: p->secret[0] ? SAY("token", *token ? " " : "", token)
						       : "password"));
	if (code == REPLY_OK)
		remember_login(api, &call->peer);
	else if ((code != REPLY_DENIED && is_repeated(api, record)) ||
		 !has_room_for_refusal(api, record))
		return;
	add(api, record);
}

/* Strangers can make domus-webd's own requests fail in any way, and as often as they like. */
static bool counts_as_refusal(const struct call *call, enum reply_code code)
{
	enum method method = call->request.method;

	return code == REPLY_DENIED || call->is_forbidden ||
	       (code != REPLY_OK && method_role(method) == ROLE_NONE && !is_step[method]);
}

static const char *name_of(const struct call *call)
{
	enum method method = call->request.method;

	return call->peer.role == ROLE_NONE && method_role(method) != ROLE_NONE
		       ? "login"
		       : method_text(method);
}

void api_audit_call(struct api *api, const struct call *call, enum reply_code code)
{
	enum method method = call->request.method;
	bool is_refusal = counts_as_refusal(call, code);
	json_auto_t *record = NULL;

	if (!api->services.auditor || method == METHOD_INVALID)
		return;
	if (method == METHOD_WEB_LOGIN && call->peer.is_web) {
		audit_web_login(api, call, code);
		return;
	}
	audit_login(api, &call->peer);
	if (!is_refusal &&
	    (method_role(method) == ROLE_READ || is_step[method] || call->params.dry_run ||
	     (method == METHOD_UPLOAD_WRITE && call->params.at)))
		return;
	record = record_of(&call->peer, name_of(call), params_of(call), code);
	if ((is_refusal || repeats[method]) && is_repeated(api, record))
		return;
	if (!is_refusal || has_room_for_refusal(api, record))
		add(api, record);
}

void api_audit_alarms(const struct api *api, struct jsonw *j)
{
	if (api->services.auditor && auditor_problem(api->services.auditor))
		jsonw_str(j, SAY("audit records are not stored on this node: ",
				 auditor_problem(api->services.auditor)));
}

static void found(void *ctx, int code, const char *data, size_t len)
{
	json_auto_t *result = code ? NULL : json_loadb(data, len, 0, NULL);
	_cleanup_(mem_freep) char *text = json_dumps(result, JSON_COMPACT);
	struct call *call = ctx;

	if (!text) {
		call_fail(call, code == -EBUSY ? REPLY_BUSY : REPLY_FAILED,
			  "the audit log cannot be read now; try again");
		return;
	}
	jsonw_raw(call_result(call), text);
	call_answer(call);
}

static void abandon(void *ctx, struct call *call)
{
	auditor_forget(((struct api *)ctx)->services.auditor, call);
}

static void late(void *ctx, struct call *call)
{
	abandon(ctx, call);
	call_fail(call, REPLY_FAILED, "the node with that audit log does not answer");
}

static char *query_of(const struct params *p)
{
	json_auto_t *query = json_pack("{s:I, s:I, s:s*, s:s*, s:s*, s:b}", "since_us",
				       (json_int_t)p->since_us, "until_us", (json_int_t)p->until_us,
				       "user", or_null(p->user), "name", or_null(p->name), "node",
				       or_null(p->successor), "refused", (int)p->refused);

	return json_dumps(query, JSON_COMPACT);
}

void api_audit(void *ctx, struct call *call)
{
	_cleanup_(mem_freep) char *query = query_of(&call->params);
	bool is_elsewhere = call->params.node[0];
	struct api *api = ctx;
	const struct node *n = is_elsewhere ? api_node(api, call) : NULL;

	if (is_elsewhere && !n)
		return;
	if (!api->services.auditor || !query ||
	    auditor_find(api->services.auditor, n ? n->id : api_own_node(api), query, found, call) <
		    0) {
		found(call, -EBUSY, "", 0);
		return;
	}
	call->abandon = abandon;
	call_wait(call, ANSWER_MS, late);
}
