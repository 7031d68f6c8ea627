/* SPDX-License-Identifier: Apache-2.0
 * The `lvm` backend: a volume is a linear logical volume of the pool's group, mapped only where a ticket is.
 *
 * A raw one has its whole space from the start; a qcow2 gets more whenever its guest has filled what there is. Nodes share the group without lvmlockd:
 * who changes its metadata has the cluster's lock of the pool. Volumes are mapped and unmapped without writing any. */
#include "storage/lvm.h"
#include "lvm_priv.h"
#include "storage/progress.h"
#include "storage/tool_file.h"
#include "storage/writes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LVM       "/sbin/lvm"
#define CHANGE_US (120 * US_PER_S)
#define DEVICE_US (60 * US_PER_S)
#define TELL_US   (20 * US_PER_S) /* so that lvm and udev do not compete with the guest's start */

#define UNMAP_RETRIES  50
#define UNMAP_RETRY_US (200 * US_PER_MS)

/* What the tools print in the C locale. */
static const struct {
	const char *text;
	int code;
} message_rows[] = {
	{ "insufficient free space", -ENOSPC }, { "Insufficient free space", -ENOSPC },
	{ "No space left on device", -ENOSPC }, { "already exists", -EEXIST },
	{ "Volume group \"", -ENODEV },         { "is reserved", -EINVAL },
	{ "are reserved", -EINVAL },
};

static struct lvm_job *job_new(struct lvm *l, enum storage_op op, const char *volume, void *arg)
{
	struct lvm_job *j = mem_new(struct lvm_job);

	j->lvm = l;
	j->work.op = op;
	j->step = lvm_plans[op];
	j->on = &j->parts[LVM_SELF];
	j->arg = arg;
	STRCPY(j->parts[LVM_SELF].name, volume);
	STRCPY(j->work.volume, volume);
	vec_push(&l->jobs, j);
	return j;
}

static void give_lock(struct lvm_job *j)
{
	const struct storage_locks *locks = &j->lvm->site->locks;

	if (j->asks_lock)
		locks->ops->forget(locks->ctx, j);
	if (j->has_lock)
		locks->ops->give(locks->ctx, j->lvm->pool, j->generation);
	j->asks_lock = j->has_lock = false;
}

static void swept(void *arg, const struct child_end *end)
{
	(void)arg;
	(void)end;
}

/* Large files take their time to go. What agents have left that died over an import goes too, a day later. */
static void sweep_scratch(const struct lvm_job *j)
{
	static const char script[] =
#include <storage/lvm/lvm_sweep.inc>
		;
	const char *words[] = { "/bin/sh", "-c", script, "domus-storage", j->scratch, NULL };
	const struct child_spec spec = { .argv = words, .deadline_us = CHANGE_US };
	const struct children *c = j->lvm->site->children;
	struct child *child;

	c->ops->spawn(c->ctx, &spec, swept, NULL, &child, NULL);
}

/* It is the pool's no longer, which may be closed from now on. */
static void job_leave(struct lvm_job *j)
{
	vec_drop(&j->lvm->jobs, j);
	env_cancel(&j->lvm->site->env, &j->soon);
	image_free(TAKE_PTR(j->image));
	if (j->scratch[0])
		sweep_scratch(j);
}

static void job_free(struct lvm_job *j)
{
	struct lvm_part *p;

	for (size_t i = 0; i < LVM_PARTS; i++)
		if (j->parts[i].there)
			lvm_volume_clear(&j->parts[i].found);
	vec_each(p, &j->chain)
		lvm_volume_clear(&p->found);
	vec_free(&j->chain);
	vec_free(&j->infos);
	vec_free(&j->findings);
	vec_free(&j->left);
	mem_freep(&j);
}

void lvm_link(const struct lvm *l, const char *name, char ret[static STORAGE_PATH_MAX])
{
	snprintf(ret, STORAGE_PATH_MAX, "/dev/domus/%s/%s", l->pool, name);
}

static void tell_done(struct lvm_job *j, const struct err *err)
{
	if (j->fn.done)
		j->fn.done(j->arg, err);
}

static void tell_map(struct lvm_job *j, const struct err *err)
{
	char link[STORAGE_PATH_MAX];

	lvm_link(j->lvm, j->work.volume, link);
	j->fn.mapped(j->arg, err, err->code ? NULL : link);
}

