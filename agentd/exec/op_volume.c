/* SPDX-License-Identifier: Apache-2.0
 * Operations on volumes: what the model wants becomes work of the storage, and, where a guest has them open here, of its hypervisor.
 *
 * All of it can be begun again from the start: by a later agent here, or by another node. */
#include "exec_priv.h"

#include "policy/guard.h"

#include <string.h>

#define PROGRESS_US US_PER_S	/* it is told no more often: each word is an entry of the ledger */

static const char *stored_as(const struct volume *v)
{
	return v->format[0] ? v->format : "raw";
}

static const struct volume *target_of(const struct job *j)
{
	return model_volume(j->x->conf.model, j->op.pool, j->op.volume);
}

/*
 * An error by which it is done all the same: an agent before us, here or elsewhere, began it; or it is about a volume that failed before, in
 * a pool whose place is not there (-ENODEV). A good one's place may be missing on this node only. A draft never takes
 * what it finds: that may be somebody's data, and would be overwritten, or would replace the disk that moves.
 */
static bool is_settled(const struct job *j, int code)
{
	const struct volume *v = target_of(j);

	if (j->op.kind == OP_VOLUME_CREATE)
		return code == -EEXIST && !(v && v->draft) && (j->inherited || (v && v->again));
	return j->op.kind == OP_VOLUME_DELETE && (code == -ENOENT || (code == -ENODEV && v && v->was_failed));
}

/* Something else has the new volume's name, or the data that a restore renames is gone. */
static bool is_not_its_own(const struct job *j, int code)
{
	const struct volume *v = target_of(j);

	if (j->op.kind == OP_VOLUME_CREATE)
		return code == -EEXIST && !is_settled(j, code);
	return code == -ENOENT && v && v->task && v->task->stored_as[0];
}

static void worked(void *ctx, const struct err *err)
{
	struct job *j = ctx;
	static const struct err fine;

	j->parts++;
	j->foreign = is_not_its_own(j, err->code);
	job_called(j, is_settled(j, err->code) ? &fine : err);
}

static void moves_on(void *ctx, const struct storage_progress *p)
{
	struct job *j = ctx;
	const struct env *env = &j->x->conf.env;
	struct command c = { .kind = CMD_REPORT_PROGRESS, .operation = j->op.id, .size = p->per_cent };

	if (p->size)
		j->size = p->size;
	if (p->place && j->parts < SPEC_DRIVES_MAX) {
		mem_freep(&j->places[j->parts]);
		j->places[j->parts] = mem_strdup(p->place);
	}
	if (j->dropped || !p->per_cent || p->per_cent > 99 ||
	    (j->told.us && mono_diff_us(env_now(env), j->told) < PROGRESS_US))
		return;
	j->told = env_now(env);
	c.epoch = j->x->conf.model->level >= 9 ? j->size : 0;
	j->x->conf.events->report(j->x->conf.ctx, &c);
}

/* Ledger time may stand still, but the index never does. */
static uint64_t stamp_of(const struct volume *v)
{
	return v->created_us ? (uint64_t)v->created_us + v->created : 0;
}

static void describe_creation(const struct volume *v, const struct volume_task *t, struct storage_work *w)
{
	w->size = v->size;
	w->sparse = v->sparse;
	STRCPY(w->format, v->format);
	if (!t)
		return;
	w->stamp_us = stamp_of(v);
	w->from.thin = t->thin;
	w->from.chain = t->chain;
	w->from.mib_per_s = t->mib_per_s;
	if (!t->from_pool[0])
		STRCPY(w->from.volume, t->from);
	STRCPY(w->from.snapshot, t->at);
	STRCPY(w->from.file, t->file);
	STRCPY(w->from.sha256, t->sha256);
}

static void describe_deletion(const struct volume *v, const struct volume_task *t, struct storage_work *w)
{
	static const enum storage_wipe wipes[WIPE_KINDS] = { [WIPE_ZEROS] = WIPE_ZERO, [WIPE_DISCARDED] = WIPE_DISCARD };

	/* Below level 5 only an import shows that it was never made: it has no size. */
	w->remains = v->unmade || !v->size;
	w->stamp_us = stamp_of(v);
	w->wipe = t ? wipes[t->wipe] : WIPE_NOT;
}

static void describe_change(const struct volume *v, const struct volume_task *t, struct storage_work *w)
{
	w->size = t->size;
	w->sparse = v->sparse;
	STRCPY(w->name, t->name);
	STRCPY(w->file, t->file);
	if (t->stored_as[0])
		STRCPY(w->volume, t->stored_as);
	STRCPY(w->format, t->format);
}

