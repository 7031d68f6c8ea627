/* SPDX-License-Identifier: Apache-2.0
 * Rule L9 one by one: half of a pair opens when the other one is proven off, and what a person may force. */
#include "ledger_forge.h"

#define BOTH ALL_NODES(2)
#define ONE  1u
#define TWO  2u

static void cut(struct world *w)
{
	world_ring(w, ONE, false);
	world_ring(w, TWO, false);
	world_run(w, 2 * US_PER_S);
}

static struct ledger_half half_of(struct world *w, uint32_t id)
{
	struct ledger_half half = { 0 };

	assert_true(ledger_half(ledger_of(w, id), &half));
	return half;
}

/* Of three, all of which are known to speak this version. */
static struct world *newer_cluster(uint64_t seed)
{
	struct world *w = world_cluster(seed, 3);

	world_newer(w);
	return w;
}

static bool is_half(struct world *w, uint32_t id)
{
	struct ledger_half half;

	return ledger_half(ledger_of(w, id), &half);
}

static uint32_t votes_of(struct world *w, uint32_t at, uint32_t node)
{
	return voters_find(ledger_voters(ledger_of(w, at)), node)->votes;
}

/* Node 2's power is cut by node 1, which goes on alone. */
static void fence_two(struct world *w)
{
	struct ledger_half half = half_of(w, 1);

	assert_int_equal(half.node, 2);
	world_power_off(w, 2);
	world_proven(w, 1, &half);
	world_run(w, US_PER_S);
	assert_true(world_status(w, 1).open);
}

/* Neither half does anything without a proof, though corosync calls both of them quorate. */
static void test_no_half_opens_without_a_proof(void **state)
{
	struct world *w = world_pair(1, 2, 0);

	(void)state;
	cut(w);
	world_run(w, 60 * US_PER_S);
	assert_false(world_status(w, 1).open || world_status(w, 2).open);
	assert_true(is_half(w, 1) && is_half(w, 2));
	assert_false(half_of(w, 1).on_ring);
	assert_string_equal(world_status(w, 1).why_not_open, "n2 has to be proven off first, by its fence device or with `domus ledger force`");
	world_gate(w, world_node(w, 1)->ring, false);
	world_settle(w);
	assert_false(is_half(w, 1));
	world_ring(w, BOTH, false);
	world_until_caught_up(w, BOTH, 10 * US_PER_S);
	assert_false(is_half(w, 1));
	world_free(w);
}

/*
 * With a proof it goes on alone; the other one comes back in another life, follows, and has its
 * vote again without being asked; then they are a pair as before.
 */
static void test_a_half_goes_on_and_the_other_returns(void **state)
{
	struct world *w = world_pair(2, 2, 0);

	(void)state;
	cut(w);
	fence_two(w);
	assert_int_equal(votes_of(w, 1, 2), 0);
	assert_false(ledger_voters(ledger_of(w, 1))->pair);
	assert_int_equal(world_propose(w, 1, 10), 0);
	world_run(w, US_PER_S);
	assert_int_equal(world_status(w, 1).waiting, 0);
	world_boot(w, 2);
	world_ring(w, BOTH, false);
	world_until_caught_up(w, BOTH, 10 * US_PER_S);
	world_run(w, 5 * US_PER_S);
	assert_int_equal(votes_of(w, 2, 2), 1);
	assert_true(ledger_voters(ledger_of(w, 2))->pair);
	assert_int_equal(w->alarms, 0);
	world_free(w);
}

/* Its agent died there, corosync has not: the half is the same, and says so. */
static void test_a_half_beside_a_corosync_without_an_agent(void **state)
{
	struct world *w = world_pair(3, 2, 0);

	(void)state;
	world_crash(w, 2, false);
	world_run(w, US_PER_S);
	assert_true(half_of(w, 1).on_ring);
	fence_two(w);
	world_free(w);
}

/*
 * Who has been fenced and is back knows nothing of what the other one did meanwhile: it does not
 * open, and a proof about the other one changes nothing.
 */
