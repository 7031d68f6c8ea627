/* SPDX-License-Identifier: Apache-2.0
 * What becomes of volumes whose guests run when an agent begins, need more room, and end. The test is the storage and the hypervisor. */
#include "kit/kit.h"

#include "arena/arena.h"

#include "base/mem.h"
#include "exec/exec.h"
#include "storage/backend.h"

#include <stdlib.h>

#define MIB (UINT64_C(1) << 20)

/* A guest's process. */
struct domain {
	const char *name;
	bool fills, stands;
};

struct fix {
	struct arena *a;
	struct venv *venv;
	struct storage_backend backend;
	const struct storage_backend *backends[2];
	struct storage *storage;
	const struct storage_site *site;
	struct exec *x;
	struct domain domains[2];
	struct buf story;	     /* what the storage was told */
	const char *full;	     /* a volume that gets no room */
	const char *strange;	     /* one of which the storage does not know whether there is room */
	const char *stuck;	     /* a volume that cannot be unmapped */
	bool deaf;		     /* a copy does not end when it is told to */
	bool hangs;		     /* the next call has no answer until it is given up */
	struct call *hanging;
	unsigned watches;
};

/* One that the storage is at. */
struct call {
	struct fix *f;
	struct env_timer *soon;
	storage_mapped_fn *mapped;
	storage_done_fn *done;
	storage_progress_fn *place; /* is told one */
	void *arg;
	struct err end;
};

/* ---- the storage ---- */

static int fake_open(void *shared, const struct pool_conf *conf, const struct storage_site *site, void **ret_ctx, struct err *ret_err)
{
	(void)conf, (void)ret_err;
	((struct fix *)shared)->site = site;
	*ret_ctx = shared;
	return 0;
}

static void fake_close(void *ctx)
{
	(void)ctx;
}

static int fake_space(void *ctx, storage_space_fn *done, void *arg, struct err *ret_err)
{
	(void)ctx, (void)done, (void)arg;
	return err_set(ret_err, -EIO, "nobody knows");
}

static int fake_watch(void *ctx, storage_watch_fn *done, void *arg, struct err *ret_err)
{
	(void)done, (void)arg;
	((struct fix *)ctx)->watches++;
	return err_set(ret_err, -EIO, "nobody knows");
}

static void answer(void *ctx)
{
	struct call *c = ctx;

	if (c->place)
		c->place(c->arg, &(struct storage_progress){ .place = "/place" });
	if (c->mapped)
		c->mapped(c->arg, &c->end, "/dev/null");
	else
		c->done(c->arg, &c->end);
	free(c);
}

static int begin_call(const struct call *what)
{
	struct fix *f = what->f;
	struct env env = venv_env(f->venv);
	struct call *c = mem_dup(what, sizeof(*what));

	if (f->hangs)
		f->hanging = c;
	else
		env_defer(&env, &c->soon, answer, c);
	f->hangs = false;
	return 0;
}

/* What hangs ends now. */
static void end_call(struct fix *f, int code, const char *why)
{
	struct env env = venv_env(f->venv);
	struct call *c = TAKE_PTR(f->hanging);

	assert_non_null(c);
	if (code)
		err_set(&c->end, code, "%s", why);
	env_defer(&env, &c->soon, answer, c);
}

static int fake_map(void *ctx, const struct ticket *t, storage_mapped_fn *done, void *arg, struct err *ret_err)
{
	struct fix *f = ctx;

	(void)ret_err;
	buf_printf(&f->story, "map %s\n", t->volume);
	return begin_call(&(struct call){ .f = f, .mapped = done, .arg = arg });
}

static int fake_unmap(void *ctx, const struct ticket *t, storage_done_fn *done, void *arg, struct err *ret_err)
{
	struct fix *f = ctx;
	struct call c = { .f = f, .done = done, .arg = arg };

	(void)ret_err;
	buf_printf(&f->story, "unmap %s\n", t->volume);
	if (f->stuck && !strcmp(f->stuck, t->volume))
		err_set(&c.end, -EIO, "it is stuck");
	return begin_call(&c);
}

