/* SPDX-License-Identifier: Apache-2.0
 * What an engine must be like between two steps: each of those checks can fail. */
#include "kit/kit.h"

#include "cluster/ledger_priv.h"
#include "engine/engine_priv.h"
#include "world/cluster.h"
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

static void assert_breaks(struct world *w, uint32_t node, const char *word)
{
	engines_look(&w->nodes[node]);
	assert_non_null(world_broken(w));
	if (!strstr(world_broken(w), word))
		fail_msg("not the check that was meant: %s", world_broken(w));
	world_free(w);
}

static void put_ticks(struct engine *e, size_t n)
{
	for (size_t i = 0; i < n; i++)
		vec_push(&e->queue[LEDGER_CLASS_TICK], (struct buf){ 0 });
}

static void test_old_ticks_wait(void **state)
{
	struct world *w = three();

	(void)state;
	put_ticks(world_engine(w, 2), 2);
	assert_breaks(w, 2, "more messages wait");
}

static void test_nobody_sends(void **state)
{
	struct world *w = three();

	(void)state;
	assert_null(world_engine(w, 2)->flush);
	put_ticks(world_engine(w, 2), 1);
	assert_breaks(w, 2, "nobody will send them");
}

/* Node 1 leads: it may decide. */
static void test_another_one_decides(void **state)
{
	struct world *w = three();
	struct command_id id = { .node = 1, .nonce = 1 };

	(void)state;
	vec_push(&world_engine(w, 1)->deciding, id);
	engines_look(&w->nodes[1]);
	assert_null(world_broken(w));
	vec_push(&world_engine(w, 2)->deciding, id);
	assert_breaks(w, 2, "does not lead");
}

/* What the ledger says goes out in its view; one that was made before that came does not. */
static void test_an_old_message_goes_out(void **state)
{
	struct world *w = three();
	struct buf message = { 0 };

	(void)state;
	wire_put_u8(&message, LEDGER_VERSION);
	wire_put_u8(&message, 0);
	wire_put_u64(&message, world_engine(w, 2)->ledger->view.digest);
	engines_say(&w->nodes[2], message.data, message.len);
	assert_null(world_broken(w));
	world_engine(w, 2)->ledger->view.digest++;
	engines_say(&w->nodes[2], message.data, message.len);
	buf_free(&message);
	assert_breaks(w, 2, "since another view");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_old_ticks_wait),
		cmocka_unit_test(test_nobody_sends),
		cmocka_unit_test(test_another_one_decides),
		cmocka_unit_test(test_an_old_message_goes_out),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
