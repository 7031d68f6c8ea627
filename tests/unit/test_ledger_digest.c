/* SPDX-License-Identifier: Apache-2.0
 * A replica that differs: found by all alike, stopped, mended from the majority (rule L13). */
#include "ledger_forge.h"

/* The state in @id's memory is another one from here on. */
static void flip(struct world *w, uint32_t id)
{
	world_node(w, id)->sum ^= 1 << id;
	world_node(w, id)->flipped = true;
}

/* Until a digest is due again and everybody has applied it. */
static void until_compared(struct world *w)
{
	uint64_t index = world_status(w, 1).applied / DIGEST_EACH * DIGEST_EACH + DIGEST_EACH;

	for (int i = 0; world_status(w, 1).applied < index; i++) {
		assert_true(i < 100);
		world_propose(w, 1, 10);
		world_settle(w);
	}
}

static bool differs(struct world *w, uint32_t id)
{
	return world_status(w, id).differs;
}

static bool alarmed(struct world *w, uint32_t id, const char *word)
{
	const char *text;

	for (size_t i = 0; (text = ledger_alarm_standing(ledger_of(w, id), i)); i++)
		if (strstr(text, word))
			return true;
	return false;
}

/* Until @id is known to differ; nothing that it asks for gets through, so it stays so. */
static void until_found(struct world *w, uint32_t id)
{
	for (int i = 0; !differs(w, id); i++) {
		assert_true(i < 20);
		world_run(w, LEDGER_TICK_US);
	}
}

static void test_equal(void **state)
{
	struct world *w = world_cluster(1, 3);
	struct id sum;

	(void)state;
	until_compared(w);
	world_run(w, US_PER_S);
	for (uint32_t id = 1; id <= 3; id++) {
		uint64_t index = world_status(w, 1).applied / DIGEST_EACH * DIGEST_EACH;

		assert_false(differs(w, id));
		assert_int_equal(ledger_compared(ledger_of(w, 1), id, index, &sum), LEDGER_SAME);
		assert_int_equal(ledger_compared(ledger_of(w, 1), id, index - 1, &sum), LEDGER_NO_ANSWER);
	}
	assert_int_equal(w->alarms, 0);
	world_free(w);
}

/* It takes the others' state, though its log is whole, and is equal again, on its disk too. The others never stop. */
static void mend(uint32_t id, uint64_t log_entries)
{
	struct world *w = world_cluster_with(2, 3, log_entries);

	flip(w, id);
	until_compared(w);
	world_run(w, 3 * US_PER_S);
	assert_false(differs(w, id));
	assert_false(world_node(w, id)->flipped);
	assert_int_equal(w->restored > 0, true);
	for (uint32_t other = 1; other <= 3; other++)
		assert_true(world_status(w, other).open && world_status(w, other).caught_up);
	until_compared(w);
	world_run(w, US_PER_S);
	assert_false(alarmed(w, 1, "is not that of the majority"));
	world_crash(w, id, false);
	world_boot(w, id);
	world_until_caught_up(w, THREE, 30 * US_PER_S);
	until_compared(w);
	world_run(w, US_PER_S);
	assert_false(differs(w, id));
	world_free(w);
}

static void test_minority_is_mended(void **state)
{
	(void)state;
	for (uint32_t id = 1; id <= 3; id++)
		mend(id, 0);
}

static void test_minority_is_mended_with_short_logs(void **state)
{
	(void)state;
	mend(1, 200);
	mend(3, 200);
}

/* As long as it differs it does not lead, is not current, makes no snapshot and gives nothing to others; all see why. */
static void test_stopped_meanwhile(void **state)
{
	struct world *w = world_cluster(3, 3);
	uint64_t snapshot;

	(void)state;
	assert_int_equal(world_status(w, 1).leader, 1);
	flip(w, 1);
	until_compared(w);
	for (uint32_t id = 2; id <= 3; id++)
		ledger_of(w, id)->conf.node += 10; /* does not know itself: serves nobody */
	until_found(w, 1);
	for (uint32_t id = 2; id <= 3; id++)
		ledger_of(w, id)->conf.node -= 10;
	assert_false(ledger_is_leader(ledger_of(w, 1)));
	world_node(w, 1)->hold_in = true;
	snapshot = world_status(w, 1).snapshot;
	ledger_of(w, 1)->conf.log_entries = 1;
	world_run(w, US_PER_S);
	assert_int_equal(world_status(w, 1).snapshot, snapshot);
	for (uint32_t id = 2; id <= 3; id++) {
		assert_true(alarmed(w, id, "state of node 1"));
		assert_int_equal(world_status(w, id).leader, 2);
	}
	world_node(w, 1)->hold_in = false;
	ledger_of(w, 1)->conf.log_entries = 0;
	world_run(w, 5 * US_PER_S);
	assert_false(differs(w, 1));
	world_free(w);
}

