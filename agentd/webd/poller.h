/* SPDX-License-Identifier: Apache-2.0
 * Watches many descriptors by one epoll descriptor: the loop's own watches cost time at each turn,
 * also while they are idle. No call blocks. */
#ifndef DOMUS_WEBD_POLLER_H
#define DOMUS_WEBD_POLLER_H

#include "base/buf.h"
#include "base/loop.h"

struct poller;
struct poller *poller_new(struct loop *loop);
void poller_free(struct poller *p); /* all watches must be gone */

/* Zero is idle. It must not move while it is watched. */
struct watch {
	int fd;
	env_fn *fn;
	void *ctx;
};

/*
 * Makes @fd non-blocking. @fn is called once soon, and then when it becomes readable or writable or
 * fails. So @fn must go on until a call would block, or use watch_again.
 */
void watch_start(struct poller *p, struct watch *w, int fd, env_fn *fn, void *ctx);
/* Calls @fn again after the others have had their turn, if the descriptor is ready for anything. */
void watch_again(struct poller *p, struct watch *w);
/* Both accept an idle watch. Only the second closes its descriptor. */
void watch_stop(struct poller *p, struct watch *w);
void watch_close(struct poller *p, struct watch *w);

/* Sends what the socket takes of @pending, and removes that. False: the socket has failed. */
bool watch_flush(const struct watch *w, struct buf *pending);
/* Removes the first @len bytes. An empty buffer gives its memory back. */
void pending_drop(struct buf *pending, size_t len);

#endif
