/* SPDX-License-Identifier: Apache-2.0
 * A node that could not take a guest is tried last, for longer each time; starts and recoveries do not ask for it. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/misses.h"

#include <string.h>

#define MINUTE (60 * US_PER_S)

/* Where the migration under way goes to; 0: there is none. */
static uint32_t target(struct arena *a)
{
	return arena_guest(a, "web1")->move.target.node;
}

static void fails(struct arena *a)
{
	assert_int_equal(arena_done(a, "web1", OP_PREPARE_IN, "no bridge dmz0"), 0);
}

/* web1 on n1, which is drained. */
static struct arena *drained(uint32_t nodes)
{
	struct arena *a = arena_new(nodes, false);

	a->m->level = 5;
	arena_run(a, "web1", 128, 1);
	assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", 1), 0);
	arena_decide(a);
	return a;
}

static void test_another_one(void **state)
{
	struct arena *a = drained(3);
	uint32_t first = target(a);

	(void)state;
	assert_true(first != 0);
	fails(a);
	assert_true(miss_until(arena_guest(a, "web1"), first) == a->m->time_us + 10 * MINUTE);
	arena_decide(a);
	assert_int_equal(target(a), 5 - first); /* at once */
	fails(a);
	arena_decide(a);
	assert_int_equal(target(a), 0);
	arena_wait(a, MINUTE);
	assert_true(target(a) != 0); /* the third try, though both have failed */
	fails(a);
	arena_wait(a, 5 * MINUTE);
	assert_int_equal(target(a), 0);
	assert_true(arena_said(a, "its migration failed too often"));
	arena_wait(a, 16 * MINUTE);
	assert_true(target(a) != 0); /* what has failed is forgotten in time */
	arena_free(a);
}

static void test_longer_each_time(void **state)
{
	static const int minutes[] = { 10, 20, 40, 80, 160, 320, 640, 1280, 1440, 1440 };
	struct arena *a = arena_new(1, false);
	struct guest *g;

	(void)state;
	assert_int_equal(arena_define(a, "web1", 128), 0);
	g = arena_guest(a, "web1");
	miss_add(a->m, g, 2);
	assert_int_equal(g->misses.n, 0); /* agents of level 4 do not know of it */
	a->m->level = 5;
	for (size_t i = 0; i < ARRAY_SIZE(minutes); i++) {
		miss_add(a->m, g, 2);
		assert_true(miss_until(g, 2) == a->m->time_us + minutes[i] * MINUTE);
	}
	miss_forget(g, 2);
	assert_true(miss_until(g, 2) == 0);
	arena_free(a);
}

/* Its node is lost: it starts where migrations have failed as if they had not. */
static void test_recovery(void **state)
{
	struct arena *a = drained(2);

	(void)state;
	fails(a);
	arena_open(a, N(2), N(2));
	arena_decide(a);
	arena_fenced(a, 1, NULL);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STARTING, 2);
	assert_null(strstr(arena_guest(a, "web1")
				   ->reasons.v[arena_guest(a, "web1")->reasons.n - 1]
				   .body.notice,
			   "a migration there failed"));
	arena_free(a);
}

static void test_a_cancel_counts_only_in_a_drain(void **state)
{
	struct arena *a = arena_new(2, false);
	struct guest *g;

	(void)state;
	a->m->level = 9;
	arena_run(a, "web1", 128, 1);
	g = arena_guest(a, "web1");
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 2), 0);
	arena_decide(a);
	assert_int_equal(target(a), 2);
	assert_int_equal(arena_kind(a, CMD_GUEST_STAY, "web1", 0), 0);
	assert_true(miss_until(g, 2) == 0);
	assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", 1), 0);
	arena_decide(a);
	assert_int_equal(target(a), 2);
	assert_int_equal(arena_kind(a, CMD_GUEST_STAY, "web1", 0), 0);
	assert_true(miss_until(g, 2) > a->m->time_us);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_another_one),
		cmocka_unit_test(test_longer_each_time),
		cmocka_unit_test(test_recovery),
		cmocka_unit_test(test_a_cancel_counts_only_in_a_drain),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
