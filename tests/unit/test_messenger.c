/* SPDX-License-Identifier: Apache-2.0
 * Alerts from their cause to the call: three messengers around one model. Engines and programs are pretended. */
#include "kit/kit.h"

#include "alert/messenger.h"
#include "arena/arena.h"
#include "policy/alert.h"
#include "policy/text.h"

#define ALL (N(1) | N(2) | N(3))

struct engine {
	struct engine_status status;
	struct messenger *ms;
	struct child_end end; /* of its programs */
	child_done_fn *called;
	engine_done_fn *applied;
	void *call_ctx, *order_ctx;
	struct command order;
};

static struct fix {
	struct arena *a;
	struct venv *venv;
	struct env env;
	struct engine nodes[4];
	struct buf calls;
	struct line last;
} f;

const struct model *engine_model(const struct engine *e)
{
	(void)e;
	return f.a->m;
}

void engine_status(struct engine *e, struct engine_status *ret)
{
	*ret = e->status;
	ret->clock_us = f.a->now;
}

int engine_submit(struct engine *e, const struct command *c, engine_done_fn *done, void *ctx,
		  struct command_id *ret_id, struct err *ret_err)
{
	(void)ret_id, (void)ret_err;
	if (e->applied)
		return -EAGAIN;
	e->order = *c;
	e->applied = done;
	e->order_ctx = ctx;
	return 0;
}

void engine_abandon(struct engine *e, void *ctx)
{
	if (e->order_ctx == ctx)
		e->applied = NULL;
}

static int spawn(void *ctx, const struct child_spec *spec, child_done_fn *done, void *arg,
		 struct child **ret_child, struct err *ret_err)
{
	struct engine *e = ctx;

	(void)ret_err;
	assert_true(spec->deadline_us > 0);
	buf_printf(&f.calls, "%s: %s %s. ", e->status.node_name, spec->argv[1], spec->argv[2]);
	STRCPY(f.last.text, spec->argv[3]);
	e->called = done;
	e->call_ctx = arg;
	*ret_child = ctx;
	return 0;
}

static void cancel(void *ctx, struct child *child)
{
	(void)child;
	((struct engine *)ctx)->called = NULL;
}

static void restart(uint32_t node)
{
	static const struct child_ops ops = { spawn, cancel };
	struct engine *e = &f.nodes[node];

	messenger_free(e->ms);
	e->status = (struct engine_status){ .node = node,
					    .node_name = model_node_name(f.a->m, node),
					    .current = true };
	e->ms = messenger_new(&f.env, &(struct children){ &ops, e }, e);
}

/* A call and an order each take a second. @calls NULL: any. */
static void expect(int seconds, const char *calls)
{
	buf_free(&f.calls);
	while (seconds--) {
		for (struct engine *e = f.nodes + 1; e <= f.nodes + 3; e++) {
			if (e->called)
				TAKE_PTR(e->called)(e->call_ctx, &e->end);
			if (e->applied && arena_apply(f.a, &e->order) == 0)
				TAKE_PTR(e->applied)(e->order_ctx, &f.a->err, f.a->index);
		}
		f.a->now += US_PER_S;
		venv_run(f.venv, mono_add(env_now(&f.env), US_PER_S));
	}
	if (calls)
		assert_string_equal(buf_cstr(&f.calls), calls);
}

