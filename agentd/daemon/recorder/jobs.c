/* SPDX-License-Identifier: Apache-2.0
 * Runs domus-history, one at a time. So a disk that hangs holds one process, and a bounded queue. */
#include "recorder_priv.h"

#include "base/log.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define QUEUE_MAX    48
#define QUERIES_MAX  32 /* the rest of the queue is for other nodes */
#define UNSTORED_MAX ((size_t)2 << 20)
#define OUTPUT_MAX   ((size_t)8 << 20)
#define DEADLINE_US  (120 * US_PER_S)
#define PAUSE_US     (10 * US_PER_MS) /* between two, since each fork holds up the loop */

static void start_next(void *ctx);

static void job_free(struct job *job)
{
	if (job)
		buf_free(&job->body);
	free(job);
}

static void finish(struct recorder *r, const struct err *err, const char *out, size_t len)
{
	struct job *job = TAKE_PTR(r->jobs.running);

	r->jobs.child = NULL;
	env_timer(&r->conf.env, &r->jobs.pause, PAUSE_US, start_next, r);
	job->done(r, job, err, out, len);
	job_free(job);
}

static void ended(void *ctx, const struct child_end *end)
{
	bool lost = end->status == HISTORY_EXIT_LOST;
	struct recorder *r = ctx;
	struct err err = { 0 };

	if (lost && end->err_len)
		log_warning("%s", end->err);
	if (lost)
		catch_up_all(r);
	if (end->timed_out)
		err_set(&err, -EIO, "%s: its disk does not answer", r->conf.file);
	else if ((end->status && !lost) || end->out_len >= OUTPUT_MAX)
		err_set(&err, -EIO, "%s", end->err_len ? end->err : "domus-history has failed");
	finish(r, &err, end->out, end->out_len);
}

/* A file in memory, or -1. */
static int open_request(const struct recorder *r, const struct job *job)
{
	const struct history_head head = { job->verb, recorder_time(r), r->conf.reserve_bytes };
	_cleanup_(buf_free) struct buf request = { 0 };
	int fd = memfd_create("request", MFD_CLOEXEC);

	history_head_out(&head, &request);
	buf_add(&request, buf_cstr(&job->body), job->body.len);
	if (fd < 0 || pwrite(fd, request.data, request.len, 0) == (ssize_t)request.len)
		return fd;
	close(fd);
	return -1;
}

static int spawn(struct recorder *r, struct err *ret_err)
{
	const char *const argv[] = { r->conf.program, r->conf.file, NULL };
	int fd = open_request(r, r->jobs.running), rc;
	const struct child_spec spec = { .argv = argv,
					 .fds = &fd,
					 .n_fds = 1,
					 .deadline_us = DEADLINE_US,
					 .out_max = OUTPUT_MAX };

	if (fd < 0)
		return err_set(ret_err, -EIO, "cannot start domus-history: %s", strerror(errno));
	rc = r->conf.children.ops->spawn(r->conf.children.ctx, &spec, ended, r, &r->jobs.child,
					 ret_err);
	close(fd);
	return rc;
}

static void start_next(void *ctx)
{
	struct recorder *r = ctx;
	struct err err;

	if (!r->jobs.queue.n)
		return;
	r->jobs.running = r->jobs.queue.v[0];
	vec_remove(&r->jobs.queue, 0);
	if (spawn(r, &err) < 0)
		finish(r, &err, "", 0);
}

static void push(struct recorder *r, const struct job *job)
{
	vec_push(&r->jobs.queue, mem_dup(job, sizeof(*job)));
	if (!r->jobs.running && !r->jobs.pause)
		env_defer(&r->conf.env, &r->jobs.pause, start_next, r);
}

static void stored(struct recorder *r, const struct job *job, const struct err *err,
		   const char *out, size_t len)
{
	(void)job, (void)out, (void)len;
	if (err->code && !r->jobs.problem.code)
		log_warning("the history of load is not stored on this node: %s", err->text);
	if (!err->code && r->jobs.problem.code)
		log_info("the history of load is stored again");
	r->jobs.problem = *err;
	if (!err->code && r->jobs.dropped)
		catch_up_all(r);
	r->jobs.dropped = err->code;
}

static struct job *waiting_store(const struct recorder *r)
{
	for (size_t i = 0; i < r->jobs.queue.n; i++)
		if (r->jobs.queue.v[i]->verb == HISTORY_STORE)
			return r->jobs.queue.v[i];
	return NULL;
}

static void flush(void *ctx)
{
	struct recorder *r = ctx;
	struct buf *parts = &r->jobs.unstored;
	struct job *store;

	env_cancel(&r->conf.env, &r->jobs.flush);
	if (!parts->len)
		return;
	if (!waiting_store(r))
		push(r, &(struct job){ .verb = HISTORY_STORE, .done = stored });
	store = waiting_store(r);
	if (store->body.len < UNSTORED_MAX)
		buf_add(&store->body, parts->data, parts->len);
	else
		r->jobs.dropped = true;
	buf_free(parts);
}

/* The nodes' samples of one minute come within its first half, and are stored together. */
void jobs_keep_parts(struct recorder *r, struct wire w)
{
	const struct wire parts = w;
	struct history_part part;

	while (history_part_in(&w, &part))
		;
	if (w.failed || !wire_left(&parts))
		return;
	if (r->jobs.unstored.len < UNSTORED_MAX)
		buf_add(&r->jobs.unstored, parts.p, wire_left(&parts));
	else
		r->jobs.dropped = true;
	if (!r->jobs.flush)
		env_timer(&r->conf.env, &r->jobs.flush, recorder_interval_us(r) / 2, flush, r);
}

bool jobs_add(struct recorder *r, struct job *job)
{
	if (r->jobs.queue.n >= (job->verb == HISTORY_QUERY ? QUERIES_MAX : QUEUE_MAX)) {
		buf_free(&job->body);
		return false;
	}
	flush(r);
	push(r, job);
	return true;
}

void recorder_cancel(struct recorder *r, const void *ctx)
{
	if (r->jobs.running && r->jobs.running->ctx == ctx)
		r->jobs.running->queried = NULL;
	for (size_t i = r->jobs.queue.n; i--;) {
		if (r->jobs.queue.v[i]->ctx != ctx)
			continue;
		job_free(r->jobs.queue.v[i]);
		vec_remove(&r->jobs.queue, i);
	}
}

const char *recorder_problem(const struct recorder *r)
{
	return r->jobs.problem.code ? r->jobs.problem.text : NULL;
}

/* What is not stored yet comes back from the other nodes. */
void jobs_free(struct recorder *r)
{
	if (r->jobs.child)
		r->conf.children.ops->cancel(r->conf.children.ctx, r->jobs.child);
	job_free(r->jobs.running);
	for (size_t i = 0; i < r->jobs.queue.n; i++)
		job_free(r->jobs.queue.v[i]);
	vec_free(&r->jobs.queue);
	buf_free(&r->jobs.unstored);
	env_cancel(&r->conf.env, &r->jobs.pause);
	env_cancel(&r->conf.env, &r->jobs.flush);
}
