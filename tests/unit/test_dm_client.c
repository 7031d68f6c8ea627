/* SPDX-License-Identifier: Apache-2.0
 * Orders to domus-dm: each is answered once, whatever the helper says or leaves out; a cut passes all others; what nobody waits for any more
 * is ended. Then the same with a real process that answers as a script says, and with the real server in dm/serve.c. */
#include "kit/kit.h"

#include "dm_fake.h"

#include "base/loop.h"
#include "base/mem.h"
#include "dm/serve.h"
#include "storage/lvm/dm_client.h"

#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>

#define LATE    (60 * US_PER_S)
#define LIMIT_S 20

struct fixture {
	struct venv *venv;
	struct env env;
	struct children children;
	struct dm_fake dm;
	struct dm_client *client;
	struct buf story;
	bool silent; /* the helper does not answer */
	const char *says; /* instead of "ID 0 " */
	unsigned told, starts;
	struct err result;
	struct dm_device last;
	size_t devices;
	bool free_it;
};

static void order(void *ctx, const char *const words[static DM_FAKE_WORDS], struct buf *answer)
{
	struct fixture *f = ctx;

	buf_printf(&f->story, "%s %s %s/%s %s %s %s\n", words[0], words[1], words[2], words[3], words[4], words[5], words[6]);
	if (f->says)
		buf_str(answer, f->says);
	else if (!f->silent)
		buf_printf(answer, "%s 0 \n", words[0]);
}

static int spawn(void *ctx, const struct child_spec *spec, child_done_fn *done, void *arg, struct child **ret_child, struct err *ret_err)
{
	struct fixture *f = ctx;

	(void)ret_err;
	assert_string_equal(spec->argv[1], "serve");
	f->starts++;
	*ret_child = dm_fake_spawn(&f->dm, spec, done, arg);
	return 0;
}

static void cancel(void *ctx, struct child *c)
{
	struct fixture *f = ctx;

	assert_ptr_equal(c, &f->dm);
	dm_fake_stop(&f->dm);
}

static const struct child_ops ops = { .spawn = spawn, .cancel = cancel };

static int set_up(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	f->venv = venv_new(1);
	f->env = venv_env(f->venv);
	f->children = (struct children){ &ops, f };
	f->dm = (struct dm_fake){ .env = f->env, .order = order, .ctx = f };
	f->client = dm_client_new(&f->children, &f->env, "/dm");
	*state = f;
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;

	dm_client_free(f->client);
	buf_free(&f->story);
	venv_free(f->venv);
	free(f);
	return 0;
}

static void on_done(void *arg, const struct err *err, const struct dm_device *devices, size_t n)
{
	struct fixture *f = arg;

	f->told++;
	f->result = *err;
	f->devices = n;
	if (n)
		f->last = devices[n - 1];
	if (f->free_it)
		dm_client_free(TAKE_PTR(f->client));
}

static void give(struct fixture *f, enum dm_verb verb, const char *volume)
{
	struct dm_order o = { .verb = verb, .group = "vg", .volume = volume, .link = "/l" };
	struct err err;

	assert_int_equal(dm_client_order(f->client, &o, LATE, on_done, f, &err), 0);
}

static void run(struct fixture *f, int64_t us)
{
	venv_run(f->venv, mono_add(env_now(&f->env), us));
}

static int answer_to(struct fixture *f, enum dm_verb verb, const char *says)
{
	unsigned before = f->told;

	f->says = says;
	give(f, verb, "v");
	run(f, 1000);
	assert_int_equal(f->told, before + 1);
	return f->result.code;
}

