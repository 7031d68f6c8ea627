/* SPDX-License-Identifier: Apache-2.0
 * Policy leaves the guests of other managers alone, counts their memory, and guards their ownership. */
#include "kit/kit.h"

#include "arena/arena.h"

static int manage(struct arena *a, const char *manager)
{
	struct command c = { .kind = CMD_GUEST_MANAGE, .name = "web1" };

	STRCPY(c.detail, manager);
	return arena_apply(a, &c);
}

static int resource(struct arena *a, enum command_kind kind, uint32_t node)
{
	int rc = arena_apply(
		a,
		&(struct command){ .kind = kind, .resource = "vm", .name = "web1", .node = node });

	arena_decide(a);
	return rc;
}

static struct arena *begin(const char *manager)
{
	struct arena *a = arena_new(3, false);

	a->m->level = 5;
	arena_run(a, "web1", 600, 1);
	assert_int_equal(manage(a, manager), 0);
	return a;
}

static void test_left_alone(void **state)
{
	static const char *const managers[] = { "pacemaker", "nobody" };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(managers); i++) {
		struct command big = {
			.kind = CMD_GUEST_WANT, .name = "big", .desired = DESIRED_RUNNING, .node = 1
		};
		struct arena *a = begin(managers[i]);

		assert_int_equal(arena_define(a, "big", 600), 0);
		assert_int_equal(arena_apply(a, &big), -ENOSPC);
		arena_rules(a, "forbid web1 on node n1\nprefer web1 on node n2 weight "
			       "900\nfailback web1 after 1s");
		arena_wait(a, 600 * US_PER_S);
		assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", 1), 0);
		arena_wait(a, 600 * US_PER_S);
		arena_is(a, "web1", GUEST_RUNNING, 1);
		assert_int_equal(arena_apply(a, &(struct command){ .kind = CMD_NODE_SHUTDOWN,
								   .node = 1,
								   .ok = true }),
				 0);
		arena_decide(a);
		arena_is(a, "web1", i ? GUEST_STOPPING : GUEST_RUNNING, 1);
		assert_int_equal(arena_ended(a, "web1", END_CRASH), 0);
		arena_wait(a, 600 * US_PER_S);
		arena_is(a, "web1", GUEST_STOPPED, 0);
		arena_free(a);
	}
}

/* The node is fenced for it; it starts when Pacemaker says so after the proof, whatever rules say. */
static void test_lost(void **state)
{
	struct arena *a = begin("pacemaker");

	(void)state;
	arena_rules(a, "forbid web1 on node n2");
	assert_int_equal(resource(a, CMD_RESOURCE_START, 2), -EBUSY);
	arena_open(a, N(2) | N(3), N(2) | N(3));
	assert_int_equal(resource(a, CMD_RESOURCE_START, 2), -EBUSY);
	assert_int_equal(arena_fenced(a, 1, NULL), 0);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STOPPED, 0);
	assert_int_equal(resource(a, CMD_RESOURCE_START, 2), 0);
	arena_is(a, "web1", GUEST_STARTING, 2);
	arena_free(a);
}

static void test_orders(void **state)
{
	struct arena *a = begin("pacemaker");

	(void)state;
	assert_int_equal(arena_want(a, "web1", DESIRED_STOPPED), -EBUSY);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 2), -EBUSY);
	assert_int_equal(resource(a, CMD_RESOURCE_STOP, 2), 0);
	assert_int_equal(manage(a, "anybody"), -EINVAL);
	assert_int_equal(manage(a, "nobody"), 0);
	assert_int_equal(resource(a, CMD_RESOURCE_STOP, 1), -EBUSY);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 2), 0);
	arena_decide(a);
	assert_int_equal(arena_migrate(a, "web1"), 2);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_left_alone),
		cmocka_unit_test(test_lost),
		cmocka_unit_test(test_orders),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
