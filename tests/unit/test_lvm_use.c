/* SPDX-License-Identifier: Apache-2.0
 * Volumes of a group in use: who has them, what they need for that, what is amiss with them, and the cluster's lock. */
#include "lvm_kit.h"

#define TOLD_US (21 * US_PER_S) /* after a map, the owner is in the tags */

static void test_map(void **state)
{
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "v", .node = 1, .epoch = 7, .mode = ACCESS_PRIVATE };
	struct err err;

	f->answers = (struct answer[]){ REPORTS(VOLUME("")), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), 0);
	assert_string_equal(f->path, "/dev/domus/p/v");
	assert_string_equal(buf_cstr(&f->story), "pvs\n" MAP);
	buf_clear(&f->story);
	venv_run(f->venv, mono_add(env_now(&f->env), 10 * US_PER_S));
	assert_string_equal(buf_cstr(&f->story), "");
	venv_run(f->venv, mono_add(env_now(&f->env), TOLD_US));
	assert_string_equal(buf_cstr(&f->story), "lvchange --deltag domus.owner=none --addtag domus.owner=1:7 vg/v\n");
	/* Nothing is asked of the group: it may not answer when a node is cut off from it. */
	assert_int_equal(settle(f, storage_unmap(f->storage, &t, on_done, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), CUT);
	/* Another node may have it by the time that the tag is due. */
	f->answers = (struct answer[]){ REPORTS(VOLUME("")), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), 0);
	assert_int_equal(settle(f, storage_unmap(f->storage, &t, on_done, f, &err)), 0);
	venv_run(f->venv, mono_add(env_now(&f->env), TOLD_US));
	assert_string_equal(buf_cstr(&f->story), CUT);
	f->answers = (struct answer[]){ REPORTS(NEW), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), -ENOENT);
}

/* The base of a thin copy is there for as long as one of its copies is. */
static void test_chain(void **state)
{
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "v", .node = 1, .epoch = 7, .mode = ACCESS_SHARED }, other = t;
	struct err err;

	STRCPY(other.volume, "u");
	f->answers = (struct answer[]){ REPORTS(VOLUME(IMAGE ",domus.base=w")), REPORTS(REPORT(ROW("w", "", ""))), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\npvs\ndm map w 0 16384 linear 8:0 2048\n" MAP);
	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("u", IMAGE ",domus.base=w", ""))), REPORTS(REPORT(ROW("w", "", ""))), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &other, on_mapped, f, &err)), 0);
	assert_int_equal(settle(f, storage_unmap(f->storage, &t, on_done, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), CUT);
	assert_int_equal(settle(f, storage_unmap(f->storage, &other, on_done, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), "dm cut u\ndm unmap w\n");
}

/* A running guest's base is copied meanwhile, in its pool and to another one: neither may take it from the guest. */
static void test_base_in_use(void **state)
{
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "u", .node = 1, .epoch = 7, .mode = ACCESS_SHARED }, base = t;
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .size = 8 * MIB, .from = { .volume = "w" } };
	struct err err;

	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("u", IMAGE ",domus.base=w", ""))), REPORTS(REPORT(ROW("w", "", ""))), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), 0);
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(GROUP), REPORTS(REPORT(ROW("w", "", ""))), REPORTS(NEW), { 0 } }), 0);
	assert_null(strstr(buf_cstr(&f->story), "unmap w"));
	STRCPY(base.volume, "w");
	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("w", "", ""))), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &base, on_mapped, f, &err)), 0);
	assert_int_equal(settle(f, storage_unmap(f->storage, &base, on_done, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), "");
	/* And the other way round: who copies it keeps it when the guest ends. */
	base.epoch++;
	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("w", "", ""))), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &base, on_mapped, f, &err)), 0);
	assert_int_equal(settle(f, storage_unmap(f->storage, &t, on_done, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), "dm cut u\n");
	assert_int_equal(settle(f, storage_unmap(f->storage, &base, on_done, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), "dm cut w\n");
}

/* Its last thin copy is given back while the base is being copied: it stays until that is done. */
static void test_base_is_copied(void **state)
{
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "u", .node = 1, .epoch = 7, .mode = ACCESS_SHARED };
	struct storage_work w = { .op = STORAGE_CREATE, .volume = "v", .size = 8 * MIB, .from = { .volume = "w" } };
	const char *copied, *unmapped;

	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("u", IMAGE ",domus.base=w", ""))), REPORTS(REPORT(ROW("w", "", ""))), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, NULL)), 0);
	f->answers = (struct answer[]){ REPORTS(GROUP), REPORTS(REPORT(ROW("w", "", ""))), REPORTS(NEW), { 0 } };
	assert_int_equal(storage_work(f->storage, "p", &w, NULL, on_done, f, NULL), 0);
	buf_clear(&f->story);
	while (!strstr(buf_cstr(&f->story), "dm map w"))
		assert_true(venv_step(f->venv, (struct mono){ INT64_MAX }));
	assert_int_equal(storage_unmap(f->storage, &t, on_done, f, NULL), 0);
	for (f->done = 0; f->done < 2;)
		assert_true(venv_step(f->venv, (struct mono){ INT64_MAX }));
	copied = strstr(buf_cstr(&f->story), "dm unmap v");
	unmapped = strstr(buf_cstr(&f->story), "dm unmap w");
	assert_true(copied && unmapped > copied);
}

