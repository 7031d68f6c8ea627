/* SPDX-License-Identifier: Apache-2.0
 * Serves the stream socket. One request is taken for each turn of the loop, and none while a
 * reply waits or the account's rate is used up. So a client slows down only its own account. */
#include "stream.h"

#include "base/buf.h"
#include "base/log.h"
#include "base/loop.h"
#include "base/mem.h"
#include "base/vec.h"

#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define CONNECTIONS_MAX 256
#define LISTEN_US       (5 * US_PER_S)
#define ACCEPT_US       US_PER_MS /* between two connections */
#define STUCK_US        (5 * US_PER_S)
#define REQUEST_US      (US_PER_S / PROTO_RATE_PER_S)
#define COST_FACTOR     5 /* an account gets at most a fifth of the loop's time */
#define BURST_US        (100 * REQUEST_US)

struct connection {
	struct stream *stream;
	int fd, attached; /* @attached: -1, or goes out with the next bytes */
	struct loop_fd *watch;
	struct peer peer;
	struct buf in, out;
	size_t sent;
	/* When its account has paid for all its requests; the same in all its connections. */
	struct mono free_at;
	struct env_timer *turn, *stuck;
	bool is_over;
};

struct stream {
	struct loop *loop;
	struct env env;
	const struct ipc_ops *ops;
	void *ctx;
	struct sockaddr_un address;
	socklen_t address_len;
	int fd;
	bool has_warned;
	struct loop_fd *watch;
	struct env_timer *pause;
	VEC(struct connection *) connections;
};

static void take_turn(void *ctx);

static void drop(void *ctx)
{
	struct connection *c = ctx;
	struct stream *s = c->stream;

	s->ops->gone(s->ctx, (struct ipc_client *)c);
	vec_drop(&s->connections, c);
	env_cancel(&s->env, &c->turn);
	env_cancel(&s->env, &c->stuck);
	loop_fd_remove(c->watch);
	close(c->fd);
	if (c->attached >= 0)
		close(c->attached);
	buf_free(&c->in);
	buf_free(&c->out);
	free(c);
}

static bool has_request(const struct connection *c)
{
	return memchr(buf_cstr(&c->in), '\n', c->in.len);
}

/* Sets what it waits for. Callers may still use @c afterwards. */
static void plan(struct connection *c)
{
	const struct env *env = &c->stream->env;

	loop_fd_events(c->watch, c->out.len ? POLLOUT : has_request(c) ? 0 : POLLIN);
	if (c->is_over)
		env_defer(env, &c->stuck, drop, c);
	else if (!c->out.len)
		env_cancel(env, &c->stuck);
	else if (!c->stuck)
		env_timer(env, &c->stuck, STUCK_US, drop, c);
	if (!c->is_over && !c->out.len && has_request(c) && !c->turn)
		env_defer(env, &c->turn, take_turn, c);
}

static void charge(struct stream *s, const struct connection *payer, struct mono began)
{
	int64_t cost_us =
		MAX(REQUEST_US, MIN(COST_FACTOR * mono_diff_us(env_now(&s->env), began), US_PER_S));
	struct mono free_at =
		mono_add(mono_diff_us(payer->free_at, began) > 0 ? payer->free_at : began, cost_us);

	for (size_t i = 0; i < s->connections.n; i++)
		if (s->connections.v[i]->peer.uid == payer->peer.uid)
			s->connections.v[i]->free_at = free_at;
}

static void take_turn(void *ctx)
{
	struct connection *c = ctx;
	struct stream *s = c->stream;
	struct mono now = env_now(&s->env);
	int64_t early_us = mono_diff_us(c->free_at, now) - BURST_US;
	size_t len = (size_t)((char *)memchr(c->in.data, '\n', c->in.len) - c->in.data);

	if (early_us > 0) {
		env_timer(&s->env, &c->turn, early_us, take_turn, c);
		return;
	}
	s->ops->request(s->ctx, (struct ipc_client *)c, &c->peer, c->in.data, len);
	charge(s, c, now);
	env_cancel(&s->env, &c->turn);
	c->in.len -= len + 1;
	memmove(c->in.data, c->in.data + len + 1, c->in.len + 1);
	plan(c);
}

static void receive(struct connection *c)
{
	char chunk[32768];
	ssize_t n = read(c->fd, chunk, sizeof(chunk));

	if (n > 0)
		buf_add(&c->in, chunk, (size_t)n);
	c->is_over |= !n || (n < 0 && errno != EAGAIN) ||
		      (c->in.len > PROTO_REQUEST_MAX && !has_request(c));
}

