/* SPDX-License-Identifier: Apache-2.0
 * What rules have policy do by itself: windows and evacuations, the order of starts and stops, guests that leave where they must not
 * be, go back, and make loads even; and that all of it comes to rest. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/policy.h"

#include <string.h>

static void fact(struct arena *a, const char *guest, uint32_t node, const char *name, int64_t number)
{
	struct command c = { .kind = CMD_FACTS_SET, .node = node };
	struct fact f = { .type = FACT_INTEGER, .number = number };

	STRCPY(c.name, guest);
	STRCPY(f.name, name);
	vec_push(&c.facts, f);
	assert_int_equal(arena_apply(a, &c), 0);
}

/* A node with a condition is emptied once that has stood for its time, and not when it has not lasted; it comes back after the same time. */
static void test_evacuate(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_rules(a, "evacuate node where pressure > 80% for 60s");
	arena_run(a, "web1", 300, 1);
	fact(a, "", 1, "pressure", 90);
	arena_wait(a, 59 * US_PER_S);
	fact(a, "", 1, "pressure", 10);
	arena_wait(a, 60 * US_PER_S);
	arena_is(a, "web1", GUEST_RUNNING, 1);
	fact(a, "", 1, "pressure", 90);
	arena_decide(a);
	arena_wait(a, 60 * US_PER_S);
	arena_is(a, "web1", GUEST_MIGRATING, 1);
	assert_int_equal(arena_migrate(a, "web1"), 2);
	assert_true(arena_said(a, "to be evacuated, by line 1"));
	fact(a, "", 1, "pressure", 10);
	arena_decide(a);
	assert_int_equal(model_node(a->m, 1)->state, NODE_MAINTENANCE);
	arena_wait(a, 60 * US_PER_S);
	assert_int_equal(model_node(a->m, 1)->state, NODE_ONLINE);
	arena_free(a);
}

/* 1970 began on a thursday, and no window is open on its first two days. Nobody has to ask: policy looks again by itself. */
static void test_window(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_rules(a, "window patch thursdays 01:00-02:00 tz \"UTC\"\nzone \"UTC\" \"UTC0\"\ndrain node n1 during patch");
	arena_run(a, "web1", 300, 1);
	assert_int_equal(a->again_us, (7 * 24 + 1) * 3600 * US_PER_S);
	arena_wait(a, a->again_us - a->now);
	arena_is(a, "web1", GUEST_MIGRATING, 1);
	assert_int_equal(arena_migrate(a, "web1"), 2);
	arena_wait(a, 3600 * US_PER_S);
	assert_int_equal(model_node(a->m, 1)->state, NODE_ONLINE);
	arena_free(a);
}

/* A person's drain is not ended by a rule, nor the other way round. */
static void test_drained_twice(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	fact(a, "", 1, "bad", 1);
	arena_rules(a, "evacuate node where bad == 1 for 1s");
	arena_decide(a);
	arena_wait(a, 1 * US_PER_S);
	arena_kind(a, CMD_NODE_DRAIN, "", 1);
	arena_decide(a);
	arena_kind(a, CMD_NODE_ACTIVATE, "", 1);
	arena_decide(a);
	assert_int_equal(model_node(a->m, 1)->state, NODE_MAINTENANCE);
	arena_kind(a, CMD_NODE_DRAIN, "", 1);
	arena_rules(a, "");
	arena_decide(a);
	assert_false(model_node(a->m, 1)->ruled);
	assert_int_equal(model_node(a->m, 1)->state, NODE_MAINTENANCE);
	arena_free(a);
}

