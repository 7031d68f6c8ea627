/* SPDX-License-Identifier: Apache-2.0
 * Streams of migrations: the target listens at all addresses of its node. */
#include "relay.h"
#include "stream.h"
#include "stream_priv.h"

#include "base/mem.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CALLERS_MAX 8 /* that have connected and said nothing yet */
#define BACKLOG     64
#define MAGIC       "QEVM" /* with which each stream of QEMU begins */
#define TLS_MAGIC   "\x16\x03"
#define MAGIC_LEN   4

struct ear {
	int fd;
	struct loop_fd *watch;
};

/* Invariant: the first @n_ears and the first @n_callers are open; the oldest caller stands first. */
struct stream_in {
	struct loop *loop;
	stream_in_fn *fn;
	void *ctx;
	char host[HOST_TEXT_MAX];
	uint16_t port;
	const char *magic;
	struct ear ears[HOSTS_MAX], callers[CALLERS_MAX];
	size_t n_ears, n_callers;
};

static void ear_close(struct ear *e)
{
	loop_fd_remove(e->watch);
	if (e->fd >= 0)
		close(e->fd);
}

static void close_all(struct stream_in *s)
{
	while (s->n_ears)
		ear_close(&s->ears[--s->n_ears]);
	while (s->n_callers)
		ear_close(&s->callers[--s->n_callers]);
}

static void drop_caller(struct stream_in *s, size_t i)
{
	ear_close(&s->callers[i]);
	s->n_callers--;
	memmove(&s->callers[i], &s->callers[i + 1], (s->n_callers - i) * sizeof(s->callers[0]));
}

static void hand_over(struct stream_in *s, size_t i)
{
	int fd = s->callers[i].fd, one = 1;

	s->callers[i].fd = -1;
	close_all(s);
	setsockopt(fd, SOL_SOCKET, SO_RCVLOWAT, &one, sizeof(one));
	stream_make_ready(fd);
	s->fn(s->ctx, fd);
}

/* Ready means four bytes, or an end. */
static void caller_ready(void *ctx, int fd, uint32_t revents)
{
	struct stream_in *s = ctx;
	char begin[MAGIC_LEN];
	ssize_t n = recv(fd, begin, sizeof(begin), MSG_PEEK | MSG_DONTWAIT);
	size_t i = 0;

	(void)revents;
	while (s->callers[i].fd != fd)
		i++;
	if (n == MAGIC_LEN && memcmp(begin, s->magic, strlen(s->magic)) == 0)
		hand_over(s, i);
	else if (n >= 0 || (errno != EAGAIN && errno != EINTR))
		drop_caller(s, i);
}

static void ear_ready(void *ctx, int fd, uint32_t revents)
{
	struct stream_in *s = ctx;
	int caller = accept4(fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK), least = MAGIC_LEN;

	(void)revents;
	if (caller < 0)
		return;
	if (s->n_callers == CALLERS_MAX)
		drop_caller(s, 0);
	setsockopt(caller, SOL_SOCKET, SO_RCVLOWAT, &least, sizeof(least));
	s->callers[s->n_callers++] =
		(struct ear){ caller, loop_fd_add(s->loop, caller, POLLIN, caller_ready, s) };
}

/* Returns the descriptor, or -errno. */
static int listen_at(const char *host, uint16_t port)
{
	struct sockaddr_storage to;
	socklen_t len = stream_address(host, port, &to);
	int fd = len ? socket(to.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0) : -1,
	    one = 1, r = 0;

	if (fd < 0)
		return len ? -errno : -EADDRNOTAVAIL;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	if (to.ss_family == AF_INET6)
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &one, sizeof(one));
	if (bind(fd, (struct sockaddr *)&to, len) < 0 || listen(fd, BACKLOG) < 0)
		r = -errno;
	if (r < 0)
		close(fd);
	return r < 0 ? r : fd;
}

/* An address that the node has lost, with its network's card, leaves the others. */
static int listen_at_all(struct stream_in *s, const struct hosts *hosts, uint16_t port)
{
	for (size_t i = 0; i < hosts->n; i++) {
		int fd = listen_at(hosts->v[i], port);

		if (fd == -EADDRNOTAVAIL)
			continue;
		if (fd < 0) {
			close_all(s);
			return fd;
		}
		if (!s->n_ears)
			STRCPY(s->host, hosts->v[i]);
		s->ears[s->n_ears++] =
			(struct ear){ fd, loop_fd_add(s->loop, fd, POLLIN, ear_ready, s) };
	}
	s->port = port;
	return s->n_ears ? 0 : -EADDRNOTAVAIL;
}

int stream_in_open(struct loop *loop, const struct hosts *hosts, unsigned int from,
		   stream_in_fn *fn, void *ctx, struct stream_in **ret, struct err *ret_err)
{
	struct stream_in *s = mem_new(struct stream_in);
	int r = -EADDRINUSE;

	s->loop = loop;
	s->magic = MAGIC;
	s->fn = fn;
	s->ctx = ctx;
	for (unsigned int i = 0; r == -EADDRINUSE && i < STREAM_PORTS; i++)
		r = listen_at_all(s, hosts,
				  (uint16_t)(STREAM_PORT_FIRST + (from + i) % STREAM_PORTS));
	if (r < 0) {
		stream_in_close(s);
		return err_set(ret_err, r, "cannot listen at %s, ports %d to %d: %s",
			       hosts->n ? hosts->v[0] : "no address", STREAM_PORT_FIRST,
			       STREAM_PORT_FIRST + STREAM_PORTS - 1, strerror(-r));
	}
	*ret = s;
	return 0;
}

void stream_in_expect_tls(struct stream_in *s)
{
	s->magic = TLS_MAGIC;
}

void stream_in_expect_relay(struct stream_in *s)
{
	s->magic = RELAY_MAGIC;
}

const char *stream_in_host(const struct stream_in *s)
{
	return s->host;
}

uint16_t stream_in_port(const struct stream_in *s)
{
	return s->port;
}

int stream_in_listener(const struct stream_in *s)
{
	return s->ears[0].fd;
}

void stream_in_close(struct stream_in *s)
{
	if (!s)
		return;
	close_all(s);
	free(s);
}
