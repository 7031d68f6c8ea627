/* SPDX-License-Identifier: Apache-2.0
 * The whole state out of a cluster that is lost, and in to one that is born of it: nothing is
 * forgotten, and no guest runs before it may. */
#include "kit/kit.h"

#include "engine/engine_priv.h"
#include "world/cluster.h"
#include "world/world_priv.h"
#include "policy/events.h"

#include <string.h>

#define S US_PER_S

/* Three nodes; web1 runs on @node (0: wherever). */
static struct world *with_guest(uint64_t seed)
{
	struct world *w = cluster_new(seed, 3);

	cluster_define(w, "web1", 256);
	cluster_want(w, 1, "web1", DESIRED_RUNNING);
	cluster_until(w, (struct cluster_wish){ 1, "web1", GUEST_RUNNING, 0, 0 }, 40 * S);
	return w;
}

static struct engine_export export(struct world *w, uint32_t node)
{
	struct engine_export x;
	struct err err = { 0 };

	if (engine_export(world_engine(w, node), &x, &err) < 0)
		fail_msg("%s", err.text);
	return x;
}

static int import(struct world *w, uint32_t node, const struct engine_export *x, bool dry_run, struct engine_import *ret,
		  struct err *ret_err)
{
	return engine_import(world_engine(w, node), x->state.data, x->state.len, dry_run, "root", ret, ret_err);
}

/* All agents end, all disks are lost; the machines go on, with what runs on them. */
static void lose_all(struct world *w)
{
	for (uint32_t n = 1; n <= 3; n++) {
		world_agent_kill(w, n);
		world_disk_wipe(w, n);
	}
	world_born_anew(w);
	for (uint32_t n = 1; n <= 3; n++)
		world_agent_start(w, n);
	world_run(w, 5 * S);
}

static bool told(struct world *w, uint32_t node, const char *text)
{
	const struct model *m = engine_model(world_engine(w, node));

	for (size_t i = 0; i < m->events.n; i++)
		if (strstr(event_sentence(m, &m->events.v[i].body).text, text))
			return true;
	return false;
}

/* What a node that exports says of its state is what all say; exporting changes nothing but leaves an event. */
static void test_export(void **state)
{
	struct world *w = with_guest(41);
	struct engine_export a = export(w, 1), b = export(w, 2);
	char digest[65];

	(void)state;
	assert_string_equal(a.digest, engine_digest(world_engine(w, 1), digest));
	assert_int_equal(a.index, engine_model(world_engine(w, 1))->index);
	if (a.index == b.index) {
		assert_int_equal(a.state.len, b.state.len);
		assert_memory_equal(a.state.data, b.state.data, a.state.len);
	}
	engine_note(world_engine(w, 1), NOTICE(CLUSTER_EXPORTED, NUM(7)), "root");
	world_run(w, S);
	assert_true(told(w, 3, "ledger exported at index 7 (by root on n1)"));
	engine_export_free(&a);
	engine_export_free(&b);
	world_free(w);
}

/*
 * Born anew on a node of the old cluster: its guests are known, and run on. The others join, and all have the same; the index went
 * on, so that what bears an old epoch is older than whatever is granted now.
 */
static void test_import(void **state)
{
	struct world *w = with_guest(42);
	struct engine_export x = export(w, 1);
	uint32_t owner = cluster_guest(w, 1, "web1")->owner.node;
	struct engine_import i;
	struct err err = { 0 };
	char a[65], b[65];

	(void)state;
	lose_all(w);
	if (import(w, owner, &x, true, &i, &err) < 0)
		fail_msg("%s", err.text);
	assert_string_equal(i.digest, x.digest);
	assert_int_equal(i.guests, 1);
	assert_int_equal(i.guests_here, 1);
	assert_int_equal(i.guests_away, 0);
	assert_int_equal(i.nodes, 3);
	assert_null(cluster_guest(w, owner, "web1"));	/* nothing was done yet */
	assert_int_equal(import(w, owner, &x, false, &i, &err), 0);
	world_run(w, 5 * S);
	assert_true(engine_current(world_engine(w, owner)));
	assert_int_equal(cluster_guest(w, owner, "web1")->state, GUEST_RUNNING);
	assert_true(told(w, owner, "created from an export of index"));
	for (uint32_t n = 1; n <= 3; n++)
		if (n != owner)
			assert_int_equal(engine_cluster_join(world_engine(w, n), false, &err), 0);
	assert_true(cluster_all_current(w, 30 * S));
	world_run(w, 2 * S);
	assert_true(engine_model(world_engine(w, 1))->index > x.index);
	assert_string_equal(engine_digest(world_engine(w, 1), a), engine_digest(world_engine(w, 2), b));
	assert_string_equal(engine_digest(world_engine(w, 1), a), engine_digest(world_engine(w, 3), b));
	assert_int_equal(cluster_guest(w, 1, "web1")->owner.node, owner);
	assert_null(world_broken(w));
	engine_export_free(&x);
	world_free(w);
}

