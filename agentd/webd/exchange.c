/* SPDX-License-Identifier: Apache-2.0
 * Drives libmicrohttpd from our loop. A connection is suspended there while its handler waits. */
#include "exchange.h"

#include "respond.h"
#include "webd/serve/serve.h"

#include "base/mem.h"
#include "rest/decode.h"

#include <poll.h>
#include <sys/un.h>

#define HEAD_BYTES ((size_t)16 << 10) /* also its buffer for a body */
#define TOO_LARGE  "the body is longer than 128 KiB; files go to " ROUTE_PREFIX "/uploads/NAME"

static void run(void *ctx)
{
	struct server *s = ctx;
	MHD_UNSIGNED_LONG_LONG ms;

	MHD_run(s->http);
	if (!s->http_turn && MHD_get_timeout(s->http, &ms) == MHD_YES)
		env_defer(&s->env, &s->http_turn, run, s);
}

static void run_soon(struct server *s)
{
	if (!s->http_turn)
		env_defer(&s->env, &s->http_turn, run, s);
}

static void on_ready(void *ctx, int fd, uint32_t revents)
{
	(void)fd, (void)revents;
	run(ctx);
}

void exchange_suspend(struct exchange *x)
{
	if (!x->is_suspended)
		MHD_suspend_connection(x->http);
	x->is_suspended = true;
}

void exchange_wake(struct exchange *x)
{
	if (x->is_suspended)
		MHD_resume_connection(x->http);
	x->is_suspended = false;
	run_soon(x->server);
}

static void stop_asking(struct exchange *x)
{
	agent_call_end(TAKE_PTR(x->call));
	cache_leave(&x->reader);
}

static void release(struct exchange *x)
{
	if (x->connection)
		TAKE_PTR(x->connection)->exchange = NULL;
	stop_asking(x);
	if (x->clear)
		TAKE_PTR(x->clear)(x);
	x->state = NULL;
}

void exchange_abandon(struct exchange *x)
{
	release(x);
	exchange_wake(x);
}

void exchange_respond(struct exchange *x, unsigned status, struct MHD_Response *response)
{
	if (!response || x->stage == STAGE_ANSWERED)
		abort();
	x->stage = STAGE_ANSWERED;
	x->status = status;
	x->response = response;
	if (x->is_suspended)
		exchange_wake(x);
}

static void replied(void *ctx, json_t *reply)
{
	struct exchange *x = ctx;

	(json_is_true(json_object_get(reply, "ok")) ? x->next : x->refused)(x, reply);
}

void exchange_ask(struct exchange *x, enum method method, json_t *params, step_fn *next)
{
	stop_asking(x);
	x->next = next;
	x->call = agent_call(x->server->agent, &x->caller, method, params, replied, x);
}

void exchange_read(struct exchange *x, enum method method, json_t *params, step_fn *next)
{
	stop_asking(x);
	x->next = next;
	x->reader = (struct cache_reader){ .done = replied, .ctx = x };
	cache_read(x->server->cache, &x->caller, method, params, &x->reader);
}

const char *exchange_header(const struct exchange *x, const char *name)
{
	return MHD_lookup_connection_value(x->http, MHD_HEADER_KIND, name);
}

static enum MHD_Result add_parameter(void *ctx, enum MHD_ValueKind kind, const char *key,
				     const char *value)
{
	json_t **query = ctx;

	(void)kind;
	if (json_object_get(*query, key) ||
	    json_object_set_new(*query, key, json_string(value ?: "")) < 0)
		json_decref(TAKE_PTR(*query));
	return MHD_YES;
}

json_t *exchange_query(const struct exchange *x)
{
	json_t *query = json_object();

	MHD_get_connection_values(x->http, MHD_GET_ARGUMENT_KIND, add_parameter, &query);
	return query;
}

static void *begin(void *ctx, const char *target, struct MHD_Connection *http)
{
	struct exchange *x = mem_new(struct exchange);

	*x = (struct exchange){ .server = ctx,
				.http = http,
				.target = mem_strdup(target),
				.refused = respond_refusal };
	return x;
}

static void start_serving(struct exchange *x)
{
	x->stage = STAGE_SERVING;
	connection_enter(x->connection, PHASE_OURS);
	serve(x);
}

