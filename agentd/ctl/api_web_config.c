/* SPDX-License-Identifier: Apache-2.0
 * What domus-webd needs to listen, and what people see of it. The node's certificate is looked
 * after whenever either asks, so there is no timer, and a node without domus-webd does nothing. */
#include "api_priv.h"
#include "sum.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "policy/text.h"
#include "policy/web.h"

#include <jansson.h>

#define LOOK_US   (600 * US_PER_S) /* for its expiry, and for new addresses */
#define RETRY_US  (10 * US_PER_S)
#define CONFIG_MS 2000
#define SHOW_MS   10000

static struct line peer_name(uint32_t node)
{
	return LINE("node-", NUM(node), ".domus.internal");
}

/* Of all in the model that the helper is told. */
static struct id sum_of_wishes(const struct model *m)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct map_iter it = { 0 };
	const struct node *n;

	buf_printf(&text, "%s %s %s", m->cluster, m->web->authority->fingerprint, m->web->names);
	while ((n = map_next(m->nodes, &it)))
		buf_printf(&text, " %u %s", n->id, n->name);
	return sum_of_text(text.data);
}

static json_t *names_of(const struct model *m, const struct node *self)
{
	json_t *names = json_pack("[s, s, s]", self->name, peer_name(self->id).text, m->cluster);
	_cleanup_(mem_freep) char *copy = mem_strdup(m->web->names);

	for (char *rest = copy; rest && *rest;)
		json_array_append_new(names, json_string(strsep(&rest, ",")));
	return names;
}

static json_t *nodes_of(const struct api *api, uint32_t self)
{
	struct map_iter it = { 0 };
	json_t *nodes = json_array();
	const struct node *n;

	while ((n = map_next(engine_model(api->engine)->nodes, &it))) {
		json_t *addresses = json_array();
		struct hosts hosts;

		engine_addresses(api->engine, n->id, n->id == self ? 0 : self, &hosts);
		for (size_t i = 0; i < hosts.n; i++)
			json_array_append_new(addresses, json_string(hosts.v[i]));
		json_array_append_new(nodes,
				      json_pack("{s:s, s:s, s:o}", "name", n->name, "peer_name",
						peer_name(n->id).text, "addresses", addresses));
	}
	return nodes;
}

/* Corosync may not have been running. */
static bool has_all_addresses(const json_t *answer)
{
	const json_t *node;
	size_t i;

	json_array_foreach(json_object_get(answer, "nodes"), i, node)
		if (!json_array_size(json_object_get(node, "addresses")))
			return false;
	return true;
}

static void certified(void *ctx, json_t *answer, const struct err *err)
{
	_cleanup_(mem_freep) char *text = json_dumps(answer, JSON_COMPACT);
	struct api *api = ctx;
	struct node_certificate *c = &api->certificate;

	c->problem = *err;
	if (text) {
		json_decref(c->answer);
		c->answer = json_incref(answer);
		c->answer_sum = sum_of_text(text);
	}
	if (*jsonr_str(answer, "problem"))
		err_set(&c->problem, -EIO, "%s", jsonr_str(answer, "problem"));
	c->next_look = mono_add(env_now(&api->env),
				text && has_all_addresses(answer) ? LOOK_US : RETRY_US);
	dispatch_poll(api->dispatch);
}

/* True: the helper runs. */
static bool refresh(struct api *api)
{
	const struct helpers *helpers = &api->services.helpers;
	const struct model *m = engine_model(api->engine);
	const struct node *self = model_node(m, api_own_node(api));
	struct node_certificate *c = &api->certificate;
	json_auto_t *request = NULL;
	struct id wishes;

	if (c->helper.child || !web_is_on(m) || !self)
		return c->helper.child;
	wishes = sum_of_wishes(m);
	if (id_equal(&wishes, &c->wishes) && mono_diff_us(c->next_look, env_now(&api->env)) > 0)
		return false;
	c->wishes = wishes;
	c->next_look = mono_add(env_now(&api->env), RETRY_US);
	request = json_pack("{s:s, s:I, s:s, s:s, s:s?, s:o, s:o}", "step", "node", "now_s",
			    (json_int_t)(env_wall(&api->env).us / US_PER_S), "certificate",
			    m->web->authority->certificate, "key", m->web->authority->key, "file",
			    helpers->certificate_file, "names", names_of(m, self), "nodes",
			    nodes_of(api, self->id));
	return json_helper_start(&c->helper, &api->services.children, helpers->certify, request,
				 certified, api, &c->problem) == 0;
}

