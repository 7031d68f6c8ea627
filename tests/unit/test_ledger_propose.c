/* SPDX-License-Identifier: Apache-2.0
 * Proposals on their way: how they share messages, and how many there may be. */
#include "ledger_forge.h"

/*
 * One that comes alone goes out at once. What comes while its message is under way goes out
 * together when it is back, in the order in which it was given.
 */
static void test_l1_proposals_share_a_message(void **state)
{
	struct world *w = world_cluster(35, 3);
	uint64_t last = world_status(w, 1).last;

	(void)state;
	tap(w);
	for (int i = 0; i < 20; i++)
		assert_int_equal(world_propose(w, 1, 200), 0);
	world_settle(w);
	assert_int_equal(said(w, MSG_COMMAND, 1), 2);
	assert_int_equal(world_status(w, 2).applied, last + 20);
	assert_int_equal(world_status(w, 1).waiting, 0);
	for (size_t i = 0; i < 20; i++) {
		assert_int_equal(w->proposed.v[i].applied, 1);
		assert_true(command_id_equal(&w->facts.v[last + i].id, &w->proposed.v[i].id));
	}
	world_free(w);
}

/* Long ones share none; and of one that was forgotten meanwhile nothing is sent. */
static void test_l1_messages_are_bounded(void **state)
{
	struct world *w = world_cluster(36, 3);
	struct command_id id;

	(void)state;
	tap(w);
	for (int i = 0; i < 4; i++)
		world_propose(w, 1, ENTRY_DATA_MAX);
	id = w->proposed.v[3].id;
	ledger_forget(ledger_of(w, 1), &id);
	world_propose(w, 1, 10);
	world_settle(w);
	assert_int_equal(said(w, MSG_COMMAND, 1), 3);
	assert_int_equal(w->proposed.v[2].applied, 1);
	assert_int_equal(w->proposed.v[3].applied, 0);
	assert_int_equal(w->proposed.v[4].applied, 1);
	world_free(w);
}

/* What was under way when the view changed is not waited for: all goes out in the new term. */
static void test_l5_a_lost_message_holds_nothing_up(void **state)
{
	struct world *w = world_cluster(37, 3);

	(void)state;
	world_propose(w, 1, 10);
	assert_true(wire_one(w, world_node(w, 1)));
	for (int i = 0; i < 5; i++)
		world_propose(w, 1, 10);
	world_ring(w, 6, true);
	world_ring(w, 1, true);
	world_ring(w, THREE, true);
	world_until_caught_up(w, THREE, 5 * US_PER_S);
	world_propose(w, 1, 10);
	world_settle(w);
	for (size_t i = 0; i < 7; i++)
		assert_int_equal(w->proposed.v[i].applied, 1);
	assert_int_equal(ledger_of(w, 1)->propose.under_way, 0);
	world_free(w);
}

/* Proposals: bounded in number and size; what nobody waits for is not sent again. */
static void test_proposals_are_bounded(void **state)
{
	struct world *w = world_cluster(32, 3);
	struct command_id id;

	(void)state;
	world_ring(w, 4, false);
	world_ring(w, 3, false);
	world_settle(w);
	assert_int_equal(world_propose(w, 3, ENTRY_DATA_MAX + 1), -EMSGSIZE);
	for (int i = 0; i < 4096; i++)
		assert_int_equal(world_propose(w, 3, 1), 0);
	assert_int_equal(world_propose(w, 3, 1), -ENOBUFS);
	for (size_t i = 0; i < 4095; i++) {
		id = w->proposed.v[i].id;
		ledger_forget(ledger_of(w, 3), &id);
	}
	assert_int_equal(world_status(w, 3).waiting, 1);
	world_ring(w, THREE, false);
	world_until_caught_up(w, THREE, 5 * US_PER_S);
	assert_int_equal(w->proposed.v[4095].applied, 1);
	assert_int_equal(w->proposed.v[0].applied, 0);
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_l1_proposals_share_a_message),
		cmocka_unit_test(test_l1_messages_are_bounded),
		cmocka_unit_test(test_l5_a_lost_message_holds_nothing_up),
		cmocka_unit_test(test_proposals_are_bounded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
