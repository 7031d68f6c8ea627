/* SPDX-License-Identifier: Apache-2.0
 * The backend of replicated pools: each call is a job that runs one script, a creation several. */
#include "storage/drbd.h"

#include "storage/lvm/lvm_config.h"

#include "base/program.h"
#include "storage/backend.h"
#include "storage/image/image.h"
#include "storage/tool_file.h"
#include "storage/writes.h"

#include <string.h>

#define QUICK_US (120 * US_PER_S) /* for all that moves no data */
#define BLOCK    4096             /* DRBD's sizes are multiples of it */

struct drbd {
	const struct storage_site *site;
	const char *helper;
	char pool[STORAGE_NAME_MAX], group[STORAGE_NAME_MAX];
	VEC(struct job *) jobs;
};

struct job {
	struct drbd *pool;
	struct storage_work work;
	union storage_told told;
	storage_progress_fn *progress;
	void *arg;
	struct child *child;
	struct image *image;
	struct env_timer *timer;
	void (*next)(struct job *j); /* after the script that runs; NULL: the job ends */
	struct err failure;          /* the first one */
	char scratch[64];
};

static void job_halt(struct job *j)
{
	const struct storage_site *site = j->pool->site;

	if (j->child)
		site->children->ops->cancel(site->children->ctx, TAKE_PTR(j->child));
	image_free(TAKE_PTR(j->image));
	env_cancel(&site->env, &j->timer);
}

static void job_free(struct job *j)
{
	job_halt(j);
	vec_drop(&j->pool->jobs, j);
	mem_freep(&j);
}

static void tell_list(const struct job *j, const char *out)
{
	VEC(struct volume_info) all = { 0 };

	for (const char *end; (end = strchr(out, '\n')); out = end + 1) {
		struct volume_info v = { 0 };

		if (sscanf(out, "drbd%47[^+ ]+%63[^+ ] %" SCNu64, v.label, v.name, &v.size) == 3)
			vec_push(&all, v);
	}
	j->told.list(j->arg, &j->failure, all.v, all.n);
	vec_free(&all);
}

/* The job is gone before its caller is told, which may close the pool. */
static void job_end(struct job *job, const char *out)
{
	const struct job j = *job;
	struct storage_space space = { 0 };
	char device[32];

	job_free(job);
	if (j.work.op == STORAGE_LIST) {
		tell_list(&j, out);
	} else if (j.work.op == STORAGE_SPACE) {
		sscanf(out, "%" SCNu64 " %" SCNu64, &space.total, &space.free);
		j.told.space(j.arg, &j.failure, &space);
	} else if (j.work.op == STORAGE_MAP) {
		snprintf(device, sizeof(device), "/dev/drbd%u", j.work.copy.port);
		j.told.mapped(j.arg, &j.failure, device);
	} else {
		j.told.done(j.arg, &j.failure);
	}
}

static void job_fail(struct job *j, const struct err *err);

static void describe_failure(const struct job *j, const struct child_end *end, struct err *ret)
{
	const char *said = end->timed_out ? "lvm or DRBD does not answer" : program_missing_in(end->err) ?: end->err;
	size_t len = strlen(said), from;

	while (len && said[len - 1] == '\n')
		len--;
	for (from = len; from && said[from - 1] != '\n';)
		from--;
	from += strspn(said + from, " ");
	err_set(ret, -EIO, "%s%s%s: %.*s", j->pool->pool, j->work.volume[0] ? "/" : "",
		j->work.volume, (int)(len - from), said + from);
}

static void script_ended(void *ctx, const struct child_end *end)
{
	struct job *j = ctx;
	struct err err;

	j->child = NULL;
	if (end->status) {
		describe_failure(j, end, &err);
		job_fail(j, &err);
	} else if (j->next) {
		j->next(j);
	} else {
		job_end(j, end->out);
	}
}

static const char script[] =
#include <storage/drbd/drbd.inc>
	;

