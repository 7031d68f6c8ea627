/* SPDX-License-Identifier: Apache-2.0
 * A site is switched off: the last node cannot reach the majority, asks its guests to power off all the same, and they start again
 * when the cluster is back, since nobody wanted them stopped. Whole agents, in virtual time. */
#include "kit/kit.h"

#include "engine/engine.h"
#include "sim/sim.h"
#include "world/cluster.h"
#include "world/world.h"

#include <string.h>

#define S US_PER_S

static bool runs_on_1(struct world *w)
{
	struct domain_info info;

	return world_engine(w, 1) && engine_domain(world_engine(w, 1), "web1", &info) == 0;
}

/* web1 runs on n1, and the others have lost their power. */
static struct world *alone(uint64_t seed)
{
	struct world *w = cluster_new(seed, 3);
	struct command want = {
		.kind = CMD_GUEST_WANT, .name = "web1", .desired = DESIRED_RUNNING, .node = 1
	};
	struct err err;

	cluster_define(w, "web1", 256);
	assert_int_equal(world_order(w, 1, &want, &err), 0);
	cluster_until(w, (struct cluster_wish){ 1, "web1", GUEST_RUNNING, .on = 1 }, 20 * S);
	world_crash(w, 2);
	world_crash(w, 3);
	world_run(w, 5 * S);
	assert_true(runs_on_1(w));
	return w;
}

static void goes_off(struct world *w)
{
	engine_node_down(world_engine(w, 1));
	engine_node_down(world_engine(w, 1));
	world_run(w, 400 * S);
	assert_false(runs_on_1(w));
	assert_int_equal(cluster_guest(w, 1, "web1")->desired, DESIRED_RUNNING);
}

/* The others come first: the node is on its way down, so the guest starts on one of them. */
static void test_the_others_come_back(void **state)
{
	struct world *w = alone(21);
	const struct guest *g;

	(void)state;
	goes_off(w);
	world_boot(w, 2);
	world_boot(w, 3);
	cluster_until(w, (struct cluster_wish){ 2, "web1", GUEST_RUNNING, .not_on = 1 }, 120 * S);
	g = cluster_guest(w, 2, "web1");
	assert_true(g->owner.node != 1);
	assert_int_equal(g->failures.n, 0);
	assert_non_null(strstr(world_story(w), "was powered off by the shutdown of"));
	assert_true(model_node(engine_model(world_engine(w, 2)), 1)->shutdown == SHUTDOWN_STOPS);
	assert_null(world_broken(w));
	world_free(w);
}

/* The agent is restarted while the guest powers off: the next one finds why its process is gone. */
static void test_agent_restarts(void **state)
{
	struct world *w = alone(22);

	(void)state;
	engine_node_down(world_engine(w, 1));
	world_agent_kill(w, 1);
	world_agent_start(w, 1);
	world_run(w, 2 * S);
	goes_off(w);
	world_boot(w, 2);
	cluster_until(w, (struct cluster_wish){ 2, "web1", GUEST_RUNNING, .on = 2 }, 120 * S);
	assert_int_equal(cluster_guest(w, 2, "web1")->failures.n, 0);
	assert_null(world_broken(w));
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_others_come_back),
		cmocka_unit_test(test_agent_restarts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
