/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: asks a guest's agent for a sign of life. Any byte is one, also a late answer to
 * an earlier question, so nothing of the guest's is parsed. */
#include "qemu_int.h"

#include <jansson.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#define ANSWER_US     US_PER_S
#define UNUSED_PREFIX "disconnected:"

void qemu_ping_forget(struct domain *d)
{
	env_cancel(&d->q->env, &d->ping.timer);
	if (!d->ping.watch)
		return;
	loop_fd_remove(TAKE_PTR(d->ping.watch));
	close(d->ping.fd);
}

static void finish(struct domain *d, int code)
{
	qemu_ping_forget(d);
	d->ping.missed = code == -ENODATA;
	qemu_visit_done(d, VISIT_PING, &(struct visit_result){ .err.code = code });
}

static void read_answer(void *ctx)
{
	struct domain *d = ctx;
	char answer[512];
	ssize_t n = read(d->ping.fd, answer, sizeof(answer));

	finish(d, n > 0 ? 0 : n < 0 && errno == EAGAIN ? -ENODATA : -EPIPE);
}

static void readable(void *ctx, int fd, uint32_t revents)
{
	(void)fd, (void)revents;
	read_answer(ctx);
}

/* The byte 0xff ends a half question, which would swallow all later ones. The agent complains of it, so it is sent only after a silence. */
static void ask(struct domain *d)
{
	static const char ping[] = "\xff{\"execute\":\"guest-ping\"}\n";
	_cleanup_(mem_freep) char *path = qemu_path(d->q->dir, &d->info.uuid, QEMU_PORT_SOCKET);
	const char *question = d->ping.missed ? ping : ping + 1;

	d->ping.fd = qmp_conn_socket(path, NULL);
	if (d->ping.fd < 0) {
		finish(d, d->ping.fd);
		return;
	}
	d->ping.watch = loop_fd_add(d->q->loop, d->ping.fd, POLLIN, readable, d);
	env_timer(&d->q->env, &d->ping.timer, ANSWER_US, read_answer, d);
	if (send(d->ping.fd, question, strlen(question), MSG_NOSIGNAL) < 0)
		finish(d, -EPIPE);
}

/* QEMU serves one program at a time, and the guest opens its end only once it has booted. */
static bool can_hear(const json_t *ports)
{
	json_t *port;
	size_t i;

	json_array_foreach(ports, i, port)
		if (!strcmp(jsonr_str(port, "label"), QEMU_PORT_CHARDEV))
			return json_is_true(json_object_get(port, "frontend-open")) &&
			       !strncmp(jsonr_str(port, "filename"), UNUSED_PREFIX,
					strlen(UNUSED_PREFIX));
	return false;
}

static void ports_known(void *ctx, const struct err *err, const struct json_t *data)
{
	if (!err->code && can_hear(data))
		ask(ctx);
	else
		finish(ctx, -EBUSY);
}

void qemu_ping(struct domain *d)
{
	qmp_conn_call(d->qmp, "query-chardev", NULL, ports_known, d);
}