/* The application waits until the database says that it is ready; to stop, it goes first. */
static void test_order(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command ready = { .kind = CMD_REPORT_READY, .name = "db1", .ok = true };

	(void)state;
	arena_rules(a, "order db1 ready then app*");
	arena_define(a, "app1", 100);
	arena_define(a, "db1", 100);
	arena_want(a, "app1", DESIRED_RUNNING);
	arena_want(a, "db1", DESIRED_RUNNING);
	arena_decide(a);
	arena_done(a, "db1", OP_START, NULL);
	arena_decide(a);
	arena_is(a, "app1", GUEST_STOPPED, 0);
	assert_true(arena_said(a, "waits until db1 is ready (line 1)"));
	ready.epoch = arena_guest(a, "db1")->owner.epoch;
	assert_int_equal(arena_apply(a, &ready), 0);
	arena_decide(a);
	arena_done(a, "app1", OP_START, NULL);
	arena_want(a, "db1", DESIRED_STOPPED);
	arena_want(a, "app1", DESIRED_STOPPED);
	arena_decide(a);
	assert_int_equal(arena_guest(a, "db1")->state, GUEST_RUNNING);
	arena_done(a, "app1", OP_STOP, NULL);
	arena_decide(a);
	assert_int_equal(arena_guest(a, "db1")->state, GUEST_STOPPING);
	arena_free(a);
}

/* A rule that comes later applies to guests that run: one of the two leaves, and the other stays. */
static void test_mend(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_run(a, "big", 600, 1);
	arena_run(a, "web1", 100, 2);
	arena_run(a, "web2", 100, 2);
	arena_rules(a, "# both on n2\napart web*");
	arena_decide(a);
	arena_is(a, "web1", GUEST_MIGRATING, 2);
	arena_is(a, "web2", GUEST_RUNNING, 2);
	assert_int_equal(arena_migrate(a, "web1"), 1);
	arena_wait(a, 3600 * US_PER_S);
	arena_is(a, "web1", GUEST_RUNNING, 1);
	arena_is(a, "web2", GUEST_RUNNING, 2);
	assert_true(arena_said(a, "line 2"));
	arena_free(a);
}

/* Uneven for long enough: as many as the rule allows, and then it is even, for good. */
static void test_balance(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_kind(a, CMD_NODE_DRAIN, "", 2);
	arena_run(a, "a", 200, 1);
	arena_run(a, "b", 200, 1);
	arena_run(a, "c", 200, 1);
	arena_run(a, "d", 200, 1);
	arena_kind(a, CMD_NODE_ACTIVATE, "", 2);
	arena_rules(a, "balance when spread > 20% for 60s, at most 2 moves at once");
	arena_decide(a);
	arena_wait(a, 59 * US_PER_S);
	arena_is(a, "a", GUEST_RUNNING, 1);
	arena_wait(a, 1 * US_PER_S);
	for (int i = 0; i < 4; i++) {
		struct map_iter it = { 0 };
		const struct guest *g;

		while ((g = map_next(a->m->guests, &it)))
			if (g->state == GUEST_MIGRATING)
				assert_int_equal(arena_migrate(a, g->name), 2);
		arena_wait(a, 60 * US_PER_S);
	}
	assert_int_equal(model_memory_used(a->m, 1), 400);
	assert_int_equal(model_memory_used(a->m, 2), 400);
	assert_int_equal(a->m->uneven_us, 0);
	arena_free(a);
}

/* A guest that a rule prefers elsewhere goes back there, after its time, when its node has come back. */
static void test_failback(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_rules(a, "prefer web1 on node n1 weight 500\nfailback web1 after 5min");
	arena_run(a, "web1", 100, 1);
	arena_kind(a, CMD_NODE_DRAIN, "", 1);
	arena_decide(a);
	assert_int_equal(arena_migrate(a, "web1"), 2);
	arena_kind(a, CMD_NODE_ACTIVATE, "", 1);
	arena_decide(a);
	arena_wait(a, 299 * US_PER_S);
	arena_is(a, "web1", GUEST_RUNNING, 2);
	arena_wait(a, 1 * US_PER_S);
	assert_int_equal(arena_migrate(a, "web1"), 1);
	arena_wait(a, 3600 * US_PER_S);
	arena_is(a, "web1", GUEST_RUNNING, 1);
	arena_free(a);
}

