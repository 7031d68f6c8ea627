/* SPDX-License-Identifier: Apache-2.0
 * A node that is shut down: its guests migrate, or stop and start elsewhere, or stop and wait for it, as ruled; it takes none until it
 * comes back in another life, or a person says so. */
#include "kit/kit.h"

#include "arena/arena.h"

#include <string.h>

/* @stops: does not wait for migrations. */
static int shut_down(struct arena *a, uint32_t node, bool stops)
{
	struct command c = { .kind = CMD_NODE_SHUTDOWN, .node = node, .ok = stops };
	int rc = arena_apply(a, &c);

	arena_decide(a);
	return rc;
}

/* Off, and on again. */
static void reboot(struct arena *a, uint32_t node)
{
	unsigned all = N(1) | N(2), rest = all & ~N(node);

	arena_open(a, rest, rest);
	arena_decide(a);
	arena_reboot(a, node);
	arena_open(a, all, all);
	arena_decide(a);
}

/* Without a rule they migrate; nothing comes there, also over a restart of its agent; and it is open again after a boot. */
static void test_migrate(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_run(a, "web1", 300, 1);
	assert_int_equal(shut_down(a, 1, false), 0);
	arena_is(a, "web1", GUEST_MIGRATING, 1);
	assert_true(arena_said(a, "from n1 to n2: n1 is shut down"));
	arena_migrate(a, "web1");
	arena_is(a, "web1", GUEST_RUNNING, 2);
	arena_open(a, N(2), N(1) | N(2));
	arena_open(a, N(1) | N(2), N(1) | N(2));
	assert_int_equal(model_node(a->m, 1)->state, NODE_MAINTENANCE);
	reboot(a, 1);
	assert_int_equal(model_node(a->m, 1)->state, NODE_ONLINE);
	assert_int_equal(model_node(a->m, 1)->shutdown, SHUTDOWN_NOT);
	arena_free(a);
}

/* Asked to stop, and started on another node as soon as it has. */
static void test_stop(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_rules(a, "shutdown node n1 stop");
	arena_run(a, "web1", 300, 1);
	shut_down(a, 1, false);
	arena_is(a, "web1", GUEST_STOPPING, 1);
	assert_true(arena_said(a, "n1 is shut down (line 1)"));
	arena_done(a, "web1", OP_STOP, NULL);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STARTING, 2);
	arena_free(a);
}

/* It stays where it was: down while its node is, though there is room elsewhere; and a person may still start it there. */
static void test_wait(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_rules(a, "shutdown node * wait");
	arena_run(a, "web1", 300, 1);
	arena_run(a, "web2", 300, 2);
	shut_down(a, 1, false);
	arena_done(a, "web1", OP_STOP, NULL);
	arena_decide(a);
	arena_is(a, "web1", GUEST_RECOVERING, 0);
	reboot(a, 1);
	arena_is(a, "web1", GUEST_STARTING, 1);
	arena_done(a, "web1", OP_START, NULL);
	shut_down(a, 1, false);
	arena_done(a, "web1", OP_STOP, NULL);
	arena_decide(a);
	arena_want(a, "web1", DESIRED_RUNNING);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STARTING, 2);
	arena_free(a);
}

/* Only what stops in an orderly way waits: the guests of a node that is lost in the midst of it start elsewhere. */
static void test_lost_meanwhile(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_rules(a, "shutdown node * wait");
	arena_run(a, "web1", 300, 1);
	shut_down(a, 1, false);
	arena_open(a, N(2), N(2));
	arena_decide(a);
	arena_fenced(a, 1, NULL);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STARTING, 2);
	arena_free(a);
}

/* What cannot migrate stays, with a reason, until somebody does not want to wait for it any more. */
static void test_stays(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_run(a, "big1", 700, 1);
	arena_run(a, "big2", 700, 2);
	shut_down(a, 1, false);
	arena_is(a, "big1", GUEST_RUNNING, 1);
	assert_true(arena_said(a, "stays on n1, which is shut down: it fits on no other node"));
	shut_down(a, 1, true);
	arena_is(a, "big1", GUEST_STOPPING, 1);
	arena_done(a, "big1", OP_STOP, NULL);
	assert_int_equal(shut_down(a, 1, false), 0);
	arena_is(a, "big1", GUEST_RECOVERING, 0);
	reboot(a, 1);
	arena_is(a, "big1", GUEST_STARTING, 1);
	arena_free(a);
}

/* Whoever needs another one stops before it, and starts after it. */
static void test_order(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	arena_rules(a, "shutdown node n1 stop\norder db1 started then app1");
	arena_kind(a, CMD_NODE_DRAIN, "", 2);
	arena_run(a, "db1", 100, 1);
	arena_run(a, "app1", 100, 1);
	arena_kind(a, CMD_NODE_ACTIVATE, "", 2);
	shut_down(a, 1, false);
	arena_is(a, "db1", GUEST_RUNNING, 1);
	arena_is(a, "app1", GUEST_STOPPING, 1);
	arena_done(a, "app1", OP_STOP, NULL);
	arena_decide(a);
	arena_is(a, "db1", GUEST_STOPPING, 1);
	arena_done(a, "db1", OP_STOP, NULL);
	arena_decide(a);
	arena_is(a, "db1", GUEST_STARTING, 2);
	arena_is(a, "app1", GUEST_RECOVERING, 0);
	arena_done(a, "db1", OP_START, NULL);
	arena_decide(a);
	arena_is(a, "app1", GUEST_STARTING, 2);
	arena_free(a);
}

/* A person can take it back; and nobody shuts down who is not there. */
static void test_activate(void **state)
{
	struct arena *a = arena_new(2, false);

	(void)state;
	shut_down(a, 1, false);
	arena_kind(a, CMD_NODE_ACTIVATE, "", 1);
	assert_int_equal(model_node(a->m, 1)->state, NODE_ONLINE);
	arena_open(a, N(2), N(2));
	assert_int_equal(shut_down(a, 1, false), -EINVAL);
	assert_non_null(strstr(a->err.text, "lost"));
	arena_free(a);
}

/* The leader has chosen a node, and that node's shutdown reaches the ledger first. */
static void test_decided_before(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command start = { .kind = CMD_GUEST_START, .name = "web1", .node = 1, .incarnation = arena_life(a, 1) };

	(void)state;
	a->m->level = 5;
	assert_int_equal(arena_define(a, "web1", 128), 0);
	assert_int_equal(arena_want(a, "web1", DESIRED_RUNNING), 0);
	assert_int_equal(arena_kind(a, CMD_NODE_SHUTDOWN, "", 1), 0);
	assert_int_equal(arena_apply(a, &start), -ESTALE);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STARTING, 2);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_decided_before),
		cmocka_unit_test(test_migrate), cmocka_unit_test(test_stop),  cmocka_unit_test(test_wait),
		cmocka_unit_test(test_lost_meanwhile), cmocka_unit_test(test_stays), cmocka_unit_test(test_order),
		cmocka_unit_test(test_activate),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
