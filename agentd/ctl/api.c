/* SPDX-License-Identifier: Apache-2.0
 * The API's table of methods, and what all of them need: orders, look-ups, the stamp. */
#include "api_priv.h"
#include "rights.h"
#include "sum.h"

#include "base/mem.h"
#include "repository/service.h"
#include "runner/runner.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REQUIRED(type, name, field, min, max)	{ name, PARAM_##type, PARAM_(field), true, min, max }
#define OPTIONAL(type, name, field, min, max)	{ name, PARAM_##type, PARAM_(field), false, min, max }
#include "proto/method_params.h"

#define METHOD(kind, handler, name, role, help, ...) { METHOD_##kind, { __VA_ARGS__ }, api_##handler },
static const struct dispatch_method methods[] = {
#include "proto/method_list.h"
};
#undef METHOD

/* Rule L14: how much the one who answers knows. */
static void stamp(void *ctx, struct stamp *ret)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	struct engine_status s;

	engine_status(api->engine, &s);
	ret->index = m->index;
	ret->term = m->term;
	ret->age_ms = s.ledger.age_us < 0 ? -1 : s.ledger.age_us / US_PER_MS;
	ret->clock_us = s.clock_us;
	ret->current = s.current;
	ret->ring_ms = m->timing.ring_ms;
}

static void reply(void *ctx, struct ipc_client *client, const char *text, size_t len)
{
	struct api *api = ctx;

	api->reply(api->reply_ctx, client, text, len);
}

static int ask(void *ctx, uint64_t *ret_ticket, struct err *ret_err)
{
	struct api *api = ctx;

	return engine_ask(api->engine, ret_ticket, ret_err);
}

static int answered(void *ctx, uint64_t ticket, struct err *ret_err)
{
	struct api *api = ctx;

	return engine_answered(api->engine, ticket, ret_err);
}

int64_t api_clock_us(const struct api *api)
{
	struct engine_status s;

	engine_status(api->engine, &s);
	return s.clock_us;
}

int api_authenticate(struct api *api, struct peer *peer, struct err *ret_err)
{
	int64_t now_us = id_is_none(&peer->token_sum) ? 0 : api_clock_us(api);

	return rights_identify(engine_model(api->engine), &api->local_sessions, now_us, peer, ret_err);
}

void api_refuse_credential(struct call *call, const char *text)
{
	call->is_unauthenticated = true;
	call_fail(call, REPLY_DENIED, "%s", text);
}

/* Nothing that JSON would escape, so that no caller can make its audit record too long. */
static const char *word_in(const json_t *request, const char *key)
{
	const char *text = json_string_value(json_object_get(request, key)) ?: "";

	for (const char *c = text; *c; c++)
		if ((unsigned char)*c <= ' ' || *c == '"' || *c == '\\')
			return "?";
	return text;
}

/* A task keeps the credential with which it was submitted. Only root's word about sudo means anything. */
static int authenticate(void *ctx, struct call *call, struct err *ret_err)
{
	const json_t *root = call->request.root, *token = json_object_get(root, "token");
	struct peer *peer = &call->peer;

	if (!peer->is_delegate && token)
		peer->token_sum = sum_of_text(json_string_value(token) ?: "");
	if (!peer->is_delegate && peer->uid == 0)
		STRCPY(peer->sudo_user, word_in(root, "sudo_user"));
	if (!peer->is_delegate)
		STRCPY(peer->from, word_in(root, "from"));
	if (method_role(call->request.method) == ROLE_NONE && peer->is_web && id_is_none(&peer->token_sum))
		return 0;
	call->is_unauthenticated = api_authenticate(ctx, peer, ret_err) < 0;
	return call->is_unauthenticated ? ret_err->code : 0;
}

/* A node in a minority hears of no revocation, so there the ledger's users may only read. */
static int permit(void *ctx, const struct call *call, struct err *ret_err)
{
	const struct peer *peer = &call->peer;
	enum role needed = method_role(call->request.method);
	struct api *api = ctx;
	struct engine_status s;

	if (rights_check(engine_model(api->engine), call, ret_err) < 0)
		return ret_err->code;
	if (needed == ROLE_READ || peer->session == SESSION_LOCAL || (id_is_none(&peer->token_sum) && peer->host_role >= needed))
		return 0;
	engine_status(api->engine, &s);
	return s.current ? 0 : err_set(ret_err, -EAGAIN, "%s", s.why_not);
}

static void finish(void *ctx, const struct call *call, enum reply_code code, struct buf *out)
{
	api_audit_call(ctx, call, code);
	if (out)
		rights_redact(&call->peer, out);
}

