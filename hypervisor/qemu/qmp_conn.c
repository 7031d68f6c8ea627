/* SPDX-License-Identifier: Apache-2.0
 * A connection to one QEMU's monitor: handshake, commands, deadlines, events. An adapter. */
#include "qmp_conn.h"

#include "base/vec.h"

#include <jansson.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

/* What may wait unsent: commands are some hundred bytes, so QEMU has long been deaf then. */
#define OUT_MAX   (256 * 1024)
/*
 * Bytes taken from the socket at once, so that a flood of events cannot starve the rest of the
 * loop.
 */
#define READ_SIZE (64 * 1024)

struct call {
	struct qmp_conn *conn;
	uint64_t id;
	char name[QMP_NAME_MAX];
	bool slow;
	qmp_done_fn *done;
	void *ctx;
	struct env_timer *timer;
	struct buf line; /* while it is held back */
	int fd;		 /* that goes with it, likewise; else -1 */
	void (*closer)(int fd); /* NULL: close */
	const void *place;	/* while it has no arguments yet */
	bool oob, passes;
};

/* A descriptor that goes with the byte @at of what waits; @fd -1: none. */
struct passed {
	int fd;
	size_t at;
	void (*closer)(int fd);
};

/* Invariant: @fd is -1 and @watch NULL once the connection has ended. */
struct qmp_conn {
	struct env env;
	int fd;
	struct loop_fd *watch;
	const struct qmp_conn_events *events;
	void *ctx;
	struct qmp_reader reader;
	struct buf out;
	struct passed passed;
	bool greeted, ready, closed_told;
	uint64_t last_id;
	VEC(struct call *) calls;
	struct env_timer *end_timer, *greet_timer;
	struct err end;
	struct mono excused_until;
};

static struct call *call_take(struct qmp_conn *c, uint64_t id)
{
	for (size_t i = 0; i < c->calls.n; i++) {
		struct call *call = c->calls.v[i];

		if (call->id != id)
			continue;
		env_cancel(&c->env, &call->timer);
		vec_remove(&c->calls, i);
		return call;
	}
	return NULL;
}

static void close_by(void (*closer)(int fd), int fd)
{
	if (fd >= 0 && closer)
		closer(fd);
	else if (fd >= 0)
		close(fd);
}

static void call_free(struct call *call)
{
	close_by(call->closer, call->fd);
	buf_free(&call->line);
	free(call);
}

static void call_answer(struct call *call, const struct err *err, const struct json_t *data)
{
	struct err named = *err;

	if (named.code)
		err_prefix(&named, call->name);
	call->done(call->ctx, &named, data);
	call_free(call);
}

/* Ends the connection; those who wait are told from the loop. */
static void conn_end(void *ctx)
{
	struct qmp_conn *c = ctx;

	while (c->calls.n > 0)
		call_answer(call_take(c, c->calls.v[0]->id), &c->end, NULL);
	if (!c->closed_told) {
		c->closed_told = true;
		c->events->closed(c->ctx, c->end.text);
	}
}

static void forget_passed(struct qmp_conn *c)
{
	close_by(c->passed.closer, c->passed.fd);
	c->passed.fd = -1;
}

static void conn_hang_up(struct qmp_conn *c, const struct err *why)
{
	if (c->fd < 0)
		return;
	loop_fd_remove(c->watch);
	c->watch = NULL;
	close(c->fd);
	c->fd = -1;
	forget_passed(c);
	c->end = *why;
	env_cancel(&c->env, &c->greet_timer);
	env_defer(&c->env, &c->end_timer, conn_end, c);
}

/* One that may keep QEMU deaf for long is under way. */
static bool is_slow(const struct qmp_conn *c)
{
	struct call *const *call;

	vec_each(call, &c->calls)
		if ((*call)->slow)
			return true;
	return false;
}

/* The excuse outlasts the next deadline, which may come just after the thaw. */
static bool excuse(struct qmp_conn *c)
{
	struct mono now = env_now(&c->env);

	if (c->events->frozen && c->events->frozen(c->ctx))
		c->excused_until = mono_add(now, QMP_TIMEOUT_US * 3 / 2);
	return mono_diff_us(c->excused_until, now) > 0;
}

/*
 * Whatever was missed meanwhile, events too, is asked for anew by who connects again: so a QEMU
 * that does not answer loses its connection.
 */
