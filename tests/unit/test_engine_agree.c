/* SPDX-License-Identifier: Apache-2.0
 * Whole engines that find out whether they agree: replicas that differ, readers who want to miss nothing, agents of two versions. */
#include "kit/kit.h"

#include "engine/engine_priv.h"
#include "world/cluster.h"
#include "world/world_priv.h"

#include <string.h>

#define S US_PER_S

static struct engine_status status_of(struct world *w, uint32_t node)
{
	struct engine_status s;

	engine_status(world_engine(w, node), &s);
	return s;
}

static int compare(struct world *w, uint32_t node, struct err *ret_err)
{
	struct command c = { .kind = CMD_CHECKPOINT };

	return world_order(w, node, &c, ret_err);
}

static struct world *with_guest(uint64_t seed)
{
	struct world *w = cluster_new(seed, 3);

	cluster_define(w, "web1", 256);
	cluster_want(w, 1, "web1", DESIRED_RUNNING);
	cluster_until(w, (struct cluster_wish){ 1, "web1", GUEST_RUNNING, 0, 0 }, 20 * S);
	return w;
}

static void assert_equal(struct world *w)
{
	char a[65], b[65];

	for (uint32_t n = 2; n <= 3; n++) {
		assert_int_equal(engine_model(world_engine(w, 1))->index, engine_model(world_engine(w, n))->index);
		assert_string_equal(engine_digest(world_engine(w, 1), a), engine_digest(world_engine(w, n), b));
	}
}

static size_t times(const char *text, const char *word)
{
	size_t n = 0;

	for (; (text = strstr(text, word)); text++)
		n++;
	return n;
}

/* Whichever node it is, the leader too: it stops, takes the others' state, has all compare again, and is equal. Its guest goes on. */
static void test_a_replica_that_differs(void **state)
{
	(void)state;
	for (uint32_t n = 1; n <= 3; n++) {
		struct world *w = with_guest(n);
		uint64_t before;
		struct err err;

		world_run(w, S);
		world_flip(w, n);
		before = times(world_trace(w), "web1: running");
		assert_int_equal(compare(w, n % 3 + 1, &err), 0);
		world_run(w, 5 * S);
		assert_true(status_of(w, n).current);
		assert_non_null(strstr(world_trace(w), "this node has taken the state of node"));
		assert_equal(w);
		assert_false(world_flipped(w, n));
		assert_int_equal(times(world_trace(w), "web1: running"), before);	/* no event is told anew */
		assert_null(engine_alarm(world_engine(w, n % 3 + 1), 0));
		assert_null(world_broken(w));
		world_free(w);
	}
}

static bool differs(struct world *w, void *ctx)
{
	return status_of(w, *(uint32_t *)ctx).ledger.differs;
}

/* As long as it differs it takes no orders, answers nothing as current and says why. */
static void test_stopped_while_it_differs(void **state)
{
	struct world *w = with_guest(4);
	struct command order = { .kind = CMD_CHECKPOINT };
	struct command_id id;
	uint32_t node = 2;
	uint64_t ticket;
	struct err err;

	(void)state;
	world_flip(w, node);
	assert_int_equal(compare(w, 1, &err), 0);
	assert_true(world_until(w, differs, &node, 5 * S));
	assert_false(status_of(w, node).current);
	assert_non_null(strstr(status_of(w, node).why_not, "not that of the majority"));
	assert_int_equal(engine_submit(world_engine(w, node), &order, NULL, NULL, &id, &err), -EAGAIN);
	assert_int_equal(engine_ask(world_engine(w, node), &ticket, &err), -EAGAIN);
	world_run(w, 5 * S);
	assert_true(status_of(w, node).current);
	world_free(w);
}

/* Two of three are there, and differ: both go on, with an alarm; when the third is back it is known who is right. */
static void test_no_majority(void **state)
{
	struct world *w = with_guest(5);
	struct err err;

	(void)state;
	world_crash(w, 3);
	world_run(w, 5 * S);
	world_flip(w, 1);
	assert_int_equal(compare(w, 2, &err), 0);
	world_run(w, 5 * S);
	for (uint32_t n = 1; n <= 2; n++) {
		assert_true(status_of(w, n).current);
		assert_non_null(strstr(engine_alarm(world_engine(w, n), 0), "no majority"));
	}
	world_boot(w, 3);
	assert_true(cluster_all_current(w, 30 * S));
	world_run(w, 5 * S);
	for (uint32_t n = 1; n <= 3; n++) {
		assert_true(status_of(w, n).current);
		assert_null(engine_alarm(world_engine(w, n), 0));
	}
	assert_false(world_flipped(w, 1));
	assert_equal(w);
	world_free(w);
}

/* Each that answers has the same sum after the entry that was asked for. */
static void test_compared(void **state)
{
	struct world *w = with_guest(6);
	struct id first, sum;
	struct err err;
	uint64_t index;

	(void)state;
	assert_int_equal(compare(w, 1, &err), 0);
	index = engine_model(world_engine(w, 1))->index;
	world_run(w, S);
	assert_int_equal(engine_compared(world_engine(w, 2), 1, index, &first), LEDGER_SAME);
	for (uint32_t n = 2; n <= 3; n++) {
		assert_int_equal(engine_compared(world_engine(w, 2), n, index, &sum), LEDGER_SAME);
		assert_true(id_equal(&first, &sum));
	}
	assert_int_equal(engine_compared(world_engine(w, 2), 9, index, &sum), LEDGER_NO_ANSWER);
	world_free(w);
}

/* ---- reads ---- */

