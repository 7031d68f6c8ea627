/* SPDX-License-Identifier: Apache-2.0
 * The steady profile delays fencing and lengthens leases. Waits grow with a slow ring. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/guard.h"
#include "policy/timing.h"

#define ALL                 (N(1) | N(2) | N(3))
#define WITHOUT_1           (N(2) | N(3))
#define APPLY(a, what, ...) arena_apply(a, &(struct command){ .kind = CMD_##what, __VA_ARGS__ })

static int chooses(struct arena *a, enum profile profile)
{
	return APPLY(a, TIMING_SET, .timing.profile = profile);
}

static void arms(struct arena *a, enum guardd_kind guardd)
{
	struct guard_terms t = { .ring_ms = 10540, .watchdog_s = 10, .guardd = guardd };

	t.least_ms = timing_of(a->m->timing.profile)->lease_ms;
	t.lease_ms = guard_lease_ms(a->m, &t);
	assert_int_equal(
		APPLY(a, GUARD_TERMS, .node = 1, .incarnation = arena_life(a, 1), .terms = t), 0);
	assert_int_equal(APPLY(a, GUARD_KEPT, .node = 1, .incarnation = arena_life(a, 1),
			       .epoch = model_node(a->m, 1)->guard.index),
			 0);
}

static bool is_being_fenced(struct arena *a)
{
	arena_decide(a);
	return model_node(a->m, 1)->fence_operation != 0;
}

static int set_up(void **state)
{
	struct arena *a = *state = arena_new(3, false);

	a->m->level = 9;
	arena_run(a, "web1", 128, 1);
	return chooses(a, PROFILE_STEADY);
}

static int tear_down(void **state)
{
	arena_free(*state);
	return 0;
}

static void test_a_device_is_used_after_the_delay_also_on_a_guarded_node(void **state)
{
	struct arena *a = *state;

	arms(a, GUARDD_ADJUSTABLE);
	arena_open(a, WITHOUT_1, WITHOUT_1);
	a->now += 4900 * US_PER_MS;
	assert_false(is_being_fenced(a));
	arena_open(a, ALL, ALL);
	a->now += 4900 * US_PER_MS;
	assert_false(is_being_fenced(a));
	arena_is(a, "web1", GUEST_RUNNING, 1);
	arena_open(a, WITHOUT_1, WITHOUT_1);
	assert_false(is_being_fenced(a));
	a->now += 5 * US_PER_S;
	assert_true(is_being_fenced(a));
}

static void test_an_agent_that_an_update_holds_up_has_more_time(void **state)
{
	struct arena *a = *state;

	model_node(a->m, 1)->terms.updates = true;
	arena_open(a, WITHOUT_1, ALL);
	a->now += 149 * US_PER_S;
	assert_false(is_being_fenced(a));
	a->now += US_PER_S;
	assert_true(is_being_fenced(a));
}

static void test_a_person_need_not_wait(void **state)
{
	struct arena *a = *state;

	arena_open(a, WITHOUT_1, WITHOUT_1);
	assert_int_equal(APPLY(a, NODE_FENCE, .node = 1), 0);
	assert_true(is_being_fenced(a));
}

static void test_both_halves_of_a_pair_wait(void **state)
{
	struct arena *a = *state;
	int64_t second_us = ha_half_wait_us(a->m, &a->conf, 2, 1, false);

	assert_int_equal(ha_half_wait_us(a->m, &a->conf, 1, 2, false), 5 * US_PER_S);
	assert_true(second_us >= 13 * US_PER_S);
	assert_int_equal(APPLY(a, REPORT_RING, .timing = { .token_ms = 3000, .ring_ms = 10200 }),
			 0);
	assert_int_equal(ha_half_wait_us(a->m, &a->conf, 2, 1, false), second_us + 3 * US_PER_S);
}

static void test_the_lease_is_the_larger_of_two(void **state)
{
	struct guard_terms t = { .least_ms = 40000, .ring_ms = 10540 };

	(void)state;
	assert_int_equal(guard_ttl_ms(&t), 40000);
	t.ring_ms = 48000;
	assert_int_equal(guard_ttl_ms(&t), 48700);
}

static void test_outages(void **state)
{
	struct arena *a = *state;
	struct outage o = timing_outage(a->m, 3100, 3720);

	assert_int_equal(o.unfenced_ms, 8720);
	assert_int_equal(o.unfrozen_ms, -1);
	arms(a, GUARDD_ADJUSTABLE);
	assert_int_equal(timing_outage(a->m, 3100, 3720).unfrozen_ms, 32480);
	assert_int_equal(timing_outage(a->m, 30000, 36000).unfrozen_ms, 0);
}

static void test_older_programs_hold_the_profile(void **state)
{
	struct arena *a = *state;

	arms(a, GUARDD_FIXED);
	assert_int_equal(chooses(a, PROFILE_FAST), -EBUSY);
	assert_non_null(strstr(a->err.text, "systemctl reload domus-guardd"));
	arms(a, GUARDD_ADJUSTABLE);
	assert_int_equal(chooses(a, PROFILE_FAST), 0);
	a->m->level = 8;
	assert_int_equal(guard_check_profile(a->m, PROFILE_STEADY, &a->err), -EBUSY);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(test_a_device_is_used_after_the_delay_also_on_a_guarded_node),
		TEST(test_an_agent_that_an_update_holds_up_has_more_time),
		TEST(test_a_person_need_not_wait),
		TEST(test_both_halves_of_a_pair_wait),
		TEST(test_the_lease_is_the_larger_of_two),
		TEST(test_outages),
		TEST(test_older_programs_hold_the_profile),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
