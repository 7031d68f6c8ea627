/* SPDX-License-Identifier: Apache-2.0
 * Streams of events. Each asks for the events after its own last one, with its own credential;
 * the cache makes one request of the equal ones. A stream asks only when its client has taken all. */
#include "serve.h"

#include "webd/websocket.h"

#include <inttypes.h>
#include <sys/param.h>

#define LOOK_US     (5 * US_PER_S) /* between two checks of the credential, and two heartbeats */
#define BATCH       50
#define BLOCK_BYTES 1024

struct event_stream {
	struct exchange *exchange;
	struct websocket *socket; /* NULL: server-sent events, which wait in @out */
	struct buf out;
	uint64_t after;
	struct mono told_at; /* its last status */
	uint64_t asked_at;   /* the ledger's index at its last request */
	bool told_current, is_behind, is_over;
};

static void emit(struct event_stream *e, const char *type, uint64_t id, const json_t *data)
{
	_cleanup_(mem_freep) char *text = json_dumps(data, JSON_COMPACT);

	if (e->socket) {
		buf_printf(&e->out, "{\"type\":\"%s\",\"id\":%" PRIu64 ",\"data\":%s}", type, id,
			   text);
		websocket_send(e->socket, e->out.data);
		buf_free(&e->out);
	} else {
		buf_printf(&e->out, "event: %s\nid: %" PRIu64 "\ndata: %s\n\n", type, id, text);
		exchange_wake(e->exchange);
	}
}

static bool status_is_due(const struct event_stream *e)
{
	const struct server *s = e->exchange->server;

	return !e->told_at.us || e->told_current != agent_stamp(s->agent).current ||
	       mono_diff_us(env_now(&s->env), e->told_at) >= LOOK_US;
}

static void tell_status(struct event_stream *e)
{
	const struct server *s = e->exchange->server;
	json_auto_t *status = NULL;

	if (!status_is_due(e))
		return;
	e->told_at = env_now(&s->env);
	e->told_current = agent_stamp(s->agent).current;
	status = json_pack("{s:b, s:I}", "current", (int)e->told_current, "index",
			   (json_int_t)agent_stamp(s->agent).index);
	emit(e, "status", e->after, status);
}

static void look(void *ctx);

/* This node may be behind the one that the client was connected to. */
static void pass_on(struct exchange *x, json_t *reply)
{
	const json_t *result = json_object_get(reply, "result"), *event;
	struct event_stream *e = x->state;
	size_t i;

	json_array_foreach(json_object_get(result, "events"), i, event)
		if (translate_matches(x->route, x->values, event))
			emit(e, "message", jsonr_u64(event, "seq"), event);
	e->after = MAX(e->after, jsonr_u64(result, "last"));
	e->is_behind = i == BATCH;
	tell_status(e);
	look(x);
}

/* A stream outlasts a restart of the agent. */
static void refused(struct exchange *x, json_t *refusal)
{
	json_auto_t *problem = json_pack("{s:s, s:s}", "code", jsonr_str(refusal, "code"), "detail",
					 jsonr_str(refusal, "error"));
	struct event_stream *e = x->state;

	e->is_behind = false;
	e->is_over = reply_code_parse(jsonr_str(refusal, "code")) == REPLY_DENIED;
	if (e->is_over)
		emit(e, "end", e->after, problem);
	else
		tell_status(e);
	if (e->is_over && e->socket)
		websocket_finish(e->socket);
}

static void look(void *ctx)
{
	struct exchange *x = ctx;
	struct event_stream *e = x->state;
	uint64_t index = agent_stamp(x->server->agent).index;
	bool has_news = e->is_behind || (x->server->last_event > e->after && e->asked_at != index);

	if (x->reader.entry || e->is_over || e->out.len ||
	    (e->socket && !websocket_is_drained(e->socket)) || !(has_news || status_is_due(e)))
		return;
	e->asked_at = index;
	exchange_read(x, METHOD_EVENTS,
		      json_pack("{s:I, s:i}", "after", (json_int_t)e->after, "max", BATCH),
		      pass_on);
}

void events_wake(struct server *s)
{
	for (size_t i = 0; i < s->streams.n; i++)
		look(s->streams.v[i]->exchange);
}

static ssize_t give(void *ctx, uint64_t position, char *ret, size_t size)
{
	struct exchange *x = ctx;
	struct event_stream *e = x->state;

	(void)position;
	if (!e)
		return MHD_CONTENT_READER_END_WITH_ERROR;
	look(x);
	if (!e->out.len && e->is_over)
		return MHD_CONTENT_READER_END_OF_STREAM;
	size = MIN(size, e->out.len);
	memcpy(ret, buf_cstr(&e->out), size);
	pending_drop(&e->out, size);
	if (!size)
		exchange_suspend(x);
	return (ssize_t)size;
}

static void clear(struct exchange *x)
{
	struct event_stream *e = x->state;

	vec_drop(&x->server->streams, e);
	websocket_free(e->socket);
	buf_free(&e->out);
	free(e);
}

static void open_stream(struct exchange *x, uint64_t after)
{
	struct event_stream *e = mem_dup(&(struct event_stream){ x, .after = after }, sizeof(*e));

	x->state = e;
	x->clear = clear;
	x->refused = refused;
	vec_push(&x->server->streams, e);
	if (websocket_is_wanted(x)) {
		e->socket = websocket_accept(x, look);
		return;
	}
	respond_stream(
		x, MHD_HTTP_OK, x->route->result,
		MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BLOCK_BYTES, give, x, NULL));
	respond_header(x, "X-Accel-Buffering", "no");
}

static void open_at_end(struct exchange *x, json_t *reply)
{
	open_stream(x, jsonr_u64(json_object_get(reply, "result"), "last"));
}

void serve_events(struct exchange *x)
{
	const char *last = exchange_header(x, "Last-Event-ID");
	uint64_t after = jsonr_u64(x->values, "after");

	if (websocket_is_wanted(x) && !websocket_check(x))
		return;
	if (last && !header_number(last, &after))
		respond_problem(x, MHD_HTTP_BAD_REQUEST,
				"Last-Event-ID must be the id of an event");
	else if (last || json_object_get(x->values, "after"))
		open_stream(x, after);
	else
		exchange_read(x, METHOD_EVENTS, json_pack("{s:I}", "after", (json_int_t)INT64_MAX),
			      open_at_end);
}