static int fake_work(void *ctx, const struct storage_work *w, storage_progress_fn *progress, storage_done_fn *done, void *arg, struct err *ret_err)
{
	static const char *const words[STORAGE_OP_MAX] = {
		[STORAGE_CREATE] = "create", [STORAGE_ROOM] = "room", [STORAGE_RESIZE] = "resize", [STORAGE_SNAPSHOT] = "keep", [STORAGE_SNAPSHOT_REMOVE] = "forget",
	};
	struct fix *f = ctx;

	if (f->full && !strcmp(f->full, w->volume))
		return err_set(ret_err, -ENOSPC, "the pool is full");
	if (f->strange && !strcmp(f->strange, w->volume))
		return err_set(ret_err, -EOPNOTSUPP, "ask its server");
	buf_printf(&f->story, "%s%s %s\n", words[w->op], w->in_use && w->op != STORAGE_ROOM ? " in use" : "", w->volume);
	return begin_call(&(struct call){ .f = f, .done = done, .arg = arg, .place = w->op == STORAGE_SNAPSHOT ? progress : NULL });
}

static void fake_cancel(void *ctx, const void *arg)
{
	struct fix *f = ctx;

	assert_non_null(f->hanging);
	assert_ptr_equal(arg, f->hanging->arg);
	buf_str(&f->story, "given up\n");
	end_call(f, -ECANCELED, "given up");
}

/* ---- the hypervisor ---- */

static void fake_info(void *drv, const struct domain *d, struct domain_info *ret)
{
	const struct fix *f = drv;

	*ret = (struct domain_info){ .state = d->stands ? DOMAIN_IO_ERROR : DOMAIN_RUNNING, .may_heal = d->stands, .epoch = arena_guest(f->a, d->name)->owner.epoch };
	STRCPY(ret->name, d->name);
	ret->fills[0] = d->fills ? 64 * MIB : 0;
}

static void fake_grown(void *drv, struct domain *d)
{
	(void)drv, (void)d;
}

static int fake_cont(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err)
{
	struct fix *f = drv;

	(void)ret_err;
	buf_printf(&f->story, "%s goes on\n", d->name);
	return begin_call(&(struct call){ .f = f, .done = done, .arg = ctx });
}

static int fake_snapshot(void *drv, struct domain *d, const struct snapshot_params *params, driver_done_fn *done, void *ctx, struct err *ret_err)
{
	struct fix *f = drv;

	(void)ret_err;
	buf_printf(&f->story, "%s is copied to %s\n", d->name, params->copies[0]);
	f->hangs = true;
	return begin_call(&(struct call){ .f = f, .done = done, .arg = ctx });
}

static void fake_snapshot_stop(void *drv, struct domain *d)
{
	struct fix *f = drv;

	buf_printf(&f->story, "%s is copied no more\n", d->name);
	if (!f->deaf)
		end_call(f, -ECANCELED, "given up");
}

static int fake_kill(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err)
{
	struct fix *f = drv;

	(void)done, (void)ctx, (void)ret_err;
	buf_printf(&f->story, "%s is killed\n", d->name);
	return 0;
}

/* No process comes of it. */
static int fake_create(void *drv, const struct domain_args *args, driver_done_fn *done, void *ctx, struct domain **ret_domain, struct err *ret_err)
{
	struct fix *f = drv;

	(void)done, (void)ctx, (void)ret_domain;
	buf_printf(&f->story, "create %s%s\n", args->spec->name, args->disk_shared[0] ? ", its disk is shared" : "");
	return err_set(ret_err, -EIO, "no memory");
}

static const struct driver_ops driver_ops = { .info = fake_info, .grown = fake_grown, .cont = fake_cont, .create = fake_create,
					      .snapshot = fake_snapshot, .snapshot_stop = fake_snapshot_stop, .kill = fake_kill };

/* ---- the engine ---- */

static bool is_open(void *ctx)
{
	(void)ctx;
	return true;
}

static void nothing(void *ctx)
{
	(void)ctx;
}

static void log_nothing(void *ctx, int priority, const char *text)
{
	(void)ctx, (void)priority, (void)text;
}

static void take_report(void *ctx, const struct command *c)
{
	struct fix *f = ctx;

	if (c->kind == CMD_REPORT_ENDED)
		buf_printf(&f->story, "%s has ended\n", c->name);
	else if (c->kind == CMD_REPORT_DONE && !c->ok)
		buf_printf(&f->story, "%s failed: %s\n", c->name, c->text);
}

