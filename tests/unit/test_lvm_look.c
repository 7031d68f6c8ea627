/* SPDX-License-Identifier: Apache-2.0
 * Who asks at the same time gets the same report; who asks while lvm runs gets the next one, since that one may be too old. */
#include "kit/kit.h"

#include "base/mem.h"
#include "storage/lvm/lvm_look.h"

#include <string.h>

/* lvm, which runs until the test ends it. */
struct child {
	child_done_fn *done;
	void *arg;
};

struct fixture {
	struct venv *venv;
	struct env env;
	struct children children;
	struct lvm_look *look;
	struct child lvm;
	unsigned runs;
	bool running, missing;
	unsigned told, reports; /* so many were told, so many of them with a report */
	struct child_end end;
	char err[64];
	bool free_it, ask_again;
};

static int spawn(void *ctx, const struct child_spec *spec, child_done_fn *done, void *arg, struct child **ret_child, struct err *ret_err)
{
	struct fixture *f = ctx;

	assert_string_equal(spec->argv[1], "pvs");
	assert_null(spec->argv[2]);
	assert_false(f->running);
	if (f->missing)
		return err_set(ret_err, -ENOENT, "no such program");
	f->lvm = (struct child){ done, arg };
	f->running = true;
	f->runs++;
	*ret_child = &f->lvm;
	return 0;
}

static void cancel(void *ctx, struct child *c)
{
	struct fixture *f = ctx;

	assert_ptr_equal(c, &f->lvm);
	f->running = false;
}

static const struct child_ops ops = { .spawn = spawn, .cancel = cancel };

static int set_up(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	f->venv = venv_new(1);
	f->env = venv_env(f->venv);
	f->children = (struct children){ &ops, f };
	f->look = lvm_look_new(&f->children, &f->env, (const char *const[]){ "/lvm", "pvs", NULL }, US_PER_S);
	*state = f;
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;
	int left;

	lvm_look_free(f->look);
	left = f->running;
	venv_free(f->venv);
	free(f);
	return -left;
}

static void settle(struct fixture *f)
{
	struct mono now = env_now(&f->env);

	while (venv_step(f->venv, now))
		;
}

static void end_lvm(struct fixture *f, int status, const char *out)
{
	f->running = false;
	f->lvm.done(f->lvm.arg, &(struct child_end){ .status = status, .out = out, .out_len = strlen(out), .err = "" });
	settle(f);
}

static void on_report(void *arg, const struct child_end *end, const json_t *report)
{
	struct fixture *f = arg;

	f->told++;
	f->reports += json_is_object(report);
	f->end = *end;
	mem_strcpy(f->err, sizeof(f->err), end->err);
	if (f->ask_again)
		lvm_look_ask(f->look, on_report, f);
	f->ask_again = false;
	if (f->free_it)
		lvm_look_free(TAKE_PTR(f->look));
}

static void ask(struct fixture *f, int times)
{
	while (times--)
		lvm_look_ask(f->look, on_report, f);
}

static void test_together(void **state)
{
	struct fixture *f = *state;

	ask(f, 100);
	assert_int_equal(f->runs, 0);
	settle(f);
	assert_int_equal(f->runs, 1);
	ask(f, 50);
	settle(f);
	assert_int_equal(f->told, 0);
	end_lvm(f, 0, "{}");
	assert_int_equal(f->told, 100);
	assert_int_equal(f->runs, 2);
	end_lvm(f, 0, "{}");
	assert_int_equal(f->told, 150);
	assert_int_equal(f->reports, 150);
	assert_int_equal(f->runs, 2);
}

static void test_asked_by_who_is_told(void **state)
{
	struct fixture *f = *state;

	ask(f, 2);
	settle(f);
	f->ask_again = true;
	end_lvm(f, 0, "{}");
	assert_int_equal(f->told, 2);
	assert_int_equal(f->runs, 2);
	end_lvm(f, 0, "{}");
	assert_int_equal(f->told, 3);
}

static void test_bad_ends(void **state)
{
	struct fixture *f = *state;

	ask(f, 1);
	settle(f);
	end_lvm(f, 5, "{}");
	assert_int_equal(f->end.status, 5);
	ask(f, 1);
	settle(f);
	end_lvm(f, 0, "{\"report\"");
	assert_int_equal(f->end.status, 0);
	f->missing = true;
	ask(f, 1);
	settle(f);
	assert_int_equal(f->end.status, 127);
	assert_string_equal(f->err, "no such program");
	assert_int_equal(f->told, 3);
	assert_int_equal(f->reports, 0);
}

/* It was killed at its deadline, and hangs in the kernel: nobody waits for it for ever, and there is never a second one. */
static void test_hangs(void **state)
{
	struct fixture *f = *state;

	ask(f, 2);
	venv_run(f->venv, (struct mono){ 2 * US_PER_S });
	ask(f, 1);
	venv_run(f->venv, (struct mono){ 4 * US_PER_S });
	assert_int_equal(f->told, 2);
	assert_true(f->end.timed_out);
	venv_run(f->venv, (struct mono){ 10 * US_PER_S });
	assert_int_equal(f->told, 3);
	ask(f, 1);
	venv_run(f->venv, (struct mono){ 20 * US_PER_S });
	assert_int_equal(f->told, 4);
	assert_int_equal(f->runs, 1);
	ask(f, 1);
	end_lvm(f, 0, "{}");
	assert_int_equal(f->runs, 2);
	end_lvm(f, 0, "{}");
	assert_int_equal(f->told, 5);
	assert_int_equal(f->reports, 1);
}

static void test_freed_by_who_is_told(void **state)
{
	struct fixture *f = *state;

	ask(f, 2);
	settle(f);
	f->free_it = true;
	end_lvm(f, 0, "{}");
	assert_int_equal(f->told, 1);
}

/* While lvm runs, too. */
static void test_freed_meanwhile(void **state)
{
	struct fixture *f = *state;

	ask(f, 1);
	settle(f);
	assert_true(f->running);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_together, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_asked_by_who_is_told, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_bad_ends, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_hangs, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_freed_by_who_is_told, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_freed_meanwhile, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