#define APPLY(what, ...) \
	assert_int_equal(arena_apply(f.a, &(struct command){ .kind = CMD_##what, __VA_ARGS__ }), 0)

static void hang(void)
{
	APPLY(REPORT_HUNG, .name = "web1", .epoch = arena_guest(f.a, "web1")->owner.epoch);
}

static int setup(void **state)
{
	struct command c = { .kind = CMD_ALERT_SET, .name = "pager", .text = "/bin/true" };

	(void)state;
	f = (struct fix){ .a = arena_new(3, false), .venv = venv_new(1) };
	f.env = venv_env(f.venv);
	f.a->m->level = 7;
	arena_run(f.a, "web1", 128, 1);
	hang(); /* before there is a recipient */
	for (uint32_t node = 1; node <= 3; node++)
		restart(node);
	vec_push(&c.params, (struct fence_conf_param){ "key", "sesame" });
	return arena_apply(f.a, &c);
}

static int teardown(void **state)
{
	(void)state;
	for (uint32_t node = 1; node <= 3; node++)
		messenger_free(f.nodes[node].ms);
	arena_free(f.a);
	venv_free(f.venv);
	buf_free(&f.calls);
	return 0;
}

/* The sender dies within a call: nothing is lost, and no restart sends anything again. */
static void test_sender_is_lost(void **state)
{
	(void)state;
	hang();
	expect(1, "n1: guest-hung web1. ");
	messenger_free(TAKE_PTR(f.nodes[1].ms));
	arena_open(f.a, N(2) | N(3), N(2) | N(3));
	arena_decide(f.a);
	arena_fenced(f.a, 1, "no route");
	arena_wait(f.a, 30 * US_PER_S);
	arena_fenced(f.a, 1, NULL);
	expect(20,
	       "n2: guest-hung web1. n2: node-lost n1. n2: fencing-failed n1. n2: node-off n1. ");
	restart(1);
	restart(2);
	arena_reboot(f.a, 1);
	arena_open(f.a, ALL, ALL);
	expect(900, "n1: node-back n1. ");
}

static void test_failed_calls(void **state)
{
	(void)state;
	f.nodes[1].end = (struct child_end){ .status = 1, .err = "bad key sesame\n" };
	hang();
	expect(20, "n1: guest-hung web1. n2: guest-hung web1. ");
	assert_true(arena_said(f.a, "on n1: the program ended with status 1: bad key ******"));
	f.nodes[2].end.timed_out = f.nodes[3].end.timed_out = true;
	hang();
	expect(3 * 3600, NULL);
	assert_non_null(strstr(f.last.text, "1 left out"));
}

static void test_flood(void **state)
{
	(void)state;
	for (int i = 0; i < ALERT_BURST + 25; i++)
		hang();
	expect(60, NULL);
	assert_int_equal(f.calls.len, ALERT_BURST * strlen("n1: guest-hung web1. "));
	arena_ended(f.a, "web1", END_CRASH);
	APPLY(GUEST_HOLD, .name = "web1", .reason = "it fails everywhere");
	expect(60, "n1: guest-crashed web1. n1: guest-given-up web1. ");
	expect(3600, "n1: left-out alerts. ");
	assert_non_null(strstr(f.last.text, "25 left out"));
}

/* The majority sends the cluster's alerts, so this node sends only its own. */
static void test_cut_off(void **state)
{
	(void)state;
	expect(1, "");
	hang();
	f.nodes[1].status.current = false;
	f.nodes[1].status.frozen = true;
	expect(8, "n1: frozen n1. ");
	expect(900, "n1: cut-off n1. ");
}

static void test_planned_ends(void **state)
{
	(void)state;
	APPLY(NODE_SHUTDOWN, .node = 3);
	arena_open(f.a, N(1), N(1) | N(2));
	expect(25, "");
	expect(900, "n1: node-lost n2. ");
}

static void test_pool_and_guard(void **state)
{
	(void)state;
	APPLY(POOL_DEFINE, .name = "p", .detail = "dir", .text = "/p");
	APPLY(REPORT_SPACE, .name = "p", .size = 1 << 30, .free = 2);
	APPLY(REPORT_SPACE, .name = "p", .size = 1 << 30, .free = 1);
	APPLY(GUARD_TERMS, .node = 2, .incarnation = arena_life(f.a, 2), .terms.text = "it is off");
	APPLY(GUARD_SET, .ok = true);
	APPLY(GUARD_TERMS, .node = 2, .incarnation = arena_life(f.a, 2),
	      .terms.text = "no watchdog");
	expect(20, "n1: pool-full p. n1: unguarded n2. ");
}

#define TEST(name) cmocka_unit_test_setup_teardown(test_##name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(sender_is_lost), TEST(failed_calls), TEST(flood),
		TEST(cut_off),        TEST(planned_ends), TEST(pool_and_guard),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
