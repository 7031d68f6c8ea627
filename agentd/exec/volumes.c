/* SPDX-License-Identifier: Apache-2.0
 * The volumes of this node's processes: given back when a process is gone, and shared while it is migrated. */
#include "exec_priv.h"

#include "policy/mirror.h"

#include <stdlib.h>
#include <string.h>

#define BUSY_WAIT_US  (20 * US_PER_MS)	/* a call on the same volume is just under way */
#define REMAP_WAIT_US (500 * US_PER_MS)	/* the storage refused: it is asked again, not in a frenzy */

/*
 * Volumes that are being given back, one after the other. Until that is done no operation goes on for their guest, and
 * its end is not reported: whoever starts it next is to find them free.
 */
struct release {
	struct exec *x;
	char guest[MODEL_NAME_MAX];
	tickets tickets;		/* those still to be unmapped; the last one is under way */
	struct env_timer *retry;
	released_fn *done;
	struct ending end;
};

void release_free(struct release *r)
{
	env_cancel(&r->x->conf.env, &r->retry);
	vec_free(&r->tickets);
	free(r);
}

static struct release *release_of(const struct exec *x, const char *guest)
{
	struct release *const *r;

	vec_each(r, &x->releases)
		if (!strcmp((*r)->guest, guest))
			return *r;
	return NULL;
}

bool volumes_leave(const struct exec *x, const char *guest)
{
	return release_of(x, guest);
}

/* The guest may have ended while a disk that it had lost was still being given back. Then that release reports the end. */
static void tell_end(const struct release *r)
{
	struct release *other = release_of(r->x, r->guest);

	if (other && !other->done) {
		other->done = r->done;
		other->end = r->end;
	} else {
		r->done(r->x, r->guest, &r->end);
	}
}

static void release_done(struct release *r)
{
	struct exec *x = r->x;
	char guest[MODEL_NAME_MAX];

	STRCPY(guest, r->guest);
	vec_drop(&x->releases, r);
	if (r->done)
		tell_end(r);
	release_free(r);
	job_step_guest(x, guest);
	x->conf.events->moved(x->conf.ctx);
}

static void release_next(void *ctx);

static void unmapped(void *ctx, const struct err *err)
{
	struct release *r = ctx;

	if (err->code && err->code != -ESTALE)
		exec_log(r->x, 4, "%s", err->text);
	r->tickets.n--;
	release_next(r);
}

static bool is_among(const tickets *list, const struct ticket *t)
{
	const struct ticket *has;

	vec_each(has, list)
		if (!strcmp(has->pool, t->pool) && !strcmp(has->volume, t->volume))
			return true;
	return false;
}

/* By a process that is here, adopted ones too, or one that is about to be. */
static bool is_shared_here(const struct exec *x, const struct ticket *t)
{
	struct map_iter locals = { 0 }, jobs = { 0 };
	struct job *const *leaving;
	const struct local *l;
	const struct job *j;

	if (!volumes_is_shared(x, t))
		return false;
	while ((l = map_next(x->locals, &locals))) {
		const struct guest *g = model_guest(x->conf.model, l->guest);

		if (l->tickets_known ? is_among(&l->tickets, t) : g && guest_holds_volume(g, t->pool, t->volume))
			return true;
	}
	while ((j = map_next(x->jobs, &jobs)))
		if (is_among(&j->tickets, t))
			return true;
	vec_each(leaving, &x->leaving)
		if (is_among(&(*leaving)->tickets, t))
			return true;
	return false;
}

static void release_next(void *ctx)
{
	struct release *r = ctx;
	struct err err;

	while (r->tickets.n) {
		const struct ticket *t = &r->tickets.v[r->tickets.n - 1];
		/* Nothing is to be done either when others here have it still. */
		int rc = is_shared_here(r->x, t) ? -ESTALE : storage_unmap(r->x->conf.storage, t, unmapped, r, &err);

		if (rc == 0)
			return;
		if (rc == -EBUSY) {
			env_timer(&r->x->conf.env, &r->retry, BUSY_WAIT_US, release_next, r);
			return;
		}
		if (rc != -ESTALE)
			exec_log(r->x, 4, "%s", err.text);
		r->tickets.n--;
	}
	release_done(r);
}

void volumes_release(struct exec *x, const char *guest, const tickets *list, released_fn *done, const struct ending *end)
{
	struct release *r = mem_new(struct release);
	const struct ticket *t;

	r->x = x;
	STRCPY(r->guest, guest);
	vec_each(t, list)
		vec_push(&r->tickets, *t);
	r->done = done;
	if (end)
		r->end = *end;
	vec_push(&x->releases, r);
	release_next(r);
}

bool volumes_is_shared(const struct exec *x, const struct ticket *t)
{
	const struct volume *v = model_volume(x->conf.model, t->pool, t->volume);

	return v && v->shared;
}

struct ticket volumes_ticket(const struct exec *x, const char *pool, const char *name, uint64_t epoch, enum access_mode mode)
{
	const struct volume *v = model_volume(x->conf.model, pool, name);
	struct ticket t = { .node = x->node, .epoch = epoch, .mode = mode, .copy = keeper_copy(x, v) };

