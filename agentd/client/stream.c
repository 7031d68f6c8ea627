/* SPDX-License-Identifier: Apache-2.0
 * The transport for users and tokens: the agent's stream socket. */
#include "stream.h"

#include "base/mem.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

struct stream_client {
	int fd, passed;
	pid_t program; /* 0: the agent itself is at the other end */
};

static ssize_t receive(struct stream_client *s, struct buf *reply)
{
	char chunk[65536];
	union {
		struct cmsghdr head;
		char space[CMSG_SPACE(sizeof(int))];
	} control;
	struct iovec all = { chunk, sizeof(chunk) };
	struct msghdr message = { .msg_iov = &all,
				  .msg_iovlen = 1,
				  .msg_control = &control,
				  .msg_controllen = sizeof(control) };
	ssize_t n = TEMP_FAILURE_RETRY(recvmsg(s->fd, &message, MSG_CMSG_CLOEXEC));

	if (n <= 0)
		return n < 0 ? -errno : -ENOTCONN;
	buf_add(reply, chunk, (size_t)n);
	if (CMSG_FIRSTHDR(&message) && control.head.cmsg_type == SCM_RIGHTS)
		memcpy(&s->passed, CMSG_DATA(&control.head), sizeof(int));
	return reply->len > PROTO_REPLY_MAX ? -EMSGSIZE : n;
}

static bool send_all(int fd, const char *text, size_t len)
{
	for (ssize_t n; len; text += n, len -= (size_t)n) {
		n = TEMP_FAILURE_RETRY(send(fd, text, len, MSG_NOSIGNAL));
		if (n < 0)
			return false;
	}
	return true;
}

/* After a timeout the late reply must not be taken for the next one. */
static int exchange(void *ctx, const char *request, size_t len, int timeout_ms,
		    struct buf *ret_reply, struct err *ret_err)
{
	const struct timeval limit = { .tv_sec = timeout_ms / 1000 + 1 };
	struct stream_client *s = ctx;
	ssize_t n;

	setsockopt(s->fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
	setsockopt(s->fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit));
	n = send_all(s->fd, request, len) && send_all(s->fd, "\n", 1) ? 0 : -ENOTCONN;
	while (n >= 0 && !(ret_reply->len && ret_reply->data[ret_reply->len - 1] == '\n'))
		n = receive(s, ret_reply);
	if (n >= 0)
		return 0;
	shutdown(s->fd, SHUT_RDWR);
	if (n == -EAGAIN)
		return err_set(ret_err, -ETIMEDOUT, "the agent did not answer within %d s",
			       timeout_ms / 1000);
	return err_set(ret_err, -ENOTCONN,
		       "the agent has exited, or this account has too many connections");
}

static int take_fd(void *ctx)
{
	struct stream_client *s = ctx;
	int fd = s->passed;

	s->passed = -1;
	return fd;
}

static void stream_close(void *ctx)
{
	struct stream_client *s = ctx;

	if (s->passed >= 0)
		close(s->passed);
	shutdown(s->fd, SHUT_RDWR);
	close(s->fd);
	if (s->program > 0)
		waitpid(s->program, NULL, 0);
	free(s);
}

static const struct client_ops ops = { .exchange = exchange,
				       .close = stream_close,
				       .take_fd = take_fd };

/* In a session of its own it outlives a Ctrl-C, after which requests may follow. */
enum reply_code client_connect_program(const char *const *argv, struct client *c,
				       struct err *ret_err)
{
	struct stream_client s = { .passed = -1 };
	int pair[2];

	if (access(argv[0], X_OK) < 0 ||
	    socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0) {
		err_set(ret_err, -EIO, "%s: %s", argv[0], strerror(errno));
		return REPLY_NO_AGENT;
	}
	s.program = fork();
	if (s.program == 0) {
		setsid();
		if (dup2(pair[1], STDIN_FILENO) == STDIN_FILENO)
			execv(argv[0], (char *const *)argv);
		_exit(1);
	}
	close(pair[1]);
	s.fd = pair[0];
	c->ops = &ops;
	c->ctx = mem_dup(&s, sizeof(s));
	return REPLY_OK;
}

/* The name is free while no agent runs, and a token is a secret. */
bool stream_connect(const char *service, struct client *ret)
{
	struct stream_client s = { socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0), -1, 0 };
	struct sockaddr_un address;
	socklen_t len = proto_stream_address(service, &address);
	struct ucred who;

	if (connect(s.fd, (struct sockaddr *)&address, len) < 0 ||
	    getsockopt(s.fd, SOL_SOCKET, SO_PEERCRED, &who, &(socklen_t){ sizeof(who) }) < 0 ||
	    (who.uid != 0 && who.uid != geteuid())) {
		close(s.fd);
		return false;
	}
	*ret = (struct client){ .ops = &ops, .ctx = mem_dup(&s, sizeof(s)) };
	return true;
}
