/* SPDX-License-Identifier: Apache-2.0
 * The `dir` backend: a volume is the plain file NAME.raw or NAME.qcow2 in the pool's folder, local or shared.
 *
 * A folder on a network file system can hang, so whatever touches it is a child process. What the
 * folder holds is not trusted: only plain files with proper names are volumes, and a symbolic link
 * is never followed. */
#include "backend.h"
#include "dir_list.h"
#include "dir_scripts.h"
#include "progress.h"
#include "tool_file.h"
#include "storage/image/image.h"

#include "base/mem.h"
#include "storage/writes.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>

#define TEMP_MAX 96

/* A folder's path leaves room for any name of ours in it. */
#define DIR_PATH_MAX (STORAGE_PATH_MAX - TEMP_MAX - 16)

struct dir {
	struct env env;
	const struct children *children;
	const char *secrets;
	char path[STORAGE_PATH_MAX];
	char marked_for[STORAGE_IDENTITY_MAX]; /* the pool for which this agent has found a mark in it; "": none */
	VEC(struct job *) jobs;
};

struct job {
	struct dir *dir;
	struct storage_work work;
	struct child *child; /* NULL for STORAGE_UNMAP, which needs none, and while @image works */
	struct image *image; /* that it is made of */
	struct env_timer *soon;
	char *files;          /* of STORAGE_TOUCH; owned */
	char temp[TEMP_MAX];  /* a file's name in the folder, while it is being made */
	bool cleaning;        /* away with @temp; then @result is told */
	bool if_unlocked;     /* as in a ticket */
	struct mono begun;
	struct err result;
	unsigned per_cent;    /* the last that was told */
	union storage_told fn;
	storage_progress_fn *progress;
	void *arg;
};

/* An image that somebody has locked is tried again, for so long: the folder's server may keep the locks of a lost node. */
#define LOCKED_US (300 * US_PER_S)
#define AGAIN_US  (2 * US_PER_S)

#define ANY_TIME (7 * 86400 * US_PER_S) /* a tool that hangs on a dead disk ends all the same */

/* Who writes a whole volume may take any time. Space is allocated, not written, where the file system can do that. */
static const struct {
	const char *what;
	int64_t deadline_us;
} op_rows[STORAGE_OP_MAX] = {
	[STORAGE_CREATE] = { "create", ANY_TIME },
	[STORAGE_REMOVE] = { "delete", ANY_TIME },
	[STORAGE_LIST] = { "list", 60 * US_PER_S },
	[STORAGE_MAP] = { "open", 30 * US_PER_S },
	[STORAGE_UNMAP] = { "close", 0 },
	[STORAGE_RESIZE] = { "resize", 1800 * US_PER_S },
	[STORAGE_RENAME] = { "rename", 120 * US_PER_S },
	[STORAGE_SNAPSHOT] = { "keep", ANY_TIME },
	[STORAGE_SNAPSHOT_COPIED] = { "keep", 1800 * US_PER_S },
	[STORAGE_SNAPSHOT_REMOVE] = { "delete a snapshot of", 1800 * US_PER_S },
	[STORAGE_REVERT] = { "revert", ANY_TIME },
	[STORAGE_EXPORT] = { "export", ANY_TIME },
	[STORAGE_ROOM] = { "make room for", 30 * US_PER_S },
	[STORAGE_SPACE] = { "measure", 30 * US_PER_S },
	[STORAGE_WATCH] = { "look at", 15 * US_PER_S },
	[STORAGE_IDENTIFY] = { "mark", 30 * US_PER_S },
	[STORAGE_TOUCH] = { "touch", 120 * US_PER_S },
};

static const struct {
	int status, code;
	const char *text;
} exit_rows[] = {
	{ EXIT_EXISTS, -EEXIST, "there is a file of that name already" },
	{ EXIT_ODD, -EINVAL, "it is not a plain file; look at it and remove it by hand" },
	{ EXIT_NO_POOL, -ENODEV,
	  "the directory is not there: create it, or mount the storage" },
	{ EXIT_BARE, -ENOMEDIUM, "the directory has no mark and no volumes" },
	{ EXIT_UNMOUNTED, -ENODEV, "the directory has lost its mark and its volumes; is the share mounted?" },
	{ EXIT_DENIED, -ENODEV, "root may not enter the directory; export it with no_root_squash" },
	{ EXIT_UNFIT, -EPERM, "other accounts cannot be kept out of it" },
	{ EXIT_LOCKED, -ETXTBSY, "it is locked by another process, maybe one of a node that is off" },
	{ EXIT_STALE, -ESTALE, "its file handle is stale" },
	{ EXIT_REMOUNTED, -EREMCHG, "it was mounted anew" },
	{ EXIT_SHRINKS, -EINVAL, "it is larger than that, and shrinking is not supported" },
	{ EXIT_NO_SNAP, -ENODATA, "it has no such snapshot" },
	{ EXIT_SMALLER, -EINVAL, "there is less to copy than there should be: a smaller disk by now, or a snapshot of a larger one: go back to that first" },
};