static void test_another_life_is_not_steady(void **state)
{
	struct world *w = world_pair(4, 2, 0);
	struct ledger_half old;

	(void)state;
	cut(w);
	old = half_of(w, 2);
	fence_two(w);
	world_boot(w, 2);
	world_run(w, 5 * US_PER_S);
	assert_false(is_half(w, 2));
	assert_string_equal(world_status(w, 2).why_not_open,
			    "1 of 2 votes here, and this agent has voted in no term since its start: waiting for n1");
	old.node = 1;
	old.occasion = ledger_of(w, 2)->pair.occasion;
	world_proven(w, 2, &old);
	world_run(w, 5 * US_PER_S);
	assert_int_equal(ledger_of(w, 2)->pair.n_proven, 1);
	assert_false(world_status(w, 2).open);
	world_free(w);
}

/* A device that was asked before this view came says nothing about now. */
static void test_a_proof_of_an_earlier_view_is_void(void **state)
{
	struct world *w = world_pair(5, 2, 0);
	struct ledger_half old;

	(void)state;
	cut(w);
	old = half_of(w, 1);
	world_ring(w, BOTH, false);
	world_until_caught_up(w, BOTH, 10 * US_PER_S);
	cut(w);
	world_proven(w, 1, &old);
	world_run(w, 5 * US_PER_S);
	assert_false(world_status(w, 1).open);
	fence_two(w);
	world_free(w);
}

/* Proofs are about those who are not here; and what the OPEN says of them everybody knows by itself. */
static void test_forged_proofs(void **state)
{
	struct world *w = world_pair(6, 2, 0);
	struct ledger_msg m = { .type = MSG_PROOF, .proof = { .node = 2, .proof = LEDGER_SEEN_OFF } };

	(void)state;
	world_node(w, 2)->hold_disk = world_node(w, 2)->hold_wire = true;
	world_ring(w, BOTH, false);
	world_run(w, 300 * US_PER_MS);
	assert_false(world_status(w, 1).open);
	forge(w, 1, &m, 0);
	world_settle(w);
	assert_int_equal(ledger_of(w, 1)->pair.n_proven, 1);
	assert_false(world_status(w, 1).open);
	world_free(w);
}

/*
 * A disk of the two is lost: the other one opens, and lets the new store in when asked. So with one that was set
 * back.
 */
static void test_a_lost_store(void **state)
{
	struct world *w = world_pair(16, 2, 0);
	struct ledger_image old = image_copy(&world_node(w, 2)->disk);

	(void)state;
	world_crash(w, 2, false);
	world_wipe(w, 2);
	world_boot(w, 2);
	world_run(w, US_PER_S);
	assert_true(world_status(w, 1).open);
	assert_int_equal(votes_of(w, 1, 2), 0);
	world_join(w, 2);
	world_until_caught_up(w, BOTH, 10 * US_PER_S);
	world_run(w, 5 * US_PER_S);
	assert_true(ledger_voters(ledger_of(w, 2))->pair);
	world_crash(w, 2, true);
	image_free(&world_node(w, 2)->disk);
	world_node(w, 2)->disk = old;
	world_boot(w, 2);
	world_run(w, 5 * US_PER_S);
	assert_true(world_status(w, 1).open);
	assert_int_equal(world_status(w, 2).role, LEDGER_LEFT);
	world_free(w);
}

/* Not if the one that is left cannot tell what was agreed meanwhile. */
static void test_a_lost_store_beside_another_life(void **state)
{
	struct world *w = world_pair(17, 2, 0);

	(void)state;
	world_crash(w, 1, true);
	world_crash(w, 2, true);
	world_wipe(w, 2);
	world_boot(w, 1);
	world_boot(w, 2);
	world_run(w, 10 * US_PER_S);
	assert_false(world_status(w, 1).open);
	world_free(w);
}