/* A guest is about to migrate, and the group does not answer: it goes on with what it has. */
static void test_map_again_fails(void **state)
{
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "u", .node = 1, .epoch = 7, .mode = ACCESS_SHARED };
	struct err err;

	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("u", IMAGE ",domus.base=w", "dlm"))), REPORTS(REPORT(ROW("w", "", "dlm"))), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), 0);
	t.mode = ACCESS_PRIVATE;
	f->answers = (struct answer[]){ { "pvs", "", 5, "no answer\n" }, { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), -EIO);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
}

/* Who has the volume cannot be written into its tags: that takes nothing from the guest that is just starting. */
static void test_untold(void **state)
{
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "u", .node = 1, .epoch = 7, .mode = ACCESS_PRIVATE };
	struct err err;

	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("u", IMAGE ",domus.base=w", ""))), REPORTS(REPORT(ROW("w", "", ""))),
					{ "lvchange", "", 5, "no answer\n" }, { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), 0);
	venv_run(f->venv, mono_add(env_now(&f->env), TOLD_US));
	assert_non_null(strstr(buf_cstr(&f->story), "lvchange"));
	assert_null(strstr(buf_cstr(&f->story), "unmap"));
}

/* lvmlockd lets a volume be active on one node: it is asked, and lvm may touch the kernel then. */
static void test_lvmlockd(void **state)
{
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "v", .node = 1, .epoch = 7, .mode = ACCESS_SHARED };
	struct err err;

	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("v", "", "dlm"))), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\nlvchange -asy vg/v\n" MAP);
	assert_int_equal(settle(f, storage_unmap(f->storage, &t, on_done, f, &err)), 0);
	assert_string_equal(buf_cstr(&f->story), CUT "lvchange -an vg/v\n");
}

static void on_watched(void *ctx, const struct err *err, const struct storage_finding *findings, size_t n)
{
	struct fixture *f = ctx;

	buf_printf(&f->story, "%zu found", n);
	for (size_t i = 0; i < n; i++)
		buf_printf(&f->story, ", %s", findings[i].text);
	on_done(ctx, err);
}

/* Volumes that are active without a ticket, and disks that are not well; nothing is said of our own. The kernel forgets paths that are lost for long. */
static void test_watch(void **state)
{
	static const char *const rows[][3] = { /* what is active, disks with their paths and lost ones, what is told */
		{ "+ 3 1 active LVM-a v ", "/dev/sda 2 1\n/dev/sdb 1 0\n", "1 found, /dev/sda has lost 1 of 2 paths" },
		{ "", "/dev/sda 1 0\n[unknown] 0 0\n", "2 found, /dev/sda has lost 1 of 2 paths, one of its disks is missing" },
		{ "+ 3 0 active LVM-a other ", "/dev/sda 2 0\n", "1 found, volume other is active here, but not by the cluster" },
		{ "", "", "1 found, none of its disks can be read" },
	};
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "v", .node = 1, .epoch = 7, .mode = ACCESS_SHARED };

	f->answers = (struct answer[]){ REPORTS(VOLUME("")), { 0 } };
	assert_int_equal(settle(f, storage_map(f->storage, &t, on_mapped, f, NULL)), 0);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		f->answers = (struct answer[]){ { "dm list", rows[i][0], 0, "" }, { "/bin/sh", rows[i][1], 0, "" }, { 0 } };
		assert_int_equal(settle(f, storage_watch(f->storage, "p", on_watched, f, NULL)), 0);
		assert_non_null(strstr(buf_cstr(&f->story), rows[i][2]));
	}
}

/* ---- the cluster's lock ---- */

/* A lock that is given a little later, and can be lost. */
struct lock {
	struct fixture *f;
	struct env_timer *soon;
	storage_locked_fn *done;
	void *arg;
	int code;
	bool lost;
	bool never; /* who has it hangs; and the work is given up then */
};

static void nobody_waits(void *ctx)
{
	storage_cancel(((struct lock *)ctx)->f->storage, ((struct lock *)ctx)->f);
}

static void lock_comes(void *ctx)
{
	struct lock *l = ctx;
	struct err err = { .code = l->code };

	buf_str(&l->f->story, "locked\n");
	l->done(l->arg, &err, 9);
}

static int lock_take(void *ctx, const char *pool, storage_locked_fn *done, void *arg, struct err *ret_err)
{
	struct lock *l = ctx;

	(void)ret_err;
	assert_string_equal(pool, "p");
	l->done = done;
	l->arg = arg;
	env_defer(&l->f->env, &l->soon, l->never ? nobody_waits : lock_comes, l);
	return 0;
}

