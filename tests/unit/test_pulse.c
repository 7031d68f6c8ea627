/* SPDX-License-Identifier: Apache-2.0
 * When a guest's agent counts as silent, and what follows. The driver is pretended. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "exec/exec_priv.h"
#include "policy/text.h"
#include "storage/backend.h"

static struct fix {
	struct arena *a;
	struct guest *g;
	struct venv *venv;
	struct exec *x;
	struct visit ping;
	enum domain_state state;
	int answer, reports;
	bool majority;
} f;

static void info(void *drv, const struct domain *d, struct domain_info *ret)
{
	(void)drv, (void)d;
	*ret = (struct domain_info){ .state = f.state };
}

static int visit(void *drv, struct domain *d, const struct visit *v, struct err *ret_err)
{
	(void)drv, (void)d, (void)ret_err;
	f.ping = *v;
	return 0;
}

static int end(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err)
{
	(void)drv, (void)d, (void)done, (void)ctx, (void)ret_err;
	f.state = DOMAIN_ENDING;
	return 0;
}

static void report(void *ctx, const struct command *c)
{
	(void)ctx;
	f.reports += c->kind == CMD_REPORT_HUNG;
}

static bool may_run(void *ctx)
{
	(void)ctx;
	return f.majority;
}

static bool survives(int seconds)
{
	while (seconds--) {
		if (f.ping.done)
			TAKE_PTR(f.ping.done)
		(f.ping.ctx, &(struct visit_result){ .err.code = f.answer });
		venv_run(f.venv, mono_add(env_now(&f.x->conf.env), US_PER_S));
	}
	return f.state != DOMAIN_ENDING;
}

static void define(const char *on_silence)
{
	mem_freep(&f.g->spec);
	f.g->spec = mem_strdup(SAY("{\"name\":\"web1\",\"memory_mib\":128,\"guest_agent\":true,",
				   "\"agent_timeout_s\":20,\"on_silence\":\"", on_silence, "\"}"));
	f.g->spec_level = 7;
	f.g->guest_agent = f.g->ready = true;
}

static int setup(void **state)
{
	static const struct storage_backend *const none[] = { NULL };
	static const struct driver_ops ops = { .info = info, .visit = visit, .kill = end };
	static const struct exec_events events = { .report = report, .may_run = may_run };
	struct exec_conf conf = { .events = &events, .driver.ops = &ops };

	(void)state;
	f = (struct fix){ .a = arena_new(1, true),
			  .venv = venv_new(1),
			  .state = DOMAIN_RUNNING,
			  .answer = -ENODATA,
			  .majority = true };
	arena_run(f.a, "web1", 128, 1);
	f.g = arena_guest(f.a, "web1");
	define("crash");
	conf.env = venv_env(f.venv);
	conf.model = f.a->m;
	conf.incarnation = arena_life(f.a, 1);
	conf.storage = storage_new(&conf.env, NULL, none);
	f.x = exec_new(&conf);
	f.x->node = 1;
	local_add(f.x, "web1", NULL, f.g->owner.epoch);
	pulse_watch(f.x);
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	storage_free(f.x->conf.storage);
	exec_free(f.x);
	venv_free(f.venv);
	arena_free(f.a);
	return 0;
}

/* The guest lives on while this holds, and has its whole time afterwards. */
#define EXCUSE(what, value) \
	do { \
		typeof(what) before = what; \
		what = value; \
		assert_true(survives(100)); \
		what = before; \
		assert_true(survives(20)); \
	} while (0)

static void test_excuses(void **state)
{
	(void)state;
	EXCUSE(f.answer, 0);
	EXCUSE(f.answer, -EBUSY);
	EXCUSE(f.state, DOMAIN_PAUSED);
	EXCUSE(f.state, DOMAIN_FROZEN);
	EXCUSE(f.g->state, GUEST_MIGRATING);
	EXCUSE(f.g->operation, 1);
	EXCUSE(f.g->backups, &(struct backups){ .wanted = 1 });
	EXCUSE(f.g->ready, false);
	EXCUSE(f.majority, false);
	assert_false(survives(4));
}

static void test_one_report_for_each_silence(void **state)
{
	(void)state;
	define("report");
	assert_true(survives(100));
	EXCUSE(f.answer, 0);
	assert_int_equal(f.reports, 1);
	assert_true(survives(100));
	assert_int_equal(f.reports, 2);
}

/* An older agent could not read the definition. */
static void test_level(void **state)
{
	(void)state;
	assert_int_equal(command_level(&(struct command){ .kind = CMD_GUEST_DEFINE, .guest = f.g }),
			 7);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_excuses, setup, teardown),
		cmocka_unit_test_setup_teardown(test_one_report_for_each_silence, setup, teardown),
		cmocka_unit_test_setup_teardown(test_level, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
