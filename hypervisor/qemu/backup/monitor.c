/* SPDX-License-Identifier: Apache-2.0
 * QMP, one command at a time, on a monitor beside the agent's. */
#include "worker.h"

#include "qemu/machine/qemu_argv.h"

#include <sys/socket.h>
#include <sys/un.h>

#define ANSWER_MS 60000 /* an earlier keeper may still be clearing up */

int keep_connect(const char *path)
{
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (STRCPY(to.sun_path, path) == 0 && connect(fd, (struct sockaddr *)&to, sizeof(to)) == 0)
		return fd;
	close(fd);
	return -1;
}

static bool send_line(int to, const struct buf *line, int fd)
{
	union {
		struct cmsghdr head;
		char room[CMSG_SPACE(sizeof(int))];
	} control = { .head = { CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS } };
	struct iovec part = { line->data, line->len };
	struct msghdr m = { .msg_iov = &part,
			    .msg_iovlen = 1,
			    .msg_control = &control,
			    .msg_controllen = fd < 0 ? 0 : sizeof(control) };

	memcpy(CMSG_DATA(&control.head), &fd, sizeof(fd));
	return sendmsg(to, &m, MSG_NOSIGNAL) == (ssize_t)line->len;
}

static bool next_message(struct keep *k, int64_t until, struct qmp_msg *ret)
{
	char data[65536];
	struct err err;
	int r;

	while (!(r = qmp_next(&k->reader, ret, &err))) {
		ssize_t n = keep_wait(k, k->monitor, until - keep_now_ms()) > 0
				    ? read(k->monitor, data, sizeof(data))
				    : 0;

		if (n <= 0 || qmp_feed(&k->reader, data, (size_t)n, &err) < 0)
			return false;
	}
	return r > 0;
}

static json_t *call(struct keep *k, const char *command, const char *arguments, int fd)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	int64_t until = keep_now_ms() + ANSWER_MS;
	struct qmp_msg m;

	qmp_command(&line, ++k->calls, command, arguments, false);
	for (bool sent = send_line(k->monitor, &line, fd); sent && next_message(k, until, &m);) {
		bool refused = m.kind == QMP_ERROR && m.id == k->calls;

		if (m.kind == QMP_RETURN && m.id == k->calls)
			return m.data;
		if (refused)
			sent = keep_fail(k, "%s: %s", command, m.err.text);
		qmp_msg_clear(&m);
	}
	keep_fail(k, "the guest's QEMU does not answer");
	return NULL;
}

json_t *monitor_ask(struct keep *k, const char *command, const char *fmt, ...)
{
	_cleanup_(mem_freep) char *text = NULL;
	json_auto_t *arguments = NULL;
	va_list ap;

	va_start(ap, fmt);
	arguments = json_vpack_ex(NULL, 0, fmt, ap);
	va_end(ap);
	text = json_dumps(arguments, JSON_COMPACT);
	return call(k, command, text, -1);
}

bool monitor_done(json_t *answer)
{
	json_auto_t *owned = answer;

	return owned;
}

bool monitor_give(struct keep *k, const char *name, int fd)
{
	return monitor_done(call(k, "getfd", FMT("{\"fdname\":\"%s\"}", name), fd));
}

/* A machine of layout 1 has only one spare monitor. An answer to an earlier keeper has another id. */
bool monitor_open(struct keep *k)
{
	const char *stem = jsonr_str(k->order, "stem");
	bool own = access(FMT("%s" QEMU_KEEP_SOCKET, stem), F_OK) == 0;

	k->calls = (uint64_t)getpid() << 32;
	k->monitor = keep_connect(FMT("%s%s", stem, own ? QEMU_KEEP_SOCKET : QEMU_GUARD_SOCKET));
	return QMP(k, "qmp_capabilities", "{}");
}