static void test_order(void **state)
{
	struct fixture *f = *state;
	struct dm_order o = { DM_MAP, "vg", "v", "/dev/domus/p/v", "LVM-x", "0 8 linear 8:0 0\n" };
	struct err err;

	assert_int_equal(dm_client_order(f->client, &o, LATE, on_done, f, &err), 0);
	assert_int_equal(f->told, 0);
	run(f, 1000);
	assert_int_equal(f->told, 1);
	assert_int_equal(f->result.code, 0);
	assert_string_equal(buf_cstr(&f->story), "1 map vg/v /dev/domus/p/v LVM-x 0 8 linear 8:0 0\n\n");
	o.table = memset(mem_alloc0(DM_TABLE_MAX + 2), 'x', DM_TABLE_MAX + 1);
	assert_int_equal(dm_client_order(f->client, &o, LATE, on_done, f, &err), -E2BIG);
	free((void *)o.table);
	assert_int_equal(f->starts, 1);
}

/* Answers count only for their order. Anything else is skipped; what is no answer at all fails the order. */
static void test_answers(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(answer_to(f, DM_UNMAP, "1 16 vg-v: still open\n"), -EBUSY);
	assert_string_equal(f->result.text, "vg-v: still open");
	assert_int_equal(answer_to(f, DM_UNMAP, "x\n\n1 5 late\n7 5 \n0 0 \n-2 0 \n2 0 \n2 5 again\n"), 0);
	assert_int_equal(answer_to(f, DM_UNMAP, "3 well\n"), -EBADMSG);
	assert_int_equal(answer_to(f, DM_UNMAP, "4 99999 \n"), -EBADMSG);
	assert_int_equal(answer_to(f, DM_UNMAP, "5 -1 \n"), -EBADMSG);
}

/* A pipe gives pieces; a line without an end is none. */
static void test_pieces(void **state)
{
	struct fixture *f = *state;
	char x[5000];

	memset(x, '1', sizeof(x));
	f->silent = true;
	give(f, DM_UNMAP, "v");
	run(f, 1000);
	f->dm.said(f->dm.arg, x, sizeof(x));
	f->dm.said(f->dm.arg, " 0 \n1", 5);
	f->dm.said(f->dm.arg, " 2", 2);
	run(f, 1000);
	assert_int_equal(f->told, 0);
	f->dm.said(f->dm.arg, " gone\n", 6);
	run(f, 1000);
	assert_int_equal(f->told, 1);
	assert_int_equal(f->result.code, -ENOENT);
}

static void test_list(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(answer_to(f, DM_LIST, "1 + 3 2 active LVM-a web1 \n1 + 4 1 cut LVM-b a-b real\n1 0 \n"), 0);
	assert_int_equal(f->devices, 2);
	assert_string_equal(f->last.volume, "a-b");
	assert_string_equal(f->last.layer, "real");
	assert_string_equal(f->last.uuid, "LVM-b");
	assert_int_equal(f->last.minor, 4);
	assert_int_equal(f->last.open, 1);
	assert_true(f->last.cut);
	assert_int_equal(answer_to(f, DM_LIST, "2 0 \n"), 0);
	assert_int_equal(f->devices, 0);
	/* One that is left out would be taken for one that is not there. */
	assert_int_equal(answer_to(f, DM_LIST, "3 + 3 2 active\n3 + 3 2 active LVM-a web1 \n3 0 \n"), -EBADMSG);
	assert_int_equal(f->devices, 0);
}

/* So many maps are under way at a time, but a cut is under way at once. */
static void test_cut_passes(void **state)
{
	struct fixture *f = *state;

	f->silent = true;
	for (int i = 0; i < 100; i++)
		give(f, DM_MAP, "v");
	run(f, 1000);
	buf_clear(&f->story);
	give(f, DM_CUT, "w");
	run(f, 1000);
	assert_string_equal(buf_cstr(&f->story), "101 cut vg/w /l  \n");
	/* Whoever waited goes on when one is done. */
	buf_clear(&f->story);
	f->dm.said(f->dm.arg, "1 0 \n", 5);
	run(f, 1000);
	assert_string_equal(buf_cstr(&f->story), "17 map vg/v /l  \n");
}

static void test_all_are_done(void **state)
{
	struct fixture *f = *state;

	for (int i = 0; i < 500; i++)
		give(f, i % 2 ? DM_CUT : DM_MAP, "v");
	run(f, US_PER_S);
	assert_int_equal(f->told, 500);
	assert_int_equal(f->starts, 1);
}