/* What the tools print in the C locale. */
static const struct {
	const char *text;
	int code;
} message_rows[] = {
	{ "No space left on device", -ENOSPC }, { "Disk quota exceeded", -ENOSPC },
	{ "File too large", -EFBIG },           { "Read-only file system", -EROFS },
	{ "Permission denied", -EACCES },
};

static struct job *job_new(struct dir *d, enum storage_op op, const char *volume, void *arg)
{
	struct job *j = mem_new(struct job);

	j->dir = d;
	j->work.op = op;
	STRCPY(j->work.volume, volume);
	j->arg = arg;
	j->begun = env_now(&d->env);
	vec_push(&d->jobs, j);
	return j;
}

static void job_free(struct job *j)
{
	struct dir *d = j->dir;

	vec_drop(&d->jobs, j);
	env_cancel(&d->env, &j->soon);
	image_free(j->image);
	free(j->files);
	mem_freep(&j);
}

/* The tools' last line says what was wrong. */
static void last_line(const char *text, char ret[static 160])
{
	size_t len = strlen(text), start;

	while (len && text[len - 1] == '\n')
		len--;
	for (start = len; start && text[start - 1] != '\n'; start--)
		;
	snprintf(ret, 160, "%.*s", (int)(len - start), text + start);
}

/* Names the file that the script has looked for: of a copy that is its source. */
static int tell_absent(const struct job *j, struct err *ret)
{
	const struct storage_work *w = &j->work;
	bool copy = w->op == STORAGE_CREATE;
	const char *format = copy ? w->from.format : w->stored;

	return err_set(ret, -ENOENT, "%s %s/%s.%s: there is no such file: mount the storage, or restore a backup", copy ? "copy" : op_rows[w->op].what,
		       j->dir->path, copy ? w->from.volume : w->volume, *format ? format : "raw or .qcow2");
}

/* Fills @ret from how the child ended; 0 when it did what it should. */
static int judge(const struct job *j, const struct child_end *end, struct err *ret)
{
	const char *what = op_rows[j->work.op].what, *volume = j->work.volume, *slash = *volume ? "/" : "";
	char line[160];

	ret->code = 0;
	ret->text[0] = '\0';
	if (end->status == 0)
		return 0;
	if (end->timed_out)
		return err_set(ret, -ETIMEDOUT,
			       "%s %s%s%s: no answer after %" PRId64
			       " s; is the directory's disk there?",
			       what, j->dir->path, slash, volume,
			       op_rows[j->work.op].deadline_us / US_PER_S);
	if (end->status == EXIT_ABSENT)
		return tell_absent(j, ret);
	if (end->status == EXIT_EXISTS && j->work.op == STORAGE_EXPORT)
		return err_set(ret, -EEXIST, "export to %s: there is a file of that name already: choose another name", j->work.file);
	last_line(tool_file_cause(end->err), line);
	if (end->status == EXIT_UNFIT && j->work.op == STORAGE_IDENTIFY)
		return err_set(ret, -EINVAL, "%s %s", j->dir->path, line);
	for (size_t i = 0; i < ARRAY_SIZE(exit_rows); i++)
		if (exit_rows[i].status == end->status)
			return err_set(ret, exit_rows[i].code, "%s %s%s%s: %s", what, j->dir->path,
				       slash, volume, exit_rows[i].text);
	for (size_t i = 0; i < ARRAY_SIZE(message_rows); i++)
		if (strstr(end->err, message_rows[i].text))
			return err_set(ret, message_rows[i].code, "%s %s%s%s: %s", what,
				       j->dir->path, slash, volume, message_rows[i].text);
	return err_set(ret, -EIO, "%s %s%s%s: %s", what, j->dir->path, slash, volume,
		       *line ? line : "a tool failed without a word");
}

static void finish(struct job *j, const struct err *err)
{
	struct job end = *j;

	job_free(j);
	end.fn.done(end.arg, err);
}

