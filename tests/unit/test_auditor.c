/* SPDX-License-Identifier: Apache-2.0
 * The auditor hears every lie: each is told on purpose, in the name of an agent that tells the truth. */
#include "kit/kit.h"

#include "cluster/ledger_priv.h"
#include "engine/engine_priv.h"
#include "explore/cast.h"
#include "world/auditor.h"
#include "world/world_priv.h"

#include <string.h>

#define S US_PER_S

static const struct shape shape = { .nodes = 3, .guests = 1 };

static struct world *quiet(void)
{
	struct world *w = cast_new(1, &shape, NULL);

	world_run(w, 5 * S);
	assert_null(world_broken(w));
	return w;
}

static struct ledger *ledger_of(struct world *w, uint32_t node)
{
	return world_engine(w, node)->ledger;
}

/* As if the agent of @node said so in its present view and round. */
static void say(struct world *w, uint32_t node, struct ledger_msg *m)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	const struct ledger *l = ledger_of(w, node);

	m->version = l->version.spoken;
	m->view = l->view.digest;
	m->round = l->view.round;
	ledger_msg_out(m, &out);
	auditor_says(&w->nodes[node], out.data, out.len);
}

static void assert_heard(struct world *w, const char *word)
{
	assert_non_null(world_broken(w));
	if (!strstr(world_broken(w), word))
		fail_msg("not the check that was meant: %s", world_broken(w));
	world_free(w);
}

static void test_an_entry_that_is_not_there(void **state)
{
	struct world *w = quiet();
	const struct ledger *l = ledger_of(w, 2);
	struct ledger_msg m = { .type = MSG_ACK, .term = l->view.number, .ack = { log_last(l) } };

	(void)state;
	say(w, 2, &m);
	assert_null(world_broken(w));
	m.ack.index++;
	say(w, 2, &m);
	assert_heard(w, "acknowledges entry");
}

/* What stands there is of an older term. */
static void test_an_entry_of_another_term(void **state)
{
	struct world *w = quiet();
	struct ledger_msg m = { .type = MSG_ACK, .term = ledger_of(w, 2)->view.number + 1, .ack = { log_last(ledger_of(w, 2)) } };

	(void)state;
	say(w, 2, &m);
	assert_heard(w, "acknowledges entry");
}

/* The disk takes it into its cache, and the fsync fails. */
static void test_an_entry_without_its_fsync(void **state)
{
	struct world *w = quiet();
	struct ledger_msg m = { .type = MSG_ACK, .term = ledger_of(w, 2)->view.number };

	(void)state;
	world_disk_break(w, 2, WORLD_DISK_FSYNC);
	cluster_want(w, 1, "g1", DESIRED_STOPPED);
	world_run(w, S);
	assert_null(world_broken(w));
	m.ack.index = world_disk_image(w, 2)->entries.v[world_disk_image(w, 2)->entries.n - 1].index;
	say(w, 2, &m);
	assert_heard(w, "acknowledges entry");
}

static void test_a_promise_that_is_not_written(void **state)
{
	struct world *w = quiet();
	struct ledger_msg m = { .type = MSG_PROMISE, .term = ledger_of(w, 2)->log.promised };

	(void)state;
	say(w, 2, &m);
	assert_null(world_broken(w));
	m.term++;
	say(w, 2, &m);
	assert_heard(w, "promises term");
}

/* What its STATE says is what it had in memory. */
static void test_a_state_that_is_not_written(void **state)
{
	struct world *w = quiet();

	(void)state;
	w->nodes[2].disk.image.promised--;
	world_token_loss(w, 2);
	world_run(w, 2 * S);
	assert_heard(w, "says that it has promised");
}

static void test_voters_that_are_not_written(void **state)
{
	struct world *w = quiet();

	(void)state;
	ledger_of(w, 2)->log.voters.n--;
	world_token_loss(w, 2);
	world_run(w, 2 * S);
	assert_heard(w, "other voters");
}

static void test_a_term_without_promises(void **state)
{
	struct world *w = quiet();
	_cleanup_(buf_free) struct buf listed = { 0 };
	struct ledger_msg m = { .type = MSG_OPEN, .term = ledger_of(w, 1)->view.number + 1 };

	(void)state;
	ledger_open_out(&ledger_of(w, 1)->term.listed, &listed);
	m.open.data = listed.data;
	m.open.len = listed.len;
	say(w, 1, &m);
	assert_heard(w, "without the promises");
}

/* ---- views ---- */

static void test_a_word_between_two_rings(void **state)
{
	struct world *w = quiet();

	(void)state;
	w->nodes[2].ring_awaited = true;
	world_run(w, S);
	assert_heard(w, "between two rings");
}

