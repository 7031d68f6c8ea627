/* SPDX-License-Identifier: Apache-2.0
 * The ledger's rules L8 and L9: voters that go, come again, are replaced, or vote only. */
#include "ledger_forge.h"

#define NOBODY ""

/* All agents are told that @node is to go, as their engines would; 0: nobody is. */
static void exits(struct world *w, uint32_t node, const char *successor)
{
	struct ledger_exit exit = { .node = node };

	STRCPY(exit.successor, successor);
	for (size_t i = 0; i < w->n; i++)
		if (w->nodes[i].l)
			ledger_exits(w->nodes[i].l, &exit, node != 0);
}

static bool votes(struct world *w, uint32_t at, uint32_t node)
{
	const struct ledger_voters *v = ledger_voters(ledger_of(w, at));

	for (size_t i = 0; i < v->n; i++)
		if (v->v[i].node == node)
			return true;
	return false;
}

static void leave(struct world *w, uint32_t node, unsigned int rest)
{
	exits(w, node, NOBODY);
	world_run(w, 3 * US_PER_S);
	exits(w, 0, NOBODY);
	assert_int_equal(world_status(w, node).role, LEDGER_LEFT);
	world_until_caught_up(w, rest, 10 * US_PER_S);
}

/* From three to one and back, one record each; whoever has left is let in again with its old store. */
static void test_l8_three_two_one_and_back(void **state)
{
	struct world *w = world_cluster(201, 3);
	uint64_t records = ledger_of(w, 1)->log.records.n;

	(void)state;
	leave(w, 3, 3);
	leave(w, 2, 1);
	assert_int_equal(ledger_voters(ledger_of(w, 1))->n, 1);
	world_propose(w, 1, 10);
	world_until_caught_up(w, 1, 5 * US_PER_S);
	world_ring(w, THREE, false);
	world_until_caught_up(w, 1, 5 * US_PER_S);
	assert_int_equal(ledger_of(w, 1)->log.records.n, records + 2);
	assert_int_equal(world_join(w, 2), 0);
	assert_int_equal(world_join(w, 3), 0);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
	assert_int_equal(ledger_of(w, 1)->log.records.n, records + 4);
	assert_int_equal(w->alarms, 0);
	world_free(w);
}

/* Whoever has left takes no part: it follows nothing, over a restart and a new ring too, and opens nothing alone. */
static void test_l8_who_has_left_stays_out(void **state)
{
	struct world *w = world_cluster(202, 3);
	uint64_t last;

	(void)state;
	leave(w, 3, 3);
	last = world_status(w, 3).last;
	world_propose(w, 1, 10);
	world_run(w, 2 * US_PER_S);
	world_crash(w, 3, true);
	world_boot(w, 3);
	world_ring(w, THREE, false);
	world_run(w, 5 * US_PER_S);
	assert_int_equal(world_status(w, 3).role, LEDGER_LEFT);
	assert_int_equal(world_status(w, 3).last, last);
	assert_false(world_status(w, 3).caught_up);
	assert_false(world_status(w, 3).joining);
	world_ring(w, 4, false);
	world_ring(w, 3, false);
	world_run(w, 5 * US_PER_S);
	assert_false(world_status(w, 3).open);
	assert_string_equal(world_status(w, 3).why_not_open,
			    "this node has left the cluster: run domus cluster join to come back");
	assert_true(world_status(w, 1).open);
	world_free(w);
}

/* The leader takes itself out; another one leads from the record on. */
static void test_l8_the_leader_leaves(void **state)
{
	struct world *w = world_cluster(203, 3);
	uint32_t leader = world_status(w, 1).leader, other = leader % 3 + 1;

	(void)state;
	leave(w, leader, THREE & ~(1u << (leader - 1)));
	assert_int_not_equal(world_status(w, other).leader, leader);
	assert_int_not_equal(world_status(w, other).leader, 0);
	world_propose(w, other, 10);
	world_run(w, US_PER_S);
	assert_int_equal(world_status(w, other).waiting, 0);
	world_free(w);
}

/* The last one is not taken out. */
static void test_l8_the_last_voter_stays(void **state)
{
	struct world *w = world_cluster(204, 1);

	(void)state;
	exits(w, 1, NOBODY);
	world_run(w, 5 * US_PER_S);
	assert_int_equal(world_status(w, 1).role, LEDGER_VOTER);
	world_free(w);
}