/* @format: as the script has found it. */
static void finish_map(struct job *j, const struct err *err, const char *format)
{
	struct job end = *j;
	char path[STORAGE_PATH_MAX];

	snprintf(path, sizeof(path), "%.*s/%s.%s", DIR_PATH_MAX, j->dir->path, j->work.volume,
		 strcmp(format, "qcow2") ? "raw" : "qcow2");
	job_free(j);
	end.fn.mapped(end.arg, err, err->code == 0 ? path : NULL);
}

static void finish_space(struct job *j, struct err *err, const char *out)
{
	struct job end = *j;
	struct storage_space space = { 0 };
	uint64_t block, blocks, free;

	if (err->code == 0 && sscanf(out, "%" SCNu64 " %" SCNu64 " %" SCNu64, &block, &blocks, &free) == 3 &&
	    !ckd_mul(&space.total, block, blocks) && free <= blocks)
		space.free = block * free;
	else if (err->code == 0)
		err_set(err, -EIO, "measure %s: no figures came", j->dir->path);
	job_free(j);
	end.fn.space(end.arg, err, &space);
}

static void finish_list(struct job *j, struct err *err, const char *out, size_t len)
{
	volume_infos infos = { 0 };
	storage_list_fn *done = j->fn.list;
	void *arg = j->arg;

	if (err->code == 0 && dir_list_in(out, len, &infos) < 0)
		err_set(err, -EOVERFLOW,
			"list %s: too many volumes in one directory; use several pools", j->dir->path);
	job_free(j);
	done(arg, err, infos.v, infos.n);
	vec_free(&infos);
}

static void finish_marks(struct job *j, struct err *err, const char *out, size_t len)
{
	VEC(struct storage_mark) marks = { 0 };
	storage_marks_fn *done = j->fn.marks;
	void *arg = j->arg;

	for (const char *p = out; err->code == 0 && p < out + len; p += strlen(p) + 1) {
		size_t n = strcspn(p, "@ "), blank = strcspn(p, " ");
		struct storage_mark *m = vec_add(&marks);

		m->site = n < blank ? (uint32_t)strtoul(p + n + 1, NULL, 16) : 0;
		if (!p[blank] || n >= sizeof(m->identity) || STRCPY(m->where, p + blank + 1) < 0)
			err_set(err, -EBADMSG, "mark %s: what is in a file " DIR_MARK " cannot be read", j->dir->path);
		else
			memcpy(m->identity, p, n);
	}
	if (j->work.file[0] && marks.n)
		STRCPY(j->dir->marked_for, j->work.file);
	job_free(j);
	done(arg, err, marks.v, err->code ? 0 : marks.n);
	vec_free(&marks);
}

static void finish_watch(struct job *j, const struct err *err)
{
	struct job end = *j;

	job_free(j);
	end.fn.watch(end.arg, err, NULL, 0);
}

/* Each operation has its own kind of callback. @out: what the script has printed. */
static void finish_any(struct job *j, struct err *err, const char *out, size_t len)
{
	if (j->work.op == STORAGE_LIST)
		finish_list(j, err, out, len);
	else if (j->work.op == STORAGE_SPACE)
		finish_space(j, err, out);
	else if (j->work.op == STORAGE_IDENTIFY)
		finish_marks(j, err, out, len);
	else if (j->work.op == STORAGE_WATCH)
		finish_watch(j, err);
	else if (j->work.op == STORAGE_MAP)
		finish_map(j, err, out);
	else
		finish(j, err);
}

static int run(struct job *j, struct err *ret_err);

/* What was killed could not tidy up after itself. True when a child does it now. */
static bool clean_up(struct job *j, const struct err *err)
{
	if (!j->temp[0])
		return false;
	j->cleaning = true;
	j->result = *err;
	return run(j, NULL) == 0;
}

/* The script prints it, for a volume that needs one. */
static void tell_place(const struct job *j, const char *place)
{
	if (j->work.op == STORAGE_SNAPSHOT && j->work.in_use && *place && j->progress)
		j->progress(j->arg, &(struct storage_progress){ .place = place });
}

static void again(void *arg)
{
	struct job *j = arg;
	struct err err;

	if (run(j, &err) < 0)
		finish_any(j, &err, "", 0);
}