/* With both lengths, a proxy might see another end of the request than we do. */
static void take_head(struct exchange *x)
{
	int fd = MHD_get_connection_info(x->http, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
	uint64_t length = 0;
	bool has_length = header_number(exchange_header(x, "Content-Length"), &length);

	x->stage = STAGE_READING;
	x->connection = listener_find(x->server->listener, fd);
	if (!x->connection)
		return;
	x->connection->exchange = x;
	connection_enter(x->connection, PHASE_BODY);
	serve_route(x);
	if (has_length && exchange_header(x, "Transfer-Encoding"))
		respond_problem(x, MHD_HTTP_BAD_REQUEST,
				"give Content-Length or Transfer-Encoding, not both");
	else if (x->route && x->route->kind == ROUTE_UPLOAD)
		start_serving(x);
	else if (length > BODY_MAX)
		respond_problem(x, MHD_HTTP_CONTENT_TOO_LARGE, TOO_LARGE);
}

/* False: its handler has to go on first. */
static bool take_body(struct exchange *x, const char *data, size_t len)
{
	if (x->stage == STAGE_SERVING)
		return x->take && x->take(x, data, len);
	if (!len)
		start_serving(x);
	else if (x->body.len + len > BODY_MAX)
		connection_refuse(x->connection, MHD_HTTP_CONTENT_TOO_LARGE, TOO_LARGE);
	else
		buf_add(&x->body, data, len);
	return len;
}

/* It is called for the head, for each part of the body, at the end, and again after each wake. */
static enum MHD_Result handle(void *ctx, struct MHD_Connection *http, const char *path,
			      const char *verb, const char *version, const char *data, size_t *len,
			      void **state)
{
	struct exchange *x = *state;
	bool goes_on = true;

	(void)ctx, (void)version;
	x->path = path;
	x->verb = strcmp(verb, "HEAD") != 0 ? verb : "GET";
	if (x->stage == STAGE_NEW) {
		take_head(x);
		goes_on = x->stage == STAGE_READING;
	} else if (x->connection && x->stage != STAGE_ANSWERED) {
		goes_on = take_body(x, data, *len);
	}
	*len = 0;
	if (!x->connection)
		return MHD_NO;
	if (x->stage == STAGE_ANSWERED)
		return MHD_queue_response(http, x->status, x->response);
	if (!goes_on)
		exchange_suspend(x);
	return MHD_YES;
}

static void end(void *ctx, struct MHD_Connection *http, void **state,
		enum MHD_RequestTerminationCode why)
{
	struct exchange *x = TAKE_PTR(*state);

	(void)ctx, (void)http, (void)why;
	if (!x)
		return;
	if (x->connection)
		connection_enter(x->connection, PHASE_IDLE);
	release(x);
	if (x->response)
		MHD_destroy_response(x->response);
	json_decref(x->values);
	buf_free(&x->body);
	free(x->target);
	free(x);
}

bool http_open(struct server *s)
{
	s->http = MHD_start_daemon(MHD_USE_EPOLL | MHD_USE_NO_LISTEN_SOCKET |
					   MHD_ALLOW_SUSPEND_RESUME | MHD_ALLOW_UPGRADE,
				   0, NULL, NULL, handle, s, MHD_OPTION_URI_LOG_CALLBACK, begin, s,
				   MHD_OPTION_NOTIFY_COMPLETED, end, s, MHD_OPTION_CONNECTION_LIMIT,
				   2U * CONNECTIONS_MAX, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
				   HEAD_BYTES, MHD_OPTION_STRICT_FOR_CLIENT, 1, MHD_OPTION_END);
	if (s->http)
		s->http_watch = loop_fd_add(
			s->loop, MHD_get_daemon_info(s->http, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd,
			POLLIN, on_ready, s);
	return s->http;
}

void http_close(struct server *s)
{
	loop_fd_remove(s->http_watch);
	MHD_stop_daemon(s->http);
	env_cancel(&s->env, &s->http_turn);
}

void http_add(struct server *s, int fd)
{
	const struct sockaddr_un nowhere = { .sun_family = AF_UNIX };

	MHD_add_connection(s->http, fd, (const struct sockaddr *)&nowhere, sizeof(nowhere));
	run_soon(s);
}
