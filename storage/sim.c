/* SPDX-License-Identifier: Apache-2.0
 * Storage that exists only in memory and in virtual time, with faults. */
#include "sim.h"

#include "sim_tools.h"
#include "base/map.h"
#include "base/mem.h"

#include <inttypes.h>
#include <stdio.h>

#define USUAL_DELAY_US US_PER_MS
#define LOOK_AGAIN_US  (10 * US_PER_MS) /* where another tool of the node is at the pool */
#define KEY_MAX        (STORAGE_PATH_MAX + STORAGE_NAME_MAX + 1)

/* Who has it open. Invariant: at most one in use per node; at most one of them ACCESS_PRIVATE. */
struct disk {
	char path[STORAGE_PATH_MAX]; /* of the pool */
	struct volume_info info;
	bool image;
	VEC(struct volume_info) snapshots; /* their names, and the size that it had */
	char place[STORAGE_NAME_MAX];	   /* of the one that a hypervisor is to copy; "" */
	char base[STORAGE_NAME_MAX];       /* of a thin copy: whose content it shares */
	uint64_t newest; /* epoch of the newest private ticket: a migration's target may come to nothing */
	VEC(struct ticket) users;
};

struct storage_world {
	struct map *disks; /* "path/volume" -> struct disk */
	uint64_t capacity, used;
	storage_fault_fn *fault;
	void *fault_ctx;
	unsigned violations;
	uint64_t changes;
	struct sim_tools tools;
};

/* One pool of one node. */
struct sim {
	struct storage_world *world;
	const struct storage_site *site;
	struct env env;
	char name[STORAGE_NAME_MAX], path[STORAGE_PATH_MAX];
	VEC(struct job *) jobs;
};

struct job {
	struct sim *sim;
	enum storage_op op;
	struct env_timer *timer;
	int64_t change_us; /* so long it changes what all nodes have in common */
	bool waits;        /* for the pool's lock */
	bool unwanted;     /* it will not wait for it any more */
	uint64_t lock;     /* the holding's generation, once it has it */
	struct sim_tool *tool, *writer;
	int fault;
	struct mono began;
	char volume[STORAGE_NAME_MAX];
	struct storage_work work;
	struct ticket ticket;
	union storage_told fn;
	storage_progress_fn *progress;
	void *arg;
};

static void disk_free(void *p)
{
	struct disk *d = p;

	vec_free(&d->users);
	vec_free(&d->snapshots);
	mem_freep(&d);
}

struct storage_world *storage_world_new(void)
{
	struct storage_world *w = mem_new(struct storage_world);

	w->disks = map_new(disk_free);
	w->capacity = UINT64_MAX;
	return w;
}

void storage_world_free(struct storage_world *w)
{
	if (!w)
		return;
	sim_tools_free(&w->tools);
	map_free(w->disks);
	mem_freep(&w);
}

struct storage_backend storage_world_backend(struct storage_world *w)
{
	struct storage_backend b = storage_sim;

	b.shared = w;
	return b;
}

void storage_world_faults(struct storage_world *w, storage_fault_fn *fn, void *ctx)
{
	w->fault = fn;
	w->fault_ctx = ctx;
}

void storage_world_capacity(struct storage_world *w, uint64_t bytes)
{
	w->capacity = bytes;
}

static void drop_user(struct disk *d, uint32_t node)
{
	for (size_t i = d->users.n; i-- > 0;)
		if (d->users.v[i].node == node)
			vec_remove(&d->users, i);
}

void storage_world_node_gone(struct storage_world *w, uint32_t node, const struct env *env)
{
	struct map_iter it = { 0 };
	struct disk *d;

	w->changes++;
	if (env)
		sim_tools_power_lost(&w->tools, env);
	while ((d = map_next(w->disks, &it)))
		drop_user(d, node);
}

void storage_world_freeze(struct storage_world *w, const struct env *env, bool frozen)
{
	sim_tools_freeze(&w->tools, env, frozen);
}

uint64_t storage_world_changes(const struct storage_world *w)
{
	return w->changes;
}

unsigned storage_world_violations(const struct storage_world *w)
{
	return w->violations;
}

unsigned storage_world_clashes(const struct storage_world *w)
{
	return w->tools.clashes;
}

static struct disk *find_disk(const struct storage_world *w, const char *path, const char *volume)
{
	char key[KEY_MAX];

