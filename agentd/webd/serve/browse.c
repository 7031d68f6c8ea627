/* SPDX-License-Identifier: Apache-2.0
 * A directory or a file of a backup, from the socket to domus-browse: a line of JSON, and then a
 * file's bytes. These are read only as fast as the client takes them. */
#include "serve.h"

#include <sys/param.h>
#include <unistd.h>

#define BLOCK_BYTES 65536

struct download {
	struct watch source;
	struct buf pending;
	bool is_answered;
};

static void clear(struct exchange *x)
{
	struct download *d = x->state;

	watch_close(x->server->poller, &d->source);
	buf_free(&d->pending);
	free(d);
}

static ssize_t give(void *ctx, uint64_t position, char *ret, size_t size)
{
	struct exchange *x = ctx;
	struct download *d = x->state;
	ssize_t n;

	(void)position;
	if (!d)
		return MHD_CONTENT_READER_END_WITH_ERROR;
	if (d->pending.len) {
		size = MIN(size, d->pending.len);
		memcpy(ret, d->pending.data, size);
		pending_drop(&d->pending, size);
		return (ssize_t)size;
	}
	n = read(d->source.fd, ret, size);
	if (n >= 0 || errno != EAGAIN)
		return n > 0 ? n : MHD_CONTENT_READER_END_WITH_ERROR;
	exchange_suspend(x);
	return 0;
}

static void respond_with_file(struct exchange *x, uint64_t size)
{
	_cleanup_(buf_free) struct buf name = { 0 };

	serve_escape(&name, basename(jsonr_str(x->values, "path")));
	respond_stream(x, MHD_HTTP_OK, x->route->result,
		       MHD_create_response_from_callback(size, BLOCK_BYTES, give, x, NULL));
	respond_header(x, "Content-Disposition", "attachment; filename*=UTF-8''%s",
		       buf_cstr(&name));
	respond_header(x, "X-Accel-Buffering", "no");
}

static void answer(struct exchange *x, struct download *d)
{
	size_t len = strcspn(buf_cstr(&d->pending), "\n");
	json_auto_t *head = json_loadb(buf_cstr(&d->pending), len, 0, NULL);

	d->is_answered = true;
	pending_drop(&d->pending, MIN(len + 1, d->pending.len));
	if (!head)
		respond_problem(x, MHD_HTTP_BAD_GATEWAY,
				"reading the backup took too long, or was interrupted; try again");
	else if (json_object_get(head, "error"))
		respond_refusal(x, head);
	else if (route_is_list(x->route))
		serve_result(x, head);
	else
		respond_with_file(x, jsonr_u64(head, "size"));
}

static void pump(void *ctx)
{
	struct exchange *x = ctx;
	struct download *d = x->state;
	char chunk[BLOCK_BYTES];
	ssize_t n;

	if (d->is_answered) {
		exchange_wake(x);
		return;
	}
	while ((n = read(d->source.fd, chunk, sizeof(chunk))) > 0) {
		buf_add(&d->pending, chunk, (size_t)n);
		if (memchr(chunk, '\n', (size_t)n) || d->pending.len > PROTO_REPLY_MAX)
			break;
	}
	if (n >= 0 || errno != EAGAIN)
		answer(x, d);
}

static void accepted(struct exchange *x, json_t *reply)
{
	int fd = agent_call_take_fd(x->call);
	struct download *d;

	(void)reply;
	if (fd < 0) {
		respond_problem(x, MHD_HTTP_TOO_MANY_REQUESTS,
				"this node has too many open files; try again");
		return;
	}
	x->state = d = mem_new(struct download);
	x->clear = clear;
	watch_start(x->server->poller, &d->source, fd, pump, x);
}

void serve_browse(struct exchange *x)
{
	exchange_ask(x, x->route->method, translate_params(x->route, x->values), accepted);
}