static const struct exec_events events = { .report = take_report, .may_run = is_open, .moved = nothing, .log = log_nothing };

static void pass(struct fix *f, int64_t us)
{
	struct env env = venv_env(f->venv);

	venv_run(f->venv, mono_add(env_now(&env), us));
}

/* ---- what there is ---- */

static void add_volume(struct fix *f, const char *name, const char *base)
{
	struct command c = { .kind = *base ? CMD_VOLUME_CLONE : CMD_VOLUME_CREATE, .pool = "p", .size = *base ? 0 : 4 * MIB, .ok = *base };
	struct command done = { .kind = CMD_REPORT_DONE, .ok = true };

	c.shared = !strcmp(name, "both");
	STRCPY(c.name, name);
	STRCPY(c.from, base);
	assert_int_equal(arena_apply(f->a, &c), 0);
	done.operation = model_volume(f->a->m, "p", name)->operation;
	assert_int_equal(arena_apply(f->a, &done), 0);
}

static void add_guest(struct fix *f, const char *name, const char *volume)
{
	struct buf spec = { 0 };
	struct command c = { .kind = CMD_GUEST_DEFINE, .guest = mem_new(struct guest) };
	struct guest_volume *v = vec_add(&c.guest->volumes);

	STRCPY(c.name, name);
	STRCPY(c.guest->name, name);
	memcpy(c.guest->uuid.b, name, 2);
	buf_printf(&spec, "{\"name\":\"%s\",\"memory_mib\":64,\"disks\":[{\"pool\":\"p\",\"volume\":\"%s\"}]}", name, volume);
	c.guest->spec = buf_take(&spec);
	c.guest->memory_mib = 64;
	STRCPY(v->pool, "p");
	STRCPY(v->name, volume);
	assert_int_equal(arena_apply(f->a, &c), 0);
	arena_want(f->a, name, DESIRED_RUNNING);
	arena_decide(f->a);
	assert_int_equal(arena_done(f->a, name, OP_START, NULL), 0);
	assert_int_equal(arena_guest(f->a, name)->owner.node, 1);
}

/* Guests g1 and g2 run here with these volumes. */
static int begin(void **state, const char *of_g1, const char *of_g2)
{
	struct fix *f = mem_new(struct fix);
	struct command pool = { .kind = CMD_POOL_DEFINE, .name = "p", .detail = "fake", .text = "vg0" };
	struct exec_conf conf = { .events = &events, .ctx = f, .driver = { &driver_ops, f } };

	f->a = arena_new(1, true);
	f->a->m->level = 4;
	assert_int_equal(arena_apply(f->a, &pool), 0);
	add_volume(f, "base", "");
	add_volume(f, "v1", "base");
	add_volume(f, "v2", "base");
	add_volume(f, "unused", "");
	if (!model_volume(f->a->m, "p", of_g1))
		add_volume(f, of_g1, "");
	add_guest(f, "g1", of_g1);
	add_guest(f, "g2", of_g2);
	f->venv = venv_new(1);
	f->backend = (struct storage_backend){ .name = "fake", .shared = f, .open = fake_open, .close = fake_close, .space = fake_space,
					       .map = fake_map, .unmap = fake_unmap, .work = fake_work, .cancel = fake_cancel, .watch = fake_watch };
	f->backends[0] = &f->backend;
	conf.env = venv_env(f->venv);
	conf.model = f->a->m;
	conf.incarnation = arena_life(f->a, 1);
	conf.storage = f->storage = storage_new(&conf.env, NULL, f->backends);
	f->x = exec_new(&conf);
	f->domains[0].name = "g1";
	f->domains[1].name = "g2";
	exec_domain_found(f->x, &f->domains[0]);
	exec_domain_found(f->x, &f->domains[1]);
	exec_domains_adopted(f->x);
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	*state = f;
	return 0;
}

/* Each has a thin copy of "base". */
static int setup(void **state)
{
	return begin(state, "v1", "v2");
}

/* They share one. */
static int setup_shared(void **state)
{
	return begin(state, "both", "both");
}

