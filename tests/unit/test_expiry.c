/* SPDX-License-Identifier: Apache-2.0
 * An expiry counts only for one absence of an armed life, and only in the cluster that gave the lease. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/apply.h"
#include "policy/guard.h"

#define ALL       (N(1) | N(2) | N(3))
#define WITHOUT_1 (N(2) | N(3))

static struct node *first(struct arena *a)
{
	return model_node(a->m, 1);
}

static int asks(struct arena *a, uint32_t lease_ms)
{
	return arena_apply(a, &(struct command){ .kind = CMD_GUARD_TERMS,
						 .node = 1,
						 .incarnation = arena_life(a, 1),
						 .terms = { .lease_ms = lease_ms,
							    .ring_ms = 2300,
							    .watchdog_s = 4,
							    .text = "iTCO_wdt" } });
}

static int keeps(struct arena *a, uint64_t index)
{
	return arena_apply(a, &(struct command){ .kind = CMD_GUARD_KEPT,
						 .node = 1,
						 .incarnation = arena_life(a, 1),
						 .epoch = index });
}

static int expires(struct arena *a, uint64_t absence)
{
	return arena_apply(
		a, &(struct command){
			   .kind = CMD_GUARD_EXPIRED, .node = 1, .epoch = absence, .executor = 2 });
}

static int set_up(void **state)
{
	struct arena *a = *state = arena_new(3, true);

	a->m->level = 7;
	arena_run(a, "web1", 128, 1);
	assert_int_equal(asks(a, 3000), 0);
	assert_false(guard_proves(first(a)));
	return keeps(a, first(a)->guard.index);
}

static int tear_down(void **state)
{
	arena_free(*state);
	return 0;
}

static void test_one_absence(void **state)
{
	struct arena *a = *state;
	uint64_t earlier;

	assert_int_equal(expires(a, 0), -ESTALE);
	arena_open(a, WITHOUT_1, WITHOUT_1);
	earlier = first(a)->guard.absent;
	arena_open(a, ALL, ALL);
	arena_open(a, WITHOUT_1, ALL);
	assert_int_equal(expires(a, earlier), -ESTALE);
	assert_int_equal(asks(a, 9000), -ESTALE);
	assert_int_equal(expires(a, first(a)->guard.absent), 0);
	arena_is(a, "web1", GUEST_RECOVERING, 0);
	assert_true(guard_left_frozen(a->m, arena_guest(a, "web1")));
	arena_open(a, ALL, ALL);
	assert_false(guard_left_frozen(a->m, arena_guest(a, "web1")));
	assert_true(arena_said(a, "its guard has expired"));
	assert_false(arena_said(a, "ALARM"));
}

static void test_the_longest_lease_counts(void **state)
{
	struct arena *a = *state;
	uint64_t longer;

	assert_int_equal(asks(a, 33000), 0);
	longer = first(a)->guard.index;
	assert_int_equal(asks(a, 3000), 0);
	assert_int_equal(keeps(a, longer), -ESTALE);
	assert_string_equal(guard_wait_text(first(a)).text,
			    "40.8 s (planned absence 30.0 s, corosync's timings 2.3 s, watchdog "
			    "4.0 s, margins 4.5 s)");
	assert_int_equal(keeps(a, first(a)->guard.index), 0);
	assert_int_equal(guard_wait_us(first(a)), 7800 * US_PER_MS);
}

static void test_a_new_life_is_not_armed(void **state)
{
	arena_reboot(*state, 1);
	arena_open(*state, ALL, ALL);
	assert_false(guard_proves(first(*state)));
}

static void test_an_import_is_not_armed(void **state)
{
	struct arena *a = *state;

	model_imported(a->m);
	arena_open(a, WITHOUT_1, WITHOUT_1);
	assert_int_equal(expires(a, first(a)->guard.absent), -ESTALE);
}

static void test_disarmed(void **state)
{
	struct arena *a = *state;

	arena_open(a, WITHOUT_1, WITHOUT_1);
	assert_int_equal(arena_apply(a, &(struct command){ .kind = CMD_ARM }), 0);
	assert_int_equal(expires(a, first(a)->guard.absent), -ESTALE);
}

static void test_grace_after_an_outage(void **state)
{
	struct arena *a = *state;

	arena_open_after(a, 20 * US_PER_S, WITHOUT_1, WITHOUT_1);
	assert_int_equal(first(a)->guard.grace_us - a->m->time_us, 20 * US_PER_S);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_one_absence, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_the_longest_lease_counts, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_a_new_life_is_not_armed, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_an_import_is_not_armed, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_disarmed, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_grace_after_an_outage, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
