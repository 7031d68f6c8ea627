/* SPDX-License-Identifier: Apache-2.0
 * Fence levels, from the commands that build them to the calls of agents. The devices are pretended:
 * fence_a, fence_b and so on each answer after 100 ms. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "exec/exec.h"
#include "policy/text.h"

struct outlet {
	bool off, hangs, lies;
	bool bounces; /* it goes on again after its first status */
	int failures; /* of the next calls */
	int status;
	struct env_timer *timer;
	fence_called_fn *done;
	void *ctx;
};

static struct fix {
	struct arena *a;
	struct node *n1;
	struct venv *venv;
	struct env env;
	struct outlet outlets[4];
	struct buf calls;
	struct err err;
	struct mono ended;
} f;
#define OUTLET(letter) f.outlets[(letter) - 'a']

static void answer(void *ctx)
{
	struct outlet *o = ctx;

	o->done(o->ctx, o->hangs ? -1 : o->status, "");
}

static int obey(struct outlet *o, const char *action)
{
	bool off = o->off;

	if (o->failures-- > 0)
		return 1;
	if (strcmp(action, "status")) {
		o->off = !o->lies && !strcmp(action, "off");
		return 0;
	}
	o->off &= !o->bounces;
	o->bounces = false;
	return off ? FENCE_STATUS_OFF : FENCE_STATUS_ON;
}

static int call(void *runner, const struct fence_call *c, fence_called_fn *done, void *ctx,
		struct err *ret_err)
{
	struct outlet *o = &OUTLET(c->agent[6]);

	(void)runner, (void)ret_err;
	buf_printf(&f.calls, "%c:%s ", c->agent[6], strcmp(c->action, "status") ? c->action : "?");
	o->status = obey(o, c->action);
	o->done = done;
	o->ctx = ctx;
	if (done)
		env_timer(&f.env, &o->timer, o->hangs ? c->timeout_us : 100 * US_PER_MS, answer, o);
	return 0;
}

static void cancel(void *runner, void *ctx)
{
	(void)runner;
	for (size_t i = 0; i < ARRAY_SIZE(f.outlets); i++)
		if (f.outlets[i].ctx == ctx)
			env_cancel(&f.env, &f.outlets[i].timer);
}

static void ended(void *ctx, const struct err *err, uint32_t level)
{
	(void)ctx;
	f.err = *err;
	f.ended = env_now(&f.env);
	buf_str(&f.calls, err->code ? "FAILED " : SAY("PROOF", NUM(level), " "));
}

static struct levels *start(void)
{
	static const struct fence_runner_ops ops = { .call = call, .cancel = cancel };
	struct fence_plan plan = exec_fence_plan(f.n1, true);

	buf_free(&f.calls);
	return levels_start(&f.env, &(struct fence_runner){ &ops, NULL }, &plan, ended, NULL);
}

static void expect_calls(const char *calls)
{
	venv_run(f.venv, mono_add(env_now(&f.env), 600 * US_PER_S));
	assert_string_equal(buf_cstr(&f.calls), SAY(calls, " "));
}

/* Returns the milliseconds that it took. */
static int64_t fence(const char *calls)
{
	struct mono began = env_now(&f.env);

	start();
	expect_calls(calls);
	return mono_diff_us(f.ended, began) / US_PER_MS;
}

static int give(struct command c, const char *agent)
{
	c.node = 1;
	c.trust = FENCE_ANSWERS;
	c.size = 20;
	STRCPY(c.name, agent);
	vec_push(&c.params, (struct fence_conf_param){ "plug", "1" });
	return arena_apply(f.a, &c);
}

static int set(const char *agent)
{
	return give((struct command){ .kind = CMD_NODE_FENCE_SET, .power_on = true }, agent);
}

static int add(uint32_t level, const char *agent)
{
	return give((struct command){ .kind = CMD_FENCE_ADD, .level = level }, agent);
}