/* The disk of the first one is raw. */
static int setup_raw(void **state)
{
	return begin(state, "raw", "v2");
}

static int teardown(void **state)
{
	struct fix *f = *state;

	storage_free(f->storage);
	exec_free(f->x);
	buf_free(&f->story);
	venv_free(f->venv);
	arena_free(f->a);
	free(f);
	return 0;
}

/* ---- tests ---- */

/* What an agent before this one may have left mapped is given back, but for what guests read that run on. */
static void test_agent_begins(void **state)
{
	struct fix *f = *state;

	assert_string_equal(buf_cstr(&f->story), "unmap unused\nmap v1\nmap v2\n");
}

/* Its volume gets no room, since another node keeps the pool for itself: that must not keep a guest from being started anew. */
static void test_ends_without_room(void **state)
{
	struct fix *f = *state;

	buf_clear(&f->story);
	f->hangs = f->domains[0].fills = true;
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_FILLS, "");
	pass(f, US_PER_S);
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_GONE, "killed");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "room v1\ngiven up\nunmap v1\ng1 has ended\n");
}

/* The same while it is resized. That is begun anew without the guest, and not before the volume is free. */
static void test_ends_while_resized(void **state)
{
	struct fix *f = *state;
	struct command c = { .kind = CMD_VOLUME_RESIZE, .pool = "p", .name = "v1", .size = 8 * MIB };

	buf_clear(&f->story);
	assert_int_equal(arena_apply(f->a, &c), 0);
	f->hangs = true;
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_GONE, "killed");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "resize in use v1\ngiven up\nunmap v1\ng1 has ended\nresize v1\n");
}

/* A guest that writes fast does not wait until another one's pool may have space again. */
static void test_each_in_time(void **state)
{
	struct fix *f = *state;

	f->full = "v2";
	f->domains[0].fills = f->domains[1].fills = true;
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_FILLS, "");
	exec_domain_event(f->x, &f->domains[1], DOMAIN_EV_FILLS, "");
	pass(f, 1);
	buf_clear(&f->story);
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_FILLS, "");
	exec_domain_event(f->x, &f->domains[1], DOMAIN_EV_FILLS, "");
	pass(f, US_PER_S / 4);
	assert_string_equal(buf_cstr(&f->story), "room v1\n");
}

/* A server's disk is full, and nobody here sees when it is no longer: its guest tries, not in a frenzy. */
static void test_stands_on_a_server(void **state)
{
	struct fix *f = *state;

	f->strange = "v1";
	f->domains[0].fills = f->domains[0].stands = true;
	buf_clear(&f->story);
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_FILLS, "");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "g1 goes on\n");
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_FILLS, "");
	pass(f, 10 * US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "g1 goes on\n");
	pass(f, 30 * US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "g1 goes on\ng1 goes on\n");
}

/* A node that is cut off cannot know whether it is held for off, so its storage is not to know who may write: it would put its key back. */
static void test_lives(void **state)
{
	struct fix *f = *state;
	const struct storage_lives *lives = &f->site->lives;
	uint64_t first = lives->revision;

	assert_int_not_equal(first, 0);
	assert_int_equal(lives->n, 1);
	assert_true(lives->own == lives->keys[0]);
	assert_int_equal(lives->own & UINT32_MAX, model_node(f->a->m, 1)->born);
	assert_true(lives->newest == f->a->m->index);
	exec_gate_closed(f->x);
	assert_int_equal(lives->revision, 0);
	exec_sync(f->x, 1);
	assert_true(lives->revision > first);
}

/* Mapped once, it stays until the last one of its guests has gone. */
static void test_shared(void **state)
{
	struct fix *f = *state;

	assert_non_null(strstr(buf_cstr(&f->story), "map both\n"));
	assert_null(strstr(buf_cstr(&f->story), "unmap both\n"));
	buf_clear(&f->story);
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_GONE, "killed");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "g1 has ended\n");
	exec_domain_event(f->x, &f->domains[1], DOMAIN_EV_GONE, "killed");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "g1 has ended\nunmap both\ng2 has ended\n");
}

