/* SPDX-License-Identifier: Apache-2.0
 * Guests that must be together come together and move as one, also one migration at a time and when
 * one fails. Guests go home, get wishes that others prevented, and start in the order of priority. */
#include "kit/kit.h"

#include "arena/arena.h"

#include <string.h>

#define MINUTE   (60 * US_PER_S)
#define TOGETHER "together a b c d\nmigrate at most 1 at once\n"

/* What does not work: each operation @kind of @guest on @node (0: on any). */
struct defect {
	const char *guest;
	enum op_kind kind;
	uint32_t node;
};

static void carry_out(struct arena *a, const struct operation *op, const struct defect *d,
		      size_t *moves)
{
	const char *name = arena_guest(a, op->guest)->name;

	if (d && !strcmp(d->guest, name) && d->kind == op->kind &&
	    (!d->node || d->node == op->node))
		assert_int_equal(arena_done(a, name, op->kind, "no bridge dmz0"), 0);
	else if (op->kind == OP_PREPARE_IN)
		*moves += arena_migrate(a, name) != 0;
	else
		assert_int_equal(arena_done(a, name, op->kind, NULL), 0);
}

/* Policy and executors work for @minutes. Gives the number of migrations that succeeded. */
static size_t work(struct arena *a, int minutes, const struct defect *d)
{
	const struct operation *op;
	size_t moves = 0;

	for (int i = 0; i <= minutes; i++) {
		arena_wait(a, i ? MINUTE : 0);
		while ((op = map_next(a->m->operations, &(struct map_iter){ 0 }))) {
			carry_out(a, op, d, &moves);
			arena_decide(a);
			assert_true(moves < 100);
		}
	}
	return moves;
}

/* Guests a, b, c ... on the nodes that the digits of @where name; 0: stopped. */
static struct arena *begin(const char *where, const char *rules)
{
	struct arena *a = arena_new(3, false);

	a->m->level = 5;
	for (size_t i = 0; where[i]; i++) {
		struct command c = { .kind = CMD_GUEST_WANT,
				     .name = { (char)('a' + i) },
				     .desired = DESIRED_RUNNING,
				     .node = (uint32_t)(where[i] - '0') };

		assert_int_equal(arena_define(a, c.name, 64), 0);
		assert_int_equal(c.node ? arena_apply(a, &c) : 0, 0);
	}
	work(a, 1, NULL);
	arena_rules(a, rules);
	return a;
}

static void assert_where(struct arena *a, const char *where)
{
	char found[16] = "";

	for (size_t i = 0; where[i]; i++)
		found[i] = (char)('0' + arena_guest(a, (char[]){ (char)('a' + i), 0 })->owner.node);
	if (strcmp(found, where) != 0)
		fail_msg("the guests are on %s, not %s%s", found, where, arena_tail(a));
}

static void test_two_and_two(void **state)
{
	static const char *const rules[] = { TOGETHER, "together a b c d",
					     "together a b c d on rack" };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rules); i++) {
		struct arena *a = begin("1122", rules[i]);

		assert_int_equal(work(a, 30, NULL), 2);
		assert_where(a, arena_guest(a, "a")->owner.node == 1 ? "1111" : "2222");
		arena_free(a);
	}
}

static void test_person_moves_all(void **state)
{
	struct arena *a = begin("1111", TOGETHER);

	(void)state;
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "c", 3), 0);
	assert_int_equal(work(a, 30, NULL), 4);
	assert_where(a, "3333");
	assert_int_equal(arena_want(a, "b", DESIRED_PAUSED), 0);
	work(a, 0, NULL);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "c", 1), -EINVAL);
	assert_non_null(strstr(a->err.text, "paused"));
	arena_free(a);
}

static void test_one_cannot_follow(void **state)
{
	struct arena *a = begin("1111", TOGETHER);

	(void)state;
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "a", 2), 0);
	work(a, 1, &(struct defect){ "c", OP_PREPARE_IN, 2 });
	assert_where(a, "1111");
	assert_int_equal(work(a, 60, NULL), 0);
	arena_free(a);
}

static void test_one_cannot_leave_a_drained_node(void **state)
{
	const struct defect defect = { "b", OP_PREPARE_IN, 0 };
	struct arena *a = begin("11", "together a b");
	const struct guest *b = arena_guest(a, "b");

	(void)state;
	assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", 1), 0);
	work(a, 5, &defect);
	assert_non_null(strstr(b->reasons.v[b->reasons.n - 1].body.notice, "not together with a"));
	assert_non_null(strstr(b->reasons.v[b->reasons.n - 1].body.notice, "no bridge dmz0"));
	assert_int_equal(arena_kind(a, CMD_NODE_ACTIVATE, "", 1), 0);
	assert_null(strstr(b->reasons.v[b->reasons.n - 1].body.notice, "drained"));
	work(a, 5, &defect);
	assert_where(a, "11");
	arena_free(a);
}

