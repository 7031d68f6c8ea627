/* SPDX-License-Identifier: Apache-2.0
 * A node that said beforehand that it leaves the ring for a moment is not fenced for it, and for no longer than it said. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/ha.h"

#define ALL       (N(1) | N(2) | N(3))
#define WITHOUT_1 (N(2) | N(3))

static int says(struct arena *a, uint32_t node, uint64_t seconds)
{
	struct command c = { .kind = CMD_NODE_AWAY,
			     .node = node,
			     .incarnation = arena_life(a, node),
			     .size = seconds };

	return arena_apply(a, &c);
}

/* web1 runs on n1, which says that it will be back, and leaves. */
static struct arena *away(void)
{
	struct arena *a = arena_new(3, false);

	a->m->level = 5;
	arena_run(a, "web1", 128, 1);
	assert_int_equal(says(a, 1, 30), 0);
	arena_open(a, ALL, ALL); /* a ring that forms anew for another reason */
	arena_open(a, WITHOUT_1, WITHOUT_1);
	arena_wait(a, 29 * US_PER_S);
	assert_int_equal(model_node(a->m, 1)->fence_operation, 0);
	arena_is(a, "web1", GUEST_LOST, 1);
	return a;
}

static void test_comes_back(void **state)
{
	struct arena *a = away();

	(void)state;
	arena_open(a, ALL, ALL);
	arena_is(a, "web1", GUEST_RUNNING, 1);
	assert_true(model_node(a->m, 1)->away_until_us == 0);
	/* The next time it leaves without a word. */
	arena_open(a, WITHOUT_1, WITHOUT_1);
	arena_decide(a);
	assert_true(model_node(a->m, 1)->fence_operation != 0);
	arena_free(a);
}

static void test_stays_away(void **state)
{
	struct arena *a = away();

	(void)state;
	arena_wait(a, US_PER_S);
	arena_fenced(a, 1, NULL);
	arena_is(a, "web1", GUEST_RECOVERING, 0);
	arena_free(a);
}

/* Of two nodes the other one waits as long before it goes on alone. */
static void test_of_two(void **state)
{
	struct arena *a = arena_new(2, false);
	int64_t usual = ha_half_wait_us(a->m, &a->conf, 2, 1, false);

	(void)state;
	a->m->level = 5;
	assert_true(usual < 30 * US_PER_S);
	assert_int_equal(says(a, 1, 30), 0);
	assert_int_equal(ha_half_wait_us(a->m, &a->conf, 2, 1, false), 30 * US_PER_S);
	assert_int_equal(says(a, 1, 0), 0);
	assert_int_equal(ha_half_wait_us(a->m, &a->conf, 2, 1, false), usual);
	arena_free(a);
}

static void test_refused(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command old = {
		.kind = CMD_NODE_AWAY, .node = 1, .incarnation = { { 99 } }, .size = 30
	};

	(void)state;
	a->m->level = 5;
	assert_int_equal(arena_apply(a, &old), -ESTALE);
	assert_int_equal(says(a, 1, 3600), -EINVAL);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_comes_back),
		cmocka_unit_test(test_stays_away),
		cmocka_unit_test(test_of_two),
		cmocka_unit_test(test_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
