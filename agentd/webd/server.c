/* SPDX-License-Identifier: Apache-2.0
 * Puts the parts together, and follows the agent's configuration and ledger. */
#include "server.h"

#include "exchange.h"
#include "listener.h"
#include "peer.h"
#include "webd/serve/serve.h"

#include "base/jsonr.h"
#include "base/log.h"
#include "base/mem.h"

#define CONFIGURE_US US_PER_S
#define WATCH_MS     1000
#define RETRY_US     (200 * US_PER_MS)
#define BREATH_US    (5 * US_PER_MS) /* a busy ledger must not use up our rate */

static void configure(void *ctx);
static void watch(void *ctx);

const json_t *server_node(const struct server *s, const char *name)
{
	const json_t *node;
	size_t i;

	json_array_foreach(json_object_get(s->config, "nodes"), i, node)
		if (!strcmp(jsonr_str(node, "name"), name))
			return node;
	return NULL;
}

static bool lists(const json_t *holder, const char *key, const char *address)
{
	char listed[INET6_ADDRSTRLEN];
	const json_t *member;
	size_t i;

	json_array_foreach(json_object_get(holder, key), i, member)
		if (header_last_address(json_string_value(member), listed) &&
		    !strcmp(listed, address))
			return true;
	return false;
}

bool server_is_proxy(const struct server *s, const char *address)
{
	return lists(s->config, "proxies", address);
}

bool server_is_node(const struct server *s, const char *address)
{
	const json_t *node;
	size_t i;

	json_array_foreach(json_object_get(s->config, "nodes"), i, node)
		if (lists(node, "addresses", address))
			return true;
	return false;
}

static void log_problem(struct server *s, const char *text)
{
	if (*text && strncmp(s->problem, text, sizeof(s->problem) - 1) != 0)
		log_warning("%s", text);
	snprintf(s->problem, sizeof(s->problem), "%s", text);
}

static int take_config(struct server *s, json_t *config, struct err *ret_err)
{
	json_decref(s->config);
	s->config = json_is_true(json_object_get(config, "on")) ? json_incref(config) : NULL;
	if (s->config &&
	    !tls_load(&s->tls, config,
		      jsonr_str(server_node(s, jsonr_str(config, "node")), "peer_name")))
		return err_set(ret_err, -EINVAL,
			       "OpenSSL refuses the certificate; see `domus web status`");
	return listener_set_port(s->listener, (uint16_t)jsonr_u64(s->config, "port"), ret_err);
}

/* Without an agent it keeps listening, so that clients are told why nothing works. */
static void configured(void *ctx, json_t *reply)
{
	json_t *config = json_object_get(reply, "result");
	struct server *s = ctx;
	struct err err = { 0 };

	agent_call_end(TAKE_PTR(s->configuring.call));
	if (json_object_get(config, "on") && take_config(s, config, &err) < 0)
		json_object_del(config, "revision"); /* so it is sent and tried again */
	log_problem(s, config ? err.text : jsonr_str(reply, "error"));
	env_timer(&s->env, &s->configuring.pause, CONFIGURE_US, configure, s);
}

static void configure(void *ctx)
{
	struct server *s = ctx;

	s->configuring.call = agent_call(
		s->agent, &(struct caller){ 0 }, METHOD_WEB_CONFIG,
		json_pack("{s:s}", "known", jsonr_str(s->config, "revision")), configured, s);
}

static void watched(void *ctx, json_t *reply)
{
	const json_t *result = json_object_get(reply, "result");
	struct server *s = ctx;

	agent_call_end(TAKE_PTR(s->watching.call));
	s->watched = jsonr_u64(reply, "index");
	s->last_event = jsonr_u64(result, "last");
	events_wake(s);
	env_timer(&s->env, &s->watching.pause, result && s->config ? BREATH_US : RETRY_US, watch,
		  s);
}

static void watch(void *ctx)
{
	struct server *s = ctx;

	s->watching.call = agent_call(
		s->agent, &(struct caller){ 0 }, METHOD_WEB_WAIT,
		json_pack("{s:I, s:i}", "index", (json_int_t)s->watched, "timeout_ms", WATCH_MS),
		watched, s);
}

struct server *server_new(struct loop *loop, const char *service)
{
	struct server *s =
		mem_dup(&(struct server){ .loop = loop, .env = loop_env(loop) }, sizeof(*s));

	if (!http_open(s)) {
		free(s);
		return NULL;
	}
	s->poller = poller_new(loop);
	s->agent = agent_new(s->poller, &s->env, service);
	s->cache = cache_new(s->agent, &s->env);
	s->listener = listener_new(s);
	configure(s);
	watch(s);
	return s;
}

static void end_errand(struct server *s, struct errand *e)
{
	agent_call_end(e->call);
	env_cancel(&s->env, &e->pause);
}

void server_free(struct server *s)
{
	listener_set_port(s->listener, 0, NULL);
	http_close(s);
	listener_free(s->listener);
	peer_close_all(s);
	end_errand(s, &s->configuring);
	end_errand(s, &s->watching);
	cache_free(s->cache);
	agent_free(s->agent);
	poller_free(s->poller);
	tls_clear(&s->tls);
	vec_free(&s->streams);
	json_decref(s->config);
	free(s);
}