static void test_all_fail_back(void **state)
{
	struct arena *a =
		begin("2222", TOGETHER "prefer b on node n1 weight 500\nfailback b after 2min");

	(void)state;
	assert_int_equal(work(a, 30, NULL), 4);
	assert_where(a, "1111");
	arena_free(a);
}

static void test_one_cannot_start(void **state)
{
	struct arena *a = begin("1110", TOGETHER);

	(void)state;
	assert_int_equal(arena_want(a, "d", DESIRED_RUNNING), 0);
	assert_int_equal(work(a, 30, &(struct defect){ "d", OP_START, 1 }), 3);
	assert_where(a, "2222");
	arena_free(a);
	a = begin("1110", TOGETHER "forbid d on node n1 n2");
	assert_int_equal(arena_want(a, "d", DESIRED_RUNNING), 0);
	work(a, 1, NULL);
	assert_where(a, "3333");
	arena_free(a);
}

/* It is tried on each node once, and then the others are left in peace. */
static void test_one_starts_nowhere(void **state)
{
	const struct defect broken = { "d", OP_START, 0 };
	struct arena *a = begin("1111", TOGETHER);

	(void)state;
	assert_int_equal(arena_ended(a, "d", END_CRASH), 0);
	assert_in_range(work(a, 10, &broken), 3, 6);
	assert_int_equal(work(a, 120, &broken), 0);
	arena_free(a);
}

/* Its home stays over a second drain. A guest that a person has moved stays where it is. */
static void test_home(void **state)
{
	struct arena *a = begin("111", "failback a b after 5min home");

	(void)state;
	for (uint32_t node = 1; node <= 2; node++) {
		assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", node), 0);
		work(a, 10, NULL);
	}
	for (uint32_t node = 1; node <= 2; node++)
		assert_int_equal(arena_kind(a, CMD_NODE_ACTIVATE, "", node), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "b", 2), 0);
	work(a, 4, NULL);
	assert_where(a, "323");
	assert_int_equal(work(a, 60, NULL), 1);
	assert_where(a, "123");
	arena_free(a);
}

static void test_home_after_loss(void **state)
{
	struct arena *a = begin("3", "failback a after 5min home");

	(void)state;
	arena_open(a, N(1) | N(2), N(1) | N(2));
	arena_decide(a);
	assert_int_equal(arena_fenced(a, 3, NULL), 0);
	work(a, 10, NULL);
	assert_where(a, "1");
	arena_reboot(a, 3);
	arena_open(a, N(1) | N(2) | N(3), N(1) | N(2) | N(3));
	work(a, 6, NULL);
	assert_where(a, "3");
	arena_free(a);
}

static void test_home_needs_level(void **state)
{
	(void)state;
	assert_int_equal(command_level(&(struct command){ .kind = CMD_POLICY_SET,
							  .policy = "failback home after 1s" }),
			 4);
	assert_int_equal(command_level(&(struct command){
				 .kind = CMD_POLICY_SET, .policy = "failback home after 1s home" }),
			 5);
}

static void test_wish_is_granted_later(void **state)
{
	struct arena *a =
		begin("10", "apart a b\nprefer b on node n1 weight 500\nfailback b after 1min");

	(void)state;
	assert_int_equal(arena_want(a, "b", DESIRED_RUNNING), 0);
	assert_int_equal(work(a, 10, NULL), 0);
	assert_int_equal(arena_want(a, "a", DESIRED_STOPPED), 0);
	assert_int_equal(work(a, 10, NULL), 1);
	assert_where(a, "01");
	arena_free(a);
}

/* Two at a time on two processors; a start that hangs holds up the others for five seconds only. */
static void test_starts_take_turns(void **state)
{
	struct arena *a =
		begin("11111", "priority e 9\npriority c 5\npriority d 1\nforbid * on node n3");

	(void)state;
	model_node(a->m, 2)->cpus = 2;
	arena_open(a, N(2) | N(3), N(2) | N(3));
	arena_decide(a);
	assert_int_equal(arena_fenced(a, 1, NULL), 0);
	arena_decide(a);
	assert_where(a, "00202");
	assert_int_equal(arena_done(a, "e", OP_START, NULL), 0);
	arena_decide(a);
	assert_where(a, "00222");
	arena_wait(a, 5 * US_PER_S);
	assert_where(a, "22222");
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_two_and_two),
		cmocka_unit_test(test_person_moves_all),
		cmocka_unit_test(test_one_cannot_follow),
		cmocka_unit_test(test_one_cannot_leave_a_drained_node),
		cmocka_unit_test(test_all_fail_back),
		cmocka_unit_test(test_one_cannot_start),
		cmocka_unit_test(test_one_starts_nowhere),
		cmocka_unit_test(test_home),
		cmocka_unit_test(test_home_after_loss),
		cmocka_unit_test(test_home_needs_level),
		cmocka_unit_test(test_wish_is_granted_later),
		cmocka_unit_test(test_starts_take_turns),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