/* What made a volume writable would do so behind its owner's back; a cut may go on. */
static void test_late(void **state)
{
	struct fixture *f = *state;

	f->silent = true;
	give(f, DM_MAP, "v");
	give(f, DM_CUT, "v");
	run(f, LATE + 1000);
	assert_int_equal(f->told, 2);
	assert_int_equal(f->result.code, -ETIMEDOUT);
	assert_non_null(strstr(buf_cstr(&f->story), "1 stop "));
	assert_null(strstr(buf_cstr(&f->story), "2 stop "));
}

static void test_helper_ends(void **state)
{
	struct fixture *f = *state;

	f->silent = true;
	for (int i = 0; i < 20; i++)
		give(f, DM_MAP, "v");
	run(f, 1000);
	dm_fake_end(&f->dm);
	assert_int_equal(f->told, 0);
	run(f, 1000);
	assert_int_equal(f->told, 20);
	assert_int_equal(f->result.code, -EIO);
	f->silent = false;
	give(f, DM_MAP, "v");
	run(f, 1000);
	assert_int_equal(f->told, 21);
	assert_int_equal(f->result.code, 0);
	assert_int_equal(f->starts, 2);
}

static void test_freed_by_who_is_told(void **state)
{
	struct fixture *f = *state;

	f->free_it = true;
	give(f, DM_MAP, "v");
	give(f, DM_MAP, "v");
	run(f, US_PER_S);
	assert_int_equal(f->told, 1);
}

/* ---- processes ---- */

struct real {
	struct loop *loop;
	struct child_runner *runner;
	struct children children;
	struct env env;
	struct dm_client *client;
	struct fixture f;
	unsigned wanted;
};

static void real_open(struct real *r, const char *helper)
{
	r->loop = loop_new();
	r->env = loop_env(r->loop);
	r->runner = child_runner_new(r->loop);
	r->children = child_runner_children(r->runner);
	r->client = dm_client_new(&r->children, &r->env, helper);
}

static void real_close(struct real *r)
{
	dm_client_free(r->client);
	child_runner_free(r->runner);
	loop_free(r->loop);
}

static bool all_told(void *ctx)
{
	struct real *r = ctx;

	return r->f.told >= r->wanted;
}

static void real_order(struct real *r, enum dm_verb verb, const char *volume)
{
	struct dm_order o = { .verb = verb, .group = "vg", .volume = volume };
	struct err err;

	assert_int_equal(dm_client_order(r->client, &o, LATE, on_done, &r->f, &err), 0);
	r->wanted++;
}

static void wait_told(struct real *r)
{
	kit_loop_until(r->loop, all_told, r, LIMIT_S, "the answers");
}

/* A program that says something, also where errors go, and ends: what it said counts, the rest fails. */
static void test_script(void **state)
{
	char path[] = "/tmp/domus-dm-XXXXXX";
	static const char script[] = "#!/bin/sh\necho 'some warning' >&2\necho \"1 16 $1\"\n";
	struct real r = { 0 };
	int fd = mkstemp(path);

	(void)state;
	assert_true(fd >= 0 && write(fd, script, sizeof(script) - 1) > 0 && fchmod(fd, 0700) == 0);
	close(fd);
	real_open(&r, path);
	real_order(&r, DM_UNMAP, "a");
	wait_told(&r);
	assert_int_equal(r.f.result.code, -EBUSY);
	assert_string_equal(r.f.result.text, "serve");
	real_order(&r, DM_UNMAP, "b");
	wait_told(&r);
	assert_int_equal(r.f.result.code, -EIO);
	real_close(&r);
	unlink(path);
}

static void test_no_program(void **state)
{
	struct real r = { 0 };
	struct dm_order o = { .verb = DM_LIST, .group = "vg" };
	struct err err;

	(void)state;
	real_open(&r, "/nothing/there");
	assert_int_equal(dm_client_order(r.client, &o, LATE, on_done, &r.f, &err), -ENOENT);
	real_close(&r);
}

