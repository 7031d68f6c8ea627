/* SPDX-License-Identifier: Apache-2.0
 * Images that take space as their guests write: they get more before it is all used, and a guest that stands for want of it,
 * or since its share has failed, goes on when its disks take writes again.
 *
 * Nobody has to decide anything: as a process waits for its disk, so does the guest. */
#include "exec_priv.h"

#include <stdlib.h>
#include <string.h>

#define AGAIN_US (200 * US_PER_MS)	/* a guest that says at once that it needs more */
#define FULL_US	 (5 * US_PER_S)		/* a pool that had nothing to give */
#define TRY_US	 (30 * US_PER_S)	/* one that does not say: each try is told by the guest's state */
#define STALE_TRIES 2

/* Room is being made for one guest, disk by disk. */
struct growth {
	struct exec *x;
	char guest[MODEL_NAME_MAX];
	size_t disk;			/* the one that the storage is at */
	bool follows;			/* what another node has made of its disks is to be seen here, and no more */
	struct err failed;		/* the first that was; code 0: none */
	bool unknown;			/* only its server knows whether there is space: the guest has to find out */
};

static const struct driver_ops *driver(const struct exec *x)
{
	return x->conf.driver.ops;
}

static const struct growth *growth_of(const struct exec *x, const char *guest)
{
	struct growth *const *g;

	vec_each(g, &x->growths)
		if (!strcmp((*g)->guest, guest))
			return *g;
	return NULL;
}

static bool may_go_on(const struct exec *x, const struct local *l)
{
	const struct guest *g = model_guest(x->conf.model, l->guest);

	return g && local_is_owner(x, g, l->epoch) && g->desired == DESIRED_RUNNING && (g->mirror ? !mirror_holds(x, g) : !g->operation) &&
	       g->move.phase == MOVE_NONE && exec_may_run(x);
}

static void gone_on(void *ctx, const struct err *err)
{
	struct exec *x = ctx;

	if (err->code)
		exec_log(x, 4, "%s", err->text);
	x->conf.events->moved(x->conf.ctx);
}

/* True when the files can be opened anew, and the process's own handles stay stale all the same. QEMU cannot drop a file that takes no flush. */
static bool stays_stale(const struct exec *x, struct local *l, const struct domain_info *info)
{
	struct mono now = env_now(&x->conf.env);
	bool again = l->continued.us && mono_diff_us(now, l->continued) < 3 * FULL_US;

	l->stale_tries = again && info->disk_error == DISK_STALE ? l->stale_tries + 1 : 0;
	l->continued = now;
	return l->stale_tries >= STALE_TRIES;
}

static void there_is_room(struct exec *x, struct local *l)
{
	struct domain_info info;

	driver(x)->info(x->conf.driver.drv, l->domain, &info);
	if (info.state == DOMAIN_IO_ERROR && info.may_heal && info.disk_error != DISK_FULL && may_go_on(x, l)) {
		l->room_next = mono_add(env_now(&x->conf.env), info.disk_error == DISK_STALE ? FULL_US : TRY_US);
		if (stays_stale(x, l, &info)) {
			local_crash(x, l, "the file server no longer knows its open disks");
			return;
		}
	}
	/* It may be busy with something else: then it still waits for its disk, and is looked at again. */
	if (info.state == DOMAIN_IO_ERROR && info.may_heal &&
	    (!may_go_on(x, l) || driver(x)->cont(x->conf.driver.drv, l->domain, gone_on, x, NULL) < 0)) {
		l->room_next = mono_add(env_now(&x->conf.env), FULL_US);
		return;
	}
	driver(x)->grown(x->conf.driver.drv, l->domain);
}

static void look_again(void *ctx)
{
	struct exec *x = ctx;
	struct map_iter it = { 0 };
	struct local *l;

	while ((l = map_next(x->locals, &it)))
		room_look(x, l);
	x->conf.events->moved(x->conf.ctx);
}

static void finish(struct growth *g)
{
	struct exec *x = g->x;
	struct local *l = local_get(x, g->guest);
	bool failed = g->failed.code != 0;

	vec_drop(&x->growths, g);
	if (l && failed && !l->room_failed)
		exec_log(x, 4, "%s: %s", g->guest, g->failed.text);
	if (l) {
		l->room_failed = failed;
		l->room_next = mono_add(env_now(&x->conf.env), failed ? FULL_US : g->unknown ? TRY_US : AGAIN_US);
	}
	if (l && g->follows)
		l->follows = failed ? FOLLOWS_NOT : FOLLOWS;
	else if (l && !failed)
		there_is_room(x, l);
	free(g);
	x->conf.events->moved(x->conf.ctx);
}

