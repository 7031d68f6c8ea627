/* SPDX-License-Identifier: Apache-2.0
 * Moves bytes in both directions, until neither can go on. */
#include "tunnel.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define CHUNK_BYTES 65536
#define TURNS       16    /* then the others have theirs */
#define STALL_MS    30000 /* in which a peer has to take something of what is sent */
#define IDLE_S      30    /* before the kernel asks whether the peer is still there */

enum progress { STOOD, MOVED, FAILED };

static void answer_plain_http(struct tunnel *t)
{
	static const char text[] =
		"HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: "
		"close\r\n\r\nThis port takes https://, not http://.\n";

	send(t->outer.fd, text, strlen(text), MSG_NOSIGNAL);
	shutdown(t->outer.fd, SHUT_WR);
	t->lingers = true;
}

static enum progress judge(struct tunnel *t, int result)
{
	int error = SSL_get_error(t->ssl, result);

	if (error == SSL_ERROR_SSL && ERR_GET_REASON(ERR_peek_error()) == SSL_R_HTTP_REQUEST)
		answer_plain_http(t);
	ERR_clear_error();
	return t->lingers                                                      ? MOVED
	       : error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? STOOD
									       : FAILED;
}

/* What the plain side takes no more is dropped: its answer may still be waiting. */
static enum progress move_inward(struct tunnel *t, char *chunk)
{
	int n;

	if (!t->inner.fn || !watch_flush(&t->inner, &t->inward))
		buf_free(&t->inward);
	if (t->inward.len)
		return STOOD;
	n = SSL_read(t->ssl, chunk, CHUNK_BYTES);
	if (n <= 0)
		return judge(t, n);
	buf_add(&t->inward, chunk, (size_t)n);
	if (t->heard)
		t->heard(t->ctx);
	return MOVED;
}

static void close_inner(struct tunnel *t)
{
	watch_close(t->poller, &t->inner);
	if (t->closing)
		t->closing(t->ctx);
}

static enum progress move_outward(struct tunnel *t, char *chunk)
{
	ssize_t n = t->outward.len ? SSL_write(t->ssl, t->outward.data, (int)t->outward.len) : 1;

	if (n <= 0)
		return judge(t, (int)n);
	buf_free(&t->outward);
	if (!t->inner.fn) {
		SSL_shutdown(t->ssl);
		ERR_clear_error();
		shutdown(t->outer.fd, SHUT_WR);
		t->lingers = true;
		return MOVED;
	}
	n = read(t->inner.fd, chunk, CHUNK_BYTES);
	if (n < 0 && errno == EAGAIN)
		return STOOD;
	if (n > 0)
		buf_add(&t->outward, chunk, (size_t)n);
	else
		close_inner(t);
	return MOVED;
}

static enum progress take_turn(struct tunnel *t)
{
	char chunk[CHUNK_BYTES];
	enum progress in;
	ssize_t n;

	if (t->lingers) {
		n = read(t->outer.fd, chunk, sizeof(chunk));
		return n > 0 ? MOVED : n < 0 && errno == EAGAIN ? STOOD : FAILED;
	}
	in = move_inward(t, chunk);
	return in == FAILED || t->lingers ? in : move_outward(t, chunk) ?: in;
}

static void pump(void *ctx)
{
	struct tunnel *t = ctx;
	enum progress p = MOVED;

	for (int i = 0; i < TURNS && p == MOVED; i++)
		p = take_turn(t);
	if (p == MOVED && t->inner.fn)
		watch_again(t->poller, &t->inner);
	if (p == MOVED)
		watch_again(t->poller, &t->outer);
	else if (p == FAILED)
		t->ended(t->ctx);
}

static void tune(int socket)
{
	static const int options[][3] = {
		{ IPPROTO_TCP, TCP_NODELAY, 1 },        { IPPROTO_TCP, TCP_USER_TIMEOUT, STALL_MS },
		{ SOL_SOCKET, SO_KEEPALIVE, 1 },        { IPPROTO_TCP, TCP_KEEPIDLE, IDLE_S },
		{ IPPROTO_TCP, TCP_KEEPINTVL, IDLE_S },
	};

	for (size_t i = 0; i < sizeof(options) / sizeof(*options); i++)
		setsockopt(socket, options[i][0], options[i][1], &options[i][2], sizeof(int));
}

int tunnel_open(struct tunnel *t, int socket, SSL *ssl)
{
	int pair[2];

	if (!ssl || !SSL_set_fd(ssl, socket) ||
	    socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, pair) < 0) {
		SSL_free(ssl);
		close(socket);
		return -1;
	}
	t->ssl = ssl;
	SSL_set_mode(ssl, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	SSL_clear_mode(ssl, SSL_MODE_ENABLE_PARTIAL_WRITE);
	SSL_set_read_ahead(ssl, 1);
	tune(socket);
	watch_start(t->poller, &t->outer, socket, pump, t);
	watch_start(t->poller, &t->inner, pair[0], pump, t);
	return pair[1];
}

void tunnel_finish(struct tunnel *t, const char *text)
{
	if (!t->inner.fn)
		return;
	buf_str(&t->outward, text);
	close_inner(t);
	watch_again(t->poller, &t->outer);
}

void tunnel_close(struct tunnel *t)
{
	watch_close(t->poller, &t->inner);
	watch_close(t->poller, &t->outer);
	SSL_free(t->ssl);
	buf_free(&t->inward);
	buf_free(&t->outward);
}
