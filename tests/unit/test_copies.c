/* SPDX-License-Identifier: Apache-2.0
 * Rules R1 to R4 in the model: one copy always stays good, and only a good copy gets a guest. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/copies.h"
#include "policy/watchdog.h"

#define APPLY(a, what, ...)   arena_apply(a, &(struct command){ .kind = CMD_##what, __VA_ARGS__ })
#define ON_DISK(a, what, ...) APPLY(a, what, .pool = "p", .name = "v", __VA_ARGS__)

static struct volume *disk(const struct arena *a)
{
	return model_volume(a->m, "p", "v");
}

static int define_pool(struct arena *a, uint32_t first, uint32_t second)
{
	struct command c = { .kind = CMD_POOL_DEFINE,
			     .name = "p",
			     .detail = COPIES_BACKEND,
			     .text = "vg0:n2,n3",
			     .node = first,
			     .executor = second };

	vec_push(&c.params, (struct fence_conf_param){ "secret", "hush" });
	assert_int_equal(command_level(&c), 6);
	return arena_apply(a, &c);
}

static void works(struct arena *a, uint32_t node)
{
	assert_int_equal(model_operation(a->m, disk(a)->operation)->node, node);
	assert_int_equal(APPLY(a, REPORT_DONE, .operation = disk(a)->operation, .ok = true), 0);
}

static void catches_up(struct arena *a, uint32_t node)
{
	assert_int_equal(ON_DISK(a, COPY_GOOD, .node = node, .epoch = disk(a)->copies.turn), 0);
}

/* n2 and n3 have good copies of p/v. */
static int begin(void **state)
{
	struct arena *a = *state = arena_new(3, false);

	a->m->level = 6;
	assert_int_equal(define_pool(a, 2, 2), -EINVAL);
	assert_int_equal(define_pool(a, 2, 0), -EINVAL);
	assert_int_equal(define_pool(a, 2, 3), 0);
	assert_int_equal(ON_DISK(a, VOLUME_CREATE, .size = 4096), 0);
	works(a, 2);
	catches_up(a, 3);
	return 0;
}

static int end(void **state)
{
	assert_false(arena_said(*state, "hush"));
	arena_free(*state);
	return 0;
}

static struct arena *with_guest(struct arena *a)
{
	assert_int_equal(arena_define(a, "web1", 128), 0);
	vec_push(&arena_guest(a, "web1")->volumes, (struct guest_volume){ "p", "v", false });
	lookup_rebuild(a->m);
	assert_int_equal(arena_want(a, "web1", DESIRED_RUNNING), 0);
	arena_decide(a);
	assert_int_equal(arena_done(a, "web1", OP_START, NULL), 0);
	arena_is(a, "web1", GUEST_RUNNING, 2);
	return a;
}

static void lose_n2(struct arena *a)
{
	arena_open(a, N(1) | N(3), N(1) | N(3));
	arena_decide(a);
	assert_int_equal(arena_fenced(a, 2, NULL), 0);
	arena_decide(a);
}

static void test_recovery(void **state)
{
	struct arena *a = with_guest(*state);

	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 2), -ESTALE);
	lose_n2(a);
	arena_is(a, "web1", GUEST_STARTING, 3);
	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 2), 0);
}

static void test_stale_copy_starts_nothing(void **state)
{
	struct arena *a = with_guest(*state);

	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 3), 0);
	lose_n2(a);
	arena_want(a, "web1", DESIRED_RUNNING);
	arena_decide(a);
	arena_is(a, "web1", GUEST_RECOVERING, 0);
	for (uint32_t n = 1; n <= 3; n += 2)
		assert_int_equal(APPLY(a, GUEST_START, .name = "web1", .node = n,
				       .incarnation = arena_life(a, n)),
				 -ESTALE);
}

static void test_one_stays_good(void **state)
{
	struct arena *a = *state;

	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 1), -ESTALE);
	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 3), 0);
	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 2), -ESTALE);
	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 2, .epoch = disk(a)->copies.turn), -ESTALE);
}

static void test_loss_overtakes_report(void **state)
{
	struct arena *a = *state;
	uint64_t turn;

	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 3), 0);
	turn = disk(a)->copies.turn;
	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 3), 0);
	assert_int_equal(ON_DISK(a, COPY_GOOD, .node = 3, .epoch = turn), -ESTALE);
	assert_int_equal(ON_DISK(a, COPY_GOOD, .node = 3), -ESTALE);
	catches_up(a, 3);
}

