/* SPDX-License-Identifier: Apache-2.0
 * Edge-triggered epoll inside the loop. */
#include "poller.h"

#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

struct poller {
	int fd, n_ready;
	struct loop_fd *watch;
	struct epoll_event ready[128]; /* of this turn; a watch that is stopped is taken out */
};

static void dispatch(void *ctx, int fd, uint32_t revents)
{
	struct poller *p = ctx;

	(void)revents;
	p->n_ready = epoll_wait(fd, p->ready, ARRAY_SIZE(p->ready), 0);
	for (int i = 0; i < p->n_ready; i++) {
		const struct watch *w = p->ready[i].data.ptr;

		if (w)
			w->fn(w->ctx);
	}
	p->n_ready = 0;
}

struct poller *poller_new(struct loop *loop)
{
	struct poller *p = mem_new(struct poller);

	p->fd = epoll_create1(EPOLL_CLOEXEC);
	p->watch = loop_fd_add(loop, p->fd, POLLIN, dispatch, p);
	return p;
}

void poller_free(struct poller *p)
{
	loop_fd_remove(p->watch);
	close(p->fd);
	free(p);
}

/* It fails only without memory. */
static void control(struct poller *p, int operation, struct watch *w)
{
	struct epoll_event event = { EPOLLIN | EPOLLOUT | EPOLLET, .data.ptr = w };

	if (epoll_ctl(p->fd, operation, w->fd, &event) < 0)
		abort();
}

void watch_start(struct poller *p, struct watch *w, int fd, env_fn *fn, void *ctx)
{
	*w = (struct watch){ fd, fn, ctx };
	fcntl(fd, F_SETFL, O_NONBLOCK);
	control(p, EPOLL_CTL_ADD, w);
}

void watch_again(struct poller *p, struct watch *w)
{
	control(p, EPOLL_CTL_MOD, w);
}

void watch_stop(struct poller *p, struct watch *w)
{
	if (!w->fn)
		return;
	control(p, EPOLL_CTL_DEL, w);
	w->fn = NULL;
	for (int i = 0; i < p->n_ready; i++)
		if (p->ready[i].data.ptr == w)
			p->ready[i].data.ptr = NULL;
}

void watch_close(struct poller *p, struct watch *w)
{
	if (!w->fn)
		return;
	watch_stop(p, w);
	close(w->fd);
}

void pending_drop(struct buf *pending, size_t len)
{
	pending->len -= len;
	if (pending->len)
		memmove(pending->data, pending->data + len, pending->len + 1);
	else
		buf_free(pending);
}

bool watch_flush(const struct watch *w, struct buf *pending)
{
	while (pending->len) {
		ssize_t n = send(w->fd, pending->data, pending->len, MSG_NOSIGNAL);

		if (n < 0)
			return errno == EAGAIN;
		pending_drop(pending, (size_t)n);
	}
	return true;
}