static void engine_changed(void *ctx)
{
	struct api *api = ctx;

	dispatch_poll(api->dispatch);
	api_consoles_check(api);
	if (api->services.runner)
		runner_poll(api->services.runner);
	if (api->repositories)
		service_poll(api->repositories);
}

struct api *api_new(const struct env *env, struct engine *engine, api_reply_fn *reply_fn, void *ctx)
{
	static const struct dispatch_ops ops = {
		.stamp = stamp, .reply = reply, .ask = ask, .answered = answered,
		.authenticate = authenticate, .permit = permit, .finish = finish, .answer_first = api_answer_repeated
	};
	struct api *api = mem_new(struct api);

	*api = (struct api){ .env = *env, .engine = engine, .reply = reply_fn, .reply_ctx = ctx };
	api->dispatch = dispatch_new(env, methods, ARRAY_SIZE(methods), &ops, api);
	api->meter = meter_new(env, engine, engine_changed, api);
	engine_watch(engine, engine_changed, api);
	return api;
}

void api_connect(struct api *api, struct side *side, struct service *repositories)
{
	api->repositories = repositories;
	meter_connect(api->meter, side);
}

void api_connect_callers(struct api *api, const struct api_services *services)
{
	api->services = *services;
	api_uploads_open(api);
}

void api_free(struct api *api)
{
	if (!api)
		return;
	engine_watch(api->engine, NULL, NULL);
	dispatch_free(api->dispatch);
	engine_abandon(api->engine, api);
	api_ledger_gone(api, NULL);
	api_consoles_gone(api, NULL);
	api_uploads_close(api);
	api_browse_close(api, false);
	api_certificate_free(api);
	attempts_free(&api->attempts);
	vec_free(&api->local_sessions);
	vec_free(&api->helper_runs);
	vec_free(&api->audit.logins);
	vec_free(&api->checking);
	api_fence_gone(api);
	api_visitors_free(api);
	meter_free(api->meter);
	free(api);
}

void api_identify(struct api *api, struct peer *peer)
{
	const struct peer *caller = api->services.runner ? runner_caller_of(api->services.runner, peer->pid) : NULL;

	if (caller)
		*peer = *caller;
	else if (peer->uid && !strcmp(peer->account, api->services.web_user ?: ""))
		peer->is_web = true;
}

void api_request(struct api *api, struct ipc_client *client, const struct peer *peer,
		 const char *text, size_t len)
{
	dispatch_request(api->dispatch, client, peer, text, len);
}

void api_gone(struct api *api, struct ipc_client *client)
{
	dispatch_gone(api->dispatch, client);
	api_ledger_gone(api, client);
	api_consoles_gone(api, client);
	api_uploads_gone(api, client);
}

struct command api_command(struct api *api, const struct call *call, enum command_kind kind)
{
	struct command c = { .kind = kind };
	struct engine_status s;

	engine_status(api->engine, &s);
	STRCPY(c.name, call->params.name);
	c.as_of = call->params.as_of;
	STRCPY(c.resource, call->params.resource);
	command_sign(&c, engine_model(api->engine)->level, c.resource[0] ? NULL : call->peer.user,
		     s.node, s.node_name);
	if (call->peer.job[0]) {
		c.actor.type = ACTOR_JOB;
		STRCPY(c.actor.name, call->peer.job);
	}
	return c;
}

static void order_done(void *ctx, const struct err *err, uint64_t index)
{
	struct call *call = ctx;

	call->abandon = NULL;
	if (err->code) {
		call->is_unauthenticated = err->code == -EACCES && method_role(call->request.method) == ROLE_NONE;
		if (!api_answer_repeated(call_ctx(call), call) && !api_answer_changed(call_ctx(call), call, err))
			call_fail_err(call, err);
		return;
	}
	api_conditions_met(call);
	(call->applied ?: api_answer_applied)(call, index);
}

void api_answer_applied(struct call *call, uint64_t index)
{
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_u64(j, "index", index);
	if (call->params.name[0])
		jsonw_kv_str(j, "name", call->params.name);
	jsonw_object_end(j);
	call_answer(call);
}

/* Our part ends here, not the order's: it may be applied later, by a majority without us. */
static void order_abandon(void *ctx, struct call *call)
{
	struct api *api = ctx;

	engine_abandon(api->engine, call);
}

void api_order_late(void *ctx, struct call *call)
{
	order_abandon(ctx, call);
	call->abandon = NULL;
	call_fail(call, REPLY_UNKNOWN,
		  "not yet known after %d s, it may still happen; check with `domus request %s`",
		  PROTO_ORDER_MS / 1000, call->order);
}