/* Each script can begin in the middle. Only a new image has no second copy of what it was made of. */
static bool wait_for_lock(struct job *j, const struct child_end *end)
{
	const char *lock = end->status > 0 ? strstr(end->err, "Failed to get ") : NULL;

	if (!lock || !strstr(lock, " lock") || j->work.from.file[0] || mono_diff_us(env_now(&j->dir->env), j->begun) > LOCKED_US)
		return false;
	env_timer(&j->dir->env, &j->soon, AGAIN_US, again, j);
	return true;
}

static void child_ended(void *arg, const struct child_end *end)
{
	struct job *j = arg;
	struct err err;

	j->child = NULL;
	if (j->cleaning) {
		err = j->result;
		finish_any(j, &err, "", 0);
		return;
	}
	if (wait_for_lock(j, end))
		return;
	if (judge(j, end, &err) == 0)
		tell_place(j, end->out);
	if (end->status < 0 && clean_up(j, &err))
		return;
	finish_any(j, &err, end->out, end->out_len);
}

static void child_said(void *arg, const char *text, size_t len)
{
	struct job *j = arg;
	int now = progress_in(text, len);

	if (!j->progress || now <= (int)j->per_cent)
		return;
	j->per_cent = (unsigned)now;
	j->progress(j->arg, &(struct storage_progress){ .per_cent = j->per_cent });
}

static int run(struct job *j, struct err *ret_err)
{
	/* To delete a file is to discard it, as far as its file system does that. */
	static const char *const wipe_words[WIPE_MAX] = { [WIPE_ZERO] = " zero" };
	struct dir *d = j->dir;
	const struct storage_work *w = &j->work;
	struct tool_file source;
	char size[24], how[80], stamp[32] = "", rate[12];
	const char *argv[4 + ARG_MAX + 1] = { "/bin/sh", "-c", dir_script, j->cleaning ? DIR_STEP_CLEAN : dir_steps[w->op] };
	struct child_spec spec = { .argv = argv, .said = child_said, .writes = !j->cleaning && storage_op_writes(j->work.op),
				   .deadline_us = j->cleaning ? 30 * US_PER_S : op_rows[w->op].deadline_us };

	snprintf(size, sizeof(size), "%" PRIu64, w->size);
	snprintf(how, sizeof(how), "%s%s%s%s%s%s%s%s", w->sparse ? "sparse" : "", w->from.thin ? " thin" : "", w->in_use || w->from.in_use ? " in-use" : "",
		 wipe_words[w->wipe] ? wipe_words[w->wipe] : "", w->remains ? " remains" : "", d->marked_for[0] ? " marked" : "",
		 w->stale_locks ? " stale-locks" : "", j->if_unlocked ? " if-unlocked" : "");
	if (w->stamp_us)
		snprintf(stamp, sizeof(stamp), "%" PRIu64 ".%06" PRIu64 "000", w->stamp_us / US_PER_S, w->stamp_us % US_PER_S);
	snprintf(rate, sizeof(rate), "%.0u", w->from.mib_per_s);
	argv[4 + ARG_RATE] = rate;
	argv[4 + ARG_STAMP] = stamp;
	argv[4 + ARG_FOLDER] = d->path;
	argv[4 + ARG_VOLUME] = j->files ?: w->volume;
	argv[4 + ARG_SIZE] = size;
	argv[4 + ARG_TEMP] = j->temp;
	argv[4 + ARG_FORMAT] = w->format[0] || w->op == STORAGE_EXPORT ? w->format : "raw";
	argv[4 + ARG_NAME] = w->name;
	argv[4 + ARG_FROM] = w->from.volume;
	argv[4 + ARG_AT] = w->from.snapshot;
	argv[4 + ARG_HOW] = how;
	tool_file_of(w->from.path, &source);
	argv[4 + ARG_FILE] = w->from.path[0] ? source.name : w->file;
	argv[4 + ARG_OBJECT] = source.object;
	argv[4 + ARG_STORED] = w->stored;
	argv[4 + ARG_FROM_STORED] = w->from.format;
	if (w->from.path[0])
		argv[4 + ARG_AT] = w->from.format;
	return d->children->ops->spawn(d->children->ctx, &spec, child_ended, j, &j->child, ret_err);
}

/* Starts a new job, or takes it back. */
static int start(struct job *j, struct err *ret_err)
{
	int r = run(j, ret_err);

	if (r < 0)
		job_free(j);
	return r;
}

