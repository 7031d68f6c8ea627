/* SPDX-License-Identifier: Apache-2.0
 * Who asks the nodes' fence devices, when, and what the others are told of it. The devices are pretended. */
#include "kit/kit.h"

#include "arena/arena.h"

#include "base/mem.h"
#include "exec/exec.h"
#include "storage/backend.h"

#include <string.h>

#define HOUR (3600 * US_PER_S)

static const char metadata[] = "<resource-agent><actions><action name=\"on\"/><action "
			       "name=\"off\"/><action name=\"status\"/></actions></resource-agent>";

struct fix {
	struct arena *a;
	struct venv *venv;
	struct storage *storage;
	struct exec *x;
	struct env_timer *answering;
	fence_called_fn *done;
	void *done_ctx;
	bool about_itself; /* the call under way is for metadata */
	int status;        /* what the devices say */
	int asked;
	struct command told; /* the last report */
	int reports;
};

static void answer(void *ctx)
{
	struct fix *f = ctx;

	f->done(f->done_ctx, f->about_itself ? 0 : f->status,
		f->about_itself ? metadata : "no route to host");
}

static int call(void *runner, const struct fence_call *c, fence_called_fn *done, void *ctx,
		struct err *ret_err)
{
	struct fix *f = runner;
	struct env env = venv_env(f->venv);

	(void)ret_err;
	assert_true(strcmp(c->action, "off") && strcmp(c->action, "on"));
	f->about_itself = !strcmp(c->action, "metadata");
	f->asked += !f->about_itself;
	f->done = done;
	f->done_ctx = ctx;
	env_timer(&env, &f->answering, US_PER_S, answer, f);
	return 0;
}

static void cancel(void *runner, void *ctx)
{
	struct fix *f = runner;
	struct env env = venv_env(f->venv);

	if (f->done_ctx == ctx)
		env_cancel(&env, &f->answering);
}

static const struct fence_runner_ops devices = { .call = call, .cancel = cancel };

static void report(void *ctx, const struct command *c)
{
	struct fix *f = ctx;
	struct command copy = *c;

	f->told = copy;
	f->reports++;
	assert_int_equal(arena_apply(f->a, &copy), 0);
}

static bool is_open(void *ctx)
{
	(void)ctx;
	return true;
}

static int64_t ledger_us(void *ctx)
{
	return ((struct fix *)ctx)->a->now;
}

static void nothing(void *ctx)
{
	(void)ctx;
}

static void log_nothing(void *ctx, int priority, const char *text)
{
	(void)ctx, (void)priority, (void)text;
}

static const struct exec_events events = { .report = report,
					   .may_run = is_open,
					   .ledger_us = ledger_us,
					   .moved = nothing,
					   .log = log_nothing };

/* Both clocks go on, a minute at a time. */
static void pass(struct fix *f, int64_t us)
{
	struct env env = venv_env(f->venv);

	for (; us > 0; us -= 60 * US_PER_S) {
		f->a->now += 60 * US_PER_S;
		f->a->m->time_us = f->a->now;
		venv_run(f->venv, mono_add(env_now(&env), 60 * US_PER_S));
	}
}

/* This is n1 of two nodes, so the device of n2 is its to ask, and n2 asks that of n1. */
static int setup(void **state)
{
	static const struct storage_backend *const none[] = { NULL };
	struct fix *f = mem_new(struct fix);
	struct exec_conf conf = { .events = &events, .ctx = f };

	f->a = arena_new(2, false);
	f->a->m->level = 5;
	STRCPY(model_node(f->a->m, 2)->fence_params.v[0].value, "another outlet");
	f->venv = venv_new(1);
	conf.env = venv_env(f->venv);
	conf.model = f->a->m;
	conf.incarnation = arena_life(f->a, 1);
	conf.fence = (struct fence_runner){ &devices, f };
	conf.storage = f->storage = storage_new(&conf.env, NULL, none);
	f->x = exec_new(&conf);
	exec_domains_adopted(f->x);
	exec_sync(f->x, 1);
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fix *f = *state;
	struct env env = venv_env(f->venv);

	storage_free(f->storage);
	exec_free(f->x);
	env_cancel(&env, &f->answering);
	venv_free(f->venv);
	arena_free(f->a);
	mem_freep(&f);
	return 0;
}

/* One that was set before anybody asked is asked soon, then every hour; one that does not answer sooner. */
static void test_every_hour(void **state)
{
	struct fix *f = *state;
	const struct node *n = model_node(f->a->m, 2);

	pass(f, 2 * 60 * US_PER_S);
	assert_int_equal(f->asked, 1);
	assert_int_equal(f->told.node, 2);
	assert_int_equal(n->device.trust, FENCE_ANSWERS);
	f->status = 1;
	pass(f, HOUR / 2);
	assert_int_equal(f->asked, 1);
	pass(f, HOUR / 2 + 120 * US_PER_S);
	assert_int_equal(f->asked, 2);
	assert_int_equal(n->device.trust, FENCE_SILENT);
	assert_true(arena_said(f->a, "ALARM: its fence device: fence_"));
	f->status = 0;
	pass(f, 12 * 60 * US_PER_S);
	assert_int_equal(n->device.trust, FENCE_ANSWERS);
	assert_true(arena_said(f->a, "its fence device answers again"));
}

/* A node that has just lost its power is in the ring for a moment still: its device must not be given up for that. */
static void test_says_off(void **state)
{
	struct fix *f = *state;
	const struct node *n = model_node(f->a->m, 2);

	f->status = FENCE_STATUS_OFF;
	pass(f, 60 * US_PER_S);
	assert_int_equal(f->asked, 1);
	assert_int_equal(f->reports, 0);
	pass(f, 2 * 60 * US_PER_S);
	assert_int_equal(f->asked, 2);
	assert_int_equal(n->device.trust, FENCE_UNFIT);
	assert_non_null(
		strstr(n->device.why, "the device says that n2 is off, but n2 is in the ring"));
}

static void test_older_cluster(void **state)
{
	struct fix *f = *state;

	f->a->m->level = 4;
	pass(f, 2 * HOUR);
	assert_int_equal(f->asked, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_every_hour, setup, teardown),
		cmocka_unit_test_setup_teardown(test_says_off, setup, teardown),
		cmocka_unit_test_setup_teardown(test_older_cluster, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
