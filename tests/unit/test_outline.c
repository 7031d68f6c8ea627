/* SPDX-License-Identifier: Apache-2.0
 * Outlines: what is written is read back as a cluster for which policy decides the same; what makes no sense is refused by name. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "crowd/crowd.h"
#include "outline/outline.h"
#include "policy/copies.h"
#include "policy/foretell.h"

#include <string.h>

static struct model *read_back(const struct model *m)
{
	_cleanup_(buf_free) struct buf text = { 0 }, again = { 0 };
	struct model *copy = NULL;
	struct err err = { 0 };

	outline_out(m, &text);
	if (outline_in(text.data, text.len, &copy, &err) < 0)
		fail_msg("%s\n%s", err.text, buf_cstr(&text));
	outline_out(copy, &again);
	assert_string_equal(buf_cstr(&text), buf_cstr(&again));
	return copy;
}

/* The same plan from the cluster and from its outline. */
static void test_plans_alike(void **state)
{
	struct arena *a = arena_new(3, false);
	struct command drain = { .kind = CMD_NODE_DRAIN, .node = 1 };
	struct whatif what = { .orders = &drain, .n_orders = 1 };
	struct foretold here, there;
	struct model *copy;
	struct err err;

	(void)state;
	arena_run(a, "web1", 300, 1);
	arena_run(a, "web2", 300, 2);
	arena_run(a, "db1", 100, 3);
	arena_run(a, "db2", 100, 3);
	copy = read_back(a->m);
	assert_int_equal(foretell(a->m, &a->conf, a->now, &what, &here, &err), 0);
	assert_int_equal(foretell(copy, &a->conf, copy->time_us, &what, &there, &err), 0);
	assert_int_equal(here.steps.n, 1);
	assert_true(here.sum == there.sum);
	foretold_free(&here);
	foretold_free(&there);
	model_free(copy);
	arena_free(a);
}

static int foretell_order(const struct model *m, struct command order, struct foretold *ret)
{
	struct whatif what = { .orders = &order, .n_orders = 1 };
	struct err err;

	return foretell(m, &ha_conf_default, m->time_us, &what, ret, &err);
}

static void test_a_migration_in_progress(void **state)
{
	struct command slow = { .kind = CMD_GUEST_MIGRATE, .name = "web1", .node = 2, .mib_per_s = 3 };
	struct arena *a = arena_new(3, false);
	_cleanup_(model_freep) struct model *copy = NULL;
	struct foretold f;

	(void)state;
	a->m->level = 9;
	arena_run(a, "web1", 300, 1);
	assert_int_equal(arena_apply(a, &slow), 0);
	arena_decide(a);
	arena_is(a, "web1", GUEST_MIGRATING, 1);
	copy = read_back(a->m);
	assert_int_equal(foretell_order(copy, slow, &f), -EBUSY);

	assert_int_equal(foretell_order(copy, (struct command){ .kind = CMD_NODE_DRAIN, .node = 1 }, &f), 0);
	assert_int_equal(f.steps.n, 1);
	assert_true(f.steps.v[0].anyway && f.ends_us >= 100 * US_PER_S);
	foretold_free(&f);

	assert_int_equal(foretell_order(copy, (struct command){ .kind = CMD_NODE_DRAIN, .node = 2 }, &f), 0);
	assert_int_equal(f.steps.n, 2);
	assert_true(f.steps.v[1].from == 2 && !f.steps.v[1].anyway);
	foretold_free(&f);
	arena_free(a);
}

static void test_a_reboot_returns_to_its_node(void **state)
{
	struct arena *a = arena_new(3, false);
	_cleanup_(model_freep) struct model *copy = NULL;
	struct foretold f;
	struct err err;

	(void)state;
	a->m->level = 9;
	arena_run(a, "web1", 100, 1);
	arena_run(a, "db1", 200, 2);
	arena_run(a, "db2", 200, 3);
	arena_run(a, "db3", 400, 1);
	assert_int_equal(arena_kind(a, CMD_GUEST_REBOOT, "web1", 0), 0);
	arena_decide(a);
	copy = read_back(a->m);
	assert_int_equal(foretell(copy, &a->conf, copy->time_us, &(struct whatif){ 0 }, &f, &err), 0);
	assert_int_equal(f.steps.n, 1);
	assert_int_equal(f.steps.v[0].to, 1);
	foretold_free(&f);
	arena_free(a);
}