static void run(struct job *j, const char *step, const char *first, const char *second,
		void (*next)(struct job *))
{
	const struct drbd *d = j->pool;
	const struct storage_work *w = &j->work;
	char name[2 * STORAGE_NAME_MAX], port[12], size[24], rate[12], limit[12];
	const char *argv[] = { "/bin/sh",
			       "-c",
			       script,
			       step,
			       d->helper,
			       d->pool,
			       d->group,
			       name,
			       port,
			       size,
			       w->copy.stale ? "stale" : "good",
			       first,
			       second,
			       rate,
			       limit,
			       NULL };
	const struct child_spec spec = {
		.argv = argv,
		.input = w->op == STORAGE_TEND ? w->link.secret : NULL,
		.deadline_us = w->op == STORAGE_CREATE || w->wipe ? 0 : QUICK_US,
		.out_max = 1 << 20,
		.writes = storage_op_writes(w->op),
	};
	struct err err;

	snprintf(name, sizeof(name), "drbd%s+%s", w->copy.label, w->volume);
	snprintf(port, sizeof(port), "%u", w->copy.port);
	snprintf(size, sizeof(size), "%" PRIu64, w->size);
	snprintf(rate, sizeof(rate), "%u", w->copy.resync_mib ?: DRBD_RESYNC_MIB);
	snprintf(limit, sizeof(limit), "%.0u", w->from.mib_per_s);
	j->next = next;
	if (d->site->children->ops->spawn(d->site->children->ctx, &spec, script_ended, j, &j->child,
					  &err) < 0)
		job_fail(j, &err);
}

/* ---- creation ---- */

static void remove_scratch(struct job *j)
{
	run(j, "sweep", j->scratch, "", NULL);
}

static void remove_draft(struct job *j)
{
	run(j, "remove", "", "", NULL);
}

static void undo_creation(void *job)
{
	struct job *j = job;

	run(j, "sweep", j->scratch, "", remove_draft);
}

static void end_later(void *job)
{
	job_end(job, "");
}

/* The caller hears of it from the loop, and after a creation has been undone. */
static void job_fail(struct job *j, const struct err *err)
{
	bool undoes = !j->failure.code && j->work.op == STORAGE_CREATE;

	if (!j->failure.code)
		j->failure = *err;
	job_halt(j);
	env_defer(&j->pool->site->env, &j->timer, undoes ? undo_creation : end_later, j);
}

static void seal(struct job *j)
{
	run(j, "seal", "", "", j->scratch[0] ? remove_scratch : NULL);
}

static void moves_on(void *job, const struct storage_progress *p)
{
	const struct job *j = job;

	j->progress(j->arg,
		    &(struct storage_progress){ .per_cent = p->per_cent, .size = j->work.size });
}

static void image_written(void *job, const struct err *err)
{
	if (err->code)
		job_fail(job, err);
	else
		seal(job);
}

static void write_image(struct job *j)
{
	char path[STORAGE_PATH_MAX];
	struct err err;

	snprintf(path, sizeof(path), "/dev/%s/drbd%s+%s+", j->pool->group, j->work.copy.label,
		 j->work.volume);
	if (image_write(j->image, path, "raw", true, moves_on, image_written, &err) < 0)
		job_fail(j, &err);
}

static void draft(struct job *j)
{
	struct tool_file from = { 0 };

	if (j->work.from.path[0])
		tool_file_sized(j->work.from.path, j->work.from.format, j->work.size,
				j->work.stale_locks, &from);
	j->work.size = (j->work.size + BLOCK - 1) / BLOCK * BLOCK;
	moves_on(j, &(struct storage_progress){ 0 });
	run(j, "draft", from.name, from.object, j->image ? write_image : seal);
}

static void image_opened(void *job, const struct err *err, uint64_t size, uint64_t need)
{
	struct job *j = job;

	(void)need;
	if (err->code) {
		job_fail(j, err);
		return;
	}
	if (size > j->work.size)
		j->work.size = size;
	draft(j);
}

static void create(void *job)
{
	struct job *j = job;
	const struct storage_site *site = j->pool->site;
	const struct image_conf conf = { .path = j->work.from.file,
					 .secrets = site->secrets,
					 .sha256 = j->work.from.sha256,
					 .chain = j->work.from.chain,
					 .scratch = j->scratch,
					 .progress = moves_on,
					 .elsewhere = true };
	struct err err;

	if (!conf.path[0]) {
		draft(j);
		return;
	}
	snprintf(j->scratch, sizeof(j->scratch), "/var/tmp/domus-%s.unpacked",
		 storage_salt(&site->env).text);
	if (image_open(site->children, &conf, image_opened, j, &j->image, &err) < 0)
		job_fail(j, &err);
}

/* ---- the backend ---- */