static void tell_list(struct lvm_job *j, const struct err *err)
{
	if (j->infos.n)
		qsort(j->infos.v, j->infos.n, sizeof(*j->infos.v), volume_info_order);
	j->fn.list(j->arg, err, j->infos.v, err->code ? 0 : j->infos.n);
}

static void tell_space(struct lvm_job *j, const struct err *err)
{
	j->fn.space(j->arg, err, &j->space);
}

static void tell_watch(struct lvm_job *j, const struct err *err)
{
	j->fn.watch(j->arg, err, j->findings.v, err->code ? 0 : j->findings.n);
}

static void tell_mark(struct lvm_job *j, const struct err *err)
{
	/* A group's UUID is random, so any sum of it tells two groups apart. */
	for (const char *c = j->mark.identity; *c; c++)
		j->mark.site = j->mark.site * 31 + (unsigned char)*c;
	j->fn.marks(j->arg, err, &j->mark, err->code ? 0 : 1);
}

static const struct {
	const char *name;
	void (*tell)(struct lvm_job *j, const struct err *err);
} op_rows[STORAGE_OP_MAX] = {
	[STORAGE_CREATE] = { "create", tell_done },
	[STORAGE_REMOVE] = { "delete", tell_done },
	[STORAGE_LIST] = { "list", tell_list },
	[STORAGE_MAP] = { "map", tell_map },
	[STORAGE_UNMAP] = { "unmap", tell_done },
	[STORAGE_RESIZE] = { "resize", tell_done },
	[STORAGE_RENAME] = { "rename", tell_done },
	[STORAGE_SNAPSHOT] = { "keep", tell_done },
	[STORAGE_SNAPSHOT_COPIED] = { "keep", tell_done },
	[STORAGE_SNAPSHOT_REMOVE] = { "delete a snapshot of", tell_done },
	[STORAGE_REVERT] = { "revert", tell_done },
	[STORAGE_EXPORT] = { "export", tell_done },
	[STORAGE_ROOM] = { "make room for", tell_done },
	[STORAGE_SPACE] = { "measure", tell_space },
	[STORAGE_WATCH] = { "look at", tell_watch },
	[STORAGE_IDENTIFY] = { "identify", tell_mark },
};

static void go_on(void *ctx);

/* The one that is at it, or is next. */
static struct lvm_job *first_to_tell(const struct lvm *l)
{
	struct lvm_job *const *j;

	vec_each(j, &l->jobs)
		if ((*j)->tells)
			return *j;
	return NULL;
}

/* One at a time: after a node's start there may be hundreds, and each takes an lvm of its own. */
static void tell_next(struct lvm *l)
{
	struct lvm_job *j = first_to_tell(l);
	int64_t wait_us = j ? mono_diff_us(j->due, env_now(&l->site->env)) : 0;

	if (j)
		env_timer(&l->site->env, &j->soon, wait_us > 0 ? wait_us : 0, go_on, j);
}

/* It would say what is not true any more. */
static void cancel_telling(const struct lvm *l, const char *volume)
{
	struct lvm_job *const *j;

	vec_each(j, &l->jobs)
		if ((*j)->tells && !strcmp((*j)->work.volume, volume))
			(*j)->cancelled = true;
}

/* Who it is now goes into its tags, some time later and if that can be done: lvs shows it to people. */
static void tell_owner(const struct lvm_job *mapped)
{
	struct lvm_job *j = job_new(mapped->lvm, STORAGE_UNMAP, mapped->work.volume, NULL);

	cancel_telling(j->lvm, j->work.volume);
	j->due = mono_add(env_now(&j->lvm->site->env), TELL_US);
	j->step = lvm_tell;
	j->tells = true;
	j->ticket = mapped->ticket;
	STRCPY(j->parts[LVM_SELF].found.owner, mapped->parts[LVM_SELF].found.owner);
	if (first_to_tell(j->lvm) == j)
		tell_next(j->lvm);
}