static void call_late(void *ctx)
{
	struct call *call = ctx;
	struct qmp_conn *c = call->conn;
	struct err err;

	if (excuse(c) || (!call->slow && is_slow(c))) {
		env_timer(&c->env, &call->timer, QMP_TIMEOUT_US, call_late, call);
		return;
	}
	err_set(&err, -ETIMEDOUT, call->place ? "the file's storage does not answer" : "QEMU does not answer");
	call_answer(call_take(c, call->id), &err, NULL);
	conn_hang_up(c, &err);
}

/* Somebody else has the monitor, or its main loop hangs. */
static void greeting_late(void *ctx)
{
	struct qmp_conn *c = ctx;
	struct err err;

	if (excuse(c)) {
		env_timer(&c->env, &c->greet_timer, QMP_TIMEOUT_US, greeting_late, c);
		return;
	}
	err_set(&err, -ETIMEDOUT, "QMP: QEMU does not greet");
	conn_hang_up(ctx, &err);
}

static void conn_lost(struct qmp_conn *c, const char *what, int errnum)
{
	struct err err;

	err_set(&err, -EPIPE, "QMP: %s: %s", what,
		errnum ? strerror(errnum) : "the other side closed it");
	conn_hang_up(c, &err);
}

/* The first of these bytes takes the descriptor with it. */
static ssize_t send_passed(struct qmp_conn *c)
{
	union {
		char bytes[CMSG_SPACE(sizeof(int))];
		struct cmsghdr align;
	} control = { { 0 } };
	struct iovec iov = { c->out.data, c->out.len };
	struct msghdr msg = { .msg_iov = &iov, .msg_iovlen = 1, .msg_control = control.bytes, .msg_controllen = sizeof(control.bytes) };
	struct cmsghdr *head = CMSG_FIRSTHDR(&msg);
	ssize_t n;

	head->cmsg_level = SOL_SOCKET;
	head->cmsg_type = SCM_RIGHTS;
	head->cmsg_len = CMSG_LEN(sizeof(int));
	memcpy(CMSG_DATA(head), &c->passed.fd, sizeof(int));
	n = sendmsg(c->fd, &msg, MSG_NOSIGNAL | MSG_DONTWAIT);
	if (n > 0)
		forget_passed(c);
	return n;
}

static ssize_t send_some(struct qmp_conn *c)
{
	bool passes = c->passed.fd >= 0;
	ssize_t n;

	if (passes && c->passed.at == 0)
		return send_passed(c);
	n = send(c->fd, c->out.data, passes ? c->passed.at : c->out.len, MSG_NOSIGNAL | MSG_DONTWAIT);
	if (passes && n > 0)
		c->passed.at -= (size_t)n;
	return n;
}

static void conn_write(struct qmp_conn *c)
{
	ssize_t n;

	if (c->fd < 0 || c->out.len == 0)
		return;
	n = send_some(c);
	if (n < 0 && errno != EAGAIN && errno != EINTR) {
		conn_lost(c, "writing", errno);
		return;
	}
	if (n > 0) {
		memmove(c->out.data, c->out.data + n, c->out.len - (size_t)n);
		c->out.len -= (size_t)n;
	}
	loop_fd_events(c->watch, c->out.len > 0 ? POLLIN | POLLOUT : POLLIN);
}

static void release(struct qmp_conn *c, struct call *call)
{
	if (call->fd >= 0) {
		forget_passed(c);
		c->passed = (struct passed){ call->fd, c->out.len, call->closer };
	}
	call->fd = -1;
	buf_add(&c->out, call->line.data, call->line.len - call->passes);
	buf_free(&call->line);
}

/*
 * Calls wait for the handshake, and behind one whose descriptor QEMU has not taken yet. Its reading
 * thread uses that descriptor at each byte, without a lock: QEMU crashes if its main thread takes
 * the descriptor just then. For the same reason such a command has no newline.
 */
static void release_all(struct qmp_conn *c)
{
	static const struct err deaf = { .code = -EPIPE, .text = "QMP: QEMU reads no commands" };
	size_t passing = 0, held = 0;

	for (size_t i = 0; c->fd >= 0 && i < c->calls.n; i++) {
		struct call *call = c->calls.v[i];

		if (c->ready && call->line.len && (!passing || call->oob))
			release(c, call);
		passing += call->passes || call->place;
		held += call->line.len;
	}
	if (c->out.len + held > OUT_MAX)
		conn_hang_up(c, &deaf);
	conn_write(c);
}