	snprintf(key, sizeof(key), "%s/%s", path, volume);
	return map_get(w->disks, key);
}

size_t storage_world_users(const struct storage_world *w, const char *path, const char *volume,
			   enum access_mode mode)
{
	const struct disk *d = find_disk(w, path, volume);
	size_t n = 0;

	for (size_t i = 0; d && i < d->users.n; i++)
		n += d->users.v[i].mode == mode;
	return n;
}

bool storage_world_mapped(const struct storage_world *w, const char *path, const char *volume, uint32_t node)
{
	const struct disk *d = find_disk(w, path, volume);

	for (size_t i = 0; d && i < d->users.n; i++)
		if (d->users.v[i].node == node)
			return true;
	return false;
}

static int no_such(const struct job *j, const char *what, struct err *err)
{
	return err_set(err, -ENOENT, "%s volume %s: there is no such volume", what, j->volume);
}

/* The target of a migration that came to nothing: its process has never run, but stands there for as long as its agent hangs. */
static bool is_left_over(const struct disk *d, const struct ticket *t)
{
	return t->mode == ACCESS_SHARED && d->newest && t->epoch > d->newest;
}

/* What a guest may be writing is not to be worked at, nor read. */
static void must_be_free(struct storage_world *w, const struct disk *d)
{
	for (size_t i = 0; i < d->users.n; i++)
		w->violations += d->users.v[i].mode != ACCESS_DEPORTED && !is_left_over(d, &d->users.v[i]);
}

static int grow(struct storage_world *w, struct disk *d, uint64_t size, struct err *err)
{
	if (size > d->info.size && size - d->info.size > w->capacity - w->used)
		return err_set(err, -ENOSPC, "volume %s: no space left", d->info.name);
	w->used += size - d->info.size;
	d->info.size = d->info.used = size;
	return 0;
}

static struct volume_info *find_snapshot(const struct disk *d, const char *name)
{
	struct volume_info *s;

	vec_each(s, &d->snapshots)
		if (strcmp(s->name, name) == 0)
			return s;
	return NULL;
}

/* An image has the size that it is asked for, or one of its own. */
#define IMAGE_SIZE (UINT64_C(64) << 20)

/* 0: as large as its source. */
static int size_of_new(struct job *j, uint64_t *ret, struct err *err)
{
	const struct storage_source *from = &j->work.from;
	struct disk *d = from->volume[0] ? find_disk(j->sim->world, j->sim->path, from->volume) : NULL;
	const struct volume_info *kept = d ? find_snapshot(d, from->snapshot) : NULL;

	*ret = j->work.size ? j->work.size : IMAGE_SIZE;
	if (!from->volume[0])
		return 0;
	if (!d || (from->snapshot[0] && !kept))
		return err_set(err, -ENOENT, "create volume %s: %s is not there", j->volume, from->volume);
	must_be_free(j->sim->world, d);
	*ret = kept ? kept->size : d->info.size;
	return 0;
}

static void put_disk(struct sim *s, const char *volume, struct disk *d)
{
	char key[KEY_MAX];

	STRCPY(d->info.name, volume);
	snprintf(key, sizeof(key), "%s/%s", s->path, volume);
	map_put(s->world->disks, key, d);
}

static int do_create(struct job *j, struct err *err)
{
	struct storage_world *w = j->sim->world;
	struct disk *d;
	uint64_t size;
	int r = size_of_new(j, &size, err);

	if (r < 0)
		return r;
	if (find_disk(w, j->sim->path, j->volume))
		return err_set(err, -EEXIST, "create volume %s: there is one of that name already",
			       j->volume);
	if (size > w->capacity - w->used)
		return err_set(err, -ENOSPC, "create volume %s: no space left", j->volume);
	if (j->progress)
		j->progress(j->arg, &(struct storage_progress){ .per_cent = 100, .size = size });
	d = mem_new(struct disk);
	STRCPY(d->path, j->sim->path);
	if (j->work.from.thin)
		STRCPY(d->base, j->work.from.volume);
	d->image = !strcmp(j->work.format, "qcow2");
	d->info.size = d->info.used = size;
	w->used += size;
	put_disk(j->sim, j->volume, d);
	return 0;
}