/* At most two ticks, a little more where nodes tick apart. */
static void test_read(void **state)
{
	struct world *w = with_guest(7);
	uint64_t ticket;
	struct err err;

	(void)state;
	assert_int_equal(engine_ask(world_engine(w, 3), &ticket, &err), 0);
	assert_int_equal(engine_answered(world_engine(w, 3), ticket, &err), 0);
	world_run(w, 2 * LEDGER_TICK_US + 2 * US_PER_MS);
	assert_int_equal(engine_answered(world_engine(w, 3), ticket, &err), 1);
	world_free(w);
}

/* Before the token is missed a node that is cut off believes to be in the majority: it must not answer. Then it knows. */
static void test_read_when_cut_off(void **state)
{
	struct world *w = with_guest(8);
	uint64_t ticket;
	struct err err;

	(void)state;
	world_split(w, 1 << 2);
	assert_true(status_of(w, 3).current);
	assert_int_equal(engine_ask(world_engine(w, 3), &ticket, &err), 0);
	for (int i = 0; i < 50; i++) {
		world_run(w, 100 * US_PER_MS);
		assert_int_not_equal(engine_answered(world_engine(w, 3), ticket, &err), 1);
	}
	assert_int_equal(engine_answered(world_engine(w, 3), ticket, &err), -EAGAIN);
	assert_int_equal(engine_ask(world_engine(w, 3), &ticket, &err), -EAGAIN);
	assert_non_null(strstr(err.text, "cannot reach the majority"));
	world_free(w);
}

/* ---- versions ---- */

static void update(struct world *w, uint32_t n)
{
	world_set_version(w, n, 0);
	world_agent_kill(w, n);
	world_run(w, S);
	world_agent_start(w, n);
	assert_true(cluster_all_current(w, 30 * S));
	world_run(w, S);
}

/* All of its agents speak @version. */
static struct world *old_cluster(uint64_t seed, uint32_t n_nodes, uint8_t version)
{
	struct world *w = world_new(seed, n_nodes);

	for (uint32_t n = 1; n <= n_nodes; n++)
		world_set_version(w, n, version);
	cluster_begin(w, n_nodes);
	return w;
}

/* From level 4, the first that was released: what came with level 5 waits for the last update, and all else goes on. */
static void test_update_of_a_release(void **state)
{
	struct world *w = old_cluster(13, 3, 4);
	struct command away = { .kind = CMD_NODE_AWAY, .node = 2, .size = 30 };
	uint64_t ticket;
	struct err err;

	(void)state;
	world_run(w, S);
	for (uint32_t n = 3; n >= 1; n--) {
		assert_int_equal(engine_model(world_engine(w, 1))->level, 4);
		assert_int_equal(engine_ask(world_engine(w, 3), &ticket, &err), 0);
		assert_int_equal(compare(w, 3, &err), 0);
		away.incarnation = model_node(engine_model(world_engine(w, 3)), 2)->incarnation;
		assert_int_equal(world_order(w, 3, &away, &err), -EINVAL);
		assert_non_null(strstr(err.text, "updated"));
		update(w, n);
	}
	away.incarnation = model_node(engine_model(world_engine(w, 3)), 2)->incarnation;
	assert_int_equal(world_order(w, 3, &away, &err), 0);
	/* The level has risen once to 4 and once to 5. */
	assert_int_equal(times(world_story(w), "older ones take no part any more"), 1);
	assert_int_equal(times(world_story(w), "older agents can no longer join"), 1);
	for (uint32_t n = 1; n <= 3; n++) {
		assert_int_equal(engine_model(world_engine(w, n))->level, LEDGER_VERSION);
		assert_true(model_node(engine_model(world_engine(w, n)), 2)->away_until_us > 0);
	}
	assert_equal(w);
	assert_null(world_broken(w));
	world_free(w);
}

/* A node whose agent was not updated is told off when the others were: they go on, and say so. It is let back when it is. */
static void test_too_old(void **state)
{
	struct world *w = with_guest(10);

	(void)state;
	world_set_version(w, 2, LEDGER_VERSION_OLDEST);
	world_agent_kill(w, 2);
	world_disk_damage(w, 2);	/* an agent of version 4 does not start on a store of level 5 */
	world_agent_start(w, 2);
	world_run(w, 5 * S);
	assert_true(status_of(w, 1).current);
	assert_true(status_of(w, 3).current);
	assert_false(status_of(w, 2).current);
	assert_non_null(strstr(engine_alarm(world_engine(w, 1), 0), "agent of node 2 speaks version 4"));
	update(w, 2);
	assert_true(cluster_all_current(w, 30 * S));
	assert_null(engine_alarm(world_engine(w, 1), 0));
	assert_null(world_broken(w));
	world_free(w);
}

/* A store of a later version: its agent does not begin, and changes nothing. */
static void test_from_the_future(void **state)
{
	struct world *w = with_guest(11);
	struct command c = { .kind = CMD_LEVEL, .level = LEDGER_VERSION + 1 };
	struct err err;
	uint64_t last;

	(void)state;
	world_order(w, 1, &c, &err);
	world_run(w, S);
	for (uint32_t n = 1; n <= 3; n++)
		assert_true(world_engine(w, n)->stuck);
	assert_non_null(strstr(world_trace(w), "speak version 11, this one up to 10: update it"));
	world_agent_kill(w, 2);
	last = w->nodes[2].disk.image.entries.n;
	world_agent_start(w, 2);
	world_run(w, 5 * S);
	assert_int_equal(w->nodes[2].disk.image.entries.n, last);
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_replica_that_differs),
		cmocka_unit_test(test_stopped_while_it_differs),
		cmocka_unit_test(test_no_majority),
		cmocka_unit_test(test_compared),
		cmocka_unit_test(test_read),
		cmocka_unit_test(test_read_when_cut_off),
		cmocka_unit_test(test_update_of_a_release),
		cmocka_unit_test(test_too_old),
		cmocka_unit_test(test_from_the_future),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
