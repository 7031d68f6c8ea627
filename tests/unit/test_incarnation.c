/* SPDX-License-Identifier: Apache-2.0
 * A node's life: it stays while its file does, and a new one is not made while a guest of the one before still runs, in
 * whatever mount namespace the agent, or the guest, is. */
#include "kit/kit.h"

#include "base/mem.h"
#include "exec/incarnation.h"
#include "qemu/machine/qemu_argv.h"

#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static const struct id uuid = { { 1, 2, 3, 4, 5, 6, 0x47, 8, 0x89, 10, 11, 12, 13, 14, 15, 16 } };

struct fixture {
	struct venv *venv;
	struct env env;
	char *run_dir, *guests, *file;
	struct err err;
};

static int set_up(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	f->venv = venv_new(1);
	f->env = venv_env(f->venv);
	f->run_dir = kit_mkdir();
	f->guests = kit_path(f->run_dir, "guests");
	f->file = kit_path(f->run_dir, "incarnation");
	*state = f;
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;

	venv_free(f->venv);
	free(f->guests);
	free(f->file);
	kit_rmdir(f->run_dir);
	free(f);
	return 0;
}

static int read_life(struct fixture *f, struct id *ret)
{
	return incarnation_read(f->run_dir, false, &f->env, ret, &f->err);
}

/* What the process does before it waits: 0, or -1 when this may not be done here. */
typedef int prepare_fn(const char *dir);

static int stay(const char *dir)
{
	(void)dir;
	return 0;
}

static int leave_mounts(const char *dir)
{
	(void)dir;
	return unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0 ? -1 : 0;
}

/* Its folder of that name is another one. */
static int leave_folder(const char *dir)
{
	return leave_mounts(dir) < 0 || mount("none", dir, "tmpfs", 0, NULL) < 0 ? -1 : 0;
}

/* A process that has a guest's command line and only waits; 0: it could not be prepared. */
static int pretend(const struct fixture *f, prepare_fn *prepare)
{
	_cleanup_(mem_freep) char *pidfile = qemu_path(f->guests, &uuid, QEMU_PIDFILE);
	char text[ID_TEXT_SIZE];
	int status, pid = fork();

	if (pid == 0) {
		if (prepare(f->run_dir) < 0)
			_exit(1);
		execl("/bin/sh", "qemu", "-c", "kill -STOP $$", "sh", "-uuid", id_text(&uuid, text), "-pidfile", pidfile, "end",
		      (char *)NULL);
		_exit(127);
	}
	assert_true(pid > 0);
	assert_int_equal(waitpid(pid, &status, WUNTRACED), pid);
	return WIFSTOPPED(status) ? pid : 0;
}

static void end(int pid)
{
	kill(pid, SIGKILL);
	assert_int_equal(waitpid(pid, NULL, 0), pid);
}

/* The same one again and again; another one when its file is gone, damaged, or from another boot. */
static void test_one_life(void **state)
{
	struct fixture *f = *state;
	struct id first, again;
	char *text;

	assert_int_equal(read_life(f, &first), 0);
	assert_int_equal(read_life(f, &again), 0);
	assert_true(id_equal(&first, &again));
	text = kit_read(f->file);
	text[0] = text[0] == '0' ? '1' : '0';
	kit_write(f->file, text);
	free(text);
	assert_int_equal(read_life(f, &again), 0);
	assert_false(id_equal(&first, &again));
	kit_write(f->file, "nonsense");
	assert_int_equal(read_life(f, &first), 0);
	assert_false(id_equal(&first, &again));
}

/* Died before a new one was in place: the life is the one that it was. */
static void test_new_one_is_not_there_yet(void **state)
{
	struct fixture *f = *state;
	_cleanup_(mem_freep) char *fresh = kit_path(f->run_dir, "incarnation.new");
	struct id first, again;

	assert_int_equal(read_life(f, &first), 0);
	kit_write(fresh, "half of a");
	assert_int_equal(read_life(f, &again), 0);
	assert_true(id_equal(&first, &again));
}

/* A file that was torn at any place makes a new life, which then lasts; it is never half of the old one. */
static void test_torn(void **state)
{
	struct fixture *f = *state;
	struct id first, torn, again;
	char *text;

	assert_int_equal(read_life(f, &first), 0);
	text = kit_read(f->file);
	for (size_t len = strlen(text) - 1; len > 8; len -= 8) {
		text[len] = '\0';
		kit_write(f->file, text);
		assert_int_equal(read_life(f, &torn), 0);
		assert_int_equal(read_life(f, &again), 0);
		assert_false(id_equal(&first, &torn));
		assert_true(id_equal(&torn, &again));
	}
	free(text);
}

/* With its file the life is known, whatever runs; without it nothing is said before that has ended. */
static void test_guest_still_runs(void **state)
{
	struct fixture *f = *state;
	struct id first, again;
	int pid;

	assert_int_equal(read_life(f, &first), 0);
	pid = pretend(f, stay);
	assert_int_equal(read_life(f, &again), 0);
	assert_true(id_equal(&first, &again));
	unlink(f->file);
	assert_int_equal(read_life(f, &again), -EBUSY);
	assert_non_null(strstr(f->err.text, "is a guest of ours"));
	rmdir(f->guests);		/* the whole folder was emptied */
	assert_int_equal(read_life(f, &again), -EBUSY);
	assert_int_equal(access(f->file, F_OK), -1);
	end(pid);
	assert_int_equal(read_life(f, &again), 0);
	assert_false(id_equal(&first, &again));
}

/* The guest was started in another mount namespace, as by an agent that ran in one: the folder is the same. */
static void test_other_mounts(void **state)
{
	struct fixture *f = *state;
	struct id life;
	int pid;

	mkdir(f->guests, 0700);
	pid = pretend(f, leave_mounts);
	if (!pid)
		skip();		/* only root may */
	assert_int_equal(read_life(f, &life), -EBUSY);
	end(pid);
	assert_int_equal(read_life(f, &life), 0);
}

/* Another node's guest, as in a lab: it calls its folder so, and that is another one. */
static void test_other_folder(void **state)
{
	struct fixture *f = *state;
	struct id life;
	int pid;

	mkdir(f->guests, 0700);
	pid = pretend(f, leave_folder);
	if (!pid)
		skip();
	assert_int_equal(read_life(f, &life), 0);
	end(pid);
}

/* A folder that cannot be made is no proof of anything. */
static void test_cannot_look(void **state)
{
	struct fixture *f = *state;
	struct id life;

	rmdir(f->run_dir);
	kit_write(f->run_dir, "in the way");
	assert_true(read_life(f, &life) < 0);
	unlink(f->run_dir);
	assert_int_equal(mkdir(f->run_dir, 0700), 0);
}

#define LIFE_TEST(fn) cmocka_unit_test_setup_teardown(fn, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		LIFE_TEST(test_one_life),     LIFE_TEST(test_new_one_is_not_there_yet), LIFE_TEST(test_torn),
		LIFE_TEST(test_guest_still_runs), LIFE_TEST(test_other_mounts), LIFE_TEST(test_other_folder),
		LIFE_TEST(test_cannot_look),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