/* Its agent ends before it hears that it is out; in its next life it is told. */
static void test_l8_a_leaver_that_dies_is_out(void **state)
{
	struct world *w = world_cluster(205, 3);

	(void)state;
	world_crash(w, 3, false);
	exits(w, 3, NOBODY);
	world_run(w, 3 * US_PER_S);
	exits(w, 0, NOBODY);
	assert_false(votes(w, 1, 3));
	world_boot(w, 3);
	world_run(w, 5 * US_PER_S);
	assert_int_equal(world_status(w, 3).role, LEDGER_LEFT);
	assert_true(world_status(w, 1).open);
	/* it has all that is accepted in this term: nothing is to be fetched or written */
	assert_int_equal(world_join(w, 3), 0);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
	world_free(w);
}

/*
 * The record that takes the leader out is on its own disk only when the ring breaks: by it the other
 * one is the cluster, by the other's record both are. Together they open, from the leaver's log.
 */
static void test_l8_only_the_leaver_has_the_record(void **state)
{
	struct world *w = world_cluster(206, 2);
	uint64_t last = world_status(w, 1).last;

	(void)state;
	world_node(w, 2)->hold_in = true;
	while (world_status(w, 1).leader != 1)
		world_run(w, LEDGER_TICK_US);
	exits(w, 1, NOBODY);
	world_run(w, 2 * US_PER_S);
	assert_int_equal(world_node(w, 1)->disk.entries.n, last + 1);
	assert_false(votes(w, 1, 1));
	world_crash(w, 2, false);
	world_node(w, 2)->hold_in = false;
	world_crash(w, 1, false);
	world_boot(w, 1);
	world_boot(w, 2);
	assert_true(votes(w, 2, 1));
	world_ring(w, 3, false);
	world_until_caught_up(w, 2, 10 * US_PER_S);
	world_run(w, 2 * US_PER_S);
	assert_false(votes(w, 2, 1));
	assert_int_equal(world_status(w, 1).role, LEDGER_LEFT);
	world_free(w);
}

/* Who would be left has no majority here: nobody goes. Then the third comes back, and one does. */
static void test_l8_nobody_goes_without_a_majority_left(void **state)
{
	struct world *w = world_cluster(207, 3);

	(void)state;
	world_crash(w, 3, true);
	exits(w, 2, NOBODY);
	world_run(w, 5 * US_PER_S);
	assert_true(votes(w, 1, 2));
	world_boot(w, 3);
	exits(w, 2, NOBODY);
	world_run(w, 5 * US_PER_S);
	assert_false(votes(w, 1, 2));
	assert_int_equal(world_status(w, 2).role, LEDGER_LEFT);
	world_free(w);
}

/* A silent one does not count as here. */
static void test_l8_a_silent_one_is_no_majority(void **state)
{
	struct world *w = world_cluster(208, 3);

	(void)state;
	world_node(w, 3)->hold_wire = true;
	world_run(w, 2 * US_PER_S);
	assert_int_equal(world_status(w, 1).n_silent, 1);
	exits(w, 2, NOBODY);
	world_run(w, 3 * US_PER_S);
	assert_true(votes(w, 1, 2));
	world_free(w);
}

/* A dead voter goes when its successor asks, not before; and the successor comes in after that. */
static void test_l8_a_successor_takes_the_place(void **state)
{
	struct world *w = world_new(209, 4);
	uint64_t records;

	(void)state;
	world_ring(w, ALL_NODES(4), false);
	for (uint32_t id = 1; id <= 4; id++)
		world_boot(w, id);
	world_settle(w);
	assert_int_equal(world_init(w, 1), 0);
	world_run(w, US_PER_S);
	for (uint32_t id = 2; id <= 3; id++)
		assert_int_equal(world_join(w, id), 0);
	world_until_caught_up(w, THREE, 30 * US_PER_S);
	records = ledger_of(w, 1)->log.records.n;
	world_crash(w, 3, true);
	world_run(w, 2 * US_PER_S);
	exits(w, 3, "n4");
	world_run(w, 5 * US_PER_S);
	assert_true(votes(w, 1, 3));
	assert_int_equal(world_join(w, 4), 0);
	for (int i = 0; ledger_of(w, 1)->log.records.n == records; i++) {
		assert_true(i < 1000);
		world_run(w, LEDGER_TICK_US);
		assert_true(ledger_of(w, 1)->log.records.n <= records + 1);
	}
	assert_false(votes(w, 1, 3));
	assert_false(votes(w, 1, 4));
	world_until_caught_up(w, 1 | 2 | 8, 10 * US_PER_S);
	assert_int_equal(ledger_of(w, 1)->log.records.n, records + 2);
	assert_true(votes(w, 1, 4));
	world_free(w);
}