static void describe_snapshot(const struct volume *v, const struct volume_task *t, struct storage_work *w)
{
	STRCPY(w->name, t->name);
	STRCPY(w->format, v->format[0] ? v->format : "raw");
}

/* What an operation means to the storage, and to the hypervisor of a guest that has the volume open. */
static const struct volume_row {
	enum storage_op op;
	void (*describe)(const struct volume *v, const struct volume_task *t, struct storage_work *w);
	int (*tell_guest)(struct job *j, struct local *l, struct err *ret_err);
} *row_of(const struct job *j);

/* The volumes of the operation that come after the first @skip, one at a time: they stand in the order of their names. */
static const struct volume *volume_after(const struct job *j, size_t skip)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	while ((v = map_next(j->x->conf.model->lookup->busy, &it)))
		if (v->operation == j->op.id && v->task && v->task->kind == j->op.kind && !skip--)
			return v;
	return NULL;
}

static int disk_of(const struct job *j, const struct volume *v)
{
	return machine_slot(model_guest(j->x->conf.model, j->op.guest), v->pool, v->name);
}

static bool has_places(const struct job *j)
{
	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		if (j->places[i])
			return true;
	return false;
}

static int tell_size(struct job *j, struct local *l, struct err *ret_err)
{
	const struct volume *v = volume_after(j, 0);
	const struct driver *driver = &j->x->conf.driver;

	return driver->ops->resize(driver->drv, l->domain, (unsigned)disk_of(j, v), v->task->size, job_called, j, ret_err);
}

static void copies_move_on(void *ctx, unsigned per_cent)
{
	moves_on(ctx, &(struct storage_progress){ .per_cent = per_cent });
}

/* Of what its images keep themselves, and of what is copied to places that the storage has made by now. */
static int tell_snapshot(struct job *j, struct local *l, struct err *ret_err)
{
	const struct driver *driver = &j->x->conf.driver;
	const char *copies[SPEC_DRIVES_MAX] = { NULL };
	struct snapshot_params params = { .take = j->op.kind == OP_SNAPSHOT_CREATE, .copies = copies, .progress = copies_move_on };
	const struct volume *v;

	params.freeze = params.take && local_state(j->x, l) == DOMAIN_RUNNING && guest_wants_freeze(model_guest(j->x->conf.model, j->op.guest));
	for (size_t i = 0; i < SPEC_DRIVES_MAX && (v = volume_after(j, i)); i++) {
		int disk = disk_of(j, v);

		if (disk < 0 || disk >= SPEC_DRIVES_MAX)
			return err_set(ret_err, -ESTALE, "guest %s: volume %s/%s is none of its disks any more", j->op.guest, v->pool, v->name);
		STRCPY(params.name, v->task->name);
		if (!strcmp(v->format, "qcow2"))
			params.disks |= UINT64_C(1) << disk;
		else
			copies[disk] = j->places[i];
	}
	return params.disks || has_places(j) ? driver->ops->snapshot(driver->drv, l->domain, &params, job_called, j, ret_err) : 1;
}

static const struct volume_row rows[OP_KIND_MAX] = {
	[OP_VOLUME_CREATE] = { STORAGE_CREATE, describe_creation, NULL },
	[OP_VOLUME_DELETE] = { STORAGE_REMOVE, describe_deletion, NULL },
	[OP_VOLUME_RESIZE] = { STORAGE_RESIZE, describe_change, tell_size },
	[OP_VOLUME_RENAME] = { STORAGE_RENAME, describe_change, NULL },
	[OP_SNAPSHOT_CREATE] = { STORAGE_SNAPSHOT, describe_snapshot, tell_snapshot },
	[OP_SNAPSHOT_DELETE] = { STORAGE_SNAPSHOT_REMOVE, describe_change, tell_snapshot },
	[OP_SNAPSHOT_REVERT] = { STORAGE_REVERT, describe_change, NULL },
	[OP_IMAGE_EXPORT] = { STORAGE_EXPORT, describe_change, NULL },
};

static const struct volume_row *row_of(const struct job *j)
{
	return &rows[j->op.kind];
}

