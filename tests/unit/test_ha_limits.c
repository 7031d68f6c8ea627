/* SPDX-License-Identifier: Apache-2.0
 * How many migrations are under way at once: as many as the rule says, in the cluster and at each node, whoever asked for them; and two of
 * policy's own without a rule. */
#include "kit/kit.h"

#include "arena/arena.h"

static size_t moving(const struct arena *a)
{
	struct map_iter it = { 0 };
	const struct guest *g;
	size_t n = 0;

	while ((g = map_next(a->m->guests, &it)))
		n += g->state == GUEST_MIGRATING;
	return n;
}

/* g1 ... on n1, six of them. */
static struct arena *six_on_one(uint32_t n_nodes)
{
	struct arena *a = arena_new(n_nodes, false);

	for (uint32_t n = 2; n <= n_nodes; n++)
		arena_kind(a, CMD_NODE_DRAIN, "", n);
	for (int i = 1; i <= 6; i++)
		arena_run(a, (char[]){ 'g', (char)('0' + i), '\0' }, 100, 1);
	for (uint32_t n = 2; n <= n_nodes; n++)
		arena_kind(a, CMD_NODE_ACTIVATE, "", n);
	return a;
}

static void drains(const char *text, size_t at_once)
{
	struct arena *a = six_on_one(3);

	arena_rules(a, text);
	arena_kind(a, CMD_NODE_DRAIN, "", 1);
	arena_decide(a);
	assert_int_equal(moving(a), at_once);
	arena_free(a);
}

static void test_drain(void **state)
{
	(void)state;
	drains("", 2);
	drains("migrate at most 4 at once", 4);
	drains("migrate at most 1 at once", 1);
	drains("migrate at most 4 at once, 3 per node", 3);
	drains("migrate at most 1 per node", 1);
	drains("migrate at most 500 MiB/s", 2);
}

/* A node counts those that come to it, too: so with one at each two pairs of nodes can be busy, not three. */
static void test_per_node(void **state)
{
	struct arena *a = arena_new(4, false);

	(void)state;
	arena_run(a, "g1", 100, 1);
	arena_run(a, "g2", 100, 2);
	arena_run(a, "g3", 100, 3);
	arena_rules(a, "migrate at most 1 per node");
	arena_kind(a, CMD_GUEST_MIGRATE, "g1", 2);
	arena_kind(a, CMD_GUEST_MIGRATE, "g2", 3);
	arena_kind(a, CMD_GUEST_MIGRATE, "g3", 4);
	arena_decide(a);
	arena_is(a, "g1", GUEST_MIGRATING, 1);
	arena_is(a, "g2", GUEST_RUNNING, 2);
	arena_is(a, "g3", GUEST_MIGRATING, 3);
	assert_true(arena_said(a, "waits to migrate: no more than 1 at once (line 1)"));
	arena_free(a);
}

/* Without a rule people get what they ask for. With one they wait for their turn, are told so once, and then it comes. */
static void test_asked_for(void **state)
{
	struct arena *a = six_on_one(2);

	(void)state;
	arena_kind(a, CMD_GUEST_MIGRATE, "g1", 2);
	arena_kind(a, CMD_GUEST_MIGRATE, "g2", 2);
	arena_kind(a, CMD_GUEST_MIGRATE, "g3", 2);
	arena_decide(a);
	assert_int_equal(moving(a), 3);
	arena_rules(a, "# fewer\nmigrate at most 3 at once");
	arena_kind(a, CMD_GUEST_MIGRATE, "g4", 2);
	assert_int_equal(arena_decide(a), 1);
	assert_true(arena_said(a, "waits to migrate: no more than 3 at once (line 2)"));
	assert_true(arena_guest(a, "g4")->wants_move);
	arena_done(a, "g1", OP_PREPARE_IN, "no memory");
	arena_decide(a);
	arena_is(a, "g4", GUEST_MIGRATING, 1);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_drain),
		cmocka_unit_test(test_per_node),
		cmocka_unit_test(test_asked_for),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
