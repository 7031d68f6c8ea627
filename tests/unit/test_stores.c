/* SPDX-License-Identifier: Apache-2.0
 * What nodes make of each other's stores is compared with what is so: each of those checks can fail. */
#include "kit/kit.h"

#include "cluster/ledger_priv.h"
#include "engine/engine_priv.h"
#include "world/cluster.h"
#include "world/witness.h"
#include "world/world_priv.h"

#include <string.h>

#define S US_PER_S

static struct world *three(void)
{
	struct world *w = cluster_new(1, 3);

	assert_true(cluster_all_current(w, 20 * S));
	world_run(w, S);
	assert_null(world_broken(w));
	return w;
}

static struct ledger *ledger_of(struct world *w, uint32_t node)
{
	return world_engine(w, node)->ledger;
}

static struct ledger_seen *memory_of(struct ledger *l, uint32_t node)
{
	size_t i = 0;

	while (l->voters.seen[i].node != node)
		i++;
	return &l->voters.seen[i];
}

static void assert_broken(struct world *w, const char *word)
{
	world_run(w, 3 * S);
	assert_non_null(world_broken(w));
	if (!strstr(world_broken(w), word))
		fail_msg("not the check that was meant: %s", world_broken(w));
	world_free(w);
}

/* There is no room in its memory. */
static void test_an_acknowledgement_is_not_remembered(void **state)
{
	struct world *w = three();
	struct ledger *l = ledger_of(w, 2);

	(void)state;
	memset(l->voters.seen, 0, sizeof(l->voters.seen));
	l->voters.n_seen = LEDGER_VOTERS_MAX;
	world_token_loss(w, 1);
	assert_broken(w, "does not remember");
}

/* Everybody has forgotten what the store had said. */
static void test_a_store_that_was_set_back_counts(void **state)
{
	struct world *w = three();

	(void)state;
	world_agent_kill(w, 1);
	world_disk_roll_back(w, 1, 4);
	assert_true(w->nodes[1].disk.fate.less);
	ledger_of(w, 2)->voters.n_seen = ledger_of(w, 3)->voters.n_seen = 0;
	world_agent_start(w, 1);
	assert_broken(w, "has lost what it had acknowledged");
}

/* It has no vote, and that is right; it is let in again, and has lost nothing since. */
static void test_a_store_that_was_set_back_does_not_count(void **state)
{
	struct world *w = three();
	struct err err;

	(void)state;
	world_agent_kill(w, 1);
	world_disk_roll_back(w, 1, 4);
	world_agent_start(w, 1);
	world_run(w, 3 * S);
	assert_true(w->nodes[1].disk.fate.less);
	assert_int_equal(engine_cluster_join(world_engine(w, 1), false, &err), 0);
	assert_true(cluster_all_current(w, 20 * S));
	assert_false(w->nodes[1].disk.fate.less);
	world_token_loss(w, 1);
	world_run(w, 3 * S);
	assert_null(world_broken(w));
	world_free(w);
}

/* Somebody remembers more than there ever was. */
static void test_a_sound_store_is_mistrusted(void **state)
{
	struct world *w = three();

	(void)state;
	memory_of(ledger_of(w, 2), 1)->promised += 100;
	world_token_loss(w, 1);
	assert_broken(w, "which has lost nothing");
}

/* As if there had been no such record. */
static void test_a_store_was_let_in_by_another_record(void **state)
{
	struct world *w = three();

	(void)state;
	vec_clear(&w->admissions);
	world_token_loss(w, 1);
	assert_broken(w, "and it was not");
}

/* As if the one before had not been committed when it came. */
static void test_two_records_at_once(void **state)
{
	struct world *w = three();
	struct stores_counted before = stores_before(&w->nodes[2], 1);

	(void)state;
	stores_after(&w->nodes[2], 1, &before);
	assert_null(world_broken(w));
	before.record_index = before.commit + 1;
	stores_after(&w->nodes[2], 1, &before);
	assert_broken(w, "while the one before is not committed");
}

