/* SPDX-License-Identifier: Apache-2.0
 * A watchdog counts twice until a test has seen it reset its host. A test has a result only when
 * nothing else can have ended the host, and never costs the majority. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/apply.h"
#include "policy/guard.h"
#include "policy/majority.h"
#include "policy/watchdog.h"

#define ALL                 (N(1) | N(2) | N(3))
#define WITHOUT_1           (N(2) | N(3))
#define APPLY(a, what, ...) arena_apply(a, &(struct command){ .kind = CMD_##what, __VA_ARGS__ })

static struct node *first(struct arena *a)
{
	return model_node(a->m, 1);
}

static int asks(struct arena *a, const char *name, uint32_t watchdog_s)
{
	struct guard_terms t = { .lease_ms = 3000, .ring_ms = 2300, .watchdog_s = watchdog_s };

	STRCPY(t.text, name);
	return APPLY(a, GUARD_TERMS, .node = 1, .incarnation = arena_life(a, 1), .terms = t);
}

static void keeps(struct arena *a)
{
	assert_int_equal(APPLY(a, GUARD_KEPT, .node = 1, .incarnation = arena_life(a, 1),
			       .epoch = first(a)->guard.index),
			 0);
}

/* The watchdog's part of the wait, once the node holds these terms. */
static uint32_t arms(struct arena *a, const char *name, uint32_t watchdog_s)
{
	assert_int_equal(asks(a, name, watchdog_s), 0);
	keeps(a);
	return guard_bite_ms(first(a));
}

static void begins(struct arena *a)
{
	assert_int_equal(APPLY(a, WATCHDOG_TEST, .node = 1), 0);
}

static void lives(struct arena *a, uint32_t ms)
{
	assert_int_equal(APPLY(a, REPORT_WATCHDOG, .node = 1, .ok = true, .name = "iTCO_wdt",
			       .size = 4, .total_ms = ms,
			       .epoch = first(a)->watchdog.running.index),
			 0);
}

static void reboots(struct arena *a)
{
	arena_open(a, WITHOUT_1, WITHOUT_1);
	arena_reboot(a, 1);
	arena_open(a, ALL, ALL);
}

static void has_no_result(struct arena *a, const char *why)
{
	assert_false(watchdog_is_in_test(first(a)));
	assert_int_equal(first(a)->watchdog.last.index, 0);
	assert_non_null(strstr(first(a)->watchdog.aborted, why));
}

static int set_up(void **state)
{
	struct arena *a = *state = arena_new(3, false);

	a->m->level = 9;
	assert_int_equal(arms(a, "iTCO_wdt", 4), 8000);
	return 0;
}

static int tear_down(void **state)
{
	arena_free(*state);
	return 0;
}

static void test_the_longer_timeout_counts(void **state)
{
	struct arena *a = *state;

	assert_int_equal(asks(a, "iTCO_wdt", 10), 0);
	assert_int_equal(guard_bite_ms(first(a)), 20000);
	assert_int_equal(asks(a, "iTCO_wdt", 4), 0);
	assert_int_equal(guard_bite_ms(first(a)), 20000);
	keeps(a);
	assert_int_equal(guard_bite_ms(first(a)), 8000);
	assert_non_null(strstr(guard_wait_text(first(a)).text, "untested watchdog 8.0 s"));
}

static void test_a_measured_time_counts_for_that_driver(void **state)
{
	struct arena *a = *state;

	begins(a);
	assert_int_equal(first(a)->state, NODE_MAINTENANCE);
	lives(a, 6800);
	reboots(a);
	assert_int_equal(first(a)->state, NODE_ONLINE);
	assert_int_equal(arms(a, "iTCO_wdt", 4), 7100);
	assert_int_equal(arms(a, "iTCO_wdt", 10), 17750);
	assert_int_equal(arms(a, "iTCO_wdt", 2), 5100);
	assert_int_equal(arms(a, "wdat_wdt", 4), 8000);
	model_imported(a->m);
	assert_int_equal(arms(a, "iTCO_wdt", 4), 8000);
}