/* Absolute, and by no detour: a path that is printed is the path that is meant. */
static bool path_ok(const char *path)
{
	if (path[0] != '/' || path[1] == '\0' || strlen(path) >= DIR_PATH_MAX)
		return false;
	for (const char *p = path; *p; p++)
		if ((unsigned char)*p < ' ' || *p == 127)
			return false;
	for (const char *p = path; p; p = strchr(p + 1, '/')) {
		size_t len = strcspn(p + 1, "/");

		if ((len == 1 && p[1] == '.') || (len == 2 && p[1] == '.' && p[2] == '.'))
			return false;
	}
	return true;
}

static int dir_open(void *shared, const struct pool_conf *conf, const struct storage_site *site, void **ret_ctx,
		    struct err *ret_err)
{
	struct dir *d;

	(void)shared;
	if (!path_ok(conf->path))
		return err_set(ret_err, -EINVAL,
			       "pool %s: the path must be a directory's, absolute, without . and .., "
			       "shorter than %d",
			       conf->name, DIR_PATH_MAX);
	d = mem_new(struct dir);
	d->env = site->env;
	d->children = site->children;
	d->secrets = site->secrets;
	STRCPY(d->path, conf->path);
	*ret_ctx = d;
	return 0;
}

static void dir_close(void *ctx)
{
	struct dir *d = ctx;

	while (d->jobs.n) {
		struct job *j = d->jobs.v[d->jobs.n - 1];

		if (j->child)
			d->children->ops->cancel(d->children->ctx, j->child);
		job_free(j);
	}
	vec_free(&d->jobs);
	mem_freep(&d);
}

/* The folder's path leaves room for it. */
static void temp_path(const struct job *j, const char *suffix, char ret[static STORAGE_PATH_MAX])
{
	snprintf(ret, STORAGE_PATH_MAX, "%.*s/%s%s", DIR_PATH_MAX, j->dir->path, j->temp, suffix);
}

static void image_moves(void *arg, const struct storage_progress *p)
{
	struct job *j = arg;

	if (j->progress)
		j->progress(j->arg, p);
}

/* Away with what there is of the file; then that is told. */
static void image_failed(struct job *j, const struct err *err)
{
	struct err copy = *err;

	image_free(TAKE_PTR(j->image));
	if (!clean_up(j, &copy))
		finish(j, &copy);
}

/* The copy is whole, under its temporary name: what is left is as for any new volume. */
static void image_written(void *arg, const struct err *err)
{
	struct job *j = arg;
	struct err failed;

	if (err->code) {
		image_failed(j, err);
		return;
	}
	image_free(TAKE_PTR(j->image));
	if (run(j, &failed) < 0)
		finish(j, &failed);
}

static void image_opened(void *arg, const struct err *err, uint64_t size, uint64_t need)
{
	struct job *j = arg;
	char path[STORAGE_PATH_MAX];
	struct err failed = *err;

	(void)need;
	temp_path(j, "", path);
	if (j->progress && !err->code)
		j->progress(j->arg, &(struct storage_progress){ .size = size });
	if (err->code || image_write(j->image, path, j->work.format[0] ? j->work.format : "raw", false, image_moves, image_written, &failed) < 0)
		image_failed(j, &failed);
}

static int start_image(struct job *j, struct err *ret_err)
{
	char scratch[STORAGE_PATH_MAX];
	const struct image_conf conf = { .path = j->work.from.file,
					 .secrets = j->dir->secrets,
					 .sha256 = j->work.from.sha256,
					 .chain = j->work.from.chain,
					 .scratch = scratch,
					 .progress = image_moves };
	int r;

	temp_path(j, ".unpacked", scratch);
	r = image_open(j->dir->children, &conf, image_opened, j, &j->image, ret_err);
	if (r < 0)
		job_free(j);
	return r;
}

static bool format_ok(const struct storage_work *w)
{
	return w->op == STORAGE_EXPORT || !w->format[0] || !strcmp(w->format, "raw") || !strcmp(w->format, "qcow2");
}

static int dir_work(void *ctx, const struct storage_work *w, storage_progress_fn *progress, storage_done_fn *done, void *arg,
		    struct err *ret_err)
{
	struct dir *d = ctx;
	struct job *j;

	if (!dir_steps[w->op] || !format_ok(w))
		return err_set(ret_err, -EOPNOTSUPP, "volume %s: a pool of files cannot do that", w->volume);
	j = job_new(d, w->op, w->volume, arg);
	j->work = *w;
	j->fn.done = done;
	j->progress = progress;
	/* Another node may be at work in the same folder. */
	snprintf(j->temp, sizeof(j->temp), ".%s.%s.domus-new", w->volume, storage_salt(&d->env).text);
	return w->from.file[0] ? start_image(j, ret_err) : start(j, ret_err);
}

