/* SPDX-License-Identifier: Apache-2.0
 * A connection to one QEMU's monitor: handshake, commands, deadlines, events. An adapter. */
#ifndef DOMUS_QEMU_QMP_CONN_H
#define DOMUS_QEMU_QMP_CONN_H

#include "base/loop.h"
#include "qmp.h"

struct qmp_conn;

/*
 * From the loop, never from inside a call. The connection must not be freed in them, nor in an
 * answer.
 */
struct qmp_conn_events {
	void (*event)(void *ctx, const char *event, const struct json_t *data);
	/*
	 * Once, when the other side is gone, broke the rules, or has not greeted or answered
	 * in its time. Every command under way has been answered with an error before.
	 */
	void (*closed)(void *ctx, const char *why);
	/* Asked at each deadline, which is put off while QEMU is frozen. May be NULL. */
	bool (*frozen)(void *ctx);
};

/*
 * The answer to a command, exactly once: @err->code 0 and @data, or QEMU's error (-EREMOTEIO),
 * -ETIMEDOUT (QEMU may still carry it out), -EPIPE when the connection ended. @data is valid during
 * the call only.
 */
typedef void qmp_done_fn(void *ctx, const struct err *err, const struct json_t *data);

/*
 * Connects to the UNIX socket @path (which does not block) and begins the handshake; commands wait
 * for it to end. Returns 0, or -errno when nobody listens.
 */
int qmp_conn_open(struct loop *loop, const char *path, const struct qmp_conn_events *events,
		  void *ctx, struct qmp_conn **ret_conn, struct err *ret_err);
void qmp_conn_free(struct qmp_conn *c); /* no callback is called any more; accepts NULL */

#define QMP_TIMEOUT_US \
	(10 * US_PER_S) /* a QEMU whose disk hangs answers late, a sound one in 1 ms */

/* For a call whose answer changes nothing. */
qmp_done_fn qmp_ignore;

/* @arguments: a JSON object or NULL. */
void qmp_conn_call(struct qmp_conn *c, const char *execute, const char *arguments,
		   qmp_done_fn *done, void *ctx);
/* The same with arguments as for json_pack. */
void qmp_conn_callf(struct qmp_conn *c, const char *execute, qmp_done_fn *done, void *ctx, const char *fmt, ...);
/*
 * The same for what works at the tables of an image: QEMU answers nobody meanwhile, and a snapshot of 600 GiB took 10 s. Calls that come
 * after it wait as long.
 */
void qmp_conn_call_slow(struct qmp_conn *c, const char *execute, const char *arguments, qmp_done_fn *done, void *ctx);
#define QMP_SLOW_US (1800 * US_PER_S)
/*
 * The same with a descriptor beside it, which QEMU gets a copy of; @fd is closed here in any case.
 */
void qmp_conn_call_fd(struct qmp_conn *c, const char *execute, const char *arguments, int fd, qmp_done_fn *done, void *ctx);
/*
 * A call whose arguments are not known yet. Later calls wait behind it, and its deadline runs. @place is any address that names it.
 * The other two may be called while qmp_conn_awaits is true.
 */
void qmp_conn_reserve(struct qmp_conn *c, const void *place, const char *execute, qmp_done_fn *done, void *ctx);
bool qmp_conn_awaits(const struct qmp_conn *c, const void *place);
/* As qmp_conn_call_fd, just before that call. The answer is ignored, and @closer closes @fd. */
void qmp_conn_pass_before(struct qmp_conn *c, const void *place, const char *execute, const char *arguments, int fd, void (*closer)(int fd));
void qmp_conn_fill(struct qmp_conn *c, const void *place, const char *arguments);
/* Out of band: works while QEMU's main loop is stuck. */
void qmp_conn_call_oob(struct qmp_conn *c, const char *execute, const char *arguments,
		       qmp_done_fn *done, void *ctx);

/* A bare connection to a UNIX socket, which never blocks: its descriptor, or a negative errno. */
int qmp_conn_socket(const char *path, struct err *ret_err);

#endif