/* Nobody is led by it from the moment at which it is found; nor in a later view, as long as it is not mended. */
static void test_does_not_lead(void **state)
{
	struct world *w = world_cluster(14, 3);
	const struct member *its;

	(void)state;
	assert_int_equal(world_status(w, 2).leader, 1);
	flip(w, 1);
	until_compared(w);
	its = ledger_member(ledger_of(w, 2), 1);
	for (uint32_t id = 1; !its->differs; id = id % 3 + 1) {
		tick_one(w, world_node(w, id));
		while (!its->differs && settle_once(w))
			;
	}
	assert_false(its->gate_shut);	/* it has not said so itself yet */
	assert_int_equal(world_status(w, 2).leader, 2);
	world_run(w, 5 * US_PER_S);
	ledger_of(w, 1)->repair.needed = true;
	ledger_of(w, 1)->repair.again = mono_add(w->now, 3600 * US_PER_S);
	world_ring(w, THREE, false);
	world_run(w, 2 * US_PER_S);
	for (uint32_t id = 1; id <= 3; id++)
		assert_int_equal(world_status(w, id).leader, 2);
	world_free(w);
}

/* Who is mended says so at once by nothing but digests: what was on the way of the old state is not held against it. */
static void test_old_words_do_not_count(void **state)
{
	struct world *w = world_cluster(4, 3);
	struct id sum;

	(void)state;
	flip(w, 2);
	until_compared(w);
	world_run(w, 3 * US_PER_S);
	assert_int_equal(w->restored, 1);
	assert_int_equal(ledger_compared(ledger_of(w, 3), 2, world_status(w, 1).applied / DIGEST_EACH * DIGEST_EACH, &sum),
			 LEDGER_DIFFERS);	/* whoever asks late is told all the same */
	world_run(w, 60 * US_PER_S);
	assert_int_equal(w->restored, 1);
	world_free(w);
}

/* A replica that becomes another one again and again is not mended without a pause: each one is twice as long. */
static void test_pauses(void **state)
{
	struct world *w = world_cluster(5, 3);
	unsigned int before;

	(void)state;
	for (int i = 0; i < 200; i++) {
		if (!world_node(w, 3)->flipped)
			flip(w, 3);
		until_compared(w);
		world_run(w, US_PER_S);
	}
	assert_in_range(w->restored, 4, 6);	/* at 0, 10, 30, 70, 150 s */
	before = w->restored;
	world_run(w, 300 * US_PER_S);
	assert_in_range(w->restored, before, before + 1);
	until_compared(w);
	world_run(w, US_PER_S);
	assert_false(differs(w, 3));
	assert_int_equal(ledger_of(w, 3)->repair.failures, 0);
	world_free(w);
}

/* Nobody can say who is right: nobody stops, and the alarm stands until a majority is equal again. */
static void test_tie(void **state)
{
	struct world *w = world_cluster(6, 3);

	(void)state;
	world_ring(w, 3, false);
	world_ring(w, 4, false);
	world_run(w, US_PER_S);
	flip(w, 1);
	until_compared(w);
	world_run(w, 2 * US_PER_S);
	for (uint32_t id = 1; id <= 2; id++) {
		assert_false(differs(w, id));
		assert_true(world_status(w, id).caught_up);
		assert_true(alarmed(w, id, "no majority"));
	}
	world_run(w, 200 * US_PER_S);
	assert_true(alarmed(w, 2, "no majority"));
	assert_int_equal(w->restored, 0);
	world_ring(w, THREE, false);
	world_run(w, 5 * US_PER_S);
	for (uint32_t id = 1; id <= 3; id++) {
		assert_false(alarmed(w, id, "no majority"));
		assert_false(differs(w, id));
	}
	assert_int_equal(w->restored, 1);
	assert_false(world_node(w, 1)->flipped);
	world_free(w);
}