	if (v && v->plugged > epoch)
		t.epoch = v->plugged;
	if (v && v->shared) {
		t.epoch = v->shared;
		t.mode = ACCESS_SHARED;
	}
	STRCPY(t.pool, pool);
	STRCPY(t.volume, name);
	if (v)
		STRCPY(t.stored, v->format[0] ? v->format : "raw");
	return t;
}

static void add_mirror_tickets(const struct exec *x, const struct guest *g, uint64_t epoch, tickets *ret)
{
	const struct mirror_volume *v;

	for (size_t i = 0; (v = mirror_volume_at(g, i)); i++)
		if (!guest_has_volume(g, v->pool, v->name) && model_volume(x->conf.model, v->pool, v->name)->state == VOLUME_READY)
			vec_push(ret, volumes_ticket(x, v->pool, v->name, epoch, ACCESS_PRIVATE));
}

void volumes_tickets(const struct exec *x, const char *guest, uint64_t epoch, tickets *ret)
{
	const struct guest *g = model_guest(x->conf.model, guest);
	const struct guest_volume *v;

	if (!g)
		return;
	vec_each(v, &g->volumes)
		vec_push(ret, volumes_ticket(x, v->pool, v->name, epoch, ACCESS_PRIVATE));
	add_mirror_tickets(x, g, epoch, ret);
	if (!g->change.now)
		return;
	vec_each(v, &g->change.now->volumes)
		if (!guest_has_volume(g, v->pool, v->name))
			vec_push(ret, volumes_ticket(x, v->pool, v->name, epoch, ACCESS_PRIVATE));
}

void volumes_hand_over(tickets *from, struct local *l)
{
	for (size_t i = 0; i < from->n; i++)
		if (!is_among(&l->tickets, &from->v[i]))
			vec_push(&l->tickets, from->v[i]);
	vec_clear(from);
}

void volumes_release_known(struct exec *x, const char *guest, uint64_t epoch, released_fn *done, const struct ending *end)
{
	tickets list = { 0 };

	volumes_tickets(x, guest, epoch, &list);
	volumes_release(x, guest, &list, done, end);
	vec_free(&list);
}

static bool is_of_here(const struct exec *x, const struct guest *user)
{
	return exec_is_me(x, &user->owner) || exec_is_me(x, &user->move.target) || local_get(x, user->name);
}

bool volumes_is_read(const struct exec *x, const struct volume *v)
{
	struct map_iter guests = { 0 }, it = { 0 };
	const struct volume *copy;
	const struct guest *g;

	while ((g = lookup_next_user(x->conf.model, v->pool, v->name, &guests)))
		if (is_of_here(x, g))
			return true;
	while ((copy = lookup_next_copy(x->conf.model, v, &it)))
		if (volumes_is_read(x, copy))
			return true;
	return false;
}

/* Under the newest epoch there is: what is granted later has a later one. */
void volumes_release_strange(struct exec *x)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	while ((v = map_next(x->conf.model->volumes, &it))) {
		const struct guest *user = model_volume_user(x->conf.model, v->pool, v->name);
		tickets one = { 0 };

		if (volumes_is_read(x, v))
			continue;
		vec_push(&one, volumes_ticket(x, v->pool, v->name, x->conf.model->index, ACCESS_PRIVATE));
		volumes_release(x, user ? user->name : "", &one, NULL, NULL);
		vec_free(&one);
	}
}

/* ---- private or shared ---- */

static void ask_again(void *ctx)
{
	struct exec *x = ctx;
	struct map_iter it = { 0 };
	struct local *l;

	while ((l = map_next(x->locals, &it)))
		l->asked_mode = ACCESS_MODE_INVALID;
	x->conf.events->moved(x->conf.ctx);
}

static void remap_failed(struct exec *x, const struct err *err, bool only_waits)
{
	if (!only_waits)
		exec_log(x, 4, "%s", err->text);
	env_timer(&x->conf.env, &x->remap, REMAP_WAIT_US, ask_again, x);
}

static void remapped(void *ctx, const struct err *err, const char *path)
{
	struct exec *x = ctx;

	(void)path;
	if (err->code)
		remap_failed(x, err, false);
	else
		x->conf.events->moved(x->conf.ctx);
}

void volumes_map_as(struct exec *x, struct local *l, enum access_mode mode)
{
	struct ticket *t;
	struct err err;

	if (l->ending || l->asked_mode == mode)
		return;
	l->asked_mode = mode;
	vec_each(t, &l->tickets) {
		*t = volumes_ticket(x, t->pool, t->volume, l->epoch, mode);
		if (storage_map(x->conf.storage, t, remapped, x, &err) < 0)
			remap_failed(x, &err, err.code == -EBUSY); /* for another call at the volume */
	}
}

bool volumes_are(const struct exec *x, const struct local *l, enum access_mode mode)
{
	const struct ticket *t;

	vec_each(t, &l->tickets) {
		const struct ticket *held = storage_held(x->conf.storage, t->pool, t->volume);
		const struct ticket wanted = volumes_ticket(x, t->pool, t->volume, l->epoch, mode);

		if (!held || held->epoch != wanted.epoch || held->mode != wanted.mode)
			return false;
	}
	return true;
}