/* Whose content would go with it. */
static bool is_base(const struct storage_world *w, const struct disk *base)
{
	struct map_iter it = { 0 };
	const struct disk *d;

	while ((d = map_next(w->disks, &it)))
		if (strcmp(d->path, base->path) == 0 && strcmp(d->base, base->info.name) == 0)
			return true;
	return false;
}

static int do_remove(struct job *j, struct err *err)
{
	struct storage_world *w = j->sim->world;
	struct disk *d = find_disk(w, j->sim->path, j->volume);
	char key[KEY_MAX];

	if (!d || j->work.remains)
		return no_such(j, "delete", err);
	if (d->users.n || is_base(w, d))
		w->violations++;
	w->used -= d->info.size;
	snprintf(key, sizeof(key), "%s/%s", j->sim->path, j->volume);
	map_remove(w->disks, key);
	return 0;
}

static int do_resize(struct job *j, struct err *err)
{
	struct disk *d = find_disk(j->sim->world, j->sim->path, j->volume);

	if (!d)
		return no_such(j, "resize", err);
	if (!j->work.in_use)
		must_be_free(j->sim->world, d);
	if (j->work.size < d->info.size)
		return err_set(err, -EINVAL, "resize volume %s: it never shrinks", j->volume);
	return grow(j->sim->world, d, j->work.size, err);
}

static int do_rename(struct job *j, struct err *err)
{
	struct storage_world *w = j->sim->world;
	struct disk *d = find_disk(w, j->sim->path, j->volume), *other = find_disk(w, j->sim->path, j->work.name), *moved;
	char key[KEY_MAX];

	if (!d)
		return other ? 0 : no_such(j, "rename", err);
	if (other)
		return err_set(err, -EEXIST, "rename volume %s: there is %s already", j->volume, j->work.name);
	must_be_free(w, d);
	if (is_base(w, d))
		w->violations++;
	moved = mem_new(struct disk);
	*moved = *d;
	memset(&d->users, 0, sizeof(d->users));
	memset(&d->snapshots, 0, sizeof(d->snapshots));
	snprintf(key, sizeof(key), "%s/%s", j->sim->path, j->volume);
	map_remove(w->disks, key);
	put_disk(j->sim, j->work.name, moved);
	return 0;
}

static void drop_snapshot(struct disk *d, const char *name)
{
	for (size_t i = d->snapshots.n; i-- > 0;)
		if (strcmp(d->snapshots.v[i].name, name) == 0)
			vec_remove(&d->snapshots, i);
}

static void add_snapshot(struct disk *d, const char *name)
{
	struct volume_info *kept = vec_add(&d->snapshots);

	STRCPY(kept->name, name);
	kept->size = d->info.size;
}

static int do_snapshot(struct job *j, struct err *err)
{
	struct disk *d = find_disk(j->sim->world, j->sim->path, j->volume);

	if (!d)
		return no_such(j, "keep", err);
	if (!j->work.in_use)
		must_be_free(j->sim->world, d);
	drop_snapshot(d, j->work.name);
	d->place[0] = '\0';
	if (j->work.op == STORAGE_SNAPSHOT_REMOVE)
		return 0;
	if (!j->work.in_use || d->image) {
		add_snapshot(d, j->work.name);
		return 0;
	}
	STRCPY(d->place, j->work.name);
	if (j->progress)
		j->progress(j->arg, &(struct storage_progress){ .place = d->place });
	return 0;
}

static int do_copied(struct job *j, struct err *err)
{
	struct disk *d = find_disk(j->sim->world, j->sim->path, j->volume);

	if (!d)
		return no_such(j, "keep", err);
	if (find_snapshot(d, j->work.name))
		return 0;
	if (strcmp(d->place, j->work.name) != 0)
		return err_set(err, -ENODATA, "keep volume %s: there was no place for a copy", j->volume);
	d->place[0] = '\0';
	add_snapshot(d, j->work.name);
	return 0;
}

/* Its space was counted when it was made. */
static int do_room(struct job *j, struct err *err)
{
	return find_disk(j->sim->world, j->sim->path, j->volume) ? 0 : no_such(j, "make room for", err);
}

static int do_revert(struct job *j, struct err *err)
{
	struct disk *d = find_disk(j->sim->world, j->sim->path, j->volume);
	const struct volume_info *kept = d ? find_snapshot(d, j->work.name) : NULL;

	if (!d)
		return no_such(j, "revert", err);
	if (!kept)
		return err_set(err, -ENODATA, "revert volume %s: it has no such snapshot", j->volume);
	must_be_free(j->sim->world, d);
	return grow(j->sim->world, d, kept->size, err);
}