/* A third one comes in only after both hold that they are no pair any more. */
static void test_a_pair_is_none_before_a_third_comes(void **state)
{
	struct world *w = world_pair(7, 3, 0);
	struct ledger_voters pair = *ledger_voters(ledger_of(w, 1)), none = pair, three;
	uint64_t records = ledger_of(w, 1)->log.records.n;

	(void)state;
	none.pair = false;
	three = none;
	three.v[three.n++] = (struct ledger_voter){ .node = 3, .votes = 1, .store = world_id(w) };
	assert_true(voters_change_fits(&pair, &none) && voters_change_fits(&none, &pair));
	assert_true(voters_change_fits(&none, &three));
	assert_false(voters_change_fits(&pair, &three) || voters_change_fits(&pair, &pair));
	world_boot(w, 3);
	world_settle(w);
	world_join(w, 3);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
	assert_int_equal(ledger_of(w, 1)->log.records.n, records + 2);
	assert_false(ledger_voters(ledger_of(w, 1))->pair);
	world_run(w, 5 * US_PER_S);
	assert_int_equal(ledger_of(w, 1)->log.records.n, records + 2);
	world_free(w);
}

/* What is said of a pair counts only when it is known to be committed. */
static void test_an_uncommitted_pair_is_none(void **state)
{
	struct world *w = world_pair(8, 2, 0);

	(void)state;
	cut(w);
	fence_two(w);
	world_boot(w, 2);
	world_ring(w, BOTH, false);
	world_until_caught_up(w, BOTH, 10 * US_PER_S);
	while (!ledger_voters(ledger_of(w, 1))->pair) {
		world_node(w, 2)->hold_disk = votes_of(w, 2, 2) == 1;
		world_run(w, LEDGER_TICK_US);
	}
	assert_true(log_record(ledger_of(w, 1)) > ledger_of(w, 1)->log.committed);
	cut(w);
	assert_false(is_half(w, 1));
	world_free(w);
}

/* A person may say it where no device can; and the one who is left of three goes on. */
static void test_force(void **state)
{
	struct world *w = newer_cluster(9);
	uint32_t two[] = { 2 }, rest[] = { 2, 3 }, odd[] = { 2, 3, 4 };
	struct err err;

	(void)state;
	assert_int_equal(world_force(w, 1, rest, 2, &err), -EALREADY);
	world_crash(w, 2, false);
	world_crash(w, 3, false);
	world_run(w, 3 * US_PER_S);
	assert_false(is_half(w, 1));
	assert_int_equal(world_force(w, 1, two, 1, &err), -EINVAL);
	assert_non_null(strstr(err.text, "n3 is not here either"));
	assert_int_equal(world_force(w, 1, odd, 3, &err), -EINVAL);
	world_gate(w, world_node(w, 1)->ring, false);
	world_settle(w);
	assert_int_equal(world_force(w, 1, rest, 2, &err), -EAGAIN);
	world_gate(w, world_node(w, 1)->ring, true);
	world_settle(w);
	assert_int_equal(world_force(w, 1, rest, 2, &err), 0);
	world_run(w, US_PER_S);
	assert_true(world_status(w, 1).open);
	assert_int_equal(votes_of(w, 1, 2) + votes_of(w, 1, 3), 0);
	world_boot(w, 2);
	world_boot(w, 3);
	world_until_caught_up(w, THREE, 20 * US_PER_S);
	assert_int_equal(votes_of(w, 3, 2) + votes_of(w, 3, 3), 2);
	assert_int_equal(w->alarms, 0);
	world_free(w);
}

static void test_force_not_about_one_who_is_here(void **state)
{
	struct world *w = newer_cluster(10);
	uint32_t rest[] = { 2, 3 };
	struct err err;

	(void)state;
	world_crash(w, 3, false);
	world_node(w, 2)->hold_wire = true;
	world_ring(w, 3, false);
	world_run(w, US_PER_S);
	assert_int_equal(world_force(w, 1, rest, 2, &err), -EINVAL);
	assert_non_null(strstr(err.text, "n2 is here"));
	world_free(w);
}

/* The proof is said again in each round of the view; a crash of the half before its OPEN is written undoes nothing. */
static void test_rounds_after_the_proof(void **state)
{
	struct world *w = world_pair(11, 2, 0);
	struct ledger_half half;

	(void)state;
	cut(w);
	half = half_of(w, 1);
	world_power_off(w, 2);
	world_node(w, 1)->hold_disk = true;
	world_proven(w, 1, &half);
	world_run(w, 10 * US_PER_S);
	assert_false(world_status(w, 1).open);
	assert_true(ledger_of(w, 1)->view.round > 0);
	world_node(w, 1)->hold_disk = false;
	world_run(w, 40 * US_PER_S);
	assert_true(world_status(w, 1).open);
	world_free(w);
}