/* g1 has ended, and is to be started here again. */
static void start_again(struct fix *f)
{
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_GONE, "killed");
	pass(f, US_PER_S);
	assert_int_equal(arena_ended(f->a, "g1", END_POWEROFF), 0);
	assert_int_equal(arena_want(f->a, "g1", DESIRED_RUNNING), 0);
	arena_decide(f->a);
	assert_int_equal(arena_guest(f->a, "g1")->state, GUEST_STARTING);
	buf_clear(&f->story);
}

/* The other one ends just when this one has been given the volume: it stays, until that start has failed. */
static void test_shared_with_one_that_starts(void **state)
{
	struct fix *f = *state;

	start_again(f);
	exec_sync(f->x, 1);
	exec_domain_event(f->x, &f->domains[1], DOMAIN_EV_GONE, "killed");
	assert_string_equal(buf_cstr(&f->story), "g2 has ended\n");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "g2 has ended\ncreate g1, its disk is shared\nunmap both\ng1 failed: no memory\n");
}

/* It comes when the last one is just giving the volume back: it waits for that, and maps it anew. */
static void test_shared_just_given_back(void **state)
{
	struct fix *f = *state;

	start_again(f);
	f->hangs = true;
	exec_domain_event(f->x, &f->domains[1], DOMAIN_EV_GONE, "killed");
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "unmap both\n");
	end_call(f, 0, "");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "unmap both\ng2 has ended\nmap both\ncreate g1, its disk is shared\nunmap both\ng1 failed: no memory\n");
}

/* The check of pools waits for a start, but not for one that hangs. */
static void test_watch_yields(void **state)
{
	struct fix *f = *state;

	start_again(f);
	f->hangs = true;
	exec_domain_event(f->x, &f->domains[1], DOMAIN_EV_GONE, "killed");
	exec_sync(f->x, 1);
	pass(f, 55 * US_PER_S);
	assert_int_equal(f->watches, 0);
	pass(f, 10 * US_PER_S);
	assert_int_equal(f->watches, 1);
	end_call(f, 0, "");
	pass(f, 30 * US_PER_S);
	assert_int_equal(f->watches, 2);
}

/* Its first disk is being copied from here on. */
static void keep_raw(struct fix *f)
{
	struct command c = { .kind = CMD_SNAPSHOT_CREATE, .pool = "p", .name = "raw", .detail = "s" };

	buf_clear(&f->story);
	assert_int_equal(arena_apply(f->a, &c), 0);
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "keep in use raw\ng1 is copied to /place\n");
	buf_clear(&f->story);
}

/* What it was copied to goes before anybody else may have to do with it: it may be open on this node alone. */
static void test_copy_fails(void **state)
{
	struct fix *f = *state;

	keep_raw(f);
	end_call(f, -EIO, "its place is broken");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "forget in use raw\ng1 failed: its place is broken\n");
}

static void test_ends_while_copied(void **state)
{
	struct fix *f = *state;

	keep_raw(f);
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_GONE, "killed");
	end_call(f, -ECHILD, "its process is gone");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "unmap raw\ng1 has ended\nforget raw\ng1 failed: its guest has ended meanwhile\n");
}

/* The same when the disk could not be unmapped: whoever deletes the rest tries that again. */
static void test_ends_stuck_while_copied(void **state)
{
	struct fix *f = *state;

	keep_raw(f);
	f->stuck = "raw";
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_GONE, "killed");
	end_call(f, -ECHILD, "its process is gone");
	pass(f, 10 * US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "unmap raw\ng1 has ended\ng1 failed: its guest has ended meanwhile\n");
}

/* The node may have to be emptied: so that can be ended by a person. What there is goes after it. */
static void test_copy_is_given_up(void **state)
{
	struct fix *f = *state;
	struct command c = { .kind = CMD_VOLUME_CANCEL, .pool = "p", .name = "raw" };

	keep_raw(f);
	assert_int_equal(arena_apply(f->a, &c), 0);
	arena_decide(f->a);
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "g1 is copied no more\nforget in use raw\n");
}

