/* SPDX-License-Identifier: Apache-2.0
 * A worker's input and output. A follower that is stopped or has gone does not hold the task up. */
#include "worker.h"

#include "base/mem.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#define PENDING_MAX  ((size_t)16 << 20) /* then the follower is dropped */
#define PROGRESS_MAX 4096               /* with more pending, lines of progress are left out */

static void drop_follower(struct worker *w)
{
	if (w->follower >= 0)
		close(w->follower);
	w->follower = -1;
	buf_free(&w->pending);
}

static void send_pending(struct worker *w, int flags)
{
	while (w->pending.len) {
		ssize_t n =
			send(w->follower, w->pending.data, w->pending.len, flags | MSG_NOSIGNAL);

		if (n < 0 && errno == EAGAIN && w->pending.len < PENDING_MAX)
			return;
		if (n < 0 && errno != EINTR)
			drop_follower(w);
		if (n < 0)
			continue;
		w->pending.len -= (size_t)n;
		memmove(w->pending.data, w->pending.data + n, w->pending.len + 1);
	}
}

void worker_send(struct worker *w, enum frame_type type, const void *data, size_t len)
{
	if (w->follower < 0)
		return;
	frame_out(type, data, len, &w->pending);
	send_pending(w, MSG_DONTWAIT);
}

static ssize_t write_as(struct worker *w, enum frame_type type, const char *text, size_t len)
{
	if (len && *text == '\r' && w->pending.len > PROGRESS_MAX) {
		send_pending(w, MSG_DONTWAIT);
		return (ssize_t)len;
	}
	worker_log(w, text, len);
	for (size_t at = 0; at < len; at += FRAME_MAX)
		worker_send(w, type, text + at, MIN(len - at, FRAME_MAX));
	return (ssize_t)len;
}

static ssize_t write_out(void *ctx, const char *text, size_t len)
{
	return write_as(ctx, FRAME_OUT, text, len);
}

static ssize_t write_err(void *ctx, const char *text, size_t len)
{
	return write_as(ctx, FRAME_ERR, text, len);
}

/* Without a follower the input has ended, which declines a question. */
static size_t ask(struct worker *w, enum frame_type type, const char *prompt, char *ret,
		  size_t size)
{
	_cleanup_(frame_clear) struct frame answer = { 0 };

	worker_send(w, type, prompt, strlen(prompt));
	send_pending(w, 0);
	if (w->follower < 0 || !frame_receive(w->follower, &answer))
		return 0;
	size = MIN(size, answer.data.len);
	memcpy(ret, buf_cstr(&answer.data), size);
	return size;
}

static ssize_t read_terminal(void *ctx, char *ret, size_t size)
{
	worker_log(ctx, "\n", 1); /* the answer is not logged */
	return (ssize_t)ask(ctx, FRAME_ASK, "", ret, size);
}

static void ask_secret(const struct cli_io *io, const char *prompt, char *ret, size_t size)
{
	ret[ask(io->worker, FRAME_ASK_SECRET, prompt, ret, size - 1)] = '\0';
}

void worker_streams_open(struct worker *w, struct cli_io *io)
{
	io->in = io->in_tty ? fopencookie(w, "r", (cookie_io_functions_t){ .read = read_terminal })
			    : fdopen(dup(STDIN_FILENO), "re");
	io->out = fopencookie(w, "w", (cookie_io_functions_t){ .write = write_out });
	io->err = fopencookie(w, "w", (cookie_io_functions_t){ .write = write_err });
	if (!io->in || !io->out || !io->err)
		abort();
	setvbuf(io->out, NULL, _IOLBF, 0);
	setvbuf(io->err, NULL, _IONBF, 0);
	io->ask_secret = ask_secret;
}

void worker_streams_close(struct worker *w, struct cli_io *io, int exit_code)
{
	uint8_t code = (uint8_t)exit_code;

	fclose(io->in);
	fclose(io->out);
	fclose(io->err);
	worker_send(w, FRAME_EXIT, &code, sizeof(code));
	if (w->pending.len && fork() == 0) {
		send_pending(w, 0);
		_exit(0);
	}
	drop_follower(w);
}
