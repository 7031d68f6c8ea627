/* SPDX-License-Identifier: Apache-2.0
 * A migration that takes longer than its deadline, since the guest is large and the rate low: it goes on while it gets on. Whole
 * agents, in virtual time. */
#include "kit/kit.h"

#include "engine/engine.h"
#include "world/cluster.h"
#include "world/world.h"

#define S US_PER_S

static void rule(struct world *w, const char *text)
{
	struct command c = { .kind = CMD_POLICY_SET, .policy = mem_strdup(text) };
	struct err err;

	assert_int_equal(world_order(w, 1, &c, &err), 0);
}

static void test_takes_its_time(void **state)
{
	struct world *w = cluster_new(31, 3);
	struct command want = {
		.kind = CMD_GUEST_WANT, .name = "db1", .desired = DESIRED_RUNNING, .node = 1
	};
	struct command drain = { .kind = CMD_NODE_DRAIN, .node = 1 };
	struct err err;

	(void)state;
	cluster_define(w, "db1", 900);
	rule(w, "migrate at most 1 MiB/s\n");
	assert_int_equal(world_order(w, 1, &want, &err), 0);
	cluster_until(w, (struct cluster_wish){ 1, "db1", GUEST_RUNNING, .on = 1 }, 20 * S);
	assert_int_equal(world_order(w, 1, &drain, &err), 0);
	cluster_until(w, (struct cluster_wish){ 1, "db1", GUEST_RUNNING, .not_on = 1 }, 1000 * S);
	assert_true(cluster_guest(w, 1, "db1")->last_move.total_ms > 300 * 1000);
	assert_null(world_broken(w));
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_takes_its_time),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