static void test_an_early_reset_counts_as_the_timeout(void **state)
{
	struct arena *a = *state;

	begins(a);
	lives(a, 2500);
	arena_reboot(a, 1);
	arena_open(a, ALL, ALL);
	assert_int_equal(arms(a, "iTCO_wdt", 4), 4000);
}

static void test_no_reset_is_no_proof_until_a_test_passes(void **state)
{
	struct arena *a = *state;

	begins(a);
	lives(a, watchdog_patience_ms(4));
	assert_false(guard_proves(first(a)));
	assert_int_equal(first(a)->state, NODE_ONLINE);
	keeps(a);
	assert_false(guard_proves(first(a)));
	reboots(a);
	model_imported(a->m);
	assert_int_equal(asks(a, "iTCO_wdt", 4), -ESTALE);
	begins(a);
	lives(a, 3900);
	reboots(a);
	assert_int_equal(arms(a, "iTCO_wdt", 4), 4200);
}

static void test_other_ends_give_no_result(void **state)
{
	struct arena *a = *state;

	begins(a);
	lives(a, 1000);
	reboots(a);
	has_no_result(a, "long before");

	begins(a);
	lives(a, 4000);
	a->now += 5 * US_PER_S;
	reboots(a);
	has_no_result(a, "stopped reporting");

	begins(a);
	lives(a, 9000);
	assert_int_equal(APPLY(a, NODE_SHUTDOWN, .node = 1), 0);
	reboots(a);
	has_no_result(a, "shut down");

	begins(a);
	lives(a, 9000);
	assert_int_equal(APPLY(a, NODE_FENCE, .node = 1), 0);
	reboots(a);
	has_no_result(a, "fenced");
}

static void test_a_host_that_was_only_cut_off_goes_on_with_its_test(void **state)
{
	struct arena *a = *state;

	begins(a);
	lives(a, 3000);
	arena_open(a, WITHOUT_1, WITHOUT_1);
	arena_open(a, ALL, ALL);
	assert_int_equal(first(a)->state, NODE_MAINTENANCE);
	lives(a, watchdog_patience_ms(4));
	assert_true(watchdog_has_failed(first(a), "iTCO_wdt"));
}

static void test_refusals(void **state)
{
	struct arena *a = *state;

	begins(a);
	arena_run(a, "web1", 128, 2);
	assert_int_equal(APPLY(a, WATCHDOG_TEST, .node = 2), -EBUSY);
	assert_non_null(strstr(a->err.text, "domus node drain n2"));
	assert_int_equal(APPLY(a, WATCHDOG_TEST, .node = 1), -EBUSY);
	assert_int_equal(APPLY(a, WATCHDOG_TEST, .node = 3), -EBUSY);
	assert_non_null(strstr(a->err.text, "no majority"));
	assert_int_equal(majority_without(a->m, NULL, 0).left, 2);
	assert_int_equal(APPLY(a, NODE_ACTIVATE, .node = 1), -EBUSY);
	assert_int_equal(first(a)->state, NODE_MAINTENANCE);
}

static void test_a_tested_node_leaves_alone(void **state)
{
	struct arena *a = *state;

	begins(a);
	first(a)->terms.leaves = true;
	assert_false(guard_majority_leaves(a->m));
	model_node(a->m, 2)->terms.leaves = true;
	assert_true(guard_majority_leaves(a->m));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(test_the_longer_timeout_counts),
		TEST(test_a_measured_time_counts_for_that_driver),
		TEST(test_an_early_reset_counts_as_the_timeout),
		TEST(test_no_reset_is_no_proof_until_a_test_passes),
		TEST(test_other_ends_give_no_result),
		TEST(test_a_host_that_was_only_cut_off_goes_on_with_its_test),
		TEST(test_refusals),
		TEST(test_a_tested_node_leaves_alone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