void lvm_note_mapped(struct lvm *l, const char *name, bool mapped)
{
	struct lvm_name *m;

	for (size_t i = l->mapped.n; i-- > 0;)
		if (!strcmp(l->mapped.v[i].text, name))
			vec_remove(&l->mapped, i);
	if (mapped) {
		m = vec_add(&l->mapped);
		STRCPY(m->text, name);
	}
}

static void finish(struct lvm_job *j, const struct err *err)
{
	struct err copy = *err;

	give_lock(j);
	if (!err->code && !j->tells && (j->work.op == STORAGE_MAP || j->work.op == STORAGE_UNMAP))
		lvm_note_mapped(j->lvm, j->work.volume, j->work.op == STORAGE_MAP);
	if (j->work.op == STORAGE_MAP && !err->code && j->ticket.mode == ACCESS_PRIVATE)
		tell_owner(j);
	job_leave(j);
	if (j->tells)
		tell_next(j->lvm);
	op_rows[j->work.op].tell(j, &copy);
	job_free(j);
}

static void fail(struct lvm_job *j, const struct err *err)
{
	const struct lvm_step *s = *j->step;

	if (s && s->may_fail) {
		j->step += 1 - (s->ended ? s->ended(j, NULL, NULL) : 0);
	} else if (j->undoing) {
		finish(j, &j->result);
		return;
	} else {
		j->result = *err;
		j->undoing = true;
		j->step = lvm_undo;
	}
	go_on(j);
}

static int prefix(const struct lvm_job *j, struct err *err)
{
	char what[2 * STORAGE_NAME_MAX + 32];

	snprintf(what, sizeof(what), "%s %s%s%s", op_rows[j->work.op].name, j->lvm->group,
		 *j->work.volume ? "/" : "", j->work.volume);
	return err_prefix(err, what);
}

static void locked(void *arg, const struct err *err, uint64_t generation)
{
	struct lvm_job *j = arg;
	struct err copy = *err;

	j->asks_lock = false;
	j->has_lock = err->code == 0;
	j->generation = generation;
	if (!err->code)
		go_on(j);
	else
		fail(j, &copy);
}

/* LVM_WAIT: the step is begun again when the lock is there. */
static int take_lock(struct lvm_job *j, struct err *ret_err)
{
	const struct storage_locks *locks = &j->lvm->site->locks;
	int r;

	if (!locks->ops || j->lvm->locked)
		return 0;
	/* One that was lost is taken again: lvm reads anew what has become of the group, and nothing of ours was half written. */
	if (j->has_lock && !locks->ops->holds(locks->ctx, j->lvm->pool, j->generation))
		give_lock(j);
	if (j->has_lock)
		return 0;
	if (j->unwanted)
		return err_set(ret_err, -ECANCELED, "cancelled before it finished");
	r = locks->ops->take(locks->ctx, j->lvm->pool, locked, j, ret_err);
	j->asks_lock = r == 0;
	return r < 0 ? r : LVM_WAIT;
}

static int begin(struct lvm_job *j, struct err *ret_err)
{
	const struct lvm_step *s = *j->step;

	if (j->cancelled && !j->undoing)
		return err_set(ret_err, -ECANCELED, "cancelled on request");
	if (!s->writes)
		give_lock(j);
	j->on = s->which == LVM_MADE ? j->made : &j->parts[s->which];
	return j->on ? s->begin(j, ret_err) : 0;
}

/* Begins steps until one has something to wait for. */
static void go_on(void *ctx)
{
	struct lvm_job *j = ctx;
	struct err err = { 0 };
	int r = 0;

	while (*j->step) {
		r = begin(j, &err);
		if (r)
			break;
		j->step++;
	}
	if (r == LVM_WAIT)
		return;
	if (r < 0) {
		prefix(j, &err);
		fail(j, &err);
		return;
	}
	finish(j, j->undoing ? &j->result : &err);
}

/* The step has ended well, if @r is not negative: where to go from there. */
static void judged(struct lvm_job *j, int r, struct err *err)
{
	if (r < 0) {
		prefix(j, err);
		fail(j, err);
		return;
	}
	j->step += 1 - r;
	go_on(j);
}

void lvm_went(struct lvm_job *j, const struct err *err)
{
	const struct lvm_step *s = *j->step;
	struct err copy = *err;

	judged(j, copy.code ? copy.code : s->ended ? s->ended(j, NULL, &copy) : 0, &copy);
}