/* What hangs may be the copy: then its guest can be ended all the same. */
static void test_killed_while_copied(void **state)
{
	struct fix *f = *state;
	struct command c = { .kind = CMD_VOLUME_CANCEL, .pool = "p", .name = "raw" };

	keep_raw(f);
	f->deaf = true;
	assert_int_equal(arena_apply(f->a, &c), 0);
	exec_sync(f->x, 1);
	arena_want(f->a, "g1", DESIRED_STOPPED);
	arena_decide(f->a);
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "g1 is copied no more\ng1 is killed\n");
	f->deaf = false;
	end_call(f, -ECHILD, "its process is gone");
	pass(f, US_PER_S);
}

static void on_unmapped(void *ctx, const struct err *err)
{
	(void)ctx, (void)err;
}

/* The agent before this one began it, so its place is given back first. The source stays mapped meanwhile. */
static void test_copy_to_another_pool(void **state)
{
	struct fix *f = *state;
	struct command pool = { .kind = CMD_POOL_DEFINE, .name = "q", .detail = "fake", .text = "vg1" };
	struct command clone = { .kind = CMD_VOLUME_CLONE, .pool = "q", .name = "copy", .from = "unused", .text = "p" };
	struct ticket t = { .pool = "q", .volume = "copy", .node = 1, .epoch = 1 };

	assert_int_equal(arena_apply(f->a, &pool), 0);
	exec_sync(f->x, 1);
	buf_clear(&f->story);
	f->hangs = true;
	assert_int_equal(storage_unmap(f->storage, &t, on_unmapped, f, NULL), 0);
	assert_int_equal(arena_apply(f->a, &clone), 0);
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	end_call(f, 0, "");
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "unmap copy\nmap unused\ncreate copy\nunmap unused\n");
}

/* Nobody has a volume that could not be unmapped at its guest's end: it is tried again for who needs it, and that hears why it fails. */
static void test_stuck(void **state)
{
	struct fix *f = *state;
	struct command c = { .kind = CMD_VOLUME_RESIZE, .pool = "p", .name = "v1", .size = 8 * MIB };
	struct command failed = { .kind = CMD_REPORT_DONE };

	f->stuck = "v1";
	exec_domain_event(f->x, &f->domains[0], DOMAIN_EV_GONE, "killed");
	pass(f, US_PER_S);
	assert_int_equal(arena_ended(f->a, "g1", END_POWEROFF), 0);
	buf_clear(&f->story);
	assert_int_equal(arena_apply(f->a, &c), 0);
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "unmap v1\n failed: it is stuck\n");
	failed.operation = model_volume(f->a->m, "p", "v1")->operation;
	assert_int_equal(arena_apply(f->a, &failed), 0);
	buf_clear(&f->story);
	f->stuck = NULL;
	assert_int_equal(arena_apply(f->a, &c), 0);
	exec_sync(f->x, 1);
	pass(f, US_PER_S);
	assert_string_equal(buf_cstr(&f->story), "unmap v1\nresize v1\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_agent_begins, setup, teardown),
		cmocka_unit_test_setup_teardown(test_ends_without_room, setup, teardown),
		cmocka_unit_test_setup_teardown(test_ends_while_resized, setup, teardown),
		cmocka_unit_test_setup_teardown(test_each_in_time, setup, teardown),
		cmocka_unit_test_setup_teardown(test_stands_on_a_server, setup, teardown),
		cmocka_unit_test_setup_teardown(test_lives, setup, teardown),
		cmocka_unit_test_setup_teardown(test_stuck, setup, teardown),
		cmocka_unit_test_setup_teardown(test_copy_fails, setup_raw, teardown),
		cmocka_unit_test_setup_teardown(test_ends_while_copied, setup_raw, teardown),
		cmocka_unit_test_setup_teardown(test_ends_stuck_while_copied, setup_raw, teardown),
		cmocka_unit_test_setup_teardown(test_copy_is_given_up, setup_raw, teardown),
		cmocka_unit_test_setup_teardown(test_killed_while_copied, setup_raw, teardown),
		cmocka_unit_test_setup_teardown(test_copy_to_another_pool, setup, teardown),
		cmocka_unit_test_setup_teardown(test_shared, setup_shared, teardown),
		cmocka_unit_test_setup_teardown(test_shared_with_one_that_starts, setup_shared, teardown),
		cmocka_unit_test_setup_teardown(test_shared_just_given_back, setup_shared, teardown),
		cmocka_unit_test_setup_teardown(test_watch_yields, setup_shared, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