static void test_a_view_of_another_ring(void **state)
{
	struct world *w = quiet();

	(void)state;
	ledger_of(w, 2)->view.current.ring.seq--;
	world_run(w, S);
	assert_heard(w, "a view that is not there");
}

static void test_a_gate_that_is_not_open(void **state)
{
	struct world *w = quiet();

	(void)state;
	w->nodes[2].answers[0].once = false;
	world_run(w, S);
	assert_heard(w, "believes that its ring is quorate");
}

/* It was never open in this ring: the promise came from somewhere else. */
static void test_a_promise_behind_the_gate(void **state)
{
	struct world *w = quiet();
	struct ledger_msg m = { .type = MSG_PROMISE, .term = ledger_of(w, 2)->log.promised };

	(void)state;
	world_shut_gate(w, 2, true);
	world_run(w, S);
	say(w, 2, &m);
	assert_null(world_broken(w));
	world_token_loss(w, 2);
	world_run(w, 3 * S);
	say(w, 2, &m);
	assert_heard(w, "has never been quorate");
}

static void test_two_views_with_one_name(void **state)
{
	struct world *w = quiet();
	uint64_t name = ledger_of(w, 2)->view.digest;
	struct ledger_msg m = { .type = MSG_STATE, .state = ledger_member(ledger_of(w, 2), 2)->state };

	(void)state;
	world_token_loss(w, 2);
	world_run(w, 3 * S);
	assert_null(world_broken(w));
	ledger_of(w, 2)->view.digest = name;
	say(w, 2, &m);
	assert_heard(w, "takes a view for another one");
}

/* An agent that counts whatever it hears. */
static void count_it(void *ctx, struct order_member from, const void *data, size_t len)
{
	const struct engine *e = ctx;

	(void)data, (void)len;
	ledger_member(e->ledger, from.node)->acked++;
}

static void test_a_message_of_another_view_counts(void **state)
{
	static const struct order_events credulous = { .message = count_it };
	struct world *w = quiet();
	_cleanup_(buf_free) struct buf out = { 0 };
	struct ledger_msg m = { .type = MSG_ACK, .version = ledger_of(w, 2)->version.spoken, .view = ledger_of(w, 2)->view.digest };

	(void)state;
	w->nodes[2].events = &credulous;
	m.round = ledger_of(w, 2)->view.round;
	m.term = ledger_of(w, 2)->view.number;
	ledger_msg_out(&m, &out);
	auditor_gives(&w->nodes[2], (struct order_member){ .node = 3 }, out.data, out.len);
	assert_null(world_broken(w));
	ledger_of(w, 2)->view.digest++;
	auditor_gives(&w->nodes[2], (struct order_member){ .node = 3 }, out.data, out.len);
	assert_heard(w, "of another view");
}

/* ---- votes ---- */

/* Node 1 applies one more entry, that @nodes (as bits) have acknowledged. */
static void apply_next(struct world *w, uint32_t nodes)
{
	struct ledger *l = ledger_of(w, 1);
	struct ledger_entry e = { .index = log_last(l) + 1, .kind = ENTRY_COMMAND };

	for (uint32_t i = 1; i <= 3; i++)
		ledger_member(l, i)->acked = nodes >> (i - 1) & 1 ? e.index : 0;
	auditor_applied(&w->nodes[1], &e);
}

static void test_a_majority_is_missing(void **state)
{
	struct world *w = quiet();

	(void)state;
	apply_next(w, 1);
	assert_heard(w, "no majority has acknowledged");
}

/* Node 3 has lost what it had acknowledged: it is not to be counted. */
static void test_a_store_that_was_set_back_counts(void **state)
{
	struct world *w = quiet();

	(void)state;
	world_agent_kill(w, 3);
	world_disk_roll_back(w, 3, 4);
	world_agent_start(w, 3);
	world_run(w, 3 * S);
	assert_null(world_broken(w));
	apply_next(w, 1 | 4);
	assert_heard(w, "no majority has acknowledged");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_an_entry_that_is_not_there),
		cmocka_unit_test(test_an_entry_of_another_term),
		cmocka_unit_test(test_an_entry_without_its_fsync),
		cmocka_unit_test(test_a_promise_that_is_not_written),
		cmocka_unit_test(test_a_state_that_is_not_written),
		cmocka_unit_test(test_voters_that_are_not_written),
		cmocka_unit_test(test_a_term_without_promises),
		cmocka_unit_test(test_a_word_between_two_rings),
		cmocka_unit_test(test_a_view_of_another_ring),
		cmocka_unit_test(test_a_gate_that_is_not_open),
		cmocka_unit_test(test_a_promise_behind_the_gate),
		cmocka_unit_test(test_two_views_with_one_name),
		cmocka_unit_test(test_a_message_of_another_view_counts),
		cmocka_unit_test(test_a_majority_is_missing),
		cmocka_unit_test(test_a_store_that_was_set_back_counts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
