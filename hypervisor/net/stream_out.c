/* SPDX-License-Identifier: Apache-2.0
 * Streams of migrations: the source tries the target's addresses one after the other. */
#include "stream.h"
#include "stream_priv.h"

#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Invariant: @fd is -1 and @watch NULL while no address is being tried. */
struct stream_out {
	struct loop *loop;
	struct env env;
	struct hosts hosts;
	uint16_t port;
	size_t next;
	int fd;
	struct loop_fd *watch;
	struct env_timer *timer;
	struct err why; /* what came of those tried so far */
	stream_out_fn *fn;
	void *ctx;
};

socklen_t stream_address(const char *host, uint16_t port, struct sockaddr_storage *ret)
{
	const struct addrinfo wanted = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
					 .ai_socktype = SOCK_STREAM };
	struct addrinfo *found;
	socklen_t len;
	char text[8];

	snprintf(text, sizeof(text), "%u", port);
	if (getaddrinfo(host, text, &wanted, &found) != 0)
		return 0;
	len = found->ai_addrlen;
	memcpy(ret, found->ai_addr, len);
	freeaddrinfo(found);
	return len;
}

bool stream_is_number(const char *host)
{
	struct sockaddr_storage to;

	return stream_address(host, 1, &to) > 0;
}

void stream_make_ready(int fd)
{
	int one = 1;

	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) & ~O_NONBLOCK);
}

static void stop_trying(struct stream_out *s)
{
	env_cancel(&s->env, &s->timer);
	loop_fd_remove(s->watch);
	s->watch = NULL;
	if (s->fd >= 0)
		close(s->fd);
	s->fd = -1;
}

static void try_next(void *ctx);

/* The present address is none: the next one is tried in the loop's next turn. */
static void note_failure(struct stream_out *s, const char *why)
{
	size_t len = strlen(s->why.text);

	snprintf(s->why.text + len, sizeof(s->why.text) - len, "%s%s port %u: %s", len ? "; " : "",
		 s->hosts.v[s->next - 1], s->port, why);
	s->why.code = -EHOSTUNREACH;
	stop_trying(s);
	env_defer(&s->env, &s->timer, try_next, s);
}

static void no_answer(void *ctx)
{
	note_failure(ctx, "no answer");
}

static void connected(void *ctx, int fd, uint32_t revents)
{
	struct stream_out *s = ctx;
	const struct err none = { 0 };
	int code = 0;
	socklen_t len = sizeof(code);

	(void)revents;
	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &code, &len) < 0 || code) {
		note_failure(s, strerror(code ? code : errno));
		return;
	}
	s->fd = -1;
	stop_trying(s);
	stream_make_ready(fd);
	s->fn(s->ctx, fd, &none);
}

static void try_next(void *ctx)
{
	struct stream_out *s = ctx;
	struct sockaddr_storage to;
	socklen_t len;

	if (s->next == s->hosts.n) {
		struct err why = s->why; /* a copy, since the callback may close the stream */

		if (!why.code)
			err_set(&why, -EINVAL, "no address of the target is known");
		s->fn(s->ctx, -1, &why);
		return;
	}
	len = stream_address(s->hosts.v[s->next++], s->port, &to);
	s->fd = len ? socket(to.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0) : -1;
	if (s->fd < 0) {
		note_failure(s, len ? strerror(errno) : "no address");
	} else if (connect(s->fd, (struct sockaddr *)&to, len) < 0 && errno != EINPROGRESS) {
		note_failure(s, strerror(errno));
	} else {
		s->watch = loop_fd_add(s->loop, s->fd, POLLOUT, connected, s);
		env_timer(&s->env, &s->timer, STREAM_TRY_US, no_answer, s);
	}
}

struct stream_out *stream_out_open(struct loop *loop, const struct hosts *hosts, uint16_t port,
				   stream_out_fn *fn, void *ctx)
{
	struct stream_out *s = mem_new(struct stream_out);

	s->loop = loop;
	s->env = loop_env(loop);
	s->hosts = *hosts;
	s->port = port;
	s->fd = -1;
	s->fn = fn;
	s->ctx = ctx;
	env_defer(&s->env, &s->timer, try_next, s);
	return s;
}

void stream_out_close(struct stream_out *s)
{
	if (!s)
		return;
	stop_trying(s);
	free(s);
}