static void next_disk(struct growth *g);

static void grown(void *ctx, const struct err *err)
{
	struct growth *g = ctx;

	if (err->code && !g->failed.code)
		g->failed = *err;
	g->disk++;
	next_disk(g);
}

/* What the storage has to do for this disk; false: nothing. */
static bool describe(const struct growth *g, const struct volume *v, const struct domain_info *info, struct storage_work *w)
{
	int slot = v ? machine_slot(model_guest(g->x->conf.model, g->guest), v->pool, v->name) : -1;

	if (slot < 0 || (g->follows ? !v->format[0] : !info->fills[slot]))
		return false;
	*w = (struct storage_work){ .op = STORAGE_ROOM, .in_use = true, .size = g->follows ? 0 : info->fills[slot] };
	STRCPY(w->volume, v->name);
	return true;
}

static void next_disk(struct growth *g)
{
	const struct guest *guest = model_guest(g->x->conf.model, g->guest);
	struct local *l = local_get(g->x, g->guest);
	struct domain_info info;
	struct err err;

	if (l)
		driver(g->x)->info(g->x->conf.driver.drv, l->domain, &info);
	for (; l && guest && g->disk < guest->volumes.n && g->disk < SPEC_DRIVES_MAX; g->disk++) {
		const struct guest_volume *disk = &guest->volumes.v[g->disk];
		struct storage_work w;

		if (!describe(g, model_volume(g->x->conf.model, disk->pool, disk->name), &info, &w))
			continue;
		if (storage_work(g->x->conf.storage, disk->pool, &w, NULL, grown, g, &err) == 0)
			return;
		if (err.code == -EOPNOTSUPP)
			g->unknown = true;
		else if (!g->failed.code)
			g->failed = err;
	}
	finish(g);
}

static void begin(struct exec *x, const struct local *l, bool follows)
{
	struct growth *g = mem_new(struct growth);

	g->x = x;
	g->follows = follows;
	STRCPY(g->guest, l->guest);
	vec_push(&x->growths, g);
	next_disk(g);
}

/* True when the guest may be given room now. After a recent attempt it has to wait: then a timer looks at it again. */
static bool await_retry(struct exec *x, const struct local *l)
{
	int64_t early = l->room_next.us ? mono_diff_us(l->room_next, env_now(&x->conf.env)) : 0;

	if (early > 0 && (!x->room_again || mono_diff_us(x->room_at, l->room_next) > 0)) {
		x->room_at = l->room_next;
		env_timer(&x->conf.env, &x->room_again, early, look_again, x);
	}
	return early <= 0;
}

void room_give_up(struct exec *x, const char *guest)
{
	const struct growth *g = growth_of(x, guest);

	if (g)
		storage_cancel(x->conf.storage, g);
}

static bool fills(const struct exec *x, const struct local *l)
{
	struct domain_info info;

	driver(x)->info(x->conf.driver.drv, l->domain, &info);
	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		if (info.fills[i])
			return true;
	return false;
}

/* While it migrates both nodes have to see its disks alike: it has to do with what there is. */
void room_look(struct exec *x, struct local *l)
{
	const struct guest *g = model_guest(x->conf.model, l->guest);

	if (!g || g->move.phase != MOVE_NONE || l->ending || growth_of(x, l->guest) || !fills(x, l))
		return;
	if (await_retry(x, l))
		begin(x, l, false);
}

/* A file is as large on all nodes. */
static bool has_growing(const struct exec *x, const struct guest *g)
{
	const struct guest_volume *disk;

	vec_each(disk, &g->volumes) {
		const struct volume *v = model_volume(x->conf.model, disk->pool, disk->name);

		if (v && v->format[0] && strcmp(model_pool(x->conf.model, v->pool)->backend, "dir"))
			return true;
	}
	return false;
}

bool room_catch_up(struct exec *x, struct local *l)
{
	const struct guest *g = model_guest(x->conf.model, l->guest);

	if (!g || !has_growing(x, g))
		return true;
	if (l->follows == FOLLOWS_NOT && await_retry(x, l)) {
		l->follows = FOLLOWS_SOON;
		begin(x, l, true);
	}
	return l->follows == FOLLOWS;
}

void room_free(struct exec *x)
{
	env_cancel(&x->conf.env, &x->room_again);
	while (x->growths.n)
		free(x->growths.v[--x->growths.n]);
	vec_free(&x->growths);
}
