/* SPDX-License-Identifier: Apache-2.0
 * Agents that start at any moments come to tick together, and no clock delays a tick. */
#include "kit/kit.h"

#include "engine/beat.h"
#include "world/cluster.h"

/* The linker sends each call of ledger_tick through this file. */
typeof(ledger_tick) __real_ledger_tick, __wrap_ledger_tick;
static size_t ticks, bursts;
static int64_t last_us;

void __wrap_ledger_tick(struct ledger *l, struct mono now, struct wall wall, ledger_effects *out)
{
	ticks++;
	bursts += wall.us - last_us > 2 * US_PER_MS;
	last_us = wall.us;
	__real_ledger_tick(l, now, wall, out);
}

static void test_agents_tick_together(void **state)
{
	struct world *w = cluster_new(1, 3);

	(void)state;
	for (uint32_t node = 1; node <= 3; node++) {
		world_agent_kill(w, node);
		world_run(w, LEDGER_TICK_US / 3);
		world_agent_start(w, node);
	}
	world_run(w, 5 * US_PER_S);
	ticks = bursts = 0;
	world_run(w, 50 * LEDGER_TICK_US);
	assert_int_equal(ticks, 3 * 50);
	assert_int_equal(bursts, 50);
	world_free(w);
}

static void test_any_clock(void **state)
{
	(void)state;
	for (int64_t us = -US_PER_S; us < US_PER_S; us += 37)
		assert_in_range(beat_delay_us((struct wall){ us }), 190 * US_PER_MS,
				200 * US_PER_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_agents_tick_together),
		cmocka_unit_test(test_any_clock),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