/* A transaction deletes the last thing that node 2 has acknowledged, and that was applied. */
static void test_what_counts_is_deleted(void **state)
{
	struct world *w = three();
	struct ledger_image *on = &w->nodes[2].disk.image;
	ledger_entries cut = { 0 };

	(void)state;
	vec_push(&cut, on->entries.v[on->entries.n - 1]);
	stores_written(&w->nodes[2], &cut);
	assert_null(world_broken(w));		/* it was written again at once */
	w->nodes[2].disk.fate.counts = cut.v[0].index;
	on->entries.n--;
	stores_written(&w->nodes[2], &cut);
	on->entries.n++;
	vec_free(&cut);
	assert_broken(w, "which it had acknowledged");
}

static void test_a_snapshot_is_below_older_entries(void **state)
{
	struct world *w = three();
	ledger_entries none = { 0 };

	(void)state;
	w->nodes[2].disk.image.snapshot.term = 1000;
	stores_written(&w->nodes[2], &none);
	assert_broken(w, "above a snapshot of term 1000");
}

/* As if it had promised more than the others' term. */
static void test_somebody_acknowledges_below_its_promise(void **state)
{
	struct world *w = three();
	struct stores_counted before = stores_before(&w->nodes[2], 2);

	(void)state;
	ledger_of(w, 2)->log.promised += 10;
	before.acked = 0;
	stores_after(&w->nodes[2], 2, &before);
	ledger_of(w, 2)->log.promised -= 10;
	assert_broken(w, "to take part in none below");
}

/* As if @l, of two that are a pair, had just opened by itself. */
static void open_by_half(struct world *w, struct ledger *l)
{
	struct stores_counted before = stores_before(&w->nodes[1], 1);

	before.open = false;
	l->term.source = 1;
	l->term.listed.n_proven = 1;
	l->term.listed.proven[0].node = 2;
	l->term.listed.proven[0].proof = LEDGER_FENCED;
	stores_after(&w->nodes[1], 1, &before);
}

static void test_half_that_has_not_voted(void **state)
{
	struct world *w = three();
	struct ledger *l = ledger_of(w, 1);

	(void)state;
	ledger_member(l, 1)->state.voters.pair = true;
	open_by_half(w, l);
	assert_null(world_broken(w));
	w->nodes[1].disk.fate.voted--;
	open_by_half(w, l);
	assert_broken(w, "has not voted since");
}

static void test_half_that_is_none(void **state)
{
	struct world *w = three();

	(void)state;
	open_by_half(w, ledger_of(w, 1));
	assert_broken(w, "is not half of a pair");
}

static void test_a_pair_changes_its_voters(void **state)
{
	struct world *w = three();
	struct ledger_voters now = *witness_voters(w->witness), before = now;

	(void)state;
	before.pair = true;
	stores_record(w, &before, &now, 1000);
	assert_null(world_broken(w));
	before.n--;
	stores_record(w, &before, &now, 1001);
	assert_broken(w, "changes the voters of a pair");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_an_acknowledgement_is_not_remembered),
		cmocka_unit_test(test_a_store_that_was_set_back_counts),
		cmocka_unit_test(test_a_store_that_was_set_back_does_not_count),
		cmocka_unit_test(test_a_sound_store_is_mistrusted),
		cmocka_unit_test(test_a_store_was_let_in_by_another_record),
		cmocka_unit_test(test_two_records_at_once),
		cmocka_unit_test(test_what_counts_is_deleted),
		cmocka_unit_test(test_a_snapshot_is_below_older_entries),
		cmocka_unit_test(test_somebody_acknowledges_below_its_promise),
		cmocka_unit_test(test_half_that_has_not_voted),
		cmocka_unit_test(test_half_that_is_none),
		cmocka_unit_test(test_a_pair_changes_its_voters),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