/* It lasts as long as its view. */
static void test_a_proof_goes_with_its_view(void **state)
{
	struct world *w = world_pair(12, 2, 0);
	struct ledger_half half;

	(void)state;
	cut(w);
	half = half_of(w, 1);
	world_node(w, 1)->hold_disk = true;
	world_proven(w, 1, &half);
	world_settle(w);
	assert_int_equal(ledger_of(w, 1)->pair.n_proven, 1);
	world_node(w, 1)->hold_disk = false;
	world_ring(w, BOTH, false);
	world_until_caught_up(w, BOTH, 10 * US_PER_S);
	cut(w);
	world_run(w, 5 * US_PER_S);
	assert_false(world_status(w, 1).open);
	world_free(w);
}

/* Of three, one whose others have been fenced is no half of a pair: a third of the disks is no majority's. */
static void test_only_a_pair_has_halves(void **state)
{
	struct world *w = newer_cluster(13);
	struct ledger_half half = { 0 };

	(void)state;
	world_crash(w, 2, false);
	world_crash(w, 3, false);
	world_run(w, US_PER_S);
	half.occasion = ledger_of(w, 1)->pair.occasion;
	for (half.node = 2; half.node <= 3; half.node++)
		world_proven(w, 1, &half);
	world_run(w, 5 * US_PER_S);
	assert_int_equal(ledger_of(w, 1)->pair.n_proven, 2);
	assert_false(world_status(w, 1).open);
	world_free(w);
}

static struct event *open_on_its_way(struct world *w, uint32_t id)
{
	struct node *n = world_node(w, id);

	for (size_t i = 0; i < n->in.n; i++) {
		if (n->in.v[i].kind == EVENT_MESSAGE && n->in.v[i].data.data[1] == MSG_OPEN)
			return &n->in.v[i];
	}
	return NULL;
}

/* An OPEN that leaves the proven out, or adds one, is not what its round has agreed on. */
static void test_an_open_that_lies(void **state)
{
	struct world *w = world_pair(14, 2, 0);
	_cleanup_(buf_free) struct buf payload = { 0 };
	struct ledger_half half;
	struct ledger_open told;
	struct ledger_msg m;
	struct buf forged = { 0 };
	struct event *e;

	(void)state;
	cut(w);
	half = half_of(w, 1);
	world_power_off(w, 2);
	world_proven(w, 1, &half);
	until_said(w, MSG_OPEN);
	e = open_on_its_way(w, 1);
	assert_int_equal(ledger_msg_in(e->data.data, e->data.len, &m), 0);
	assert_int_equal(ledger_open_in(m.open.data, m.open.len, &told), 0);
	assert_int_equal(told.n_proven, 1);
	told.proven[0].proof = LEDGER_SEEN_OFF;
	ledger_open_out(&told, &payload);
	m.open.data = payload.data;
	m.open.len = payload.len;
	ledger_msg_out(&m, &forged);
	buf_free(&e->data);
	e->data = forged;
	world_settle(w);
	assert_false(ledger_of(w, 1)->term.open);
	world_free(w);
}

/* Without its vote a node does not lead, be it the lowest one. */
static void test_who_has_no_vote_does_not_lead(void **state)
{
	struct world *w = world_pair(15, 2, 0);
	struct ledger_half half;

	(void)state;
	cut(w);
	half = half_of(w, 2);
	world_power_off(w, 1);
	world_proven(w, 2, &half);
	world_run(w, US_PER_S);
	world_boot(w, 1);
	world_ring(w, BOTH, false);
	world_settle(w);
	assert_int_equal(world_status(w, 1).role, LEDGER_LEARNER);
	assert_true(world_status(w, 1).caught_up);
	world_ring(w, BOTH, false);
	until_said(w, MSG_OPEN);
	world_node(w, 2)->hold_disk = true;
	world_settle(w);
	assert_true(ledger_member(ledger_of(w, 2), 1)->acked > 0);
	assert_false(world_status(w, 2).open);
	world_node(w, 2)->hold_disk = false;
	world_settle(w);
	assert_int_equal(votes_of(w, 2, 1), 0);
	assert_int_equal(world_status(w, 1).leader, 2);
	world_free(w);
}

