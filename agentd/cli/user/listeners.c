/* SPDX-License-Identifier: Apache-2.0
 * Connects to all addresses at once, so that nodes which are down cost one timeout together. */
#include "listeners.h"

#include "cli/cli.h"

#include "base/vec.h"
#include "policy/text.h"

#include <netdb.h>
#include <poll.h>
#include <time.h>
#include <unistd.h>

#define CONNECT_MS 1000
#define PAUSE_MS   100

struct probe {
	json_t *node;
	int fd;
};

static int64_t now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/* -1: it has failed already. */
static int begin_connecting(const char *address, unsigned port)
{
	const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM };
	struct addrinfo *a;
	int fd;

	if (getaddrinfo(address ?: "", NUM(port), &hints, &a) != 0)
		return -1;
	fd = socket(a->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd >= 0 && connect(fd, a->ai_addr, a->ai_addrlen) < 0 && errno != EINPROGRESS) {
		close(fd);
		fd = -1;
	}
	freeaddrinfo(a);
	return fd;
}

static void finish(const struct probe *p, int64_t until_ms)
{
	struct pollfd wait = { .fd = p->fd, .events = POLLOUT };
	int64_t left_ms = until_ms - now_ms();

	if (p->fd < 0)
		return;
	if (!cli_bool(p->node, "listens") && poll(&wait, 1, left_ms > 0 ? (int)left_ms : 0) == 1 &&
	    wait.revents == POLLOUT)
		json_object_set_new(p->node, "listens", json_true());
	close(p->fd);
}

static void probe_once(json_t *nodes, unsigned port)
{
	int64_t until_ms = now_ms() + CONNECT_MS;
	VEC(struct probe) probes = { 0 };
	json_t *node, *address;
	size_t i, k;

	json_array_foreach(nodes, i, node) {
		if (cli_bool(node, "listens"))
			continue;
		json_object_set_new(node, "listens", json_false());
		json_array_foreach(json_object_get(node, "addresses"), k, address)
			vec_push(&probes,
				 ((struct probe){ node, begin_connecting(json_string_value(address),
									 port) }));
	}
	for (i = 0; i < probes.n; i++)
		finish(&probes.v[i], until_ms);
	vec_free(&probes);
}

static bool all_listen(const json_t *nodes)
{
	for (size_t i = 0; i < json_array_size(nodes); i++)
		if (!cli_bool(json_array_get(nodes, i), "listens"))
			return false;
	return true;
}

void listeners_probe(json_t *nodes, unsigned port, int patience_ms)
{
	int64_t until_ms = now_ms() + patience_ms;

	probe_once(nodes, port);
	while (!all_listen(nodes) && now_ms() < until_ms) {
		poll(NULL, 0, PAUSE_MS);
		probe_once(nodes, port);
	}
}