/* Device-mapper's part: volumes "hangs" and "dies" do so. */
static int fake_work(const struct dm_request *q, int answers, struct err *ret_err)
{
	if (strcmp(q->verb, "list") == 0)
		dprintf(answers, "%" PRIu64 " + 1 0 active LVM-a web1 \n", q->id);
	if (strcmp(q->verb, "map") == 0 && strcmp(q->at.volume, "hangs") == 0)
		pause();
	if (strcmp(q->verb, "map") == 0 && strcmp(q->at.volume, "dies") == 0)
		raise(SIGKILL);
	return strcmp(q->verb, "unmap") == 0 ? err_set(ret_err, -EBUSY, "%s is open", q->at.volume) : 0;
}

/* The children of the real runner, but for the program: that is a copy of this process. */
struct forked {
	pid_t pid;
	int out;
	struct real *r;
	struct loop_fd *watch;
	child_said_fn *said;
	child_done_fn *done;
	void *arg;
};

static void forked_says(void *ctx, int fd, uint32_t revents)
{
	struct forked *k = ctx;
	char text[4096];
	ssize_t n = read(fd, text, sizeof(text));

	(void)revents;
	if (n > 0) {
		k->said(k->arg, text, (size_t)n);
		return;
	}
	loop_fd_remove(TAKE_PTR(k->watch));
	k->done(k->arg, &(struct child_end){ .out = "", .err = "" });
}

static int fork_server(void *ctx, const struct child_spec *spec, child_done_fn *done, void *arg, struct child **ret_child, struct err *ret_err)
{
	struct forked *k = ctx;
	int ends[2];

	(void)ret_err;
	assert_int_equal(pipe(ends), 0);
	k->pid = fork();
	if (k->pid == 0) {
		int orders = dup2(spec->fds[0], 3), answers = dup2(ends[1], 4);

		close_range(5, ~0U, 0);
		dm_serve(orders, answers, fake_work);
		_exit(0);
	}
	close(ends[1]);
	k->out = ends[0];
	k->said = spec->said;
	k->done = done;
	k->arg = arg;
	k->watch = loop_fd_add(k->r->loop, k->out, POLLIN, forked_says, k);
	*ret_child = (struct child *)k;
	return 0;
}

static void forget_server(void *ctx, struct child *c)
{
	struct forked *k = ctx;

	(void)c;
	loop_fd_remove(TAKE_PTR(k->watch));
}

/* None waits for another one, a process that is killed is an answer too, and with the agent's end of the socket the server ends. */
static void test_server(void **state)
{
	static const struct child_ops forks = { .spawn = fork_server, .cancel = forget_server };
	struct real r = { 0 };
	struct forked k = { .r = &r };
	int status;

	(void)state;
	real_open(&r, "/dm");
	r.children = (struct children){ &forks, &k };
	for (int i = 0; i < 5; i++)
		real_order(&r, DM_MAP, "hangs");
	r.wanted = 0;
	real_order(&r, DM_UNMAP, "v");
	wait_told(&r);
	assert_int_equal(r.f.result.code, -EBUSY);
	assert_string_equal(r.f.result.text, "v is open");
	real_order(&r, DM_LIST, "");
	wait_told(&r);
	assert_int_equal(r.f.devices, 1);
	real_order(&r, DM_MAP, "dies");
	wait_told(&r);
	assert_int_equal(r.f.result.code, -EIO);
	for (int i = 0; i < 50; i++)
		real_order(&r, DM_CUT, "v");
	wait_told(&r);
	assert_int_equal(r.f.result.code, 0);
	real_close(&r);
	assert_int_equal(waitpid(k.pid, &status, 0), k.pid);
	assert_int_equal(status, 0);
	/* Its processes hold the other end of this: so they are gone as well. */
	while (read(k.out, &status, 1) > 0)
		;
	close(k.out);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_order, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_answers, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_pieces, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_list, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_cut_passes, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_all_are_done, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_late, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_helper_ends, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_freed_by_who_is_told, set_up, tear_down),
		cmocka_unit_test(test_script),
		cmocka_unit_test(test_no_program),
		cmocka_unit_test(test_server),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
