/* SPDX-License-Identifier: Apache-2.0
 * What is known of fence devices, and what follows for a lost node: a device that proves nothing counts as none, and an `off`
 * whose end nobody has seen gets its whole time once more. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/device.h"

#include <string.h>

#define WITHOUT_1 (N(2) | N(3))

static struct node *node(struct arena *a, uint32_t id)
{
	return model_node(a->m, id);
}

static int tried(struct arena *a, uint32_t id, enum fence_trust trust, const char *why)
{
	struct command c = { .kind = CMD_FENCE_TRIED,
			     .node = id,
			     .epoch = node(a, id)->device.set,
			     .trust = trust,
			     .size = 60 };

	STRCPY(c.text, why);
	return arena_apply(a, &c);
}

/* web1 on n1, whose device was found to be @trust; n1 is lost. */
static struct arena *lost(enum fence_trust trust)
{
	struct arena *a = arena_new(3, false);

	a->m->level = 5;
	arena_run(a, "web1", 128, 1);
	assert_int_equal(tried(a, 1, trust, "it cuts storage only"), 0);
	arena_open(a, WITHOUT_1, WITHOUT_1);
	arena_decide(a);
	return a;
}

static void test_unfit(void **state)
{
	struct arena *a = lost(FENCE_UNFIT);
	struct command fence = { .kind = CMD_NODE_FENCE, .node = 1 };

	(void)state;
	assert_int_equal(node(a, 1)->fence_operation, 0);
	arena_is(a, "web1", GUEST_LOST, 1);
	assert_true(arena_said(a, "ALARM: its fence device: it cuts storage only"));
	assert_non_null(strstr(arena_guest(a, "web1")
				       ->reasons.v[arena_guest(a, "web1")->reasons.n - 1]
				       .body.notice,
			       "its fence device proves nothing: power it off and say"));
	assert_int_equal(arena_apply(a, &fence), -EINVAL);
	arena_free(a);
}

/* It is tried all the same: an `off` may work where a status call has failed an hour ago. */
static void test_silent(void **state)
{
	struct arena *a = lost(FENCE_SILENT);

	(void)state;
	assert_true(node(a, 1)->fence_operation != 0);
	arena_free(a);
}

/* The fence operation's end, as its executor reports it. */
static void fence_ends(struct arena *a, bool killed)
{
	struct command c = { .kind = CMD_REPORT_DONE,
			     .operation = node(a, 1)->fence_operation,
			     .stop_now = killed,
			     .text = "no" };

	assert_int_equal(arena_apply(a, &c), 0);
	assert_int_equal(node(a, 1)->fence_operation, 0);
}

static void test_killed_off(void **state)
{
	(void)state;
	for (int killed = 0; killed <= 1; killed++) {
		struct arena *a = lost(FENCE_ANSWERS);
		struct command wanted = { .kind = CMD_NODE_FENCE, .node = 1 };
		int64_t deadline = model_operation(a->m, node(a, 1)->fence_operation)->deadline_us;

		assert_true(deadline >= a->m->time_us + 120 * US_PER_S);
		fence_ends(a, killed);
		arena_apply(a, &wanted); /* nor does a person's order shorten it */
		arena_wait(a, 59 * US_PER_S);
		assert_true((node(a, 1)->fence_operation != 0) == !killed);
		arena_wait(a, 2 * US_PER_S);
		assert_true(node(a, 1)->fence_operation != 0);
		arena_free(a);
	}
}

/* An answer about a device that has been replaced meanwhile is void, and so is an old device's record. */
static void test_another_device(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command set = { .kind = CMD_NODE_FENCE_SET,
			       .node = 1,
			       .name = "fence_x",
			       .trust = FENCE_ANSWERS,
			       .size = 27 };
	struct command late = {
		.kind = CMD_FENCE_TRIED, .node = 1, .trust = FENCE_UNFIT, .text = "no"
	};

	(void)state;
	a->m->level = 5;
	late.epoch = node(a, 1)->device.set;
	assert_int_equal(arena_apply(a, &set), 0);
	assert_int_equal(node(a, 1)->device.trust, FENCE_ANSWERS);
	assert_int_equal(node(a, 1)->device.off_s, 27);
	assert_int_equal(arena_apply(a, &late), -ESTALE);
	assert_true(device_proves(node(a, 1)));
	arena_free(a);
}

static void test_same_outlet(void **state)
{
	static const struct {
		const char *agent;
		struct fence_conf_param params[3];
		bool same;
	} cases[] = {
		{ "fence_apc",
		  { { "ip", "10.0.0.9" }, { "plug", "3" }, { "username", "other" } },
		  true },
		{ "fence_apc", { { "ipaddr", "10.0.0.9" }, { "port", "3" } }, true },
		{ "fence_apc_snmp", { { "ip", "10.0.0.9" }, { "plug", "3" } }, true },
		{ "fence_apc", { { "ip", "10.0.0.9" }, { "plug", "4" } }, false },
		{ "fence_apc", { { "ip", "10.0.0.8" }, { "plug", "3" } }, false },
		{ "fence_apc", { { "plug", "3" } }, false },
	};
	struct arena *a = arena_new(2, false);
	struct node *n = node(a, 2);

	(void)state;
	STRCPY(n->fence_agent, "fence_apc");
	vec_clear(&n->fence_params);
	vec_push(&n->fence_params, (struct fence_conf_param){ "ip", "10.0.0.9" });
	vec_push(&n->fence_params, (struct fence_conf_param){ "plug", "3" });
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct node *other = device_sharer(a->m, 1, cases[i].agent, cases[i].params,
							 cases[i].params[2].key[0] ? 3 : 2);

		assert_true((other == n) == cases[i].same);
	}
	assert_null(device_sharer(a->m, 2, "fence_apc", n->fence_params.v, n->fence_params.n));
	vec_remove(&n->fence_params, 0); /* a device without an address */
	assert_ptr_equal(
		device_sharer(a->m, 1, "fence_apc", &(struct fence_conf_param){ "port", "3" }, 1),
		n);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_unfit),       cmocka_unit_test(test_silent),
		cmocka_unit_test(test_killed_off),  cmocka_unit_test(test_another_device),
		cmocka_unit_test(test_same_outlet),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