/* A guest of a node that is away is not started elsewhere by that: its node must be proven off first. */
static void test_owners_stay(void **state)
{
	struct world *w = with_guest(43);
	struct engine_export x = export(w, 1);
	uint32_t owner = cluster_guest(w, 1, "web1")->owner.node, here = owner == 1 ? 2 : 1;
	struct engine_import i;
	struct err err = { 0 };

	(void)state;
	lose_all(w);
	world_agent_kill(w, owner);	/* its machine runs on, and so does its guest */
	world_run(w, 2 * S);
	assert_int_equal(import(w, here, &x, false, &i, &err), 0);
	assert_int_equal(i.guests_away, 1);
	world_run(w, 10 * S);
	assert_true(engine_current(world_engine(w, here)));
	assert_int_equal(cluster_guest(w, here, "web1")->owner.node, owner);
	assert_false(told(w, here, "proven off"));
	/* After its thirty seconds it is fenced by the device that the state names, and only then. */
	cluster_until(w, (struct cluster_wish){ here, "web1", GUEST_RUNNING, owner, here }, 300 * S);
	assert_true(told(w, here, "proven off"));
	assert_null(world_broken(w));
	engine_export_free(&x);
	world_free(w);
}

/* The store is as one that was born: it is read back by the next life of the agent. */
static void test_survives_a_restart(void **state)
{
	struct world *w = with_guest(44);
	struct engine_export x = export(w, 1);
	struct engine_import i;
	struct err err = { 0 };

	(void)state;
	lose_all(w);
	assert_int_equal(import(w, 1, &x, false, &i, &err), 0);
	world_run(w, 5 * S);
	world_agent_kill(w, 1);
	world_agent_start(w, 1);
	world_run(w, 5 * S);
	assert_true(engine_current(world_engine(w, 1)));
	assert_non_null(cluster_guest(w, 1, "web1"));
	engine_export_free(&x);
	world_free(w);
}

/* Where there is a ledger, here or near, nothing is imported; and nothing that does not decode whole. */
static void test_refused(void **state)
{
	struct world *w = with_guest(45);
	struct engine_export x = export(w, 1);
	struct engine_import i;
	struct err err = { 0 };

	(void)state;
	assert_int_equal(import(w, 1, &x, false, &i, &err), -EEXIST);
	world_agent_kill(w, 3);
	world_disk_wipe(w, 3);
	world_agent_start(w, 3);
	world_run(w, 2 * S);
	assert_int_equal(import(w, 3, &x, false, &i, &err), -EEXIST);
	lose_all(w);
	assert_int_equal(engine_export(world_engine(w, 1), &x, &err), -ENODEV);
	for (size_t len = 0; len < x.state.len; len += 7)
		assert_true(engine_import(world_engine(w, 1), x.state.data, len, false, "root", &i, &err) < 0);
	x.state.data[0] = 99;
	assert_int_equal(import(w, 1, &x, false, &i, &err), -EPROTO);
	assert_true(id_is_none(&world_disk_image(w, 1)->cluster));
	engine_export_free(&x);
	world_free(w);
}

/* A node that the state knows by another id or name is another machine: a proof of its end would be a lie. */
static void test_not_this_node(void **state)
{
	struct world *w = with_guest(46);
	struct model *m = state_model(world_engine(w, 1)->state);
	struct engine_import i;
	struct engine_export x;
	struct err err = { 0 };

	(void)state;
	STRCPY(model_node(m, 1)->name, "elsewhere");
	x = export(w, 1);
	lose_all(w);
	assert_int_equal(import(w, 1, &x, false, &i, &err), -EINVAL);
	assert_non_null(strstr(err.text, "node 1 is elsewhere in it, but is n1 here"));
	assert_int_equal(import(w, 2, &x, true, &i, &err), 0);
	engine_export_free(&x);
	world_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_export),	       cmocka_unit_test(test_import),  cmocka_unit_test(test_owners_stay),
		cmocka_unit_test(test_survives_a_restart), cmocka_unit_test(test_refused), cmocka_unit_test(test_not_this_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
