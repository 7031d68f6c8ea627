/* SPDX-License-Identifier: Apache-2.0
 * The little HTTP that one domus-webd speaks to another. */
#include "peer.h"

#include "respond.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "rest/translate.h"

#include <netdb.h>
#include <unistd.h>

#define FORWARDED  "Domus-Forwarded"
#define CONNECT_US (3 * US_PER_S) /* for each of a node's addresses */
#define ANSWER_US  (40 * US_PER_S)
#define HEAD_MAX   4096
#define HEAD_END   "\r\n\r\n"

/* It ends by itself, when either side does. */
struct peer_link {
	struct server *server;
	struct tunnel tunnel;
};

struct passage {
	struct exchange *exchange;
	char node[64];
	size_t tried; /* addresses */
	struct watch watch;
	struct env_timer *deadline;
	struct buf request, head, body;
	void (*opened)(struct exchange *x, int fd);
};

static void connect_next(void *ctx);

bool peer_has_sent(const struct exchange *x)
{
	return exchange_header(x, FORWARDED);
}

static void end_link(void *ctx)
{
	struct peer_link *l = ctx;

	tunnel_close(&l->tunnel);
	vec_drop(&l->server->peer_links, l);
	free(l);
}

/* A node that hangs would never close its side. */
static void hang_up(void *ctx)
{
	shutdown(((struct peer_link *)ctx)->tunnel.outer.fd, SHUT_RDWR);
}

void peer_close_all(struct server *s)
{
	while (s->peer_links.n)
		end_link(s->peer_links.v[0]);
	vec_free(&s->peer_links);
}

static void clear(struct exchange *x)
{
	struct passage *p = TAKE_PTR(x->state);

	x->clear = NULL;
	watch_close(x->server->poller, &p->watch);
	env_cancel(&x->server->env, &p->deadline);
	buf_free(&p->request);
	buf_free(&p->head);
	buf_free(&p->body);
	free(p);
}

static void fail(void *ctx)
{
	struct passage *p = ctx;

	respond_problem(p->exchange, MHD_HTTP_BAD_GATEWAY,
			"this needs %s, whose domus-webd does not answer; see `domus web status`",
			p->node);
	clear(p->exchange);
}

static void finish(struct passage *p)
{
	json_auto_t *reply = translate_answer(buf_cstr(&p->body), p->body.len);
	bool is_ok = json_is_true(json_object_get(reply, "ok"));
	struct exchange *x = p->exchange;

	if (!reply || (is_ok && p->opened)) {
		fail(p);
		return;
	}
	clear(x);
	(is_ok ? x->next : x->refused)(x, reply);
}

static void hand_over(struct passage *p)
{
	const struct passage was = *p;

	watch_stop(was.exchange->server->poller, &p->watch);
	clear(was.exchange);
	was.opened(was.exchange, was.watch.fd);
}

/* The head is read byte by byte, since frames may follow it. */
static void pump(void *ctx)
{
	struct passage *p = ctx;
	char chunk[65536];
	ssize_t n;

	watch_flush(&p->watch, &p->request);
	do {
		bool has_head = strstr(buf_cstr(&p->head), HEAD_END);

		if (has_head && p->opened && !strncmp(p->head.data, "HTTP/1.1 101 ", 13)) {
			hand_over(p);
			return;
		}
		n = read(p->watch.fd, chunk, has_head ? sizeof(chunk) : 1);
		if (n > 0)
			buf_add(has_head ? &p->body : &p->head, chunk, (size_t)n);
	} while (n > 0 && p->head.len < HEAD_MAX && p->body.len < PROTO_REPLY_MAX);
	if (n >= 0 || errno != EAGAIN)
		finish(p);
}

static void open_link(struct passage *p)
{
	struct server *s = p->exchange->server;
	_cleanup_(mem_freep) struct peer_link *l = mem_new(struct peer_link);
	int fd;

	watch_stop(s->poller, &p->watch);
	*l = (struct peer_link){
		s, { .poller = s->poller, .closing = hang_up, .ended = end_link, .ctx = l }
	};
	fd = tunnel_open(&l->tunnel, p->watch.fd,
			 tls_connect(&s->tls, jsonr_str(server_node(s, p->node), "peer_name")));
	if (fd < 0) {
		fail(p);
		return;
	}
	vec_push(&s->peer_links, TAKE_PTR(l));
	watch_start(s->poller, &p->watch, fd, pump, p);
	env_timer(&s->env, &p->deadline, ANSWER_US, fail, p);
}

static void connected(void *ctx)
{
	struct sockaddr_storage address;
	struct passage *p = ctx;

	if (getpeername(p->watch.fd, (struct sockaddr *)&address,
			&(socklen_t){ sizeof(address) }) == 0)
		open_link(p);
	else
		connect_next(p);
}

static int begin_connect(const char *address, unsigned port)
{
	const struct addrinfo numbers = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
					  .ai_socktype = SOCK_STREAM };
	struct addrinfo *found;
	char service[16];
	int fd;

	snprintf(service, sizeof(service), "%u", port);
	if (getaddrinfo(address ?: "", service, &numbers, &found) != 0)
		return -1;
	fd = socket(found->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd >= 0 && connect(fd, found->ai_addr, found->ai_addrlen) < 0 && errno != EINPROGRESS) {
		close(fd);
		fd = -1;
	}
	freeaddrinfo(found);
	return fd;
}

static void connect_next(void *ctx)
{
	struct passage *p = ctx;
	struct server *s = p->exchange->server;
	const json_t *addresses = json_object_get(server_node(s, p->node), "addresses");
	int fd = -1;

	watch_close(s->poller, &p->watch);
	while (fd < 0 && p->tried < json_array_size(addresses))
		fd = begin_connect(json_string_value(json_array_get(addresses, p->tried++)),
				   (unsigned)jsonr_u64(s->config, "port"));
	if (fd < 0) {
		fail(p);
		return;
	}
	watch_start(s->poller, &p->watch, fd, connected, p);
	env_timer(&s->env, &p->deadline, CONNECT_US, connect_next, p);
}

/* The caller adds the rest of the request. */
static struct passage *begin(struct exchange *x, const char *node, const char *start,
			     const char *end)
{
	struct passage *p = mem_dup(&(struct passage){ .exchange = x }, sizeof(*p));

	STRCPY(p->node, node);
	x->state = p;
	x->clear = clear;
	buf_printf(&p->request,
		   "%s%s HTTP/1.1\r\nHost: domus\r\nConnection: close\r\n" FORWARDED
		   ": true\r\nX-Forwarded-For: %s\r\n",
		   start, end, x->caller.address);
	env_defer(&x->server->env, &p->deadline, connect_next, p);
	return p;
}

void peer_ask(struct exchange *x, const char *node, enum method method, const json_t *params,
	      step_fn *next)
{
	struct passage *p = begin(x, node, "POST " ROUTE_PREFIX "/call/", method_text(method));
	json_auto_t *body = respond_render(params);

	x->next = next;
	buf_printf(&p->request, "Authorization: Bearer %s\r\nContent-Length: %zu" HEAD_END "%s",
		   x->caller.token, json_string_length(body), json_string_value(body));
}

void peer_open_console(struct exchange *x, const char *node, const char *ticket,
		       void (*opened)(struct exchange *x, int fd))
{
	struct passage *p = begin(x, node, "GET " ROUTE_PREFIX "/console?ticket=", ticket);

	p->opened = opened;
	buf_str(&p->request, "Upgrade: websocket\r\nSec-WebSocket-Version: "
			     "13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==" HEAD_END);
}