/* Entry @index is committed by node 1, which has heard node 2's word; node 2 has not heard its own. */
static void acknowledged_unheard(struct world *w)
{
	uint64_t before = w->facts.n;

	for (size_t i = 0; i < w->n; i++)
		w->nodes[i].hold_disk = true;
	assert_int_equal(world_propose(w, 1, 10), 0);
	world_settle(w);
	assert_int_equal(w->facts.n, before);
	world_node(w, 1)->hold_disk = world_node(w, 2)->hold_disk = false;
	world_node(w, 2)->hold_in = true;
	world_settle(w);
	assert_int_equal(w->facts.n, before + 1);
	world_lose_order(w, 2);
	world_node(w, 2)->hold_in = false;
	world_settle(w);
}

/* What a half has acknowledged stays with it when its corosync dies before that comes back to it. */
static void test_what_was_said_stays_when_the_order_is_lost(void **state)
{
	struct world *w = world_pair(18, 2, 0);
	struct ledger_half half;
	uint64_t last;

	(void)state;
	acknowledged_unheard(w);
	last = w->facts.n;
	assert_int_equal(image_last(&world_node(w, 2)->disk), last);
	world_power_off(w, 1);
	world_ring(w, TWO, false);
	world_ring(w, ONE, false);
	world_run(w, 2 * US_PER_S);
	half = half_of(w, 2);
	world_proven(w, 2, &half);
	world_run(w, 2 * US_PER_S);
	assert_true(world_node(w, 2)->applied > last);
	world_free(w);
}

/* Nor does a store of three lose its vote by that. */
static void test_a_lost_order_costs_no_vote(void **state)
{
	struct world *w = world_cluster(19, 3);

	(void)state;
	acknowledged_unheard(w);
	world_node(w, 3)->hold_disk = false;
	world_ring(w, THREE, false);
	world_until_caught_up(w, THREE, 10 * US_PER_S);
	assert_int_equal(world_status(w, 2).role, LEDGER_VOTER);
	assert_int_equal(w->alarms, 0);
	world_free(w);
}

/* A replica that differs is no half: it would have the right one's power cut. */
static void test_who_differs_is_no_half(void **state)
{
	struct world *w = world_pair(20, 2, 0);

	(void)state;
	ledger_of(w, 1)->repair.needed = true;
	ledger_of(w, 1)->repair.least = world_status(w, 1).last;
	cut(w);
	assert_false(is_half(w, 1));
	assert_true(is_half(w, 2));
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_no_half_opens_without_a_proof),
		cmocka_unit_test(test_a_half_goes_on_and_the_other_returns),
		cmocka_unit_test(test_a_half_beside_a_corosync_without_an_agent),
		cmocka_unit_test(test_another_life_is_not_steady),
		cmocka_unit_test(test_a_proof_of_an_earlier_view_is_void),
		cmocka_unit_test(test_forged_proofs),
		cmocka_unit_test(test_a_lost_store),
		cmocka_unit_test(test_a_lost_store_beside_another_life),
		cmocka_unit_test(test_a_pair_is_none_before_a_third_comes),
		cmocka_unit_test(test_an_uncommitted_pair_is_none),
		cmocka_unit_test(test_force),
		cmocka_unit_test(test_force_not_about_one_who_is_here),
		cmocka_unit_test(test_rounds_after_the_proof),
		cmocka_unit_test(test_a_proof_goes_with_its_view),
		cmocka_unit_test(test_only_a_pair_has_halves),
		cmocka_unit_test(test_an_open_that_lies),
		cmocka_unit_test(test_who_has_no_vote_does_not_lead),
		cmocka_unit_test(test_what_was_said_stays_when_the_order_is_lost),
		cmocka_unit_test(test_a_lost_order_costs_no_vote),
		cmocka_unit_test(test_who_differs_is_no_half),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