/* lvm warns first and says last what was wrong, unless it says that this ends the whole group's turn, or points to its help. */
static void complaint(const char *text, char ret[static 160])
{
	ret[0] = '\0';
	while (*text) {
		size_t len = strcspn(text, "\n"), blanks = strspn(text, " ");

		if (len > blanks && strncmp(text + blanks, "WARNING", 7) &&
		    strncmp(text + blanks, "Cannot process", 14) && strncmp(text + blanks, "Run `", 5))
			snprintf(ret, 160, "%.*s", (int)(len - blanks), text + blanks);
		text += len;
		text += *text == '\n';
	}
}

static int judge(const struct child_end *end, struct err *ret_err)
{
	char text[160];

	if (end->status == 0)
		return 0;
	if (end->timed_out)
		return err_set(ret_err, -ETIMEDOUT,
			       "no answer in time; do the disks of the group answer?");
	complaint(tool_file_cause(end->err), text);
	for (size_t i = 0; i < ARRAY_SIZE(message_rows); i++)
		if (strstr(text, message_rows[i].text))
			return err_set(ret_err, message_rows[i].code, "%s", text);
	return err_set(ret_err, -EIO, "%s",
		       *text        ? text
		       : end->signo ? "a tool was killed"
				    : "a tool failed without a word");
}

static void child_ended(void *arg, const struct child_end *end)
{
	struct lvm_job *j = arg;
	struct err err = { 0 };
	int r = judge(end, &err);

	j->child = NULL;
	if (r == 0 && (*j->step)->ended)
		r = (*j->step)->ended(j, end, &err);
	judged(j, r, &err);
}

static void looked(void *arg, const struct child_end *end, const json_t *report)
{
	struct lvm_job *j = arg;

	j->report = report;
	child_ended(j, end);
}

int lvm_ask(struct lvm_job *j)
{
	lvm_look_ask(j->lvm->look, looked, j);
	return LVM_WAIT;
}

void lvm_progress(struct lvm_job *j, const struct storage_progress *p)
{
	if (!j->progress || (!p->size && !p->place && p->per_cent <= j->per_cent))
		return;
	j->per_cent = p->per_cent;
	j->progress(j->arg, p);
}

static void child_said(void *arg, const char *text, size_t len)
{
	struct lvm_job *j = arg;
	int now = (*j->step)->slow ? progress_in(text, len) : -1;

	if (now >= 0)
		lvm_progress(j, &(struct storage_progress){ .per_cent = (unsigned)now });
}

int lvm_run(struct lvm_job *j, const char *const *words, int64_t deadline_us, struct err *ret_err)
{
	struct child_spec spec = { .argv = words, .deadline_us = deadline_us, .writes = storage_op_writes(j->work.op), .out_max = LVM_REPORT_MAX, .said = child_said };
	const struct children *c = j->lvm->site->children;
	int r = c->ops->spawn(c->ctx, &spec, child_ended, j, &j->child, ret_err);

	return r < 0 ? r : LVM_WAIT;
}

/* lvm itself touches no device, unless lvmlockd has to know of it. */
int lvm_change(struct lvm_job *j, const char *command, const char *const *words,
	       struct err *ret_err)
{
	const char *all[LVM_ARGS_MAX] = { LVM,  command, "--config", LVM_CONFIG,
					  "-y", "-q" };
	int r = (*j->step)->writes ? take_lock(j, ret_err) : 0;
	size_t n = 6;

	if (r)
		return r;
	if (!j->lvm->locked) {
		all[n++] = "--driverloaded";
		all[n++] = "n";
	}
	while (*words)
		all[n++] = *words++;
	return lvm_run(j, all, CHANGE_US, ret_err);
}

/* udev opens a device that lvm has activated whenever a writer closes it. That must not fail a finished copy. */
static bool should_retry(const struct lvm_job *j, const struct err *err)
{
	return err->code == -EBUSY && (*j->step)->unmaps && j->on->mapped && j->retries < UNMAP_RETRIES;
}