static void cancelled(void *arg)
{
	struct job *j = arg;
	struct err err = j->result;

	finish(j, &err);
}

/* A snapshot in an image changes that. */
static bool can_be_given_up(const struct storage_work *w)
{
	return w->op == STORAGE_CREATE || w->op == STORAGE_EXPORT || (w->op == STORAGE_SNAPSHOT && !strcmp(w->format, "raw"));
}

static void dir_cancel(void *ctx, const void *arg)
{
	struct dir *d = ctx;
	struct job *const *at, *j = NULL;
	struct err err;

	vec_each(at, &d->jobs)
		if ((*at)->arg == arg && can_be_given_up(&(*at)->work))
			j = *at;
	if (!j || j->cleaning || (!j->child && !j->image && !j->soon))
		return;
	env_cancel(&d->env, &j->soon);
	if (j->child)
		d->children->ops->cancel(d->children->ctx, TAKE_PTR(j->child));
	image_free(TAKE_PTR(j->image));
	err_set(&err, -ECANCELED, "%s %s/%s: cancelled", op_rows[j->work.op].what, d->path, j->work.volume);
	if (!clean_up(j, &err))
		env_defer(&d->env, &j->soon, cancelled, j);
}

static int dir_list(void *ctx, storage_list_fn *done, void *arg, struct err *ret_err)
{
	struct job *j = job_new(ctx, STORAGE_LIST, "", arg);

	j->fn.list = done;
	return start(j, ret_err);
}

static int dir_space(void *ctx, storage_space_fn *done, void *arg, struct err *ret_err)
{
	struct job *j = job_new(ctx, STORAGE_SPACE, "", arg);

	j->fn.space = done;
	return start(j, ret_err);
}

static int dir_watch(void *ctx, storage_watch_fn *done, void *arg, struct err *ret_err)
{
	struct job *j = job_new(ctx, STORAGE_WATCH, "", arg);

	j->fn.watch = done;
	return start(j, ret_err);
}

static int dir_touch(void *ctx, const char *files, storage_done_fn *done, void *arg, struct err *ret_err)
{
	struct job *j = job_new(ctx, STORAGE_TOUCH, "", arg);

	j->fn.done = done;
	j->files = mem_strdup(files);
	return start(j, ret_err);
}

static int dir_identify(void *ctx, const char *ours, const char *instead, storage_marks_fn *done, void *arg, struct err *ret_err)
{
	struct job *j = job_new(ctx, STORAGE_IDENTIFY, "", arg);

	if (ours ? strcmp(ours, j->dir->marked_for) != 0 : instead != NULL)
		j->dir->marked_for[0] = '\0';
	j->fn.marks = done;
	STRCPY(j->work.file, ours ? ours : "");
	STRCPY(j->work.name, instead ? instead : "");
	snprintf(j->temp, sizeof(j->temp), DIR_MARK ".%s.domus-new", storage_salt(&j->dir->env).text);
	return start(j, ret_err);
}

static int dir_map(void *ctx, const struct ticket *ticket, storage_mapped_fn *done, void *arg,
		   struct err *ret_err)
{
	struct job *j = job_new(ctx, STORAGE_MAP, ticket->volume, arg);

	j->fn.mapped = done;
	j->if_unlocked = ticket->if_unlocked;
	STRCPY(j->work.stored, ticket->stored);
	return start(j, ret_err);
}

static void unmapped(void *arg)
{
	struct err none = { 0 };

	finish(arg, &none);
}

/* A plain file needs no unmapping. It cannot be cut off either: rule G2. */
static int dir_unmap(void *ctx, const struct ticket *ticket, storage_done_fn *done, void *arg,
		     struct err *ret_err)
{
	struct dir *d = ctx;
	struct job *j = job_new(d, STORAGE_UNMAP, ticket->volume, arg);

	(void)ret_err;
	j->fn.done = done;
	env_defer(&d->env, &j->soon, unmapped, j);
	return 0;
}

const struct storage_backend storage_dir = {
	.name = "dir",
	.open = dir_open,
	.close = dir_close,
	.work = dir_work,
	.cancel = dir_cancel,
	.list = dir_list,
	.space = dir_space,
	.watch = dir_watch,
	.touch = dir_touch,
	.identify = dir_identify,
	.map = dir_map,
	.unmap = dir_unmap,
};
