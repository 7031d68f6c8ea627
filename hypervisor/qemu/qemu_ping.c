/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: asks a guest's agent for a sign of life, or about the guest. Any byte is a sign,
 * also a late answer to an earlier question.
 *
 * The port serves one program at a time. So a ping that comes during a dialogue takes that
 * dialogue's outcome: if it were refused, the count of a hung guest's silence would begin anew. */
#include "qemu_int.h"

#include "qga.h"

#include <jansson.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define ANSWER_US     US_PER_S
#define DIALOGUE_US   (1500 * US_PER_MS) /* a backup waits 2 s for the port (backup/freeze.c) */
#define UNUSED_PREFIX "disconnected:"

static void close_port(struct domain *d)
{
	env_cancel(&d->q->env, &d->ping.timer);
	if (!d->ping.watch)
		return;
	loop_fd_remove(TAKE_PTR(d->ping.watch));
	close(d->ping.fd);
}

void qemu_ping_forget(struct domain *d)
{
	close_port(d);
	if (d->ping.dialogue)
		qga_clear(d->ping.dialogue);
	free(TAKE_PTR(d->ping.dialogue));
}

/* @code: why nothing more comes. */
static void finish(struct domain *d, int code)
{
	_cleanup_(mem_freep) struct qga *q = TAKE_PTR(d->ping.dialogue);
	struct visit_result info = { .err.code = code };

	close_port(d);
	d->ping.missed = code == -ENODATA;
	if (q) {
		qga_clear(q);
		if (q->in_sync)
			info = (struct visit_result){ .info = &q->info };
		qemu_visit_done(d, VISIT_INFO, &info);
	}
	qemu_visit_done(d, VISIT_PING,
			&(struct visit_result){ .err.code = q && q->heard ? 0 : code });
}

static void send_question(struct domain *d, const struct buf *question)
{
	if (question->len && send(d->ping.fd, question->data, question->len, MSG_NOSIGNAL) < 0)
		finish(d, -EPIPE);
}

static void read_answer(struct domain *d, bool late)
{
	_cleanup_(buf_free) struct buf question = { 0 };
	struct qga *q = d->ping.dialogue;
	char answer[16384];
	ssize_t n = read(d->ping.fd, answer, sizeof(answer));

	if (n <= 0)
		finish(d, n < 0 && errno == EAGAIN ? -ENODATA : -EPIPE);
	else if (!q)
		finish(d, 0);
	else if (!qga_feed(q, answer, (size_t)n, &question) || late)
		finish(d, -EBADMSG);
	else
		send_question(d, &question);
}

static void readable(void *ctx, int fd, uint32_t revents)
{
	(void)fd, (void)revents;
	read_answer(ctx, false);
}

static void time_is_up(void *ctx)
{
	read_answer(ctx, true);
}

/* The byte 0xff ends a half question, which would swallow all later ones. The agent complains of it, so it is sent only after a silence. */
static void first_question(struct domain *d, struct buf *out)
{
	uint32_t id;

	if (!d->ping.dialogue) {
		buf_printf(out, "%s{\"execute\":\"guest-ping\"}\n", d->ping.missed ? "\xff" : "");
		return;
	}
	env_random(&d->q->env, &id, sizeof(id));
	qga_begin(d->ping.dialogue, id, d->ping.missed, out);
}

static void ask(struct domain *d)
{
	_cleanup_(mem_freep) char *path = qemu_path(d->q->dir, &d->info.uuid, QEMU_PORT_SOCKET);
	_cleanup_(buf_free) struct buf question = { 0 };

	d->ping.fd = qmp_conn_socket(path, NULL);
	if (d->ping.fd < 0) {
		finish(d, d->ping.fd);
		return;
	}
	d->ping.watch = loop_fd_add(d->q->loop, d->ping.fd, POLLIN, readable, d);
	env_timer(&d->q->env, &d->ping.timer, d->ping.dialogue ? DIALOGUE_US : ANSWER_US,
		  time_is_up, d);
	first_question(d, &question);
	send_question(d, &question);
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
	if (!d->ping.dialogue)
		qmp_conn_call(d->qmp, "query-chardev", NULL, ports_known, d);
}

void qemu_ask_info(struct domain *d)
{
	d->ping.dialogue = mem_new(struct qga);
	qmp_conn_call(d->qmp, "query-chardev", NULL, ports_known, d);
}
