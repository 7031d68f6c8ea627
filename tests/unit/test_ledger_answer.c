/* SPDX-License-Identifier: Apache-2.0
 * Answered ticks: what proves that nothing was missed, and what proves nothing (rule L14). */
#include "ledger_forge.h"

static bool answered(struct world *w, uint32_t id, uint64_t tick)
{
	return ledger_answered(ledger_of(w, id), tick);
}

static uint64_t ask(struct world *w, uint32_t id)
{
	return ledger_ask(ledger_of(w, id));
}

/* A tick of @id that all get, and what they say to it. */
static void tick(struct world *w, uint32_t id)
{
	tick_one(w, world_node(w, id));
	world_settle(w);
}

/* The next tick, and the next one of one more voter: no sooner, and then for every earlier question too. */
static void test_a_tick_and_an_answer(void **state)
{
	struct world *w = world_cluster(1, 3);
	uint64_t first, second;

	(void)state;
	world_run(w, US_PER_S);
	first = ask(w, 1);
	tick(w, 2);
	tick(w, 3);
	assert_false(answered(w, 1, first));	/* they had not heard it */
	tick(w, 1);
	assert_false(answered(w, 1, first));	/* its own tick is back, and proves nothing */
	second = ask(w, 1);
	tick(w, 3);
	assert_true(answered(w, 1, first));
	assert_true(answered(w, 1, first - 1));
	assert_false(answered(w, 1, second));
	world_free(w);
}

static void test_alone(void **state)
{
	struct world *w = world_cluster(2, 1);
	uint64_t question;

	(void)state;
	question = ask(w, 1);
	assert_false(answered(w, 1, question));
	tick(w, 1);
	assert_true(answered(w, 1, question));
	world_free(w);
}

/* Of five, two others have to. */
static void test_majority_of_five(void **state)
{
	struct world *w = world_cluster(3, 5);
	uint64_t question;

	(void)state;
	world_run(w, US_PER_S);
	question = ask(w, 4);
	tick(w, 4);
	tick(w, 1);
	assert_false(answered(w, 4, question));
	tick(w, 5);
	assert_true(answered(w, 4, question));
	world_free(w);
}

/* A member that was told of the tick in the term before says nothing about this one. */
static void test_each_term_anew(void **state)
{
	struct world *w = world_cluster(4, 3);
	uint64_t question;

	(void)state;
	question = ask(w, 1);
	tick(w, 1);
	world_ring(w, THREE, false);
	world_settle(w);
	assert_true(world_status(w, 1).open);
	tick(w, 2);
	tick(w, 3);
	assert_false(answered(w, 1, question));
	tick(w, 1);
	tick(w, 2);
	assert_true(answered(w, 1, question));
	world_free(w);
}

/*
 * What the order may do to a node that is cut off: it has its own tick back, and believes to be in the view; those
 * who had heard it are in another one, where something else is committed.
 */
static void test_cut_off(void **state)
{
	struct world *w = world_cluster(5, 3);
	uint64_t question, before;

	(void)state;
	world_run(w, US_PER_S);
	before = world_status(w, 1).applied;
	world_node(w, 1)->hold_in = true;
	world_ring(w, 6, false);
	world_run(w, US_PER_S);
	world_propose(w, 2, 10);
	world_run(w, US_PER_S);
	assert_true(world_status(w, 2).applied > before);
	world_node(w, 1)->hold_in = false;
	question = ask(w, 1);
	for (int i = 0; i < 10; i++)
		tick(w, 1);
	assert_true(world_status(w, 1).open);
	assert_int_equal(world_status(w, 1).applied, before);
	assert_false(answered(w, 1, question));
	world_ring(w, THREE, false);
	world_until_caught_up(w, THREE, 20 * US_PER_S);
	world_run(w, US_PER_S);
	assert_true(answered(w, 1, question));
	assert_true(world_status(w, 1).applied > before);
	world_free(w);
}

/* A member that has no vote answers, and does not count. */
static void test_learners_do_not_count(void **state)
{
	struct world *w = world_new(6, 3);
	uint64_t question;

	(void)state;
	world_ring(w, THREE, false);
	for (uint32_t id = 1; id <= 3; id++)
		world_boot(w, id);
	world_settle(w);
	assert_int_equal(world_init(w, 1), 0);
	world_run(w, US_PER_S);
	assert_int_equal(world_join(w, 2), 0);
	world_until_caught_up(w, 3, 30 * US_PER_S);
	world_ring(w, THREE, false);
	world_run(w, US_PER_S);
	question = ask(w, 1);
	tick(w, 1);
	tick(w, 3);
	assert_false(answered(w, 1, question));
	tick(w, 2);
	assert_true(answered(w, 1, question));
	world_free(w);
}

/* Who lacks entries has not applied what was committed before, though its tick was answered. */
static void test_not_while_fetching(void **state)
{
	struct world *w = world_cluster(7, 3);
	uint64_t question;

	(void)state;
	world_ring(w, 3, false);
	world_ring(w, 4, false);
	world_run(w, US_PER_S);
	for (int i = 0; i < 300; i++)
		world_propose(w, 1, 5000);
	world_run(w, US_PER_S);
	world_ring(w, THREE, false);
	for (int i = 0; ledger_of(w, 3)->catchup.follow != FOLLOW_FETCHING; i++) {
		assert_true(i < 10000);
		settle_once(w);
	}
	question = ask(w, 3);
	for (int i = 0; ledger_of(w, 3)->catchup.follow == FOLLOW_FETCHING; i++) {
		assert_true(i < 10000);
		assert_false(answered(w, 3, question));
		for (uint32_t id = 1; id <= 3 && i % 8 == 0; id++)
			tick_one(w, world_node(w, id));
		settle_once(w);
	}
	world_run(w, US_PER_S);
	assert_true(answered(w, 3, question));
	world_free(w);
}

/* Agents of the oldest version answer too. */
static void test_older_agents(void **state)
{
	struct world *w = world_cluster_of(8, 3, 0, LEDGER_VERSION_OLDEST);
	uint64_t question = ask(w, 1);

	(void)state;
	world_run(w, 5 * US_PER_S);
	assert_true(answered(w, 1, question));
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_tick_and_an_answer),
		cmocka_unit_test(test_alone),
		cmocka_unit_test(test_majority_of_five),
		cmocka_unit_test(test_each_term_anew),
		cmocka_unit_test(test_cut_off),
		cmocka_unit_test(test_learners_do_not_count),
		cmocka_unit_test(test_not_while_fetching),
		cmocka_unit_test(test_older_agents),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