static void send_some(struct connection *c)
{
	union {
		struct cmsghdr head;
		char space[CMSG_SPACE(sizeof(int))];
	} control = { .head = { CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS } };
	struct iovec rest = { c->out.data + c->sent, c->out.len - c->sent };
	struct msghdr message = { .msg_iov = &rest, .msg_iovlen = 1, .msg_control = &control };
	ssize_t n;

	memcpy(CMSG_DATA(&control.head), &c->attached, sizeof(int));
	message.msg_controllen = c->attached >= 0 ? sizeof(control) : 0;
	n = sendmsg(c->fd, &message, MSG_NOSIGNAL);
	c->is_over |= n < 0 && errno != EAGAIN;
	if (n <= 0)
		return;
	if (c->attached >= 0)
		close(c->attached);
	c->attached = -1;
	c->sent += (size_t)n;
	if (c->sent < c->out.len)
		return;
	buf_free(&c->out);
	c->sent = 0;
}

static void on_ready(void *ctx, int fd, uint32_t revents)
{
	struct connection *c = ctx;

	(void)fd;
	if (c->is_over || revents & (POLLHUP | POLLERR)) {
		drop(c);
		return;
	}
	if (c->out.len)
		send_some(c);
	else if (!has_request(c))
		receive(c);
	plan(c);
}

static struct connection *find(const struct stream *s, const struct ipc_client *client)
{
	for (size_t i = 0; s && i < s->connections.n; i++)
		if ((struct ipc_client *)s->connections.v[i] == client)
			return s->connections.v[i];
	return NULL;
}

bool stream_reply(struct stream *s, struct ipc_client *client, const char *text, size_t len)
{
	struct connection *c = find(s, client);

	if (!c)
		return false;
	c->is_over |= c->out.len > PROTO_REPLY_MAX;
	if (!c->is_over) {
		buf_add(&c->out, text, len);
		buf_char(&c->out, '\n');
		send_some(c);
	}
	plan(c);
	return true;
}

bool stream_attach(struct stream *s, struct ipc_client *client, int fd)
{
	struct connection *c = find(s, client);

	if (!c || c->out.len || c->attached >= 0)
		return false;
	c->attached = fcntl(fd, F_DUPFD_CLOEXEC, 0);
	return c->attached >= 0;
}

/* The runner bounds the number of delegates. */
static bool has_room(const struct stream *s, struct connection *c)
{
	size_t of_account = 0, of_people = 0;

	for (size_t i = 0; i < s->connections.n; i++) {
		const struct connection *other = s->connections.v[i];

		of_people += !other->peer.is_web;
		if (other->peer.uid != c->peer.uid)
			continue;
		of_account += !other->peer.is_delegate;
		c->free_at = other->free_at;
	}
	if (c->peer.is_delegate || c->peer.is_web)
		return c->peer.is_delegate || of_account < PROTO_WEB_CONNECTIONS;
	return of_account < PROTO_PER_ACCOUNT && of_people < CONNECTIONS_MAX;
}

static void resume_accepting(void *ctx)
{
	loop_fd_events(((struct stream *)ctx)->watch, POLLIN);
}

static void on_connect(void *ctx, int fd, uint32_t revents)
{
	struct stream *s = ctx;
	struct connection c = { .stream = s,
				.fd = accept4(fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC),
				.attached = -1 };
	struct connection *kept;
	struct ucred who;

	(void)revents;
	loop_fd_events(s->watch, 0);
	env_timer(&s->env, &s->pause, ACCEPT_US, resume_accepting, s);
	if (getsockopt(c.fd, SOL_SOCKET, SO_PEERCRED, &who, &(socklen_t){ sizeof(who) }) < 0)
		return;
	c.peer = ipc_peer(who.uid, who.gid, who.pid);
	s->ops->identify(s->ctx, &c.peer);
	if (!has_room(s, &c)) {
		close(c.fd);
		return;
	}
	kept = mem_dup(&c, sizeof(c));
	kept->watch = loop_fd_add(s->loop, c.fd, POLLIN, on_ready, kept);
	vec_push(&s->connections, kept);
}

static void try_listen(void *ctx)
{
	struct stream *s = ctx;

	if (bind(s->fd, (struct sockaddr *)&s->address, s->address_len) == 0 &&
	    listen(s->fd, SOMAXCONN) == 0) {
		s->watch = loop_fd_add(s->loop, s->fd, POLLIN, on_connect, s);
		return;
	}
	if (!s->has_warned)
		log_warning("users and tokens cannot connect to \"%s\": %s",
			    s->address.sun_path + 1, strerror(errno));
	s->has_warned = true;
	env_timer(&s->env, &s->pause, LISTEN_US, try_listen, s);
}

struct stream *stream_new(struct loop *loop, const char *service, const struct ipc_ops *ops,
			  void *ctx)
{
	struct stream *s = mem_new(struct stream);

	*s = (struct stream){ .loop = loop, .env = loop_env(loop), .ops = ops, .ctx = ctx };
	s->address_len = proto_stream_address(service, &s->address);
	s->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	try_listen(s);
	return s;
}

void stream_free(struct stream *s)
{
	if (!s)
		return;
	while (s->connections.n)
		drop(s->connections.v[0]);
	vec_free(&s->connections);
	env_cancel(&s->env, &s->pause);
	loop_fd_remove(s->watch);
	close(s->fd);
	free(s);
}