/* It is mapped still, though nobody here has it: unmapping it went wrong when its guest ended. It has another chance; how that ends is told. */
static bool unmaps_left(struct job *j, const struct volume *v)
{
	const struct ticket *held = v ? storage_held(j->x->conf.storage, v->pool, v->name) : NULL;
	struct ticket t;
	struct err err;

	if (!held || volumes_is_read(j->x, v))
		return false;
	t = *held;
	return job_begin(j, storage_unmap(j->x->conf.storage, &t, job_called, j, &err), &err);
}

static bool has_stale_locks(const struct model *m, const struct volume *v)
{
	const struct guest *g = v && !v->shared ? model_volume_user(m, v->pool, v->name) : NULL;

	return g && guard_left_locks(m, g);
}

/* True when the storage is at it, or will be asked again. */
static bool begin_work(struct job *j, const struct volume *v, bool in_use)
{
	const struct volume *source = volume_source(j->x->conf.model, v);
	struct storage_work w = { .op = j->copied ? STORAGE_SNAPSHOT_COPIED : row_of(j)->op, .in_use = in_use };
	struct err err;
	int rc;

	if (marks_are_awaited(j->x, v->pool)) {
		job_wait(j);
		return true;
	}
	if (marks_forbid(j->x, v->pool, &err)) {
		job_fail(j, err.text);
		return false;
	}
	STRCPY(w.volume, v->name);
	if (j->op.kind != OP_VOLUME_CREATE)
		STRCPY(w.stored, stored_as(v));
	row_of(j)->describe(v, v->task, &w);
	w.from.in_use = j->op.kind == OP_VOLUME_CREATE && j->with_guest;
	w.copy = keeper_copy(j->x, v);
	w.stale_locks = has_stale_locks(j->x->conf.model, source ?: v);
	if (j->paths.n)
		STRCPY(w.from.path, j->paths.v[0]);
	if (source)
		STRCPY(w.from.format, stored_as(source));
	rc = storage_work(j->x->conf.storage, v->pool, &w, moves_on, worked, j, &err);
	if (rc == -EBUSY) {
		/* What is copied from another pool is mapped by this job. */
		if (!unmaps_left(j, v) && (j->paths.n || !unmaps_left(j, volume_source(j->x->conf.model, v))) && !j->failure[0])
			job_wait(j);
		return !j->failure[0];
	}
	return !is_settled(j, rc) && job_begin(j, rc, &err);
}

/* Maps the volume of another pool that is copied. No other node has it meanwhile: the operation holds it. True when nothing is left to map. */
static bool map_source(struct job *j, const struct volume *v)
{
	const struct model *m = j->x->conf.model;
	const struct volume *from = v->task && v->task->from_pool[0] ? volume_source(m, v) : NULL;
	struct ticket t;
	struct err err;
	int rc;

	if (!from || j->paths.n)
		return true;
	t = volumes_ticket(j->x, from->pool, from->name, m->index, ACCESS_PRIVATE);
	rc = storage_map(j->x->conf.storage, &t, job_mapped, j, &err);
	if (rc == -EBUSY)
		job_wait(j);
	else if (job_begin(j, rc, &err))
		vec_push(&j->tickets, t);
	return j->failure[0] != '\0';
}

static void source_left(void *ctx, const struct err *err)
{
	struct job *j = ctx;

	if (err->code)
		exec_log(j->x, 4, "%s", err->text);
	j->busy = false;
	if (!j->dropped)
		vec_clear(&j->tickets);
	job_called(j, &(struct err){ 0 });
}

/* Unmaps what map_source has mapped, before the end is reported: another node may have the volume then. True once that is done. */
static bool leave_source(struct job *j)
{
	struct err err;

	if (!j->tickets.n)
		return true;
	j->busy = storage_unmap(j->x->conf.storage, &j->tickets.v[0], source_left, j, &err) == 0;
	if (!j->busy) {
		exec_log(j->x, 4, "%s", err.text);
		vec_clear(&j->tickets);
	}
	return !j->busy;
}

/* True while it is under way, or cannot begin yet. */
static bool is_at_work(struct job *j, const struct volume *v)
{
	if (j->parts || j->failure[0])
		return false;
	if (!v || !exec_may_run(j->x) || !map_source(j, v))
		return true;
	return !j->failure[0] && begin_work(j, v, false);
}

/* The clone of a running guest's snapshot ends with that guest, which could not start again before. */
void step_volume(struct job *j)
{
	j->with_guest = j->op.guest[0];
	if (j->with_guest && !local_get(j->x, j->op.guest))
		job_fail(j, "its guest has ended meanwhile");
	if (!is_at_work(j, target_of(j)) && leave_source(j))
		job_report(j, "");
}