/*
 * Whoever needs a state gets none while it is not known which is right, and would make a majority of whichever it got; no snapshot is
 * made of either. The logs are right: a restart makes the states so.
 */
static void test_no_state_in_a_tie(void **state)
{
	struct world *w = world_cluster_with(13, 3, 20);
	uint64_t snapshot;

	(void)state;
	world_ring(w, 3, false);
	world_ring(w, 4, false);
	world_run(w, US_PER_S);
	until_compared(w);
	until_compared(w);
	until_compared(w);
	world_run(w, 10 * US_PER_S);
	assert_true(world_status(w, 1).snapshot > world_status(w, 3).last);
	flip(w, 1);
	for (uint64_t first = world_status(w, 1).applied; !alarmed(w, 1, "no majority");) {
		world_propose(w, 1, 10);
		world_run(w, LEDGER_TICK_US);
		assert_true(world_status(w, 1).applied < first + 2 * DIGEST_EACH);
	}
	snapshot = world_status(w, 1).snapshot;
	world_ring(w, THREE, false);
	for (int i = 0; i < 200; i++) {	/* eight times as long as a log may be while somebody fetches, and more */
		world_propose(w, 2, 10);
		world_run(w, LEDGER_TICK_US);
	}
	assert_int_equal(world_status(w, 1).snapshot, snapshot);
	assert_false(world_status(w, 3).caught_up);
	assert_true(alarmed(w, 2, "no majority"));
	world_crash(w, 1, true);
	world_boot(w, 1);
	world_until_caught_up(w, THREE, 60 * US_PER_S);
	until_compared(w);
	world_run(w, US_PER_S);
	for (uint32_t id = 1; id <= 3; id++)
		assert_false(differs(w, id) || alarmed(w, id, "no majority"));
	world_free(w);
}

/* A member that is yet to catch up does not hide it: it may be kept from that by this very thing. */
static void test_tie_while_one_catches_up(void **state)
{
	struct world *w = world_cluster(15, 3);
	uint64_t before = world_status(w, 1).term;

	(void)state;
	flip(w, 1);
	world_ring(w, THREE, false);
	while (ledger_of(w, 1)->view.number <= before || !ledger_of(w, 1)->term.open)
		assert_true(settle_once(w));
	world_node(w, 3)->hold_in = world_node(w, 3)->hold_wire = true;
	assert_int_equal(ledger_member(ledger_of(w, 1), 3)->acked, 0);
	world_run(w, 5 * US_PER_S);
	assert_true(world_status(w, 1).open);
	assert_true(alarmed(w, 1, "no majority") && alarmed(w, 2, "no majority"));
	world_node(w, 3)->hold_in = world_node(w, 3)->hold_wire = false;
	world_run(w, 30 * US_PER_S);
	assert_false(alarmed(w, 2, "no majority"));
	assert_int_equal(w->restored, 1);
	world_free(w);
}

/* Three states, one each: the same. */
static void test_three_states(void **state)
{
	struct world *w = world_cluster(7, 3);
	struct id sum;

	(void)state;
	flip(w, 1);
	flip(w, 2);
	until_compared(w);
	world_run(w, 2 * US_PER_S);
	for (uint32_t id = 1; id <= 3; id++) {
		assert_false(differs(w, id));
		assert_true(alarmed(w, id, "no majority"));
		assert_int_equal(ledger_compared(ledger_of(w, 1), id, world_status(w, 1).applied / DIGEST_EACH * DIGEST_EACH, &sum),
				 LEDGER_DIFFERS);
	}
	world_free(w);
}

/* While one voter has not said its word there is no tie: it may make a majority. */
static void test_no_tie_too_early(void **state)
{
	struct world *w = world_cluster(8, 3);

	(void)state;
	flip(w, 1);
	world_node(w, 3)->hold_in = true;
	until_compared(w);
	world_run(w, 2 * US_PER_S);
	assert_false(alarmed(w, 2, "no majority"));
	world_node(w, 3)->hold_in = false;
	world_run(w, 5 * US_PER_S);
	assert_false(alarmed(w, 2, "no majority"));
	assert_int_equal(w->restored, 1);
	world_free(w);
}