/* Whatever a cluster has and lacks, its outline can be read: a node without a fence device, one that has not told its memory, ... */
static void test_any_cluster(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 3000; seed++) {
		_cleanup_(model_freep) struct model *m = crowd_any(seed);

		model_free(read_back(m));
	}
}

/* A plan knows where the copies are. Node 9 has left the cluster. */
static void test_copies(void **state)
{
	struct command pool = { .kind = CMD_POOL_DEFINE, .name = "p", .detail = "drbd", .text = "vg0:n1,n2", .node = 1, .executor = 2 };
	struct command volume = { .kind = CMD_VOLUME_CREATE, .pool = "p", .name = "v", .size = 4096 };
	struct arena *a = arena_new(3, false);
	_cleanup_(model_freep) struct model *copy = NULL;

	(void)state;
	a->m->level = 6;
	vec_add(&pool.params);
	assert_int_equal(arena_apply(a, &pool) ?: arena_apply(a, &volume) ?: arena_define(a, "web1", 128), 0);
	vec_push(&arena_guest(a, "web1")->volumes, (struct guest_volume){ "p", "v", false });
	copy = read_back(a->m);
	for (uint32_t node = 1; node <= 3; node++)
		assert_int_equal(!copies_lacking(copy, model_guest(copy, "web1"), node), node == 1);
	model_pool(a->m, "p")->holders.first = 9;
	model_free(read_back(a->m));
	arena_free(a);
}

/* A password of a fence device is no part of it. */
static void test_no_secrets(void **state)
{
	struct arena *a = arena_new(2, false);
	_cleanup_(buf_free) struct buf text = { 0 };

	(void)state;
	outline_out(a->m, &text);
	assert_true(strstr(text.data, "fence_test") != NULL);
	assert_null(strstr(text.data, "hidden-word"));
	arena_free(a);
}

#define HEAD "{\"format\":\"domus-outline\",\"version\":1,"
#define NODES "\"nodes\":[{\"name\":\"n1\",\"memory_mib\":1024},{\"name\":\"n2\",\"memory_mib\":1024,\"state\":\"lost\"}],"

/* Written by hand: what is left out has its usual meaning. */
static void test_by_hand(void **state)
{
	static const char text[] = HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":10,\"node\":\"n1\"},"
					      "{\"name\":\"b\",\"memory_mib\":10,\"node\":\"n2\"},{\"name\":\"c\",\"memory_mib\":10}]}";
	struct model *m = NULL;
	struct err err = { 0 };

	(void)state;
	assert_int_equal(outline_in(text, strlen(text), &m, &err), 0);
	assert_int_equal(model_guest(m, "a")->state, GUEST_RUNNING);
	assert_int_equal(model_guest(m, "b")->state, GUEST_LOST);
	assert_non_null(
		strstr(model_guest(m, "b")->reasons.v[0].body.notice, "domus node confirm-off n2"));
	assert_int_equal(model_guest(m, "c")->state, GUEST_STOPPED);
	assert_int_equal(model_guest(m, "c")->desired, DESIRED_RUNNING);
	assert_int_equal(model_node_named(m, "n2")->id, 2);
	model_free(m);
}