/* It stands at @at in the queue, and is not sent before call_send. */
static struct call *call_new(struct qmp_conn *c, size_t at, const char *execute, int fd, qmp_done_fn *done, void *ctx)
{
	struct call *call = mem_new(struct call);

	*call = (struct call){ .conn = c, .id = ++c->last_id, .done = done, .ctx = ctx, .fd = fd, .passes = fd >= 0 };
	STRCPY(call->name, execute);
	vec_push(&c->calls, call);
	memmove(c->calls.v + at + 1, c->calls.v + at, (c->calls.n - 1 - at) * sizeof(*c->calls.v));
	c->calls.v[at] = call;
	env_timer(&c->env, &call->timer, QMP_TIMEOUT_US, call_late, call);
	if (c->fd < 0) /* it has ended: the answer says so, from the loop */
		env_defer(&c->env, &c->end_timer, conn_end, c);
	return call;
}

static void call_send(struct call *call, const char *arguments)
{
	call->place = NULL;
	qmp_command(&call->line, call->id, call->name, arguments, call->oob);
	release_all(call->conn);
}

static struct call *call_add(struct qmp_conn *c, const char *execute, const char *arguments, bool oob, int fd, qmp_done_fn *done, void *ctx)
{
	struct call *call = call_new(c, c->calls.n, execute, fd, done, ctx);

	call->oob = oob;
	call_send(call, arguments);
	return call;
}

static size_t index_of(const struct qmp_conn *c, const void *place)
{
	size_t i = 0;

	while (i < c->calls.n && c->calls.v[i]->place != place)
		i++;
	return i;
}

void qmp_conn_reserve(struct qmp_conn *c, const void *place, const char *execute, qmp_done_fn *done, void *ctx)
{
	call_new(c, c->calls.n, execute, -1, done, ctx)->place = place;
}

bool qmp_conn_awaits(const struct qmp_conn *c, const void *place)
{
	return index_of(c, place) < c->calls.n;
}

void qmp_conn_pass_before(struct qmp_conn *c, const void *place, const char *execute, const char *arguments, int fd, void (*closer)(int fd))
{
	struct call *call = call_new(c, index_of(c, place), execute, fd, qmp_ignore, NULL);

	call->closer = closer;
	call_send(call, arguments);
}

void qmp_conn_fill(struct qmp_conn *c, const void *place, const char *arguments)
{
	call_send(c->calls.v[index_of(c, place)], arguments);
}

void qmp_conn_call(struct qmp_conn *c, const char *execute, const char *arguments,
		   qmp_done_fn *done, void *ctx)
{
	call_add(c, execute, arguments, false, -1, done, ctx);
}

void qmp_conn_callf(struct qmp_conn *c, const char *execute, qmp_done_fn *done, void *ctx, const char *fmt, ...)
{
	_cleanup_(mem_freep) char *text = NULL;
	json_auto_t *arguments = NULL;
	va_list ap;

	va_start(ap, fmt);
	arguments = json_vpack_ex(NULL, 0, fmt, ap);
	va_end(ap);
	text = json_dumps(arguments, JSON_COMPACT);
	qmp_conn_call(c, execute, text, done, ctx);
}

void qmp_conn_call_fd(struct qmp_conn *c, const char *execute, const char *arguments, int fd, qmp_done_fn *done, void *ctx)
{
	call_add(c, execute, arguments, false, fd, done, ctx);
}

void qmp_conn_call_slow(struct qmp_conn *c, const char *execute, const char *arguments, qmp_done_fn *done, void *ctx)
{
	struct call *call = call_add(c, execute, arguments, false, -1, done, ctx);

	call->slow = true;
	env_timer(&c->env, &call->timer, QMP_SLOW_US, call_late, call);
}

void qmp_conn_call_oob(struct qmp_conn *c, const char *execute, const char *arguments,
		       qmp_done_fn *done, void *ctx)
{
	call_add(c, execute, arguments, true, -1, done, ctx);
}

static void handshake_done(void *ctx, const struct err *err, const struct json_t *data)
{
	struct qmp_conn *c = ctx;

	(void)data;
	if (err->code) {
		conn_hang_up(c, err);
		return;
	}
	c->ready = true;
	env_cancel(&c->env, &c->greet_timer);
}