/* What a rule says of restarts counts in place of the specification: here no other node is tried. */
static void test_restart(void **state)
{
	struct arena *a = arena_new(3, false);

	(void)state;
	arena_rules(a, "restart web* at most 1 in 10min then hold");
	arena_run(a, "web1", 100, 1);
	arena_ended(a, "web1", END_CRASH);
	arena_decide(a);
	arena_done(a, "web1", OP_START, NULL);
	arena_ended(a, "web1", END_CRASH);
	arena_decide(a);
	arena_is(a, "web1", GUEST_HELD, 0);
	arena_free(a);
}

static void test_the_same_text_is_no_new_version(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	a->m->level = 9;
	arena_rules(a, "reserve capacity for 1 node failure");
	for (int i = 0; i < MODEL_POLICIES_MAX; i++)
		arena_rules(a, "");
	assert_int_equal(a->m->policies.n, 2);
	arena_free(a);
}

/* Room that is reserved for a loss is not given away, but by a person who insists; and rules that reserve what is not there are refused. */
static void test_reserve(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command start = { .kind = CMD_GUEST_WANT, .name = "more", .desired = DESIRED_RUNNING };
	struct command again = { .kind = CMD_POLICY_SET };

	(void)state;
	arena_rules(a, "reserve capacity for 1 node failure");
	arena_run(a, "web1", 500, 1);
	arena_run(a, "web2", 500, 2);
	arena_define(a, "more", 100);
	assert_int_equal(arena_apply(a, &start), -ENOSPC);
	assert_non_null(strstr(a->err.text, "without n"));
	assert_non_null(strstr(a->err.text, "which line 1 reserves: --force"));
	start.ok = true;
	assert_int_equal(arena_apply(a, &start), 0);
	arena_decide(a);
	arena_done(a, "more", OP_START, NULL);
	assert_true(arena_said(a, "on reserved room too"));
	again.policy = mem_strdup("reserve capacity for 1 node failure");
	assert_true(arena_apply(a, &again) < 0);
	arena_free(a);
}

/* A start does not move a guest. An agent of level 4 says yes to it, so apply refuses from level 5 on. */
static void test_start_elsewhere(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command start = { .kind = CMD_GUEST_WANT, .name = "web1", .desired = DESIRED_RUNNING, .node = 2 };

	(void)state;
	arena_run(a, "web1", 100, 1);
	assert_int_equal(arena_apply(a, &start), 0);
	a->m->level = 5;
	assert_int_equal(arena_apply(a, &start), -EINVAL);
	assert_non_null(strstr(a->err.text, "web1 runs on n1 already"));
	arena_free(a);
}

/* A refusal names the rule that is in the reserve's way. At level 4 it keeps the words of that version. */
static void test_reserve_and_apart(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command start = { .kind = CMD_GUEST_WANT, .name = "web2", .desired = DESIRED_RUNNING };
	struct command more = { .kind = CMD_POLICY_SET, .policy = mem_strdup("reserve capacity for 2 node failures") };

	(void)state;
	arena_rules(a, "apart web*\nreserve capacity for 1 node failure");
	arena_run(a, "web1", 100, 1);
	arena_define(a, "web2", 100);
	assert_int_equal(arena_apply(a, &more), -EINVAL);
	assert_string_equal(a->err.text, "policy: line 1: there are 2 nodes, and that many are to be able to fail");
	assert_int_equal(arena_apply(a, &start), -ENOSPC);
	assert_string_equal(a->err.text, "start web2: without n1 there would be no room for web1, which line 2 reserves: --force starts it all the same");
	a->m->level = 5;
	assert_int_equal(arena_apply(a, &start), -ENOSPC);
	assert_non_null(strstr(a->err.text, "\"apart\" in line 1 would keep web1 from a node with room: add a node"));
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_reserve),
		cmocka_unit_test(test_the_same_text_is_no_new_version),
		cmocka_unit_test(test_reserve_and_apart),
		cmocka_unit_test(test_start_elsewhere),
		cmocka_unit_test(test_evacuate), cmocka_unit_test(test_window),	  cmocka_unit_test(test_drained_twice),
		cmocka_unit_test(test_order),	 cmocka_unit_test(test_mend),	  cmocka_unit_test(test_balance),
		cmocka_unit_test(test_failback), cmocka_unit_test(test_restart),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