/* Other programs write null for what is not there, as ours does. */
static void test_null_is_absent(void **state)
{
	static const char text[] =
		"{\"format\":\"domus-outline\",\"version\":1,\"cluster\":null,\"index\":null,\"time_us\":null,\"policy\":null,"
		"\"nodes\":[{\"name\":\"n1\",\"id\":null,\"memory_mib\":1024,\"cpus\":null,\"state\":null,\"ruled\":null,"
		"\"since_us\":null,\"fenced_by\":null,\"facts\":null}],"
		"\"guests\":[{\"name\":\"a\",\"memory_mib\":10,\"vcpus\":null,\"desired\":null,\"state\":null,\"node\":null,"
		"\"since_us\":null,\"facts\":null,\"needs\":null,\"restart_max\":null,\"restart_window_s\":null,\"ran\":null,"
		"\"guest_agent\":null,\"ready\":null,\"failures\":null,\"last_move\":null}]}";
	static const char bare[] = HEAD "\"nodes\":[{\"name\":\"n1\",\"memory_mib\":1024}],\"guests\":[{\"name\":\"a\",\"memory_mib\":10}]}";
	_cleanup_(buf_free) struct buf one = { 0 }, other = { 0 };
	struct model *with = NULL, *without = NULL;
	struct err err = { 0 };

	(void)state;
	if (outline_in(text, strlen(text), &with, &err) < 0)
		fail_msg("%s", err.text);
	assert_int_equal(outline_in(bare, strlen(bare), &without, &err), 0);
	outline_out(with, &one);
	outline_out(without, &other);
	assert_string_equal(buf_cstr(&one), buf_cstr(&other));
	model_free(with);
	model_free(without);
}

static void test_refused(void **state)
{
	static const struct {
		const char *text, *fault;
	} rows[] = {
		{ "", "line 1" },
		{ "[]", "outline" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":1,\"wants\":[\"flag=pcid\"]}]}", "\"wants\"[0]: write a colon" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":\"1G\"}]}", "\"guests\"[0] (a): \"memory_mib\" must be a whole number" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory\":1}]}", "\"guests\"[0] (a): there is no key \"memory\"" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":1,\"failures\":[{\"node\":\"n1\"}]}]}",
		  "\"guests\"[0] (a): \"failures\"[0]: \"time_us\" is missing" },
		{ "{\"format\":\"x\",\"version\":1,\"nodes\":[],\"guests\":[]}", "\"format\"" },
		{ HEAD "\"nodes\":[],\"guests\":[],\"more\":1}", "more" },
		{ HEAD "\"nodes\":{},\"guests\":[]}", "\"nodes\" must be an array" },
		{ HEAD "\"nodes\":[{\"name\":\"n\\t1\",\"memory_mib\":1}],\"guests\":[]}", "\"nodes\"[0]" },
		{ HEAD "\"nodes\":[{\"name\":\"n1\",\"memory_mib\":-1}],\"guests\":[]}", "out of range" },
		{ HEAD "\"nodes\":[{\"name\":\"n1\",\"memory_mib\":1},{\"name\":\"n1\",\"memory_mib\":1}],\"guests\":[]}", "another node" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":1,\"node\":\"n3\"}]}", "no such \"node\"" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":1,\"state\":\"running\"}]}", "has no \"node\"" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":1,\"node\":\"n1\",\"migrates_to\":\"n1\"}]}", "must be another node" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":0}]}", "memory" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":1,\"state\":\"lost\"}]}", "\"state\"" },
		{ HEAD NODES "\"guests\":[{\"name\":\"a\",\"memory_mib\":1,\"failures\":[{\"node\":\"n1\",\"time_us\":-1,\"start\":true}]}]}",
		  "out of range" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct model *m = NULL;
		struct err err = { 0 };

		assert_int_equal(outline_in(rows[i].text, strlen(rows[i].text), &m, &err), -EINVAL);
		assert_null(m);
		if (!strstr(err.text, rows[i].fault))
			fail_msg("%s\nsays: %s", rows[i].text, err.text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_migration_in_progress),
		cmocka_unit_test(test_a_reboot_returns_to_its_node),
		cmocka_unit_test(test_plans_alike),
		cmocka_unit_test(test_any_cluster),
		cmocka_unit_test(test_null_is_absent),
		cmocka_unit_test(test_no_secrets),
		cmocka_unit_test(test_copies),
		cmocka_unit_test(test_by_hand),
		cmocka_unit_test(test_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
