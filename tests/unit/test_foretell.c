/* SPDX-License-Identifier: Apache-2.0
 * Foretelling: nothing is touched, what is told comes to pass when the same is ordered, and what cannot be done is told too. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/foretell.h"

#include <string.h>

static struct foretold tell(struct arena *a, const struct whatif *what)
{
	struct buf before = { 0 }, after = { 0 };
	struct foretold f;
	struct err err;

	model_json(a->m, &before);
	assert_int_equal(foretell(a->m, &a->conf, a->now, what, &f, &err), 0);
	model_json(a->m, &after);
	assert_string_equal(buf_cstr(&before), buf_cstr(&after));
	buf_free(&before);
	buf_free(&after);
	return f;
}

static const struct foretold_guest *guest(const struct foretold *f, const char *name)
{
	const struct foretold_guest *g;

	vec_each(g, &f->guests)
		if (!strcmp(g->name, name))
			return g;
	fail_msg("nothing is told of %s", name);
	return NULL;
}

/* Three nodes of 1024 MiB: web1 and web2 on n1, db1 on n2. */
static struct arena *three(void)
{
	struct arena *a = arena_new(3, false);

	arena_run(a, "web1", 300, 1);
	arena_run(a, "db1", 400, 2);
	arena_run(a, "web2", 300, 3);
	return a;
}

/* A drain moves what runs there, live: the guest stands still for milliseconds, not for seconds. */
static void test_drain(void **state)
{
	struct arena *a = three();
	struct command drain = { .kind = CMD_NODE_DRAIN, .node = 1 };
	struct foretold f = tell(a, &(struct whatif){ .orders = &drain, .n_orders = 1 });
	const struct foretold_guest *web1 = guest(&f, "web1");

	(void)state;
	assert_true(f.at_rest);
	assert_int_equal(f.steps.n, 1);
	assert_int_equal(f.steps.v[0].kind, CMD_MOVE_BEGIN);
	assert_int_equal(f.steps.v[0].from, 1);
	assert_true(f.steps.v[0].ends_us > f.steps.v[0].begins_us && f.steps.v[0].ends_us <= f.ends_us);
	assert_int_equal(web1->before, 1);
	assert_int_equal(web1->after, f.steps.v[0].to);
	assert_int_equal(web1->state, GUEST_RUNNING);
	assert_true(web1->down_us > 0 && web1->down_us < US_PER_S);
	assert_int_equal(f.guests.n, 1);
	foretold_free(&f);
	arena_free(a);
}

/* A node that fails: its power is cut first, then its guest starts elsewhere, and it was down all the while. */
static void test_loss(void **state)
{
	struct arena *a = three();
	uint32_t lost = 2;
	struct foretold f = tell(a, &(struct whatif){ .lost = &lost, .n_lost = 1 });
	const struct foretold_guest *db1 = guest(&f, "db1");

	(void)state;
	assert_int_equal(f.steps.n, 2);
	assert_int_equal(f.steps.v[0].kind, CMD_FENCE);
	assert_string_equal(f.steps.v[0].subject, "n2");
	assert_int_equal(f.steps.v[1].kind, CMD_GUEST_START);
	assert_true(f.steps.v[1].begins_us >= f.steps.v[0].ends_us);
	assert_int_equal(db1->state, GUEST_RUNNING);
	assert_false(db1->left);
	assert_int_equal(db1->down_us, f.ends_us);
	foretold_free(&f);
	arena_free(a);
}

/* Two of three nodes fail together: there would be room, but no majority that could use it. */
static void test_no_majority(void **state)
{
	struct arena *a = three();
	struct foretold f = tell(a, &(struct whatif){ .lost = (uint32_t[]){ 1, 2 }, .n_lost = 2 });

	(void)state;
	assert_true(f.majority.missing);
	assert_int_equal(f.steps.n, 0);
	assert_true(guest(&f, "db1")->left);
	foretold_free(&f);
	arena_free(a);
}

/* One node of a pair goes on alone, since it can fence the other; but it has no room. */
static void test_no_room(void **state)
{
	struct arena *a = arena_new(2, false);
	struct foretold f;

	(void)state;
	arena_run(a, "db1", 600, 1);
	arena_run(a, "big1", 600, 2);
	f = tell(a, &(struct whatif){ .lost = (uint32_t[]){ 1 }, .n_lost = 1 });
	assert_false(f.majority.missing);
	assert_true(guest(&f, "db1")->left);
	assert_true(strstr(guest(&f, "db1")->why, "no room") != NULL);
	foretold_free(&f);
	arena_free(a);
}