/* Its agent begins anew while it differs: its log makes the right state. */
static void test_restart(void **state)
{
	struct world *w = world_cluster(9, 3);

	(void)state;
	flip(w, 2);
	world_crash(w, 2, true);
	world_boot(w, 2);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
	until_compared(w);
	world_run(w, US_PER_S);
	assert_false(differs(w, 2));
	assert_int_equal(w->restored, 0);
	world_free(w);
}

/* It dies at any moment of the repair: its disk has the old log or the new snapshot, and it comes back equal. */
static void test_dies_meanwhile(void **state)
{
	(void)state;
	for (unsigned int steps = 0; steps < 200; steps += 5) {
		struct world *w = world_cluster(10, 3);

		flip(w, 3);
		until_compared(w);
		until_found(w, 3);
		for (unsigned int i = 0; i < steps && settle_once(w); i++)
			;
		world_crash(w, 3, steps % 2);
		world_boot(w, 3);
		world_until_caught_up(w, THREE, 30 * US_PER_S);
		until_compared(w);
		world_run(w, US_PER_S);
		assert_false(differs(w, 3));
		world_free(w);
	}
}

/* A view ends in the middle: it goes on in the next one, from whoever is there. */
static void test_view_changes_meanwhile(void **state)
{
	struct world *w = world_cluster_of(11, 5, 0, 0);

	(void)state;
	flip(w, 5);
	until_compared(w);
	until_found(w, 5);
	world_ring(w, 0x1c, true);
	world_ring(w, 0x03, true);
	world_run(w, 5 * US_PER_S);
	assert_false(differs(w, 5));
	assert_false(world_node(w, 5)->flipped);
	world_free(w);
}

/* Older agents notice that an updated node differs, and repair it. */
static void test_older_agents(void **state)
{
	struct world *w = world_cluster_of(12, 3, 0, LEDGER_VERSION_OLDEST);

	(void)state;
	world_crash(w, 1, true);
	world_node(w, 1)->version = 0;
	world_boot(w, 1);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
	flip(w, 1);
	until_compared(w);
	world_run(w, 5 * US_PER_S);
	assert_false(differs(w, 1));
	assert_true(ledger_of(w, 1)->repair.upto > 0);
	assert_true(w->alarms > 0);
	world_free(w);
}

/*
 * A source that differs gives its log all the same: that is agreed on entry by entry. Without it the
 * term would never commit, and nobody could mend it.
 */
static void test_a_source_that_differs_gives_its_log(void **state)
{
	struct world *w = world_cluster(80, 3);
	struct ledger *l = ledger_of(w, 1);

	(void)state;
	world_node(w, 1)->sum ^= 2;
	world_node(w, 1)->flipped = true;
	l->repair.needed = true;
	l->repair.least = l->log.applied;
	world_node(w, 2)->hold_in = world_node(w, 3)->hold_in = true;
	assert_int_equal(world_propose(w, 1, 10), 0);
	world_settle(w);
	queue_free(&world_node(w, 2)->in);
	queue_free(&world_node(w, 3)->in);
	world_node(w, 2)->hold_in = world_node(w, 3)->hold_in = false;
	world_ring(w, 1, false);
	world_ring(w, 6, false);
	world_ring(w, 7, false);
	world_run(w, 10 * US_PER_S);
	assert_int_equal(l->term.source, 1);
	assert_true(ledger_current(ledger_of(w, 2)) && ledger_current(ledger_of(w, 3)));
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_equal),
		cmocka_unit_test(test_minority_is_mended),
		cmocka_unit_test(test_minority_is_mended_with_short_logs),
		cmocka_unit_test(test_stopped_meanwhile),
		cmocka_unit_test(test_does_not_lead),
		cmocka_unit_test(test_old_words_do_not_count),
		cmocka_unit_test(test_pauses),
		cmocka_unit_test(test_tie),
		cmocka_unit_test(test_no_state_in_a_tie),
		cmocka_unit_test(test_tie_while_one_catches_up),
		cmocka_unit_test(test_three_states),
		cmocka_unit_test(test_no_tie_too_early),
		cmocka_unit_test(test_restart),
		cmocka_unit_test(test_dies_meanwhile),
		cmocka_unit_test(test_view_changes_meanwhile),
		cmocka_unit_test(test_older_agents),
		cmocka_unit_test(test_a_source_that_differs_gives_its_log),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