static struct job *job_new(struct drbd *d, enum storage_op op, union storage_told told, void *arg)
{
	struct job *j = mem_new(struct job);

	*j = (struct job){ .pool = d, .work.op = op, .told = told, .arg = arg };
	vec_push(&d->jobs, j);
	return j;
}

static int drbd_work(void *ctx, const struct storage_work *w, storage_progress_fn *progress,
		     storage_done_fn *done, void *arg, struct err *ret_err)
{
	static const char *const wipes[WIPE_MAX] = { "", "zero", "discard" };
	struct job *j;

	if (!w->copy.port ||
	    (w->op != STORAGE_CREATE && w->op != STORAGE_REMOVE && w->op != STORAGE_TEND))
		return err_set(ret_err, -ENOTSUP, "%s: a replicated pool cannot do that",
			       w->volume);
	j = job_new(ctx, w->op, (union storage_told){ .done = done }, arg);
	j->work = *w;
	j->progress = progress;
	if (w->op == STORAGE_CREATE)
		env_defer(&j->pool->site->env, &j->timer, create, j);
	else if (w->op == STORAGE_REMOVE)
		run(j, "remove", wipes[w->wipe], "", NULL);
	else
		run(j, "tend", w->link.own, w->link.peer, NULL);
	return 0;
}

static void drbd_cancel(void *ctx, const void *arg)
{
	const struct drbd *d = ctx;
	struct job *const *j;
	struct err err;

	err_set(&err, -ECANCELED, "the creation was cancelled");
	vec_each(j, &d->jobs)
		if ((*j)->arg == arg && (*j)->work.op == STORAGE_CREATE && !(*j)->failure.code)
			job_fail(*j, &err);
}

static int drbd_list(void *ctx, storage_list_fn *done, void *arg, struct err *ret_err)
{
	(void)ret_err;
	run(job_new(ctx, STORAGE_LIST, (union storage_told){ .list = done }, arg), "list", "", "",
	    NULL);
	return 0;
}

static int drbd_space(void *ctx, storage_space_fn *done, void *arg, struct err *ret_err)
{
	(void)ret_err;
	run(job_new(ctx, STORAGE_SPACE, (union storage_told){ .space = done }, arg), "space", "",
	    "", NULL);
	return 0;
}

static int run_ticket(struct job *j, const struct ticket *t, const char *step)
{
	STRCPY(j->work.volume, t->volume);
	j->work.copy = t->copy;
	j->work.size = t->copy.size;
	run(j, step, "", "", NULL);
	return 0;
}

static int drbd_map(void *ctx, const struct ticket *t, storage_mapped_fn *done, void *arg,
		    struct err *ret_err)
{
	(void)ret_err;
	return run_ticket(job_new(ctx, STORAGE_MAP, (union storage_told){ .mapped = done }, arg), t,
			  "map");
}

static int drbd_unmap(void *ctx, const struct ticket *t, storage_done_fn *done, void *arg,
		      struct err *ret_err)
{
	(void)ret_err;
	return run_ticket(job_new(ctx, STORAGE_UNMAP, (union storage_told){ .done = done }, arg), t,
			  "unmap");
}

static int drbd_open(void *helper, const struct pool_conf *conf, const struct storage_site *site,
		     void **ret_ctx, struct err *ret_err)
{
	struct drbd d = { .site = site, .helper = helper };

	if (sscanf(conf->path, "%63[^:]", d.group) != 1 || conf->path[strlen(d.group)] != ':' ||
	    !storage_name_ok(d.group))
		return err_set(ret_err, -EINVAL, "pool %s: its place must be GROUP:NODE,NODE",
			       conf->name);
	STRCPY(d.pool, conf->name);
	*ret_ctx = memcpy(mem_new(struct drbd), &d, sizeof(d));
	return 0;
}

static void drbd_close(void *ctx)
{
	struct drbd *d = ctx;

	while (d->jobs.n)
		job_free(d->jobs.v[0]);
	vec_free(&d->jobs);
	mem_freep(&d);
}

struct storage_backend storage_drbd(const char *helper)
{
	return (struct storage_backend){ .name = "drbd",
					 .shared = (void *)helper,
					 .open = drbd_open,
					 .close = drbd_close,
					 .work = drbd_work,
					 .cancel = drbd_cancel,
					 .list = drbd_list,
					 .space = drbd_space,
					 .map = drbd_map,
					 .unmap = drbd_unmap };
}
