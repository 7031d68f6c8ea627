/* SPDX-License-Identifier: Apache-2.0
 * Accepts connections, and tunnels each. No byte passes a tunnel before its peer has shown the key. */
#include "tunnel_server.h"

#include "hidden_socket.h"
#include "tunnel.h"

#include "base/mem.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

#define IDLE_MS 5000

struct slot {
	struct tunnel_server_conf conf;
	int accepted;
	atomic_bool busy; /* the other members are its thread's */
};

static int connect_to(const struct addrinfo *to)
{
	int fd = socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (connect(fd, to->ai_addr, to->ai_addrlen) == 0)
		return fd;
	close(fd);
	return -1;
}

static void *serve(void *ctx)
{
	struct slot *s = ctx;
	const struct tunnel_server_conf *c = &s->conf;
	const struct tunnel_conf t = {
		.is_source = c->target,
		.network = c->target ? connect_to(c->target) : s->accepted,
		.local = c->target ? s->accepted : hidden_socket_connect(c->handle),
		.owner = c->owner,
		.key = c->key,
	};

	setsockopt(t.network, SOL_SOCKET, SO_KEEPALIVE, &(int){ 1 }, sizeof(int));
	setsockopt(t.network, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
	if (t.network >= 0 && t.local >= 0)
		tunnel_run(&t, NULL);
	close(t.network);
	close(t.local);
	s->busy = false;
	return NULL;
}

static bool start_thread(struct slot *slots, const struct tunnel_server_conf *conf, int accepted)
{
	pthread_t thread;

	for (struct slot *s = slots; s < slots + TUNNEL_SERVER_MAX; s++) {
		if (atomic_exchange(&s->busy, true))
			continue;
		s->conf = *conf;
		s->accepted = accepted;
		if (pthread_create(&thread, NULL, serve, s) == 0) {
			pthread_detach(thread);
			return true;
		}
		s->busy = false;
	}
	return false;
}

static bool is_idle(const struct slot *slots)
{
	for (size_t i = 0; i < TUNNEL_SERVER_MAX; i++)
		if (slots[i].busy)
			return false;
	return true;
}

void tunnel_server_run(const struct tunnel_server_conf *conf)
{
	struct pollfd fds[] = { { conf->owner, POLLIN, 0 }, { conf->listener, POLLIN, 0 } };
	struct slot slots[TUNNEL_SERVER_MAX] = { 0 };

	for (;;) {
		int n = poll(fds, ARRAY_SIZE(fds), conf->target ? IDLE_MS : -1), accepted;

		if (n < 0 || fds[0].revents || (n == 0 && is_idle(slots)))
			_exit(n < 0);
		accepted = n ? accept4(conf->listener, NULL, NULL, SOCK_CLOEXEC) : -1;
		if (accepted >= 0 && !start_thread(slots, conf, accepted))
			close(accepted);
	}
}