/*
 * What the leaver has above the record that takes it out, and has not acknowledged, may be another
 * entry elsewhere when the ring breaks now: it does not keep it.
 */
static void test_l8_a_leaver_keeps_no_doubtful_end(void **state)
{
	struct world *w = world_cluster(210, 3);
	uint64_t last = world_status(w, 1).last;

	(void)state;
	world_run(w, 2 * US_PER_S);
	hold_disks(w, 6);
	exits(w, 3, NOBODY);
	world_run(w, LEDGER_TICK_US);
	assert_false(votes(w, 3, 3));
	exits(w, 0, NOBODY);
	world_propose(w, 1, 10);
	world_settle(w);
	assert_int_equal(world_status(w, 3).last, last + 2);
	disk_done(w, world_node(w, 2));
	world_settle(w);
	assert_int_equal(world_status(w, 3).role, LEDGER_LEFT);
	assert_int_equal(world_status(w, 3).last, last + 1);
	hold_disks(w, 0);
	world_until_caught_up(w, 3, 10 * US_PER_S);
	assert_int_equal(world_node(w, 3)->disk.entries.n, last + 1);
	assert_int_equal(world_join(w, 3), 0);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
	assert_int_equal(w->alarms, 0);
	world_free(w);
}

static const struct ledger_voter *voter(struct world *w, uint32_t at, uint32_t node)
{
	const struct ledger_voters *v = ledger_voters(ledger_of(w, at));

	for (size_t i = 0; i < v->n; i++)
		if (v->v[i].node == node)
			return &v->v[i];
	fail_msg("n%u is no voter", node);
	return NULL;
}

static void join_as_arbiter(struct world *w, uint32_t node)
{
	ledger_effects out = { 0 };

	assert_int_equal(ledger_join(ledger_of(w, node), true, &out, NULL), 0);
	take_effects(w, world_node(w, node), &out);
}

/* An arbiter is a voter like any other, with its role in the record; it leads when it is the lowest. */
static void test_l9_an_arbiter_votes_and_leads(void **state)
{
	struct world *w = world_cluster(211, 3);

	(void)state;
	world_newer(w);
	leave(w, 1, 6);
	join_as_arbiter(w, 1);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
	for (uint32_t at = 1; at <= 3; at++) {
		assert_true(voter(w, at, 1)->arbiter);
		assert_false(voter(w, at, 2)->arbiter);
		assert_int_equal(voter(w, at, 1)->votes, 1);
	}
	world_crash(w, 3, true);
	world_ring(w, THREE, false);
	world_until_caught_up(w, 3, 10 * US_PER_S);
	world_propose(w, 2, 10);
	world_until_caught_up(w, 3, 10 * US_PER_S);
	world_crash(w, 1, true);
	world_boot(w, 1);
	world_until_caught_up(w, 3, 10 * US_PER_S);
	assert_true(voter(w, 1, 1)->arbiter);
	assert_int_equal(world_join(w, 1), -EALREADY);
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_l8_three_two_one_and_back),
		cmocka_unit_test(test_l8_who_has_left_stays_out),
		cmocka_unit_test(test_l8_the_leader_leaves),
		cmocka_unit_test(test_l8_the_last_voter_stays),
		cmocka_unit_test(test_l8_a_leaver_that_dies_is_out),
		cmocka_unit_test(test_l8_only_the_leaver_has_the_record),
		cmocka_unit_test(test_l8_nobody_goes_without_a_majority_left),
		cmocka_unit_test(test_l8_a_silent_one_is_no_majority),
		cmocka_unit_test(test_l8_a_successor_takes_the_place),
		cmocka_unit_test(test_l8_a_leaver_keeps_no_doubtful_end),
		cmocka_unit_test(test_l9_an_arbiter_votes_and_leads),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