#define APPLY(what, ...) \
	arena_apply(f.a, &(struct command){ .kind = CMD_##what, .node = 1, __VA_ARGS__ })

static void lose_n1(void)
{
	arena_run(f.a, "web1", 128, 1);
	arena_open(f.a, N(2) | N(3), N(2) | N(3));
	arena_decide(f.a);
}

static int setup(void **state)
{
	(void)state;
	f = (struct fix){ .a = arena_new(3, true), .venv = venv_new(1) };
	f.env = venv_env(f.venv);
	f.a->m->level = 7;
	f.n1 = model_node(f.a->m, 1);
	return set("fence_a");
}

static int teardown(void **state)
{
	(void)state;
	arena_free(f.a);
	venv_free(f.venv);
	buf_free(&f.calls);
	return 0;
}

/* Two power supplies: both are seen off after both were switched, and none goes on before the proof. */
static void test_together(void **state)
{
	(void)state;
	add(1, "fence_b");
	fence("a:off a:? b:off b:? a:? b:? PROOF1 a:on b:on");
	OUTLET('a').bounces = true;
	fence("a:off a:? b:off b:? a:? FAILED");
	OUTLET('b').lies = true;
	fence("a:off a:? b:off b:? FAILED");
}

static void test_one_after_the_other(void **state)
{
	(void)state;
	add(5, "fence_c");
	add(2, "fence_b");
	fence("a:off a:? PROOF1 a:on");
	OUTLET('a').failures = 1;
	assert_int_equal(fence("a:off b:off b:? PROOF2 a:on b:on"), 300);
	OUTLET('a').hangs = true;
	assert_int_equal(fence("a:off b:off b:? PROOF2 a:on b:on"), 3200);
	OUTLET('b').lies = OUTLET('c').lies = true;
	assert_int_equal(fence("a:off b:off b:? c:off c:? FAILED"), 20000);
	assert_int_equal(f.err.code, -ETIMEDOUT);
	levels_cancel(start());
	expect_calls("a:off");
}

/* A failed check begins the level anew. A killed `off` may still be on its way, and is not repeated. */
static void test_retries(void **state)
{
	(void)state;
	APPLY(FENCE_TUNE, .retries = 1);
	OUTLET('a').failures = 2;
	fence("a:off a:off FAILED");
	add(1, "fence_b");
	OUTLET('b').bounces = true;
	fence("a:off a:? b:off b:? a:? b:? a:off a:? b:off b:? a:? b:? PROOF1 a:on b:on");
	OUTLET('a').hangs = true;
	fence("a:off FAILED");
}

static void test_fabric_proves_nothing(void **state)
{
	(void)state;
	add(LEVEL_FABRIC, "fence_d");
	OUTLET('a').failures = 1;
	fence("d:off a:off d:? FAILED");
	OUTLET('d').hangs = true;
	assert_int_equal(fence("d:off a:off a:? PROOF1 a:on"), 200);
	APPLY(FENCE_TRIED, .epoch = f.n1->device.set, .trust = FENCE_UNFIT);
	assert_false(device_proves(f.n1));
}

static void test_unfit_device_spoils_its_level(void **state)
{
	(void)state;
	add(1, "fence_b");
	APPLY(FENCE_TRIED, .epoch = device_at(f.n1, 1).state.set, .trust = FENCE_UNFIT);
	assert_false(device_proves(f.n1));
	add(2, "fence_c");
	fence("c:off c:? PROOF2 c:on");
}

static void test_refusals(void **state)
{
	(void)state;
	assert_int_equal(add(1, "fence_a"), -EINVAL);
	assert_int_equal(add(2, "pacemaker"), -EINVAL);
	assert_int_equal(add(1, "fence_b"), 0);
	assert_int_equal(set("fence_b"), -EINVAL);
	assert_int_equal(set("fence_a"), 0);
	assert_int_equal(device_count(f.n1), 2);
	assert_ptr_equal(device_sharer(f.a->m, 2, "fence_b", f.n1->fence_params.v, 1), f.n1);
	assert_int_equal(APPLY(FENCE_REMOVE, .epoch = f.n1->device.set), -EINVAL);
	lose_n1();
	assert_int_equal(add(1, "fence_c"), -EBUSY);
	assert_int_equal(set(""), 0);
	assert_false(device_proves(f.n1));
	assert_int_equal(add(2, "fence_c"), -EINVAL);
}

/* n1 would shoot first. A delay for n2 turns that round, and n1 leaves n2 the time for all levels. */
static void test_duel(void **state)
{
	(void)state;
	assert_int_equal(ha_half_wait_us(f.a->m, &f.a->conf, 1, 2, false), 0);
	model_node(f.a->m, 2)->fence.delay_s = 5;
	add(2, "fence_b");
	assert_int_equal(ha_half_wait_us(f.a->m, &f.a->conf, 2, 1, false), 0);
	assert_int_equal(ha_half_wait_us(f.a->m, &f.a->conf, 1, 2, false), (5 + 8 + 3) * US_PER_S);
}

static void test_late_unfencing_is_void(void **state)
{
	uint64_t cut;

	(void)state;
	add(LEVEL_FABRIC, "fence_d");
	cut = f.n1->fence.cut;
	lose_n1();
	arena_fenced(f.a, 1, "no route");
	assert_int_equal(APPLY(UNFENCED, .epoch = cut, .ok = true), -ESTALE);
	assert_int_equal(APPLY(UNFENCED, .epoch = f.n1->fence.cut, .ok = true), 0);
	arena_reboot(f.a, 1);
	arena_open(f.a, N(1) | N(2) | N(3), N(1) | N(2) | N(3));
	assert_true(f.n1->fence.cut);
}

static void test_history(void **state)
{
	const struct fencing *h;

	(void)state;
	lose_n1();
	for (int i = 0; i < 4; i++) {
		f.a->now += 2 * US_PER_S;
		arena_fenced(f.a, 1, "no route");
		arena_wait(f.a, 30 * US_PER_S);
	}
	APPLY(NODE_CONFIRM_OFF, .incarnation = f.n1->incarnation, .text = "ann");
	h = f.a->m->fencings.v;
	assert_int_equal(f.a->m->fencings.n, 3);
	assert_string_equal(SAY(h->by, ", ", h->why, ", ", h->text),
			    "n2, it is lost and owns guests, no route");
	assert_int_equal(h->repeats, 1);
	assert_int_equal((h->ended_us - h->began_us) / US_PER_S, 2);
	assert_string_equal(h[2].by, "ann");
	assert_int_equal((h[2].ended_us - h[2].began_us) / US_PER_S, 128);
}

#define TEST(name) cmocka_unit_test_setup_teardown(test_##name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(together),
		TEST(one_after_the_other),
		TEST(retries),
		TEST(fabric_proves_nothing),
		TEST(unfit_device_spoils_its_level),
		TEST(refusals),
		TEST(duel),
		TEST(late_unfencing_is_void),
		TEST(history),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
