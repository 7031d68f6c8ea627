/* SPDX-License-Identifier: Apache-2.0
 * Which guests may start beside the image locks that a file server keeps for their last process. */
#include "kit/kit.h"

#include "arena/arena.h"

#define ALL       (N(1) | N(2) | N(3))
#define WITHOUT_1 (N(2) | N(3))

/* Three nodes, web1 on n1, and n1 is lost. */
static struct arena *lost(void)
{
	struct arena *a = arena_new(3, false);

	arena_run(a, "web1", 128, 1);
	arena_open(a, WITHOUT_1, WITHOUT_1);
	arena_decide(a);
	a->m->level = 10;
	return a;
}

/* Only a machine's proof lets a start pass the locks that a file server keeps, until the guest has its own. */
static void test_stale_locks(void **state)
{
	struct command held = { .kind = CMD_REPORT_LOCKS, .name = "web1", .ok = true };
	struct command failed = { .kind = CMD_REPORT_STATE,
				  .name = "web1",
				  .state = GUEST_IO_ERROR };
	struct arena *a = lost();

	(void)state;
	arena_fenced(a, 1, NULL);
	arena_decide(a);
	assert_int_equal(arena_done(a, "web1", OP_START, NULL), 0);
	assert_true(arena_guest(a, "web1")->stale_locks);
	held.epoch = arena_guest(a, "web1")->owner.epoch;
	assert_int_equal(arena_apply(a, &held), 0);
	assert_false(arena_guest(a, "web1")->stale_locks);
	/* A report of its locks may be overtaken by that of a disk's error. */
	failed.epoch = held.epoch;
	assert_int_equal(arena_apply(a, &failed), 0);
	assert_int_equal(arena_apply(a, &held), 0);
	assert_true(arena_guest(a, "web1")->stale_locks);
	arena_free(a);

	a = lost();
	arena_reboot(a, 1);
	arena_open(a, ALL, ALL);
	assert_true(arena_guest(a, "web1")->stale_locks);
	arena_free(a);
}

/* n1 may still run it. The proof about a node that only waited for n1's locks does not change that. */
static void test_locks_outlast_a_persons_word(void **state)
{
	struct arena *a = lost();
	struct command confirm = { .kind = CMD_NODE_CONFIRM_OFF,
				   .node = 1,
				   .incarnation = arena_life(a, 1),
				   .text = "root" };

	(void)state;
	arena_guest(a, "web1")->stale_locks = true;
	assert_int_equal(arena_apply(a, &confirm), 0);
	arena_decide(a);
	arena_is(a, "web1", GUEST_STARTING, 2);
	assert_false(arena_guest(a, "web1")->stale_locks);
	arena_reboot(a, 2);
	arena_open(a, WITHOUT_1, WITHOUT_1);
	assert_false(arena_guest(a, "web1")->stale_locks);
	assert_true(arena_guest(a, "web1")->confirmed_off);
	arena_open(a, ALL, ALL);
	arena_decide(a);
	assert_int_equal(arena_done(a, "web1", OP_START, NULL), 0);
	assert_false(arena_guest(a, "web1")->confirmed_off);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_stale_locks),
		cmocka_unit_test(test_locks_outlast_a_persons_word),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