/* A node is lost already, and nobody can fence it: its guest stays down with or without the plan. */
static void test_lost_already(void **state)
{
	struct arena *a = arena_new(3, true);
	const struct whatif plans[] = {
		{ .lost = (uint32_t[]){ 1 }, .n_lost = 1 },
		{ .orders = &(struct command){ .kind = CMD_NODE_DRAIN, .node = 1 }, .n_orders = 1 },
	};
	struct foretold f;

	(void)state;
	arena_run(a, "db1", 300, 1);
	arena_open(a, 1 << 2 | 1 << 3, 1 << 2 | 1 << 3);
	arena_decide(a);
	for (size_t i = 0; i < ARRAY_SIZE(plans); i++) {
		f = tell(a, &plans[i]);
		assert_true(guest(&f, "db1")->left);
		foretold_free(&f);
	}
	f = tell(a, &(struct whatif){ .orders = &(struct command){ .kind = CMD_NODE_DRAIN, .node = 2 }, .n_orders = 1 });
	assert_int_equal(f.guests.n, 0);
	foretold_free(&f);
	arena_free(a);
}

/* What cannot be ordered is refused here as it would be there. */
static void test_refused(void **state)
{
	struct arena *a = three();
	struct command start = { .kind = CMD_GUEST_WANT, .name = "nobody", .desired = DESIRED_RUNNING };
	struct foretold f;
	struct err err;

	(void)state;
	assert_int_equal(foretell(a->m, &a->conf, a->now, &(struct whatif){ .orders = &start, .n_orders = 1 }, &f, &err),
			 -ENOENT);
	assert_true(strstr(err.text, "nobody") != NULL);
	arena_free(a);
}

/* Plans are equal exactly when the same is done: the sum says so. */
static void test_sum(void **state)
{
	struct arena *a = three();
	struct command drain = { .kind = CMD_NODE_DRAIN, .node = 1 }, other = { .kind = CMD_NODE_DRAIN, .node = 2 };
	struct foretold one = tell(a, &(struct whatif){ .orders = &drain, .n_orders = 1 });
	struct foretold same = tell(a, &(struct whatif){ .orders = &drain, .n_orders = 1 });
	struct foretold another = tell(a, &(struct whatif){ .orders = &other, .n_orders = 1 });

	(void)state;
	assert_true(one.sum == same.sum && one.sum != another.sum);
	foretold_free(&one);
	foretold_free(&same);
	foretold_free(&another);
	arena_free(a);
}

/* The application starts once the database says that it is ready, which takes as long as a boot does; without it that never comes. */
static void test_order(void **state)
{
	struct arena *a = arena_new(2, false);
	struct command rules = { .kind = CMD_POLICY_SET, .policy = mem_strdup("order db1 ready then app1") };
	struct command start[] = { { .kind = CMD_GUEST_WANT, .name = "app1", .desired = DESIRED_RUNNING },
				   { .kind = CMD_GUEST_WANT, .name = "db1", .desired = DESIRED_RUNNING } };
	struct whatif what = { .orders = start, .n_orders = 2 };
	struct foretold f;

	(void)state;
	arena_apply(a, &rules);
	arena_define(a, "app1", 100);
	arena_define(a, "db1", 100);
	f = tell(a, &what);
	assert_true(f.at_rest && guest(&f, "app1")->left);
	assert_non_null(strstr(guest(&f, "app1")->why, "guest_agent"));
	foretold_free(&f);
	arena_guest(a, "db1")->guest_agent = true;
	f = tell(a, &what);
	assert_int_equal(guest(&f, "app1")->state, GUEST_RUNNING);
	assert_true(f.steps.v[1].begins_us - f.steps.v[0].ends_us == 10 * US_PER_S);
	foretold_free(&f);
	arena_free(a);
}

static void test_an_overdue_guest_is_not_expected(void **state)
{
	struct arena *a = three();
	struct whatif loss = { .lost = (uint32_t[]){ 1 }, .n_lost = 1 };
	struct command restart[] = { { .kind = CMD_GUEST_REBOOT, .name = "db1" } };
	struct foretold f;

	(void)state;
	a->m->level = 9;
	arena_guest(a, "db1")->guest_agent = true;
	arena_rules(a, "order db1 ready then web1\n");
	f = tell(a, &loss);
	assert_false(guest(&f, "web1")->left);
	foretold_free(&f);

	arena_wait(a, 600 * US_PER_S);
	f = tell(a, &loss);
	assert_true(guest(&f, "web1")->left);
	assert_non_null(strstr(guest(&f, "web1")->why, "until db1 is ready"));
	foretold_free(&f);

	loss.orders = restart;
	loss.n_orders = 1;
	f = tell(a, &loss);
	assert_false(guest(&f, "web1")->left);
	foretold_free(&f);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_drain),	cmocka_unit_test(test_loss), cmocka_unit_test(test_no_majority),
		cmocka_unit_test(test_no_room), cmocka_unit_test(test_lost_already),
		cmocka_unit_test(test_refused), cmocka_unit_test(test_sum),  cmocka_unit_test(test_order),
		cmocka_unit_test(test_an_overdue_guest_is_not_expected),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
