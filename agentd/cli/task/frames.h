/* SPDX-License-Identifier: Apache-2.0
 * The stream socket between a task's follower and its worker. The follower listens, and its first
 * frame is FRAME_HELLO. */
#ifndef DOMUS_CLI_FRAMES_H
#define DOMUS_CLI_FRAMES_H

#include "base/buf.h"

#include <sys/socket.h>
#include <sys/un.h>

#define FRAME_MAX     (1 << 20)
#define FRAME_FDS_MAX 16
#define FRAME_FD_END  256 /* the follower passes only descriptors below this one */

enum frame_type {
	/*
	 * From the follower. HELLO: umask, in_tty, out_tty, the numbers of its descriptors, its
	 * environment. It carries the working directory, and then those descriptors.
	 */
	FRAME_HELLO = 1,
	FRAME_INPUT, /* answers ASK and ASK_SECRET; empty at the end of the input */
	/* From the worker. */
	FRAME_OUT,
	FRAME_ERR,
	FRAME_ASK,        /* for a line of the terminal */
	FRAME_ASK_SECRET, /* the prompt */
	FRAME_BEGUN,
	FRAME_EXIT, /* one byte */
};

struct frame {
	enum frame_type type;
	struct buf data;
	int fds[FRAME_FDS_MAX]; /* the receiver owns them */
	size_t n_fds;
};

/* The abstract address of a follower. Returns its length. */
socklen_t frame_address(const char *name, struct sockaddr_un *ret);
/* The user at the other end of @fd; -1 if that is not known. */
uid_t frame_peer(int fd);

void frame_out(enum frame_type type, const void *data, size_t len, struct buf *out);
/* These two block. False: the other end has gone, or has sent nonsense. */
bool frame_send(int fd, const struct frame *f);
bool frame_receive(int fd, struct frame *ret);
/* Frees the data, and leaves the descriptors open. */
void frame_clear(struct frame *f);

#endif