static int do_export(struct job *j, struct err *err)
{
	struct disk *d = find_disk(j->sim->world, j->sim->path, j->volume);

	if (!d)
		return no_such(j, "export", err);
	must_be_free(j->sim->world, d);
	return 0;
}

/* Two private users: one of them would write over the other's data. */
static bool second_writer(const struct disk *d, const struct ticket *t)
{
	if (t->mode != ACCESS_PRIVATE)
		return false;
	for (size_t i = 0; i < d->users.n; i++)
		if (d->users.v[i].node != t->node && d->users.v[i].mode == ACCESS_PRIVATE)
			return true;
	return false;
}

/* A restarted agent asks for what its node has had all along. */
static bool has_it(const struct disk *d, const struct ticket *t)
{
	for (size_t i = 0; i < d->users.n; i++)
		if (d->users.v[i].node == t->node && d->users.v[i].epoch == t->epoch &&
		    d->users.v[i].mode == t->mode)
			return true;
	return false;
}

static int do_map(struct job *j, struct err *err)
{
	struct storage_world *w = j->sim->world;
	struct disk *d = find_disk(w, j->sim->path, j->volume);

	if (!d)
		return err_set(err, -ENOENT, "open volume %s: there is no such volume", j->volume);
	if (j->ticket.epoch < d->newest && !has_it(d, &j->ticket)) {
		/* A target whose migration was cancelled may come late: it is refused, and wrote nothing. */
		w->violations += j->ticket.mode == ACCESS_PRIVATE;
		return err_set(err, -ESTALE, "open volume %s: epoch %" PRIu64 " is outdated",
			       j->volume, j->ticket.epoch);
	}
	if (second_writer(d, &j->ticket)) {
		w->violations++;
		return err_set(err, -EBUSY, "open volume %s: another node has it", j->volume);
	}
	if (j->ticket.mode == ACCESS_PRIVATE && j->ticket.epoch > d->newest)
		d->newest = j->ticket.epoch;
	drop_user(d, j->ticket.node);
	vec_push(&d->users, j->ticket);
	return 0;
}

static int do_unmap(struct job *j, struct err *err)
{
	struct disk *d = find_disk(j->sim->world, j->sim->path, j->volume);

	for (size_t i = 0; d && i < d->users.n; i++)
		if (d->users.v[i].node == j->ticket.node && d->users.v[i].epoch > j->ticket.epoch)
			return err_set(err, -ESTALE, "close volume %s: a newer epoch has it",
				       j->volume);
	if (d)
		drop_user(d, j->ticket.node);
	return 0;
}

static int (*const effects[STORAGE_OP_MAX])(struct job *, struct err *) = {
	[STORAGE_CREATE] = do_create,
	[STORAGE_REMOVE] = do_remove,
	[STORAGE_MAP] = do_map,
	[STORAGE_UNMAP] = do_unmap,
	[STORAGE_RESIZE] = do_resize,
	[STORAGE_RENAME] = do_rename,
	[STORAGE_SNAPSHOT] = do_snapshot,
	[STORAGE_SNAPSHOT_COPIED] = do_copied,
	[STORAGE_SNAPSHOT_REMOVE] = do_snapshot,
	[STORAGE_REVERT] = do_revert,
	[STORAGE_EXPORT] = do_export,
	[STORAGE_ROOM] = do_room,
};

static void job_free(struct job *j)
{
	struct sim *s = j->sim;

	vec_drop(&s->jobs, j);
	if (j->writer)
		sim_tool_end(j->writer);
	env_cancel(&s->env, &j->timer);
	mem_freep(&j);
}

static void finish_list(const struct job *j, const struct storage_world *w, const char *path,
			const struct err *err)
{
	VEC(struct volume_info) infos = { 0 };
	struct map_iter it = { 0 };
	struct disk *d;

	while (err->code == 0 && (d = map_next(w->disks, &it)))
		if (strcmp(d->path, path) == 0)
			vec_push(&infos, d->info);
	j->fn.list(j->arg, err, infos.v, infos.n);
	vec_free(&infos);
}