static void test_no_hand_over_to_stale_copy(void **state)
{
	struct arena *a = with_guest(*state);

	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 0), 0);
	arena_decide(a);
	assert_int_equal(arena_done(a, "web1", OP_PREPARE_IN, NULL), 0);
	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 2), -ESTALE);
	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 3), 0);
	assert_int_equal(arena_done(a, "web1", OP_RESUME_SOURCE, NULL), 0);
	arena_is(a, "web1", GUEST_RUNNING, 2);
}

static void test_guest_leaves_failed_disk(void **state)
{
	struct arena *a = with_guest(*state);

	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 2, .epoch = disk(a)->copies.turn), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 0), 0);
	arena_decide(a);
	assert_int_equal(arena_migrate(a, "web1"), 3);
}

static void test_deletion_waits_for_both(void **state)
{
	struct arena *a = *state;

	arena_open(a, N(1) | N(3), N(1) | N(3));
	assert_int_equal(ON_DISK(a, VOLUME_DELETE, .wipe = WIPE_ZEROS), 0);
	works(a, 3);
	arena_decide(a);
	assert_int_equal(disk(a)->operation, 0);
	arena_open(a, N(1) | N(2) | N(3), N(1) | N(2) | N(3));
	arena_decide(a);
	assert_int_equal(disk(a)->task->wipe, WIPE_ZEROS);
	works(a, 2);
	assert_null(disk(a));
}

static void test_refusals(void **state)
{
	struct arena *a = *state;
	struct command all[] = {
		{ CMD_VOLUME_RESIZE, .name = "v", .size = 8192 },
		{ CMD_SNAPSHOT_CREATE, .name = "v", .detail = "s" },
		{ CMD_VOLUME_FORGET, .name = "v" },
		{ CMD_VOLUME_ADOPT, .name = "w", .size = 4096 },
		{ CMD_VOLUME_CLONE, .name = "w", .from = "v" },
		{ CMD_VOLUME_CREATE, .name = "w", .size = 4096, .shared = true },
		{ CMD_VOLUME_CREATE, .name = "w", .size = 4096, .format = "qcow2" },
		{ CMD_IMAGE_IMPORT, .name = "w", .text = "/i", .node = 1,
		  .incarnation = arena_life(a, 1) },
	};

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		STRCPY(all[i].pool, "p");
		assert_int_equal(arena_apply(a, &all[i]), -EINVAL);
		assert_non_null(strstr(a->err.text, "a replicated volume cannot be"));
	}
}

static void test_an_adopted_copy_is_the_only_good_one(void **state)
{
	struct arena *a = *state;
	struct command c = { CMD_VOLUME_ADOPT, .pool = "p", .name = "w",
			     .size = 4096,     .node = 1,   .detail = "1.0a1b2c3d.7" };
	const struct volume *w;

	a->m->level = 9;
	assert_int_equal(arena_apply(a, &c), -EINVAL); /* n1 is no holder */
	c.node = 3;
	STRCPY(c.detail, "../root");
	assert_int_equal(arena_apply(a, &c), -EINVAL);
	STRCPY(c.detail, "1.0a1b2c3d.7");
	assert_int_equal(arena_apply(a, &c), 0);
	w = model_volume(a->m, "p", "w");
	assert_int_equal(w->state, VOLUME_READY);
	assert_int_equal(w->copies.stale, 2);
	assert_int_equal(w->copies.adopted_on, 3);
	assert_string_equal(w->copies.label, c.detail);
	assert_int_equal(w->copies.port, disk(a)->copies.port + 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

static void test_no_watchdog_test_costs_the_only_good_copy(void **state)
{
	struct arena *a = *state;

	a->m->level = 9;
	assert_int_equal(watchdog_check_test(a->m, model_node(a->m, 2), &a->err), 0);
	assert_int_equal(ON_DISK(a, COPY_STALE, .node = 3, .epoch = disk(a)->copies.turn), 0);
	assert_int_equal(APPLY(a, WATCHDOG_TEST, .node = 2), -EBUSY);
	assert_non_null(strstr(a->err.text, "only good copy of p/v"));
	assert_int_equal(APPLY(a, WATCHDOG_TEST, .node = 3), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_no_watchdog_test_costs_the_only_good_copy,
						begin, end),
		TEST(test_recovery),
		TEST(test_stale_copy_starts_nothing),
		TEST(test_one_stays_good),
		TEST(test_loss_overtakes_report),
		TEST(test_no_hand_over_to_stale_copy),
		TEST(test_guest_leaves_failed_disk),
		TEST(test_deletion_waits_for_both),
		TEST(test_refusals),
		TEST(test_an_adopted_copy_is_the_only_good_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