bool api_order(struct api *api, struct call *call, struct command *c)
{
	struct command_id id;
	struct err err = {0};
	int r;

	c->by_task = call->peer.task;
	r = api_add_conditions(call, c, &err) ?: engine_submit(api->engine, c, order_done, call, &id, &err);
	command_free(c);
	if (r < 0) {
		call_fail(call, reply_code_of_errno(r), "%s", err.text);
		return false;
	}
	api_order_text(&id, call->order, sizeof(call->order));
	call->abandon = order_abandon;
	call_wait(call, PROTO_ORDER_MS, api_order_late);
	return true;
}

static void proposed(void *ctx, const struct err *err, uint64_t index)
{
	(void)ctx, (void)err, (void)index;
}

void api_propose(struct api *api, const struct command *c)
{
	struct command_id id;
	struct err err;

	engine_submit(api->engine, c, proposed, api, &id, &err);
}

void api_order_checked(struct api *api, struct call *call, struct command *c, const struct err *err)
{
	struct engine_status s;
	struct jsonw *j;

	engine_status(api->engine, &s);
	if (!s.current) {
		call_fail(call, REPLY_NOT_QUORATE, "%s", s.why_not);
	} else if (err->code) {
		call_fail_err(call, err);
	} else if (!call->params.dry_run) {
		api_order(api, call, c);
	} else {
		j = call_result(call);
		jsonw_object(j);
		jsonw_kv_bool(j, "here", c->node == s.node);
		jsonw_object_end(j);
		call_answer(call);
	}
}

void api_order_text(const struct command_id *id, char *ret, size_t size)
{
	char incarnation[ID_TEXT_SIZE];

	snprintf(ret, size, "%" PRIu32 ":%s:%" PRIu64, id->node,
		 id_text(&id->incarnation, incarnation), id->nonce);
}

/* A decimal number that ends at @end: digits only, no sign, no overflow. */
static int number(const char *text, char end, uint64_t max, uint64_t *ret, const char **ret_rest)
{
	char *rest;

	if (*text < '0' || *text > '9')
		return -EINVAL;
	errno = 0;
	*ret = strtoull(text, &rest, 10);
	if (errno || *rest != end || *ret > max)
		return -EINVAL;
	*ret_rest = rest + (end != 0);
	return 0;
}

int api_order_parse(const char *text, struct command_id *ret_id)
{
	char incarnation[ID_TEXT_SIZE] = "";
	struct command_id id;
	uint64_t node;

	if (number(text, ':', UINT32_MAX, &node, &text) < 0)
		return -EINVAL;
	if (strlen(text) < ID_TEXT_SIZE || text[ID_TEXT_SIZE - 1] != ':')
		return -EINVAL;
	memcpy(incarnation, text, ID_TEXT_SIZE - 1);
	if (id_parse(incarnation, &id.incarnation) < 0 ||
	    number(text + ID_TEXT_SIZE, '\0', UINT64_MAX, &id.nonce, &text) < 0)
		return -EINVAL;
	id.node = (uint32_t)node;
	*ret_id = id;
	return 0;
}

static void not_found(struct call *call, const char *what, const char *name)
{
	call_fail(call, REPLY_NOT_FOUND, "%s: no such %s; see `domus %s list`", name, what, what);
}

const struct guest *api_guest(struct api *api, struct call *call)
{
	const struct guest *g = model_guest(engine_model(api->engine), call->params.name);

	if (!g)
		not_found(call, "guest", call->params.name);
	return g;
}

const struct node *api_node(struct api *api, struct call *call)
{
	const struct node *n = model_node_named(engine_model(api->engine), call->params.node);

	if (!n)
		not_found(call, "node", call->params.node);
	return n;
}

uint32_t api_own_node(const struct api *api)
{
	return engine_own_node(api->engine);
}

bool api_is_forced(const struct api *api, const struct call *call)
{
	return call->params.force && engine_model(api->engine)->level >= 9;
}

bool api_is_arbiter(struct api *api)
{
	const struct node *n = model_node(engine_model(api->engine), api_own_node(api));

	return n && n->arbiter;
}

void api_node_json(struct jsonw *j, const char *key, const struct model *m, uint32_t node)
{
	jsonw_kv_str(j, key, node ? model_node_name(m, node) : NULL);
}

void api_id_json(struct jsonw *j, const char *key, const struct id *id)
{
	char text[ID_TEXT_SIZE];

	jsonw_kv_str(j, key, id_is_none(id) ? NULL : id_text(id, text));
}