/* The effect comes at the end of the operation's time, all at once. */
static void finish(struct job *j)
{
	struct job end;
	struct sim *s = j->sim;
	struct storage_world *w = s->world;
	struct err err = { 0 };
	char path[KEY_MAX + 4];

	w->changes++;
	if (j->op != STORAGE_UNMAP && sim_tools_killed(&w->tools, &s->env, j->began))
		j->fault = -EIO;
	if (j->fault < 0)
		err_set(&err, j->fault, "volume %s: the simulated disk failed", j->volume);
	else if (effects[j->op])
		effects[j->op](j, &err);
	end = *j;
	if (j->op == STORAGE_LIST) {
		STRCPY(path, s->path);
		job_free(j);
		finish_list(&end, w, path, &err);
		return;
	}
	snprintf(path, sizeof(path), "sim:%s/%s", s->path, j->volume);
	job_free(j);
	if (end.op == STORAGE_SPACE)
		end.fn.space(end.arg, &err, &(struct storage_space){ w->capacity, w->capacity - w->used });
	else if (end.op == STORAGE_MAP)
		end.fn.mapped(end.arg, &err, err.code == 0 ? path : NULL);
	else
		end.fn.done(end.arg, &err);
}

/* ---- changes under the pool's lock ---- */

static void take_lock(struct job *j);

static void give_lock(struct job *j)
{
	const struct storage_locks *locks = &j->sim->site->locks;

	locks->ops->give(locks->ctx, j->sim->name, j->lock);
}

static void changed(void *arg)
{
	struct job *j = arg;

	sim_tool_end(TAKE_PTR(j->tool));
	give_lock(j);
	finish(j);
}

/* The lock may have gone while another tool here was at the pool, or be behind a shut gate. */
static void change(void *arg)
{
	struct job *j = arg;
	struct sim *s = j->sim;
	const struct storage_locks *locks = &s->site->locks;

	if (j->fault < 0) {
		give_lock(j);
		finish(j);
	} else if (sim_tools_at(&s->world->tools, &s->env, s->path)) {
		env_timer(&s->env, &j->timer, LOOK_AGAIN_US, change, j);
	} else if (!locks->ops->holds(locks->ctx, s->name, j->lock)) {
		give_lock(j);
		take_lock(j);
	} else {
		j->tool = sim_tool_begin(&s->world->tools, &s->env, s->path, j->lock != 0);
		env_timer(&s->env, &j->timer, j->change_us, changed, j);
	}
}

static void locked(void *arg, const struct err *err, uint64_t generation)
{
	struct job *j = arg;

	j->waits = false;
	j->lock = generation;
	if (err->code) {
		j->fault = err->code;
		finish(j);
		return;
	}
	change(j);
}

static void take_lock(struct job *j)
{
	const struct storage_locks *locks = &j->sim->site->locks;
	struct err err = { .code = -ECANCELED };

	if (j->unwanted) {
		locked(j, &err, 0);
		return;
	}
	j->waits = true;
	if (locks->ops->take(locks->ctx, j->sim->name, locked, j, &err) < 0)
		locked(j, &err, 0);
}

static void stop_waiting(struct job *j)
{
	const struct storage_locks *locks = &j->sim->site->locks;

	j->waits = false;
	locks->ops->forget(locks->ctx, j);
}

static bool writes(enum storage_op op)
{
	static const bool changes[STORAGE_OP_MAX] = {
		[STORAGE_CREATE] = true,   [STORAGE_REMOVE] = true,	     [STORAGE_RESIZE] = true, [STORAGE_RENAME] = true,
		[STORAGE_SNAPSHOT] = true, [STORAGE_SNAPSHOT_REMOVE] = true, [STORAGE_REVERT] = true,
		[STORAGE_SNAPSHOT_COPIED] = true,
	};

	return changes[op];
}

static bool needs_lock(const struct job *j)
{
	return writes(j->op) && !j->fault && j->sim->site->locks.ops;
}

static void job_due(void *arg)
{
	struct job *j = arg;
	struct sim *s = j->sim;

	if (needs_lock(j))
		take_lock(j);
	else if (j->op == STORAGE_LIST && sim_tools_at(&s->world->tools, &s->env, s->path))
		env_timer(&s->env, &j->timer, LOOK_AGAIN_US, job_due, j);
	else
		finish(j);
}