static bool lock_holds(void *ctx, const char *pool, uint64_t generation)
{
	const struct lock *l = ctx;

	(void)pool;
	return generation == 9 && !l->lost;
}

static void lock_give(void *ctx, const char *pool, uint64_t generation)
{
	struct lock *l = ctx;

	(void)pool;
	assert_int_equal(generation, 9);
	buf_str(&l->f->story, "given\n");
	l->lost = false;
}

static void lock_forget(void *ctx, const void *arg)
{
	struct lock *l = ctx;

	assert_ptr_equal(arg, l->arg);
	env_cancel(&l->f->env, &l->soon);
}

/* It is held while lvm writes, and not while data are. Whoever has lost it takes it again first. */
static void test_lock(void **state)
{
	static const struct storage_lock_ops lock_ops = { lock_take, lock_holds, lock_give, lock_forget };
	struct fixture *f = *state;
	struct lock lock = { .f = f };
	struct storage_work w = { .op = STORAGE_REMOVE, .volume = "v" };

	storage_set_locks(f->storage, &(struct storage_locks){ &lock_ops, &lock });
	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP), REPORTS(NEW), { 0 } }), 0);
	assert_string_equal(buf_cstr(&f->story), "pvs\nlocked\n" LVCREATE "given\npvs\n" MAP ZERO UNMAP "locked\nlvchange --deltag domus.old-from=0 vg/v\ngiven\n");
	lock.lost = true;
	assert_int_equal(create(f, (struct answer[]){ REPORTS(NEW), REPORTS(NEW), { 0 } }), 0);
	assert_non_null(strstr(buf_cstr(&f->story), "pvs\n" CUT "locked\ngiven\nlocked\nlvremove -f vg/v\n"));
	lock.code = -ETIMEDOUT;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), -ETIMEDOUT);
	assert_string_equal(buf_cstr(&f->story), "pvs\n" UNMAP "locked\n");
}

/* A guest whose volume is to get more room, or another size, has ended: that must not wait for another node's lvm. */
static void test_lock_given_up(void **state)
{
	static const struct storage_lock_ops lock_ops = { lock_take, lock_holds, lock_give, lock_forget };
	struct fixture *f = *state;
	struct lock lock = { .f = f, .never = true };
	struct storage_work w = { .op = STORAGE_ROOM, .volume = "v", .in_use = true, .size = 6 * MIB };

	storage_set_locks(f->storage, &(struct storage_locks){ &lock_ops, &lock });
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME(IMAGE)), { 0 } }), -ECANCELED);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
	w.op = STORAGE_RESIZE;
	w.size = 16 * MIB;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), -ECANCELED);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
	assert_int_equal(create(f, (struct answer[]){ REPORTS(GROUP), REPORTS(GROUP), { 0 } }), -ECANCELED);
	assert_string_equal(buf_cstr(&f->story), "pvs\npvs\n");
	/* Nor is it asked for later by what was given up before. */
	lock.never = false;
	f->cancel_at = "pvs";
	w.op = STORAGE_RESIZE;
	w.size = 16 * MIB;
	assert_int_equal(work(f, &w, (struct answer[]){ REPORTS(VOLUME("")), { 0 } }), -ECANCELED);
	assert_string_equal(buf_cstr(&f->story), "pvs\n");
}

/* After a node's start there may be hundreds of them, each with an lvm of its own: these take turns. */
static void test_told_one_by_one(void **state)
{
	static const char told[] = "lvchange --deltag domus.owner=none --addtag domus.owner=1:7 vg/";
	struct fixture *f = *state;
	struct ticket t = { .pool = "p", .volume = "v", .node = 1, .epoch = 7, .mode = ACCESS_PRIVATE }, other = t;
	struct mono end;
	struct err err;
	unsigned n = 0;

	STRCPY(other.volume, "u");
	f->answers = (struct answer[]){ REPORTS(REPORT(ROW("u", "", "") "," ROW("v", "", ""))), { 0 } };
	assert_int_equal(storage_map(f->storage, &t, on_mapped, f, &err), 0);
	assert_int_equal(storage_map(f->storage, &other, on_mapped, f, &err), 0);
	while (f->done < 2)
		assert_true(venv_step(f->venv, (struct mono){ INT64_MAX }));
	buf_clear(&f->story);
	end = mono_add(env_now(&f->env), TOLD_US);
	while (venv_step(f->venv, end)) {
		assert_true(f->running <= 1);
		n = f->running > n ? f->running : n;
	}
	assert_int_equal(n, 1);
	for (const char *at = buf_cstr(&f->story); (at = strstr(at, told)); at++)
		n++;
	assert_int_equal(n, 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_map, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_chain, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_base_is_copied, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_base_in_use, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_map_again_fails, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_untold, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_lvmlockd, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_watch, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_lock, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_lock_given_up, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_told_one_by_one, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