void api_certificate_free(struct api *api)
{
	json_helper_cancel(&api->certificate.helper);
	json_decref(api->certificate.answer);
}

static bool answer_if_fresh(void *ctx, struct call *call)
{
	if (refresh(ctx))
		return false;
	call->late(ctx, call);
	return true;
}

static void await_helper(struct call *call, int64_t ms,
			 void (*answer)(void *ctx, struct call *call))
{
	call->ready = answer_if_fresh;
	call_wait(call, ms, answer);
}

/* @node: the helper's answer, or NULL. */
static void settings_json(struct api *api, const struct web_settings *w, const json_t *node,
			  struct jsonw *j)
{
	_cleanup_(mem_freep) char *nodes = json_dumps(json_object_get(node, "nodes"), JSON_COMPACT);

	jsonw_kv_u64(j, "port", w->port ?: WEB_USUAL_PORT);
	api_words_json(j, "proxies", w->proxies);
	api_node_json(j, "node", engine_model(api->engine), api_own_node(api));
	jsonw_key(j, "nodes");
	jsonw_raw(j, nodes ?: "[]");
}

static void keys_json(const struct web_settings *w, const json_t *node, struct jsonw *j)
{
	jsonw_kv_str(j, "authority", w->authority->certificate);
	jsonw_kv_str(j, "certificate", jsonr_str(node, "certificate"));
	jsonw_kv_str(j, "key", jsonr_str(node, "key"));
	jsonw_key(j, "own");
	if (!w->own) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_str(j, "certificate", w->own->certificate);
	jsonw_kv_str(j, "key", w->own->key);
	jsonw_object_end(j);
}

static void answer_config(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct node_certificate *c = &api->certificate;
	const struct model *m = engine_model(api->engine);
	bool is_on = web_is_on(m) && c->answer;
	char sum[ID_TEXT_SIZE];
	const struct line revision =
		is_on ? LINE(NUM(m->web->revision), "-", id_text(&c->answer_sum, sum))
		      : LINE("off");
	bool is_news = strcmp(revision.text, call->params.digest) != 0;
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_str(j, "revision", revision.text);
	if (is_news)
		jsonw_kv_bool(j, "on", is_on);
	if (is_news && is_on) {
		settings_json(api, m->web, c->answer, j);
		keys_json(m->web, c->answer, j);
	}
	jsonw_object_end(j);
	call_answer(call);
}

/* Without the wait, each restart of the agent would close the port for a moment. */
void api_web_config(void *ctx, struct call *call)
{
	if (refresh(ctx))
		await_helper(call, CONFIG_MS, answer_config);
	else
		answer_config(ctx, call);
}

static void public_json(struct jsonw *j, const char *key, const struct key_pair *pair)
{
	jsonw_key(j, key);
	if (!pair) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_i64(j, "expires_us", pair->expires_us);
	jsonw_kv_str(j, "fingerprint", pair->fingerprint);
	jsonw_kv_str(j, "pem", pair->certificate);
	jsonw_object_end(j);
}

static void answer_show(void *ctx, struct call *call)
{
	static const struct web_settings never;
	struct api *api = ctx;
	const struct web_settings *w = engine_model(api->engine)->web ?: &never;
	const json_t *node = w->on ? api->certificate.answer : NULL;
	const struct key_pair pair = api_key_pair(node);
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_bool(j, "on", w->on);
	api_words_json(j, "names", w->names);
	settings_json(api, w, node, j);
	public_json(j, "authority", w->authority);
	public_json(j, "certificate", node ? &pair : NULL);
	public_json(j, "own", w->own);
	jsonw_key(j, "alarms");
	jsonw_array(j);
	api_web_alarms(api, j);
	jsonw_array_end(j);
	jsonw_object_end(j);
	call_answer(call);
}

void api_web_show(void *ctx, struct call *call)
{
	if (refresh(ctx))
		await_helper(call, SHOW_MS, answer_show);
	else
		answer_show(ctx, call);
}