static void device_done(void *arg, const struct err *err, const struct dm_device *devices, size_t n)
{
	struct lvm_job *j = arg;

	(void)devices;
	(void)n;
	if (should_retry(j, err)) {
		j->retries++;
		env_timer(&j->lvm->site->env, &j->soon, UNMAP_RETRY_US, go_on, j);
		return;
	}
	j->retries = 0;
	lvm_went(j, err);
}

int lvm_device(struct lvm_job *j, enum dm_verb verb, const char *name, const char *uuid,
	       const char *table, struct err *ret_err)
{
	char link[STORAGE_PATH_MAX];
	const struct dm_order order = { .verb = verb,
					.group = j->lvm->group,
					.volume = name,
					.link = link,
					.uuid = uuid,
					.table = table };
	int r;

	lvm_link(j->lvm, name, link);
	r = dm_client_order(j->lvm->dm, &order, DEVICE_US, device_done, j, ret_err);
	return r < 0 ? r : LVM_WAIT;
}

/* ---- the backend ---- */

/* As lvm has it; "-" begins an option. */
static bool group_ok(const char *name)
{
	size_t len = strlen(name);

	return len && len < STORAGE_NAME_MAX && *name != '-' && *name != '.' &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+_.-") ==
		       len;
}

static int pool_open(void *shared, const struct pool_conf *conf, const struct storage_site *site,
		     void **ret_ctx, struct err *ret_err)
{
	struct lvm *l;

	if (!group_ok(conf->path))
		return err_set(ret_err, -EINVAL,
			       "pool %s: the name of a volume group is expected, as vgs shows it",
			       conf->name);
	l = mem_new(struct lvm);
	l->site = site;
	l->dm = dm_client_new(site->children, &site->env, shared);
	/* The first order may be to cut off what an earlier agent has mapped. If it cannot be started, each order says so. */
	dm_client_start(l->dm, NULL);
	STRCPY(l->pool, conf->name);
	STRCPY(l->group, conf->path);
	l->look = lvm_look_of(l);
	l->reserves = strcmp(conf->backend, "lvm") != 0;
	*ret_ctx = l;
	return 0;
}

/* What the child did is found half done by whoever does it again. */
static void stop(struct lvm_job *j)
{
	const struct children *c = j->lvm->site->children;

	if (j->child)
		c->ops->cancel(c->ctx, TAKE_PTR(j->child));
	image_free(TAKE_PTR(j->image));
}

static void pool_close(void *ctx)
{
	struct lvm *l = ctx;

	dm_client_free(l->dm);
	lvm_look_free(l->look);
	while (l->jobs.n) {
		struct lvm_job *j = l->jobs.v[l->jobs.n - 1];

		/* A killed lvm may write for as long as its disk does not answer: then the lock stays with this node's life. */
		j->has_lock = j->has_lock && !j->child;
		stop(j);
		give_lock(j);
		job_leave(j);
		job_free(j);
	}
	vec_free(&l->jobs);
	vec_free(&l->bases);
	vec_free(&l->mapped);
	vec_free(&l->disks);
	mem_freep(&l);
}

static int check(const struct lvm *l, const struct storage_work *w, struct err *ret_err)
{
	if (w->format[0] && strcmp(w->format, "raw") && strcmp(w->format, "qcow2") &&
	    w->op != STORAGE_EXPORT)
		return err_set(ret_err, -ENOTSUP, "pool %s: volumes are raw or qcow2", l->pool);
	if (w->op == STORAGE_CREATE && w->sparse && strcmp(w->format, "qcow2") &&
	    !w->from.volume[0] && !w->from.path[0] && !w->from.file[0])
		return err_set(
			ret_err, -ENOTSUP,
			"pool %s: only a qcow2 volume can take its space when it is written to",
			l->pool);
	return 0;
}

/* Begins it from the loop. */
static int start(struct lvm_job *j)
{
	env_defer(&j->lvm->site->env, &j->soon, go_on, j);
	return 0;
}

static int pool_work(void *ctx, const struct storage_work *work, storage_progress_fn *progress,
		     storage_done_fn *done, void *arg, struct err *ret_err)
{
	struct lvm_job *j;
	int r = check(ctx, work, ret_err);

	if (r < 0)
		return r;
	j = job_new(ctx, work->op, work->volume, arg);
	j->work = *work;
	j->progress = progress;
	j->fn.done = done;
	return start(j);
}

