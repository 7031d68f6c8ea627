/* SPDX-License-Identifier: Apache-2.0
 * The work of one order does not grow with the guests and volumes that the order is not about, and
 * the work of a restart grows no faster than they do. Work is counted in steps of walks over maps:
 * the linker sends each call of map_next through this file. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "crowd/crowd.h"
#include "engine/engine.h"
#include "exec/exec.h"
#include "outline/outline.h"
#include "policy/text.h"
#include "world/cluster.h"

#define FEW         10
#define MANY        100
#define PATIENCE_US (20 * US_PER_S)

/* The world's own checks walk over everything, so only steps below the wrapped functions count. */
static size_t all_steps, steps;

#define WRAP(name) typeof(name) __real_##name, __wrap_##name
WRAP(map_next);
WRAP(model_apply);
WRAP(ha_step);
WRAP(exec_sync);

void *__wrap_map_next(const struct map *m, struct map_iter *it)
{
	all_steps++;
	return __real_map_next(m, it);
}

int __wrap_model_apply(struct model *m, const struct apply_at *at, const struct command *c,
		       struct err *ret_err)
{
	size_t before = all_steps;
	int rc = __real_model_apply(m, at, c, ret_err);

	steps += all_steps - before;
	return rc;
}

void __wrap_ha_step(const struct model *m, const struct ha_conf *conf, struct planner **kept,
		    int64_t now_us, struct ha_out *out)
{
	size_t before = all_steps;

	__real_ha_step(m, conf, kept, now_us, out);
	steps += all_steps - before;
}

void __wrap_exec_sync(struct exec *x, uint32_t node)
{
	size_t before = all_steps;

	__real_exec_sync(x, node);
	steps += all_steps - before;
}

static bool is_at_rest(struct world *w, void *ctx)
{
	(void)ctx;
	return !map_count(engine_model(world_engine(w, 1))->operations);
}

static void order(struct world *w, struct command c)
{
	struct err err;

	assert_int_equal(world_order(w, 1, &c, &err), 0);
	assert_true(world_until(w, is_at_rest, NULL, PATIENCE_US));
}

static void add_guest(struct world *w, const char *name)
{
	order(w, cluster_volume(CMD_VOLUME_CREATE, name));
	order(w, cluster_definition(&(struct cluster_guest_conf){ name, 64, { name }, false }));
}

static size_t steps_of(void (*deed)(struct world *w), unsigned guests)
{
	struct world *w = cluster_new(1, 3);
	size_t counted;

	cluster_pool(w);
	for (unsigned i = 0; i < guests; i++)
		add_guest(w, SAY("g", NUM(i)));
	steps = 0;
	deed(w);
	counted = steps;
	assert_null(world_broken(w));
	world_free(w);
	return counted;
}

static void live_a_life(struct world *w)
{
	uint32_t first;

	add_guest(w, "web1");
	cluster_want(w, 1, "web1", DESIRED_RUNNING);
	cluster_until(w, (struct cluster_wish){ 1, "web1", GUEST_RUNNING, 0, 0 }, PATIENCE_US);
	first = cluster_guest(w, 1, "web1")->owner.node;
	order(w, (struct command){ .kind = CMD_GUEST_MIGRATE, .name = "web1" });
	cluster_until(w, (struct cluster_wish){ 1, "web1", GUEST_RUNNING, first, 0 }, PATIENCE_US);
	cluster_want(w, 1, "web1", DESIRED_STOPPED);
	cluster_until(w, (struct cluster_wish){ 1, "web1", GUEST_STOPPED, 0, 0 }, PATIENCE_US);
	order(w, (struct command){ .kind = CMD_GUEST_UNDEFINE, .name = "web1" });
	order(w, cluster_volume(CMD_VOLUME_DELETE, "web1"));
}

/* A single walk over all guests would exceed this bound. */
static void test_orders(void **state)
{
	(void)state;
	assert_in_range(steps_of(live_a_life, MANY), 1,
			steps_of(live_a_life, FEW) + (MANY - FEW) / 2);
}

static void restart(struct world *w)
{
	world_agent_kill(w, 3);
	world_agent_start(w, 3);
	assert_true(cluster_all_current(w, PATIENCE_US));
	add_guest(w, "web1");
}

/* The replay of a guest's three entries walks over the nodes, in some 30 steps. */
static void test_restart(void **state)
{
	(void)state;
	assert_in_range(steps_of(restart, MANY), MANY, steps_of(restart, FEW) + 50 * (MANY - FEW));
}

static void write_brief_outline(struct world *w)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	size_t before = all_steps;

	outline_brief_out(engine_model(world_engine(w, 1)), "g1", &text);
	steps += all_steps - before;
}

static void test_brief_outline(void **state)
{
	(void)state;
	assert_int_equal(steps_of(write_brief_outline, MANY), steps_of(write_brief_outline, FEW));
}

static size_t steps_of_decision(unsigned running)
{
	struct arena *a = arena_new(3, false);
	struct ha_out out;

	for (unsigned i = 0; i < running; i++)
		crowd_guest(a->m, SAY("g", NUM(i)), 1, 1 + i % 3);
	steps = 0;
	ha_step(a->m, &a->conf, &a->planner, a->now, &out);
	ha_out_free(&out);
	arena_free(a);
	return steps;
}

static void test_decision_skips_running_guests(void **state)
{
	(void)state;
	assert_in_range(steps_of_decision(MANY), 1, steps_of_decision(FEW) + FEW);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_orders),
		cmocka_unit_test(test_restart),
		cmocka_unit_test(test_brief_outline),
		cmocka_unit_test(test_decision_skips_running_guests),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