static struct job *start(struct sim *s, enum storage_op op, const char *volume,
			 const struct ticket *t, void *arg)
{
	struct storage_world *w = s->world;
	struct job *j = mem_new(struct job);
	int64_t delay = USUAL_DELAY_US;

	j->sim = s;
	j->op = op;
	j->began = env_now(&s->env);
	j->arg = arg;
	STRCPY(j->volume, volume);
	if (t)
		j->ticket = *t;
	if (w->fault)
		j->fault = w->fault(w->fault_ctx, op, j->ticket.node, volume, &delay);
	j->change_us = delay / 4;
	vec_push(&s->jobs, j);
	env_timer(&s->env, &j->timer, delay, job_due, j);
	return j;
}

static int sim_open(void *shared, const struct pool_conf *conf, const struct storage_site *site, void **ret_ctx,
		    struct err *ret_err)
{
	struct sim *s;

	if (!shared)
		return err_set(ret_err, -EINVAL,
			       "pool %s: the backend 'sim' exists in a simulator only", conf->name);
	s = mem_new(struct sim);
	s->world = shared;
	s->site = site;
	s->env = site->env;
	STRCPY(s->name, conf->name);
	STRCPY(s->path, conf->path);
	*ret_ctx = s;
	return 0;
}

static void sim_close(void *ctx)
{
	struct sim *s = ctx;

	while (s->jobs.n) {
		struct job *j = s->jobs.v[s->jobs.n - 1];

		if (j->waits)
			stop_waiting(j);
		if (j->tool)
			sim_tool_orphan(j->tool);
		if (j->writer)
			sim_tool_orphan(TAKE_PTR(j->writer));
		job_free(j);
	}
	vec_free(&s->jobs);
	mem_freep(&s);
}

static int sim_work(void *ctx, const struct storage_work *work, storage_progress_fn *progress, storage_done_fn *done, void *arg,
		    struct err *ret_err)
{
	struct job *j = start(ctx, work->op, work->volume, NULL, arg);

	(void)ret_err;
	if (writes(work->op))
		j->writer = sim_writer_begin(&j->sim->world->tools, &j->sim->env, j->sim->path, work->volume);
	j->work = *work;
	j->progress = progress;
	j->fn.done = done;
	return 0;
}

static bool can_be_given_up(const struct job *j)
{
	return !j->fault && (j->op == STORAGE_CREATE || j->op == STORAGE_EXPORT || j->op == STORAGE_ROOM || j->waits ||
			     (j->op == STORAGE_SNAPSHOT && !strcmp(j->work.format, "raw")));
}

/* All at once, at the end: what is given up leaves nothing. */
static void sim_cancel(void *ctx, const void *arg)
{
	struct sim *s = ctx;
	struct job *const *j;

	vec_each(j, &s->jobs) {
		if ((*j)->arg != arg)
			continue;
		(*j)->unwanted = true;
		if (!can_be_given_up(*j))
			continue;
		(*j)->fault = -ECANCELED;
		if ((*j)->waits) {
			stop_waiting(*j);
			env_defer(&s->env, &(*j)->timer, job_due, *j);
		}
	}
}

static int sim_space(void *ctx, storage_space_fn *done, void *arg, struct err *ret_err)
{
	(void)ret_err;
	start(ctx, STORAGE_SPACE, "", NULL, arg)->fn.space = done;
	return 0;
}

static int sim_list(void *ctx, storage_list_fn *done, void *arg, struct err *ret_err)
{
	(void)ret_err;
	start(ctx, STORAGE_LIST, "", NULL, arg)->fn.list = done;
	return 0;
}

static int sim_map(void *ctx, const struct ticket *t, storage_mapped_fn *done, void *arg,
		   struct err *ret_err)
{
	(void)ret_err;
	start(ctx, STORAGE_MAP, t->volume, t, arg)->fn.mapped = done;
	return 0;
}

static int sim_unmap(void *ctx, const struct ticket *t, storage_done_fn *done, void *arg,
		     struct err *ret_err)
{
	(void)ret_err;
	start(ctx, STORAGE_UNMAP, t->volume, t, arg)->fn.done = done;
	return 0;
}

const struct storage_backend storage_sim = {
	.name = "sim",
	.open = sim_open,
	.close = sim_close,
	.work = sim_work,
	.cancel = sim_cancel,
	.list = sim_list,
	.space = sim_space,
	.map = sim_map,
	.unmap = sim_unmap,
};