/* A snapshot in an image changes that. */
static bool can_be_given_up(const struct storage_work *w)
{
	return w->op == STORAGE_CREATE || w->op == STORAGE_EXPORT || w->op == STORAGE_ROOM || (w->op == STORAGE_SNAPSHOT && !strcmp(w->format, "raw"));
}

/* What changes metadata ends as it is, and is undone after it. */
static void pool_cancel(void *ctx, const void *arg)
{
	struct lvm *l = ctx;
	struct lvm_job *const *at, *j = NULL;

	vec_each(at, &l->jobs)
		if ((*at)->arg == arg)
			j = *at;
	if (!j)
		return;
	/* Whatever it is, and also when it undoes what has failed, it does not wait for the lock any more: who has that may hang. */
	j->unwanted = true;
	j->cancelled = !j->undoing && can_be_given_up(&j->work);
	if (j->asks_lock) {
		give_lock(j);
		start(j);
	} else if (j->cancelled && *j->step && (*j->step)->slow && (j->child || j->image)) {
		stop(j);
		start(j);
	}
}

/* A key that is put on a disk now could be one that others have just taken away, since they know this node to be off. */
static void pool_shut(void *ctx)
{
	const struct lvm *l = ctx;
	struct lvm_job *const *j;

	vec_each(j, &l->jobs) {
		if (*(*j)->step != &lvm_guard || !(*j)->child)
			continue;
		stop(*j);
		start(*j);
	}
}

static int pool_list(void *ctx, storage_list_fn *done, void *arg, struct err *ret_err)
{
	struct lvm_job *j = job_new(ctx, STORAGE_LIST, "", arg);

	(void)ret_err;
	j->fn.list = done;
	return start(j);
}

static int pool_space(void *ctx, storage_space_fn *done, void *arg, struct err *ret_err)
{
	struct lvm_job *j = job_new(ctx, STORAGE_SPACE, "", arg);

	(void)ret_err;
	j->fn.space = done;
	return start(j);
}

/* The group has its identity from the start, and it cannot lie in another one. */
static int pool_identify(void *ctx, const char *ours, const char *instead, storage_marks_fn *done, void *arg, struct err *ret_err)
{
	struct lvm_job *j = job_new(ctx, STORAGE_IDENTIFY, "", arg);

	(void)ours;
	(void)instead;
	(void)ret_err;
	j->fn.marks = done;
	return start(j);
}

static int pool_watch(void *ctx, storage_watch_fn *done, void *arg, struct err *ret_err)
{
	struct lvm_job *j = job_new(ctx, STORAGE_WATCH, "", arg);

	(void)ret_err;
	j->fn.watch = done;
	/* Disks may have come to the group, or have forgotten what was reserved. */
	j->lvm->guarded = 0;
	return start(j);
}

static int pool_map(void *ctx, const struct ticket *ticket, storage_mapped_fn *done, void *arg,
		    struct err *ret_err)
{
	struct lvm_job *j = job_new(ctx, STORAGE_MAP, ticket->volume, arg);

	(void)ret_err;
	j->ticket = *ticket;
	j->fn.mapped = done;
	return start(j);
}

static int pool_unmap(void *ctx, const struct ticket *ticket, storage_done_fn *done, void *arg,
		      struct err *ret_err)
{
	struct lvm_job *j = job_new(ctx, STORAGE_UNMAP, ticket->volume, arg);

	(void)ret_err;
	cancel_telling(ctx, ticket->volume);
	j->ticket = *ticket;
	j->fn.done = done;
	return start(j);
}

struct storage_backend storage_lvm(const char *helper)
{
	return (struct storage_backend){ .name = "lvm",
					 .shared = (void *)helper,
					 .open = pool_open,
					 .close = pool_close,
					 .work = pool_work,
					 .cancel = pool_cancel,
					 .list = pool_list,
					 .space = pool_space,
					 .watch = pool_watch,
					 .identify = pool_identify,
					 .map = pool_map,
					 .unmap = pool_unmap };
}

struct storage_backend storage_lvm_reserved(const char *helper)
{
	struct storage_backend b = storage_lvm(helper);

	b.name = "lvm-reserved";
	b.shut = pool_shut;
	return b;
}
