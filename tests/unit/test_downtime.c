/* SPDX-License-Identifier: Apache-2.0
 * Alerts about guests that should run and do not. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/alert.h"

#include <string.h>

#define APPLY(a, ...) assert_int_equal(arena_apply(a, &(struct command){ __VA_ARGS__ }), 0)

static struct arena *begin(void)
{
	struct arena *a = arena_new(3, false);

	a->m->level = 9;
	APPLY(a, .kind = CMD_ALERT_SET, .name = "ops", .text = "mail");
	arena_run(a, "web", 256, 1);
	return a;
}

/* The alerts so far, after @seconds more. */
static void expect(struct arena *a, int64_t seconds, const char *kinds)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const struct alert *alert;

	a->now += seconds * US_PER_S;
	if (alert_is_due(a->m, a->now))
		APPLY(a, .kind = CMD_ALERT_DUE);
	vec_each(alert, &a->m->recipients.v->box.queue)
		buf_printf(&text, "%s%s", text.len ? " " : "", alert_kind_text(alert->kind));
	assert_string_equal(buf_cstr(&text), kinds);
}

static void test_a_lost_node_names_its_guests_until_they_are_back(void **state)
{
	struct arena *a = begin();

	(void)state;
	arena_open(a, N(2) | N(3), N(2) | N(3));
	arena_decide(a);
	expect(a, 58, "node-lost");
	assert_non_null(
		strstr(notice_sentence(notice_load(a->m->recipients.v->box.queue.v->text)).text,
		       "it had web"));
	expect(a, 3, "node-lost guest-down");
	expect(a, 30, "node-lost guest-down");
	assert_int_equal(arena_fenced(a, 1, NULL), 0);
	arena_decide(a);
	assert_int_equal(arena_done(a, "web", OP_START, NULL), 0);
	expect(a, 0, "node-lost guest-down node-off guest-up guests-back");
	arena_free(a);
}

static void test_a_guest_that_does_not_become_ready(void **state)
{
	struct arena *a = begin();

	(void)state;
	assert_int_equal(arena_define(a, "db", 256), 0);
	arena_guest(a, "db")->guest_agent = true;
	expect(a, 600, "");
	assert_int_equal(arena_want(a, "db", DESIRED_RUNNING), 0);
	arena_decide(a);
	assert_int_equal(arena_done(a, "db", OP_START, NULL), 0);
	expect(a, 299, "");
	expect(a, 2, "guest-not-ready");
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_lost_node_names_its_guests_until_they_are_back),
		cmocka_unit_test(test_a_guest_that_does_not_become_ready),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
