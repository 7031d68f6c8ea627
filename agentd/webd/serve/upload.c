/* SPDX-License-Identifier: Apache-2.0
 * Passes a request's body to domus-spool while it arrives. The agent accepts the piece first, so a
 * client that sends "Expect: 100-continue" is refused before it has sent any data. */
#include "serve.h"

#include <unistd.h>

#define PROGRESS_BYTES 65536 /* within each deadline of PHASE_PIECE */
#define OUTCOME_MAX    4096

struct piece {
	uint64_t length, taken; /* bytes of the body */
	struct watch spool;
	struct buf pending, outcome;
	bool is_whole; /* the library has reached the end of the request */
};

static void clear(struct exchange *x)
{
	struct piece *p = x->state;

	watch_close(x->server->poller, &p->spool);
	buf_free(&p->pending);
	buf_free(&p->outcome);
	free(p);
}

static void conclude(struct exchange *x, struct piece *p)
{
	json_auto_t *outcome =
		json_loads(buf_cstr(&p->outcome), 0, NULL)
			?: translate_refusal(
				   REPLY_NO_AGENT,
				   "the upload was interrupted on this node; it can be resumed");

	watch_close(x->server->poller, &p->spool);
	if (!p->is_whole)
		connection_refuse(x->connection,
				  *jsonr_str(outcome, "error") ? respond_status_of(outcome)
							       : MHD_HTTP_REQUEST_TIMEOUT,
				  *jsonr_str(outcome, "error")
					  ? jsonr_str(outcome, "error")
					  : "the upload has stalled; it can be resumed");
	else if (*jsonr_str(outcome, "error"))
		respond_refusal(x, outcome);
	else
		respond_json(x, MHD_HTTP_OK, outcome);
}

/* False: domus-spool has said all. */
static bool hear(struct piece *p)
{
	char chunk[OUTCOME_MAX];
	ssize_t n;

	while ((n = read(p->spool.fd, chunk, sizeof(chunk))) > 0)
		buf_add(&p->outcome, chunk, (size_t)n);
	return n < 0 && errno == EAGAIN;
}

static void pump(void *ctx)
{
	struct exchange *x = ctx;
	struct piece *p = x->state;
	bool was_held = p->pending.len;

	watch_flush(&p->spool, &p->pending);
	if (p->is_whole && !p->pending.len) {
		shutdown(p->spool.fd, SHUT_WR);
	} else if (was_held && !p->pending.len) {
		connection_enter(x->connection, PHASE_PIECE);
		exchange_wake(x);
	}
	if (!hear(p) && (p->is_whole || p->pending.len || p->taken < p->length))
		conclude(x, p);
}

static bool take(struct exchange *x, const char *data, size_t len)
{
	struct piece *p = x->state;

	p->is_whole = !len && p->taken == p->length;
	p->taken += len;
	if (len)
		buf_add(&p->pending, data, len);
	watch_flush(&p->spool, &p->pending);
	if (p->taken % PROGRESS_BYTES < len)
		connection_enter(x->connection, PHASE_PIECE);
	if (!p->is_whole && !p->pending.len)
		return true;
	connection_enter(x->connection, PHASE_OURS);
	watch_again(x->server->poller, &p->spool);
	return false;
}

static void accepted(struct exchange *x, json_t *reply)
{
	int fd = agent_call_take_fd(x->call);

	(void)reply;
	if (fd < 0) {
		respond_problem(x, MHD_HTTP_TOO_MANY_REQUESTS,
				"this node has too many open files; try again");
		return;
	}
	watch_start(x->server->poller, &((struct piece *)x->state)->spool, fd, pump, x);
	x->take = take;
	connection_enter(x->connection, PHASE_PIECE);
	exchange_wake(x);
}

void serve_upload(struct exchange *x)
{
	const char *range = exchange_header(x, "Content-Range");
	uint64_t length, at = 0, size = 0;

	if (!header_number(exchange_header(x, "Content-Length"), &length) || !length) {
		respond_problem(x, MHD_HTTP_LENGTH_REQUIRED,
				"an upload needs a Content-Length above 0");
	} else if (range && !header_range(range, length, &at, &size)) {
		respond_problem(
			x, MHD_HTTP_BAD_REQUEST,
			"Content-Range must be \"bytes FIRST-LAST/SIZE\", and fit Content-Length");
	} else if (!strncasecmp(exchange_header(x, "Content-Type") ?: "", "multipart/",
				strlen("multipart/"))) {
		respond_problem(x, MHD_HTTP_UNSUPPORTED_MEDIA_TYPE,
				"send the file itself as the body, not a form");
	} else {
		x->state = mem_dup(&(struct piece){ .length = length }, sizeof(struct piece));
		x->clear = clear;
		exchange_ask(x, METHOD_UPLOAD_WRITE,
			     json_pack("{s:s, s:O*, s:I, s:I}", "name",
				       jsonr_str(x->values, "name"), "id",
				       json_object_get(x->values, "id"), "at", (json_int_t)at,
				       "size", (json_int_t)(size ?: length)),
			     accepted);
	}
}