static void on_greeting(struct qmp_conn *c, struct qmp_msg *msg)
{
	(void)msg;
	if (c->greeted)
		return;
	c->greeted = true;
	release(c, call_add(c, "qmp_capabilities", "{\"enable\":[\"oob\"]}", false, -1, handshake_done, c));
	conn_write(c);
}

/* An answer that nobody waits for any more came after its deadline. */
static void on_answer(struct qmp_conn *c, struct qmp_msg *msg)
{
	struct call *call = call_take(c, msg->id);

	if (call)
		call_answer(call, &msg->err, msg->data);
	release_all(c);
}

static void on_event(struct qmp_conn *c, struct qmp_msg *msg)
{
	c->events->event(c->ctx, msg->event, msg->data);
}

static void conn_read(struct qmp_conn *c)
{
	static void (*const handlers[])(struct qmp_conn *, struct qmp_msg *) = {
		[QMP_GREETING] = on_greeting,
		[QMP_RETURN] = on_answer,
		[QMP_ERROR] = on_answer,
		[QMP_EVENT] = on_event,
	};
	struct qmp_msg msg;
	struct err err;
	int got;

	while ((got = qmp_next(&c->reader, &msg, &err)) > 0) {
		handlers[msg.kind](c, &msg);
		qmp_msg_clear(&msg);
	}
	if (got < 0)
		conn_hang_up(c, &err);
}

static void conn_ready(void *ctx, int fd, uint32_t revents)
{
	struct qmp_conn *c = ctx;
	char data[READ_SIZE];
	struct err err;
	ssize_t n;

	if (revents & POLLOUT)
		conn_write(c);
	if (c->fd < 0)
		return;
	n = recv(fd, data, sizeof(data), MSG_DONTWAIT);
	if (n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR))
		conn_lost(c, "reading", n == 0 ? 0 : errno);
	else if (n > 0 && qmp_feed(&c->reader, data, (size_t)n, &err) == 0)
		conn_read(c);
}

/* Returns the descriptor, or -errno. */
int qmp_conn_socket(const char *path, struct err *ret_err)
{
	struct sockaddr_un addr = { .sun_family = AF_UNIX };
	int fd;

	if (STRCPY(addr.sun_path, path) < 0)
		return err_set(ret_err, -ENAMETOOLONG, "%s: longer than a socket's path may be",
			       path);
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return err_set(ret_err, -errno, "cannot make a socket: %s", strerror(errno));
	if (connect(fd, (struct sockaddr *)&addr, sizeof(addr)) < 0) {
		int code = -errno;

		close(fd);
		return err_set(ret_err, code, "cannot connect to %s: %s", path, strerror(-code));
	}
	return fd;
}

int qmp_conn_open(struct loop *loop, const char *path, const struct qmp_conn_events *events,
		  void *ctx, struct qmp_conn **ret_conn, struct err *ret_err)
{
	struct qmp_conn *c;
	int fd = qmp_conn_socket(path, ret_err);

	if (fd < 0)
		return fd;
	c = mem_new(struct qmp_conn);
	c->env = loop_env(loop);
	c->fd = fd;
	c->passed.fd = -1;
	c->events = events;
	c->ctx = ctx;
	c->watch = loop_fd_add(loop, fd, POLLIN, conn_ready, c);
	env_timer(&c->env, &c->greet_timer, QMP_TIMEOUT_US, greeting_late, c);
	*ret_conn = c;
	return 0;
}

void qmp_conn_free(struct qmp_conn *c)
{
	if (!c)
		return;
	if (c->fd >= 0) {
		loop_fd_remove(c->watch);
		close(c->fd);
	}
	forget_passed(c);
	env_cancel(&c->env, &c->end_timer);
	env_cancel(&c->env, &c->greet_timer);
	for (size_t i = 0; i < c->calls.n; i++) {
		env_cancel(&c->env, &c->calls.v[i]->timer);
		call_free(c->calls.v[i]);
	}
	vec_free(&c->calls);
	buf_free(&c->out);
	qmp_reader_free(&c->reader);
	free(c);
}

void qmp_ignore(void *ctx, const struct err *err, const struct json_t *data)
{
	(void)ctx;
	(void)err;
	(void)data;
}
