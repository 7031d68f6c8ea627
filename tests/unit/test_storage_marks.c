/* SPDX-License-Identifier: Apache-2.0
 * Folders say that they are a pool's, to whoever wants to make another pool of them, whatever way leads there. */
#include "kit/kit.h"
#include "storage_answer.h"

#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#define OURS   "01234567-89ab-4def-8123-456789abcdef:7"
#define THEIRS "01234567-89ab-4def-8123-456789abcdef:8"

struct marks {
	struct result r;
	struct storage_mark v[8];
	size_t n;
};

struct fixture {
	struct loop *loop;
	struct env env;
	struct child_runner *runner;
	struct children children;
	struct storage *storage;
	char *dir;
};

static const struct storage_backend *const backends[] = { &storage_dir, NULL };

static void on_marks(void *ctx, const struct err *err, const struct storage_mark *marks, size_t n)
{
	struct marks *m = ctx;

	m->n = n;
	for (size_t i = 0; i < n && i < ARRAY_SIZE(m->v); i++)
		m->v[i] = marks[i];
	on_done(&m->r, err);
}

static int setup(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	f->loop = loop_new();
	f->env = loop_env(f->loop);
	f->runner = child_runner_new(f->loop);
	f->children = child_runner_children(f->runner);
	f->storage = storage_new(&f->env, &f->children, backends);
	f->dir = kit_mkdir();
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	storage_free(f->storage);
	child_runner_free(f->runner);
	loop_free(f->loop);
	kit_rmdir(f->dir);
	mem_freep(&f);
	return 0;
}

/* A folder in the fixture's, by its path from there. */
static struct pool_conf folder(const struct fixture *f, const char *name)
{
	struct pool_conf conf = { .name = "p", .backend = "dir" };

	snprintf(conf.path, sizeof(conf.path), "%s%s%s", f->dir, *name ? "/" : "", name);
	mkdir(conf.path, 0700);
	return conf;
}

/* A pool of that folder is opened; what its mark says then. */
static struct marks opened(struct fixture *f, const char *name, const char *ours,
			   const char *instead)
{
	struct pool_conf conf = folder(f, name);
	struct marks m = { 0 };

	assert_int_equal(storage_pool(f->storage, &conf, NULL), 0);
	answer(f->loop, storage_identify(f->storage, "p", ours, instead, on_marks, &m, &m.r.err),
	       &m.r);
	return m;
}

/* What whoever wants to make a pool there is told. */
static struct marks looked_at(struct fixture *f, const char *name)
{
	struct pool_conf conf = folder(f, name);
	struct marks m = { 0 };

	assert_int_equal(answer(f->loop,
				storage_look_marks(f->storage, &conf, on_marks, &m, &m.r.err),
				&m.r),
			 0);
	return m;
}

static void assert_one(const struct marks *m, const char *identity, const char *where)
{
	const char *end = strstr(m->v[0].where, where);

	assert_int_equal(m->n, 1);
	assert_string_equal(m->v[0].identity, identity);
	assert_non_null(end);
	assert_string_equal(end, where);
}

/* The first mark stays, and is no volume; one that is left from a pool that is gone can be replaced. */
static void test_first_stays(void **state)
{
	struct fixture *f = *state;
	struct marks m = opened(f, "a", OURS, NULL);
	uint32_t site = m.v[0].site;
	struct result r = { 0 };

	assert_one(&m, OURS, "/a/.domus-pool");
	m = opened(f, "a", THEIRS, NULL);
	assert_one(&m, OURS, "/a/.domus-pool");
	m = opened(f, "a", THEIRS, "another");
	assert_one(&m, OURS, "/a/.domus-pool");
	m = opened(f, "a", THEIRS, OURS);
	assert_one(&m, THEIRS, "/a/.domus-pool");
	assert_true(site && m.v[0].site == site); /* it is still the same folder */
	storage_unmark(f->storage, "p", OURS);
	m = opened(f, "a", THEIRS, NULL);
	assert_one(&m, THEIRS, "/a/.domus-pool");
	assert_int_equal(answer(f->loop, storage_list(f->storage, "p", on_list, &r, &r.err), &r),
			 0);
	assert_int_equal(r.n, 0);
}

/* What may be a bare mount point stays as it is. A volume in it, or a person's word, makes it the pool. */
static void test_bare(void **state)
{
	static const char *const files[][2] = { { "a", "a/web1.qcow2" },
						{ "b", "b/.domus-pool.accept" } };
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		_cleanup_(mem_freep) char *file = kit_path(f->dir, files[i][1]);
		struct marks m = opened(f, files[i][0], OURS, STORAGE_IF_USED);

		assert_int_equal(m.r.err.code, -ENOMEDIUM);
		assert_int_equal(looked_at(f, files[i][0]).n, 0);
		kit_write(file, "");
		m = opened(f, files[i][0], OURS, STORAGE_IF_USED);
		assert_one(&m, OURS, "/.domus-pool");
		assert_int_equal(access(file, F_OK) == 0, i == 0);
		storage_pool_forget(f->storage, "p");
	}
}

static bool could_go(void *path)
{
	return rmdir(path) == 0 || access(path, F_OK) < 0;
}

/* A pool that is deleted leaves its folder as it was. */
static void test_goes_with_its_pool(void **state)
{
	struct fixture *f = *state;
	char *mark = kit_path(f->dir, "a/.domus-pool"), *folder = kit_path(f->dir, "a");

	opened(f, "a", OURS, NULL);
	assert_int_equal(access(mark, F_OK), 0);
	storage_unmark(f->storage, "p", OURS);
	storage_pool_forget(f->storage, "p");
	kit_loop_until(f->loop, could_go, folder, ANSWER_LIMIT_S, "the end of the mark");
	free(mark);
	free(folder);
}

