/* SPDX-License-Identifier: Apache-2.0
 * Plans learn from migrations, fencings and boots. Each is made from an outline, as the command makes it. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "outline/outline.h"
#include "policy/foretell.h"

#define SETUP_MS 200
#define SCAN_MS  75 /* of 500 MiB */

#define assert_about(us, ms) assert_in_range((us) / US_PER_MS, (ms) * 97 / 100, (ms) * 103 / 100)

struct told {
	struct prediction ends;
	struct foretold_guest first;
};

static int set_up(void **state)
{
	struct arena *a = *state = arena_new(3, false);

	a->m->level = 9;
	arena_rules(a, "prefer a on node n1 weight 1000\nprefer b on node n1 weight 1000\n");
	arena_run(a, "a", 500, 1);
	return 0;
}

static int tear_down(void **state)
{
	arena_free(*state);
	return 0;
}

static struct told tell(struct arena *a, const struct whatif *what)
{
	_cleanup_(model_freep) struct model *m = NULL;
	_cleanup_(buf_free) struct buf text = { 0 };
	struct foretold f;
	struct told told;

	outline_out(a->m, &text);
	assert_int_equal(outline_in(text.data, text.len, &m, NULL), 0);
	assert_int_equal(foretell(m, &a->conf, a->now, what, &f, NULL), 0);
	told = (struct told){ { f.ends_us, f.ends_low_us, f.ends_high_us, false }, f.guests.v[0] };
	assert_in_range(f.ends_us, f.ends_low_us, f.ends_high_us);
	foretold_free(&f);
	return told;
}

static struct told tell_drain(struct arena *a)
{
	struct command drain = { .kind = CMD_NODE_DRAIN, .node = arena_guest(a, "a")->owner.node };

	return tell(a, &(struct whatif){ .orders = &drain, .n_orders = 1 });
}

static void apply(struct arena *a, const char *guest, struct command c)
{
	STRCPY(c.name, guest);
	assert_int_equal(arena_apply(a, &c), 0);
}

/* Between n1 and n2. */
static void begin(struct arena *a, const char *guest, uint32_t limit_mib)
{
	apply(a, guest,
	      (struct command){ .kind = CMD_GUEST_MIGRATE,
				.node = 3 - arena_guest(a, guest)->owner.node });
	arena_decide(a);
	arena_guest(a, guest)->manner.mib_per_s = limit_mib;
	arena_done(a, guest, OP_PREPARE_IN, NULL);
}

static void end(struct arena *a, const char *guest, uint32_t mib, uint32_t resent_mib, uint32_t ms)
{
	const struct guest *g = arena_guest(a, guest);

	a->now = g->move.began_us + (SETUP_MS + SCAN_MS + ms) * US_PER_MS;
	apply(a, guest,
	      (struct command){ .kind = CMD_REPORT_LOADED, .operation = g->move.target.epoch });
	apply(a, guest,
	      (struct command){ .kind = CMD_REPORT_DONE,
				.operation = g->operation,
				.ok = true,
				.sent_mib = mib,
				.resent_mib = resent_mib,
				.total_ms = SCAN_MS + ms,
				.downtime_ms = 50 });
	arena_done(a, guest, OP_ACTIVATE, NULL);
}

static void use(struct arena *a, const char *guest, uint32_t mib)
{
	apply(a, guest,
	      (struct command){ .kind = CMD_REPORT_USED,
				.epoch = arena_guest(a, guest)->owner.epoch,
				.size = mib });
}

/* The link has 10 MiB/s, and the guest writes 2. */
static void test_the_range_narrows_and_follows_the_memory_in_use(void **state)
{
	struct arena *a = *state;
	struct told told = tell_drain(a);

	assert_int_equal(told.ends.high_us, 10 * told.ends.us);
	for (int i = 0; i < 2 * TIMED_KEPT; i++) {
		begin(a, "a", 0);
		end(a, "a", 250, 50, 25000);
	}
	told = tell_drain(a);
	assert_about(told.ends.us, 25275);
	assert_in_range(told.ends.high_us, 27 * US_PER_S, 30 * US_PER_S);
	assert_about(told.first.down_us, 50);
	assert_int_equal(a->m->timed.n, 1 + TIMED_KEPT);
	assert_about(a->m->timed.v[TIMED_KEPT].predicted_ms * US_PER_MS, 25275);
	use(a, "a", 400);
	assert_about(tell_drain(a).ends.us, 50275);
}

static void test_a_limited_migration_tells_nothing_of_the_link(void **state)
{
	struct arena *a = *state;

	begin(a, "a", 0);
	end(a, "a", 200, 0, 2000);
	begin(a, "a", 5);
	end(a, "a", 200, 0, 40000);
	assert_about(tell_drain(a).ends.us, 2275);
}

static void test_parallel_migrations_share_the_link(void **state)
{
	struct arena *a = *state;

	arena_run(a, "b", 250, 1);
	begin(a, "a", 0);
	begin(a, "b", 0);
	end(a, "a", 200, 0, 40000);
	end(a, "b", 200, 0, 40000);
	use(a, "a", 400);
	use(a, "b", 100);
	assert_about(tell_drain(a).ends.us, 50275);
}

static void test_a_failover_takes_the_last_fencing_start_and_boot(void **state)
{
	struct arena *a = *state;
	struct guest *g = arena_guest(a, "a");
	struct told told;

	g->guest_agent = true;
	arena_open(a, N(2) | N(3), N(2) | N(3));
	arena_decide(a);
	a->now += 12 * US_PER_S;
	arena_fenced(a, 1, NULL);
	arena_decide(a);
	a->now += 2 * US_PER_S;
	arena_done(a, "a", OP_START, NULL);
	a->now += 40 * US_PER_S;
	apply(a, "a",
	      (struct command){ .kind = CMD_REPORT_READY, .epoch = g->owner.epoch, .ok = true });
	arena_reboot(a, 1);
	arena_open(a, N(1) | N(2) | N(3), N(1) | N(2) | N(3));
	told = tell(a, &(struct whatif){ .lost = &g->owner.node, .n_lost = 1 });
	assert_about(told.first.down_us, 2200 + 12000 + 2000);
	assert_about(told.first.boot_us, 40000);
}

static void test_only_a_clear_change_of_memory_is_reported(void **state)
{
	struct arena *a = *state;
	struct guest g = { .state = GUEST_RUNNING, .memory_mib = 4096, .timed.used_mib = 1000 };

	assert_int_equal(predict_used_news(a->m, &g, 1130 << 20), 0);
	assert_int_equal(predict_used_news(a->m, &g, 1280 << 20), 1200);
	assert_int_equal(predict_used_news(a->m, &g, UINT64_MAX), 4096);
	a->m->level = 8;
	assert_int_equal(predict_used_news(a->m, &g, 1280 << 20), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_the_range_narrows_and_follows_the_memory_in_use),
		TEST(test_a_limited_migration_tells_nothing_of_the_link),
		TEST(test_parallel_migrations_share_the_link),
		TEST(test_a_failover_takes_the_last_fencing_start_and_boot),
		TEST(test_only_a_clear_change_of_memory_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
