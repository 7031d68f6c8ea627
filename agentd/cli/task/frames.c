/* SPDX-License-Identifier: Apache-2.0
 * A frame is its type, the length of its data, and the data. */
#include "frames.h"

#include "base/mem.h"
#include "base/wire.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define HEAD_BYTES 5

union control {
	struct cmsghdr aligned;
	char space[CMSG_SPACE(FRAME_FDS_MAX * sizeof(int))];
};

socklen_t frame_address(const char *name, struct sockaddr_un *ret)
{
	*ret = (struct sockaddr_un){ .sun_family = AF_UNIX };
	snprintf(ret->sun_path + 1, sizeof(ret->sun_path) - 1, "domus-follower-%s", name);
	return (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + strlen(ret->sun_path + 1));
}

uid_t frame_peer(int fd)
{
	struct ucred peer;
	socklen_t len = sizeof(peer);

	return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) == 0 ? peer.uid : (uid_t)-1;
}

void frame_out(enum frame_type type, const void *data, size_t len, struct buf *out)
{
	wire_put_u8(out, type);
	wire_put_bytes(out, data, len);
}

static void attach(struct msghdr *message, union control *control, const struct frame *f)
{
	struct cmsghdr *head = &control->aligned;

	message->msg_control = control;
	message->msg_controllen = CMSG_SPACE(f->n_fds * sizeof(int));
	head->cmsg_level = SOL_SOCKET;
	head->cmsg_type = SCM_RIGHTS;
	head->cmsg_len = CMSG_LEN(f->n_fds * sizeof(int));
	memcpy(CMSG_DATA(head), f->fds, f->n_fds * sizeof(int));
}

bool frame_send(int fd, const struct frame *f)
{
	_cleanup_(buf_free) struct buf bytes = { 0 };
	union control control = { .space = "" };

	frame_out(f->type, buf_cstr(&f->data), f->data.len, &bytes);
	for (size_t sent = 0; sent < bytes.len;) {
		struct iovec rest = { bytes.data + sent, bytes.len - sent };
		struct msghdr message = { .msg_iov = &rest, .msg_iovlen = 1 };
		ssize_t n;

		if (!sent && f->n_fds)
			attach(&message, &control, f);
		n = sendmsg(fd, &message, MSG_NOSIGNAL);
		if (n < 0 && errno != EINTR)
			return false;
		sent += n > 0 ? (size_t)n : 0;
	}
	return true;
}

static void detach(struct msghdr *message, struct frame *f)
{
	const struct cmsghdr *head = CMSG_FIRSTHDR(message);

	if (!head || head->cmsg_type != SCM_RIGHTS)
		return;
	f->n_fds = (head->cmsg_len - CMSG_LEN(0)) / sizeof(int);
	memcpy(f->fds, CMSG_DATA(head), f->n_fds * sizeof(int));
}

static bool receive_all(int fd, void *to, size_t len, struct frame *f)
{
	for (size_t got = 0; got < len;) {
		struct iovec rest = { (char *)to + got, len - got };
		union control control;
		struct msghdr message = { .msg_iov = &rest,
					  .msg_iovlen = 1,
					  .msg_control = &control,
					  .msg_controllen = sizeof(control) };
		ssize_t n = recvmsg(fd, &message, MSG_CMSG_CLOEXEC);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return false;
		detach(&message, f);
		got += (size_t)n;
	}
	return true;
}

bool frame_receive(int fd, struct frame *ret)
{
	uint8_t head[HEAD_BYTES] = { 0 };
	struct wire w = wire_reader(head, sizeof(head));
	size_t len;

	*ret = (struct frame){ 0 };
	if (!receive_all(fd, head, sizeof(head), ret))
		return false;
	ret->type = wire_u8(&w);
	len = wire_u32(&w);
	return len <= FRAME_MAX && receive_all(fd, buf_extend(&ret->data, len), len, ret);
}

void frame_clear(struct frame *f)
{
	if (f->data.len)
		explicit_bzero(f->data.data, f->data.len);
	buf_free(&f->data);
}