/* A process that is on its way out is waited for: then the volume is nobody's. */
static bool is_open(struct job *j, struct local **ret)
{
	enum domain_state state;

	*ret = j->op.guest[0] ? local_get(j->x, j->op.guest) : NULL;
	if (!*ret)
		return true;
	state = local_state(j->x, *ret);
	return state == DOMAIN_RUNNING || state == DOMAIN_PAUSED || state == DOMAIN_IO_ERROR || state == DOMAIN_CREATED;
}

/* The guest's end in the middle of it is no failure: it is begun anew, without the guest. */
static void follow_guest(struct job *j, const struct local *l)
{
	if (j->with_guest == (l != NULL))
		return;
	j->with_guest = l != NULL;
	j->parts = 0;
	j->asked = j->copied = false;
	j->failure[0] = '\0';
}

/* The moment of a guest that has ended is over. A raw volume would have to be copied now, and the guest could not start again before. */
static bool is_too_late(const struct job *j, const struct local *l)
{
	const struct volume *v;

	for (size_t i = 0; j->op.kind == OP_SNAPSHOT_CREATE && j->op.guest[0] && !l && (v = volume_after(j, i)); i++)
		if (!v->format[0])
			return true;
	return false;
}

static void place_left(void *ctx, const struct err *err)
{
	struct job *j = ctx;

	if (err->code)
		exec_log(j->x, 4, "%s", err->text);
	job_called(j, &(struct err){ 0 });
}

/*
 * Removes the place that was made for a copy, on this node, since no other one may have it open. True once that is over. A place that cannot
 * be removed goes when the snapshot is deleted.
 */
static bool leave_place(struct job *j, size_t part, bool in_use)
{
	const struct volume *v = volume_after(j, part);
	struct storage_work w = { .op = STORAGE_SNAPSHOT_REMOVE, .in_use = in_use };
	struct err err;
	int rc;

	if (!v || !j->places[part])
		return true;
	STRCPY(w.volume, v->name);
	STRCPY(w.stored, stored_as(v));
	STRCPY(w.name, v->task->name);
	rc = storage_work(j->x->conf.storage, v->pool, &w, NULL, place_left, j, &err);
	/* One that could not be unmapped at its guest's end stays busy: that is not waited for. */
	if (rc == -EBUSY && !storage_held(j->x->conf.storage, v->pool, v->name)) {
		job_wait(j);
		return false;
	}
	if (rc < 0)
		exec_log(j->x, 4, "%s", err.text);
	mem_freep(&j->places[part]);
	j->busy = rc == 0;
	return !j->busy;
}

static bool has_left_places(struct job *j, bool in_use)
{
	for (size_t i = 0; j->failure[0] && i < SPEC_DRIVES_MAX; i++)
		if (!leave_place(j, i, in_use))
			return false;
	return true;
}

void step_volume_change(struct job *j)
{
	const struct volume_row *row = row_of(j);
	const struct volume *v;
	struct local *l;
	struct err err;
	int rc;

	if (!is_open(j, &l) || !exec_may_run(j->x))
		return;
	follow_guest(j, l);
	if (is_too_late(j, l))
		job_fail(j, "its guest has ended meanwhile");
	if (j->asked && !j->copied && has_places(j)) {
		j->copied = true;
		j->parts = 0;
	}
	v = volume_after(j, j->parts);
	if (!j->failure[0] && v && begin_work(j, v, l != NULL))
		return;
	if (!j->failure[0] && l && row->tell_guest && !j->asked) {
		j->asked = true;
		rc = row->tell_guest(j, l, &err);
		if (rc == -EALREADY) {
			j->asked = false;
			job_wait(j);
			return;
		}
		if (rc <= 0 && job_begin(j, rc, &err))
			return;
	}
	if (has_left_places(j, l != NULL))
		job_report(j, "");
}

void volume_job_give_up(struct job *j)
{
	struct local *l = j->with_guest ? local_get(j->x, j->op.guest) : NULL;

	storage_cancel(j->x->conf.storage, j);
	if (l && j->asked && j->op.kind == OP_SNAPSHOT_CREATE)
		j->x->conf.driver.ops->snapshot_stop(j->x->conf.driver.drv, l->domain);
}

void volume_jobs_give_up(struct exec *x, const char *guest)
{
	struct map_iter it = { 0 };
	struct job *j;

	while ((j = map_next(x->jobs, &it)))
		if (j->with_guest && !strcmp(j->op.guest, guest))
			storage_cancel(x->conf.storage, j);
}
