/* SPDX-License-Identifier: Apache-2.0
 * Listens to the kernel's news about links. */
#include "bridge_watch.h"

#include "base/loop.h"
#include "base/mem.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct bridge_watch {
	int fd;
	struct loop_fd *watch;
	env_fn *changed;
	void *ctx;
};

/* Each start of a guest brings news of a tap. Only those of a bridge have this attribute. */
static bool is_of_bridge(const char *message, size_t len)
{
	static const struct {
		struct rtattr head;
		char text[sizeof("bridge")];
	} kind = { { RTA_LENGTH(sizeof(kind.text)), IFLA_INFO_KIND }, "bridge" };

	return memmem(message, len, &kind, kind.head.rta_len);
}

static void read_news(void *ctx, int fd, uint32_t revents)
{
	struct bridge_watch *w = ctx;
	char message[8192];
	ssize_t len = recv(fd, message, sizeof(message), 0);

	(void)revents;
	if (len < 0 ? errno == ENOBUFS : is_of_bridge(message, (size_t)len))
		w->changed(w->ctx);
}

struct bridge_watch *bridge_watch_new(struct loop *loop, env_fn *changed, void *ctx)
{
	const struct sockaddr_nl links = { .nl_family = AF_NETLINK, .nl_groups = RTMGRP_LINK };
	int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);
	struct bridge_watch *w;

	if (fd < 0)
		return NULL;
	if (bind(fd, (const struct sockaddr *)&links, sizeof(links)) < 0) {
		close(fd);
		return NULL;
	}
	w = mem_new(struct bridge_watch);
	*w = (struct bridge_watch){ fd, loop_fd_add(loop, fd, POLLIN, read_news, w), changed, ctx };
	return w;
}

void bridge_watch_free(struct bridge_watch *w)
{
	if (!w)
		return;
	loop_fd_remove(w->watch);
	close(w->fd);
	free(w);
}
