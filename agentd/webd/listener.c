/* SPDX-License-Identifier: Apache-2.0
 * Accepts connections, and ends those that are too slow. */
#include "listener.h"

#include "exchange.h"
#include "respond.h"

#include "base/log.h"
#include "base/map.h"
#include "base/mem.h"

#include <arpa/inet.h>
#include <unistd.h>

#define OF_AN_ADDRESS 256
#define TOLD_WHY      8 /* further ones get an answer, at the cost of a handshake */
#define ACCEPTS       8 /* in one turn */

static const struct {
	int seconds;
	const char *refusal;
} deadlines[PHASE_MAX] = {
	[PHASE_HEAD] = { 10, "the request's head did not arrive within 10 s" },
	[PHASE_BODY] = { 10, "the request's body did not arrive within 10 s" },
	[PHASE_PIECE] = { 30, "less than 64 KiB arrived within 30 s; the upload can be resumed" },
	[PHASE_READER] = { 120, NULL },
	[PHASE_IDLE] = { 75, NULL },
	[PHASE_CLOSING] = { 5, NULL },
};

union address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

struct listener {
	struct server *server;
	struct watch watch;
	uint16_t port;
	VEC(struct connection *) connections;
	struct map *by_fd;
	struct env_timer *sweep;
};

struct connection *listener_find(const struct listener *l, int http_fd)
{
	return map_get_u64(l->by_fd, (uint64_t)http_fd);
}

void connection_enter(struct connection *c, enum phase phase)
{
	c->phase = phase;
	c->since = env_now(&c->listener->server->env);
}

static void heard(void *ctx)
{
	if (((struct connection *)ctx)->phase == PHASE_IDLE)
		connection_enter(ctx, PHASE_HEAD);
}

static void detach(void *ctx)
{
	struct connection *c = ctx;

	if (listener_find(c->listener, c->http_fd) == c)
		map_remove_u64(c->listener->by_fd, (uint64_t)c->http_fd);
	if (c->exchange)
		exchange_abandon(c->exchange);
	connection_enter(c, PHASE_CLOSING);
}

static void end(void *ctx)
{
	struct connection *c = ctx;

	detach(c);
	tunnel_close(&c->tunnel);
	vec_drop(&c->listener->connections, c);
	free(c);
}

void connection_refuse(struct connection *c, unsigned status, const char *detail)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	respond_without_library(c->listener->server, status, detail, &text);
	tunnel_finish(&c->tunnel, text.data);
}

/* This also tries again after accept has run out of descriptors. */
static void sweep(void *ctx)
{
	struct listener *l = ctx;
	const struct mono now = env_now(&l->server->env);

	for (size_t i = l->connections.n; i-- > 0;) {
		struct connection *c = l->connections.v[i];
		int seconds = deadlines[c->phase].seconds;

		if (!seconds || mono_diff_us(now, c->since) < seconds * US_PER_S)
			continue;
		if (deadlines[c->phase].refusal && SSL_is_init_finished(c->tunnel.ssl))
			connection_refuse(c, MHD_HTTP_REQUEST_TIMEOUT, deadlines[c->phase].refusal);
		else
			end(c);
	}
	watch_again(l->server->poller, &l->watch);
	env_timer(&l->server->env, &l->sweep, US_PER_S, sweep, l);
}

static void address_text(const union address *a, char ret[static INET6_ADDRSTRLEN])
{
	if (a->any.sa_family == AF_INET)
		inet_ntop(AF_INET, &a->v4.sin_addr, ret, INET6_ADDRSTRLEN);
	else if (IN6_IS_ADDR_V4MAPPED(&a->v6.sin6_addr))
		inet_ntop(AF_INET, &a->v6.sin6_addr.s6_addr32[3], ret, INET6_ADDRSTRLEN);
	else
		inet_ntop(AF_INET6, &a->v6.sin6_addr, ret, INET6_ADDRSTRLEN);
}

static size_t count_of(const struct listener *l, const char *address)
{
	size_t n = 0;

	for (size_t i = 0; i < l->connections.n; i++)
		n += !strcmp(l->connections.v[i]->address, address);
	return server_is_proxy(l->server, address) ? 0 : n;
}

/* The oldest connection without a request gives way. */
static bool make_room(struct listener *l)
{
	for (size_t i = 0; i < l->connections.n && l->connections.n >= CONNECTIONS_MAX; i++)
		if (!l->connections.v[i]->exchange)
			end(l->connections.v[i]);
	return l->connections.n < CONNECTIONS_MAX;
}

static void admit(struct listener *l, int fd, const union address *from)
{
	_cleanup_(mem_freep) struct connection *c = mem_new(struct connection);
	size_t others;

	*c = (struct connection){ l,
				  .tunnel = { l->server->poller, heard, detach, end, .ctx = c } };
	address_text(from, c->address);
	others = count_of(l, c->address);
	if (others >= OF_AN_ADDRESS + TOLD_WHY || !make_room(l)) {
		close(fd);
		return;
	}
	c->http_fd = tunnel_open(&c->tunnel, fd, tls_accept(&l->server->tls));
	if (c->http_fd < 0)
		return;
	connection_enter(c, PHASE_HEAD);
	map_put_u64(l->by_fd, (uint64_t)c->http_fd, c);
	http_add(l->server, c->http_fd);
	if (others >= OF_AN_ADDRESS)
		connection_refuse(c, MHD_HTTP_TOO_MANY_REQUESTS,
				  "your address has 256 connections to this node");
	vec_push(&l->connections, TAKE_PTR(c));
}

static void accept_some(void *ctx)
{
	struct listener *l = ctx;

	for (int i = 0; i < ACCEPTS; i++) {
		union address from = { 0 };
		int fd =
			accept4(l->watch.fd, &from.any, &(socklen_t){ sizeof(from) }, SOCK_CLOEXEC);

		if (fd < 0)
			return;
		admit(l, fd, &from);
	}
	watch_again(l->server->poller, &l->watch);
}

/* A host may have no IPv6. The socket, or a negative errno. */
static int listen_on(uint16_t port)
{
	union address all = { .v6 = { .sin6_family = AF_INET6, .sin6_port = htons(port) } };
	int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0), failure;

	if (fd < 0) {
		all.v4 = (struct sockaddr_in){ .sin_family = AF_INET, .sin_port = htons(port) };
		fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	}
	setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &(int){ 0 }, sizeof(int));
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	if (bind(fd, &all.any, sizeof(all)) == 0 && listen(fd, SOMAXCONN) == 0)
		return fd;
	failure = errno;
	close(fd);
	return -failure;
}

int listener_set_port(struct listener *l, uint16_t port, struct err *ret_err)
{
	int fd = port && port != l->port ? listen_on(port) : 0;

	if (fd < 0)
		return err_set(ret_err, fd, "cannot listen on port %u: %s", port, strerror(-fd));
	if (port == l->port)
		return 0;
	l->port = port;
	watch_close(l->server->poller, &l->watch);
	env_cancel(&l->server->env, &l->sweep);
	if (!port) {
		while (l->connections.n)
			end(l->connections.v[0]);
		log_info("not listening any more");
		return 0;
	}
	watch_start(l->server->poller, &l->watch, fd, accept_some, l);
	sweep(l);
	log_info("listening on port %u", port);
	return 0;
}

struct listener *listener_new(struct server *s)
{
	return mem_dup(&(struct listener){ .server = s, .by_fd = map_new(NULL) },
		       sizeof(struct listener));
}

void listener_free(struct listener *l)
{
	vec_free(&l->connections);
	map_free(l->by_fd);
	free(l);
}