static bool is_gone(void *path)
{
	return access(path, F_OK) < 0;
}

/* The same if the pool is deleted while its mark is still being written. */
static void test_goes_while_it_is_written(void **state)
{
	struct fixture *f = *state;
	_cleanup_(mem_freep) char *mark = kit_path(f->dir, "a/.domus-pool");
	struct pool_conf conf = folder(f, "a");
	struct marks m = { 0 };
	int r;

	assert_int_equal(storage_pool(f->storage, &conf, NULL), 0);
	r = storage_identify(f->storage, "p", OURS, NULL, on_marks, &m, &m.r.err);
	storage_unmark(f->storage, "p", OURS);
	storage_pool_forget(f->storage, "p");
	answer(f->loop, r, &m.r);
	kit_loop_until(f->loop, is_gone, mark, ANSWER_LIMIT_S, "the end of the mark");
}

/* Agents of several nodes open the same folder at the same moment: all hear of the same mark. */
static void test_at_the_same_moment(void **state)
{
	struct fixture *f = *state;
	struct pool_conf conf = folder(f, "a");
	struct marks m[8] = { 0 };
	char ours[8][4];

	assert_int_equal(storage_pool(f->storage, &conf, NULL), 0);
	for (size_t i = 0; i < ARRAY_SIZE(m); i++) {
		snprintf(ours[i], sizeof(ours[i]), "n%zu", i);
		assert_int_equal(
			storage_identify(f->storage, "p", ours[i], NULL, on_marks, &m[i], NULL), 0);
	}
	for (size_t i = 0; i < ARRAY_SIZE(m); i++) {
		kit_loop_until(f->loop, is_done, &m[i].r, ANSWER_LIMIT_S, "the mark");
		assert_int_equal(m[i].r.err.code, 0);
		assert_one(&m[i], m[0].v[0].identity, "/a/.domus-pool");
	}
}

/* The folder itself, by a link too; one above, and one below. A folder beside it is free. */
static void test_around(void **state)
{
	struct fixture *f = *state;
	struct marks m;
	char *link = kit_path(f->dir, "link");

	folder(f, "top");
	folder(f, "top/in");
	m = opened(f, "top/in/pool", OURS, NULL);
	assert_int_equal(symlink("top/in/pool", link), 0);
	m = looked_at(f, "top/in/pool");
	assert_one(&m, OURS, "/top/in/pool/.domus-pool");
	m = looked_at(f, "link");
	assert_one(&m, OURS, "/top/in/pool/.domus-pool");
	m = looked_at(f, "top/in/pool/deep");
	assert_one(&m, OURS, "/top/in/pool/.domus-pool");
	m = looked_at(f, "top");
	assert_one(&m, OURS, "/top/in/pool/.domus-pool");
	assert_int_equal(looked_at(f, "top/in/beside").n, 0);
	folder(f, "links");
	free(link);
	link = kit_path(f->dir, "links/far");
	assert_int_equal(symlink("../top/in/pool", link), 0);
	assert_int_equal(looked_at(f, "links").n, 0);
	free(link);
}

/* What somebody else has put into its place is told as a mark that nobody knows, and never followed. */
static void test_odd_marks(void **state)
{
	struct fixture *f = *state;
	char *mark, *a = kit_path(f->dir, "a");
	struct marks m;

	folder(f, "a");
	mark = kit_path(a, ".domus-pool");
	kit_write(mark, "");
	m = looked_at(f, "a");
	assert_one(&m, "", "/a/.domus-pool");
	kit_write(mark, "  $(reboot)\n" OURS "\n");
	m = looked_at(f, "a");
	assert_one(&m, "reboot", "/a/.domus-pool");
	unlink(mark);
	assert_int_equal(symlink("/etc/passwd", mark), 0);
	assert_int_equal(looked_at(f, "a").n, 0);
	m = opened(f, "a", OURS, NULL);
	assert_int_equal(m.r.err.code, -EINVAL);
	free(mark);
	free(a);
}

/* What is mounted below is another disk, with pools of its own. */
static void test_mounted_below(void **state)
{
	struct fixture *f = *state;
	char *small = kit_path(f->dir, "a/b");
	struct marks m;

	folder(f, "a");
	folder(f, "a/b");
	if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0 ||
	    mount("none", small, "tmpfs", 0, "size=1m") < 0) {
		free(small);
		print_message("skipped: no right to mount a small file system\n");
		skip();
	}
	m = opened(f, "a/b/c", OURS, NULL);
	assert_one(&m, OURS, "/a/b/c/.domus-pool");
	assert_int_equal(looked_at(f, "a").n, 0);
	m = opened(f, "a", THEIRS, NULL);
	assert_int_equal(looked_at(f, "a/b").n, 1);
	assert_int_equal(umount(small), 0);
	free(small);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_first_stays, setup, teardown),
		cmocka_unit_test_setup_teardown(test_goes_with_its_pool, setup, teardown),
		cmocka_unit_test_setup_teardown(test_goes_while_it_is_written, setup, teardown),
		cmocka_unit_test_setup_teardown(test_at_the_same_moment, setup, teardown),
		cmocka_unit_test_setup_teardown(test_bare, setup, teardown),
		cmocka_unit_test_setup_teardown(test_around, setup, teardown),
		cmocka_unit_test_setup_teardown(test_odd_marks, setup, teardown),
		cmocka_unit_test_setup_teardown(test_mounted_below, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
