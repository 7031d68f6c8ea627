/* SPDX-License-Identifier: Apache-2.0
 * Placement: memory is respected, load is spread, ties are broken the same way everywhere, and
 * each node's reason is told. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "crowd/crowd.h"
#include "policy/planner.h"

#include <string.h>

static char why[MODEL_TEXT_MAX];

static uint32_t place(struct arena *a, const char *guest, uint32_t only, uint32_t avoid)
{
	_cleanup_(planner_freep) struct planner *p = planner_new(a->m, NULL, a->now);

	return planner_place(p, guest, &(struct place_wish){ .only = only, .avoid = avoid }, why);
}

/* Empty nodes of the same size: the lowest id. Then the least loaded. */
static void test_spreads(void **state)
{
	struct arena *a = arena_new(3, false);

	(void)state;
	arena_run(a, "a", 200, 1);
	arena_run(a, "b", 200, 2);
	arena_run(a, "c", 200, 3);
	arena_run(a, "d", 300, 1);
	arena_run(a, "e", 100, 2);
	arena_run(a, "f", 100, 3);
	arena_run(a, "g", 10, 2);
	arena_free(a);
}

/* The share of a node's memory counts, not the amount: the bigger node takes more. */
static void test_per_mille(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command told = {
		.kind = CMD_REPORT_FACTS, .node = 2, .memory_mib = 4096, .cpus = 2
	};

	(void)state;
	arena_apply(a, &told);
	arena_run(a, "a", 512, 2);
	arena_run(a, "b", 512, 2);
	arena_run(a, "c", 256, 1);
	arena_free(a);
}

/* Equal load: the node with fewer guests, whatever its id. */
static void test_fewest_guests(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_run(a, "a", 50, 1);
	arena_run(a, "b", 100, 2);
	arena_run(a, "c", 50, 1);
	arena_define(a, "d", 10);
	assert_int_equal(place(a, "d", 0, 0), 2);
	arena_free(a);
}

/* Exactly fitting fits; one MiB more does not, and the text says how much is free and needed. */
static void test_room(void **state)
{
	struct arena *a = arena_new(1, false);

	(void)state;
	arena_run(a, "a", 24, 1);
	arena_define(a, "exact", 1000);
	arena_define(a, "more", 1001);
	assert_int_equal(place(a, "exact", 0, 0), 1);
	assert_string_equal(why, "n1: memory 100 %");
	assert_int_equal(place(a, "more", 0, 0), 0);
	assert_string_equal(why, "n1: no room, 1000 MiB free, 1001 needed");
	arena_free(a);
}

/* Promises count as if they were kept, until they are taken back. */
static void test_promises(void **state)
{
	const struct place_wish any = { 0 };
	struct arena *a = arena_new(2, false);
	struct planner *p;
	size_t mark;

	(void)state;
	arena_define(a, "a", 100);
	arena_define(a, "b", 500);
	arena_define(a, "c", 600);
	p = planner_new(a->m, NULL, a->now);
	mark = planner_mark(p);
	planner_promise(p, "b", 1);
	assert_int_equal(planner_place(p, "a", &any, why), 2);
	planner_promise(p, "c", 2);
	assert_int_equal(planner_place(p, "a", &any, why), 1);
	assert_string_equal(why, "n1: memory 58 %; n2: memory 68 %");
	planner_back(p, mark);
	assert_int_equal(planner_place(p, "a", &any, why), 1);
	assert_string_equal(why, "n1: memory 9 %; n2: memory 9 %");
	planner_free(p);
	arena_free(a);
}

/* Out: lost, away, in maintenance, without facts, to be avoided, not the one that is asked for. */
static void test_who_is_out(void **state)
{
	struct arena *a = arena_new(4, false);

	(void)state;
	arena_define(a, "a", 100);
	arena_open(a, N(1) | N(2) | N(4), N(1) | N(2) | N(3) | N(4));
	arena_open(a, N(1) | N(2), N(1) | N(2) | N(3));
	arena_kind(a, CMD_NODE_DRAIN, "", 1);
	assert_int_equal(place(a, "a", 0, 0), 2);
	assert_string_equal(why, "n1: maintenance; n2: memory 9 %; n3: away; n4: lost");
	assert_int_equal(place(a, "a", 0, 2), 0);
	assert_int_equal(place(a, "a", 3, 0), 0);
	assert_string_equal(why, "n3: away");
	model_node(a->m, 2)->memory_mib = 0;
	assert_int_equal(place(a, "a", 0, 0), 0);
	assert_non_null(strstr(why, "n2: has not said yet"));
	arena_free(a);
}

static void failed(struct arena *a, const char *guest, uint32_t node, bool start)
{
	struct failure f = { node, a->now, start };

	vec_push(&arena_guest(a, guest)->failures, f);
}

/*
 * One failed start rules a node out, ends only above the limit; both are forgotten when the
 * window has passed.
 */
static void test_failures(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_define(a, "a", 100);
	failed(a, "a", 1, true);
	assert_int_equal(place(a, "a", 0, 0), 2);
	failed(a, "a", 2, false);
	failed(a, "a", 2, false);
	assert_int_equal(place(a, "a", 0, 0), 2);
	failed(a, "a", 2, false);
	assert_int_equal(place(a, "a", 0, 0), 0);
	assert_string_equal(why, "n1: it failed to start there; n2: it ended there too often");
	a->now += 600 * US_PER_S;
	assert_int_equal(place(a, "a", 0, 0), 0);
	a->now += 1;
	assert_int_equal(place(a, "a", 0, 0), 1);
	arena_guest(a, "a")->restart_window_s = 0;
	assert_int_equal(place(a, "a", 0, 0), 0);
	arena_free(a);
}

/* No node at all is a reason too; an endless list of nodes is cut, not overrun. */
static void test_texts(void **state)
{
	struct model *m = model_new();
	struct planner *p;

	(void)state;
	crowd_guest(m, "a", 1, 0);
	p = planner_new(m, NULL, 0);
	assert_int_equal(planner_place(p, "a", &(struct place_wish){ 0 }, why), 0);
	assert_string_equal(why, "no node is there");
	planner_free(p);
	for (uint32_t i = 1; i <= 200; i++)
		crowd_node(m, i, 100, 1)->state = NODE_LOST;
	p = planner_new(m, NULL, 0);
	assert_int_equal(planner_place(p, "a", &(struct place_wish){ 0 }, why), 0);
	assert_int_equal(strlen(why), MODEL_TEXT_MAX - 1);
	planner_free(p);
	model_free(m);
}

/* Its power is about to be cut, and nobody could say by then whether a guest had just come to it. */
static void test_nobody_goes_where_power_is_cut(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_define(a, "a", 100);
	assert_int_equal(arena_kind(a, CMD_NODE_FENCE, "", 1), 0);
	assert_int_equal(place(a, "a", 0, 0), 2);
	assert_non_null(strstr(why, "n1: is to be fenced"));
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_nobody_goes_where_power_is_cut),
		cmocka_unit_test(test_spreads),       cmocka_unit_test(test_per_mille),
		cmocka_unit_test(test_fewest_guests), cmocka_unit_test(test_room),
		cmocka_unit_test(test_promises),        cmocka_unit_test(test_who_is_out),
		cmocka_unit_test(test_failures),      cmocka_unit_test(test_texts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
