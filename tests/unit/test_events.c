/* SPDX-License-Identifier: Apache-2.0
 * Events keep their reasons: repetitions are counted, orders name the person, a guest tells that its
 * node cannot be fenced and what its target has objected; and a person can choose among them. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "cli/cluster/event_filter.h"
#include "policy/apply/record.h"
#include "policy/events.h"

#include <stdlib.h>
#include <time.h>

static const struct event *newest(const struct model *m)
{
	return &m->events.v[m->events.n - 1];
}

static struct arena *begin(void)
{
	struct arena *a = arena_new(3, false);

	a->m->level = 5;
	arena_run(a, "web1", 128, 1);
	return a;
}

static void test_repetitions(void **state)
{
	_cleanup_(model_freep) struct model *m = model_new();

	(void)state;
	m->level = 5;
	for (int i = 1; i <= 50; i++) {
		m->time_us = i * 30 * US_PER_S;
		event_add(m, "n2", NOTICE(TEXT, "is being fenced"));
		event_add(m, "web1", NOTICE(TEXT, NUM(i)));
		event_add(m, "n2", NOTICE(TEXT, "fencing failed"));
		assert_int_equal(m->events.n - events_after(m, 3 * (uint64_t)i - 3), 3);
	}
	assert_int_equal(m->events.n, 52);
	assert_int_equal(newest(m)->repeats, 49);
	assert_int_equal(newest(m)->first_us, 30 * US_PER_S);
	m->time_us += 3600 * US_PER_S;
	event_add(m, "n2", NOTICE(TEXT, "fencing failed"));
	assert_int_equal(newest(m)->repeats, 0);
}

/* The level rises when the short list has run over already. */
static void test_how_many(void **state)
{
	_cleanup_(model_freep) struct model *m = model_new();

	(void)state;
	for (int i = 0; i < 1500; i++)
		event_add(m, "n1", NOTICE(TEXT, "the same"));
	assert_int_equal(m->events.n, 1000);
	m->level = 5;
	for (int i = 0; i < 25000; i++)
		event_add(m, "n2", NOTICE(TEXT, NUM(i)));
	assert_int_equal(m->events.n, 10000);
	for (int i = 0; i < 10000; i++)
		assert_int_equal(atoi(m->events.v[i].body.notice), 15000 + i);
}

static void test_who(void **state)
{
	struct command orders[] = {
		{ .kind = CMD_POOL_DEFINE, .name = "p", .detail = "dir", .text = "/p" },
		{ .kind = CMD_VOLUME_CREATE, .pool = "p", .name = "a", .size = 4096 },
		{ .kind = CMD_VOLUME_ADOPT, .pool = "p", .name = "b", .size = 4096 },
		{ .kind = CMD_VOLUME_DELETE, .pool = "p", .name = "b" },
		{ .kind = CMD_VOLUME_ADOPT, .pool = "p", .name = "c", .size = 4096 },
		{ .kind = CMD_SNAPSHOT_CREATE, .pool = "p", .name = "c", .detail = "s" },
		{ .kind = CMD_NODE_FENCE_SET, .node = 1, .name = "fence_x" },
		{ .kind = CMD_GUEST_UNDEFINE, .name = "old" },
	};
	struct arena *a = begin();

	(void)state;
	assert_int_equal(arena_define(a, "old", 128), 0);
	for (size_t i = 0; i < ARRAY_SIZE(orders); i++) {
		STRCPY(orders[i].reason, SAY("ordered by user", NUM(i)));
		assert_int_equal(arena_apply(a, &orders[i]), 0);
		assert_non_null(strstr(newest(a->m)->body.notice, SAY("ordered by user", NUM(i))));
	}
	arena_free(a);
}

static void test_fencing_fails(void **state)
{
	struct arena *a = begin();
	const struct guest *g = arena_guest(a, "web1");

	(void)state;
	arena_open(a, N(2) | N(3), N(2) | N(3));
	arena_decide(a);
	assert_int_equal(arena_fenced(a, 1, "no route"), 0);
	assert_non_null(strstr(guest_last_reason(g), "confirm-off n1 (no route)"));
	assert_ptr_equal(events_of_reason(a->m, g, &g->reasons.v[g->reasons.n - 1]), newest(a->m));
	arena_free(a);
}

/* Before the source's report, or after it. */
static void test_objection(void **state)
{
	(void)state;
	for (int late = 0; late < 2; late++) {
		struct command c = { .kind = CMD_REPORT_OBJECTION,
				     .name = "web1",
				     .node = 2,
				     .text = "no such ROM" };
		struct arena *a = begin();

		assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 2), 0);
		arena_decide(a);
		assert_int_equal(arena_done(a, "web1", OP_PREPARE_IN, NULL), 0);
		c.epoch = arena_guest(a, "web1")->move.target.epoch;
		assert_int_equal(late ? 0 : arena_apply(a, &c), 0);
		assert_int_equal(arena_done(a, "web1", OP_SEND, "broken pipe"), 0);
		assert_int_equal(late ? arena_apply(a, &c) : 0, 0);
		arena_is(a, "web1", GUEST_RUNNING, 1);
		assert_non_null(strstr(guest_last_reason(arena_guest(a, "web1")), "no such ROM"));
		arena_free(a);
	}
}

static void test_times(void **state)
{
	static const struct {
		const char *text;
		int64_t minutes; /* before noon of 1970-01-03; -1: no time */
	} rows[] = {
		{ "10min", 10 },  { "2h", 120 },         { "11:30", 30 },
		{ "23:00", 780 }, { "1970-01-03", 720 }, { "1970-01-02 12:01:00", 1439 },
		{ "10", -1 },     { "-5h", -1 },         { "01/02/1970", -1 },
		{ "", -1 },
	};
	const int64_t minute = 60 * US_PER_S, now = 60 * 60 * minute;

	(void)state;
	setenv("TZ", "UTC", 1);
	tzset();
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		int64_t us = 0;

		assert_int_equal(event_filter_time(rows[i].text, now, &us) ? (now - us) / minute
									   : -1,
				 rows[i].minutes);
	}
}

static void test_filter(void **state)
{
	static const char *const rows[][2] = {
		{ "n1", "lost" },
		{ "a", "runs on n1" },
		{ "b", "runs on n1" },
		{ "a", "runs on n10" },
		{ "a", "on n2 (n1: no room)" },
		{ "a", "defined, ordered by root on n1" },
	};
	json_t *list = json_array();

	(void)state;
	for (int i = 0; i < (int)ARRAY_SIZE(rows); i++)
		json_array_append_new(list, json_pack("{s:s, s:s, s:i}", "subject", rows[i][0],
						      "text", rows[i][1], "time_us", i));
	event_filter_apply(&(struct event_filter){ .node = "n1" }, list);
	assert_int_equal(json_array_size(list), 3);
	event_filter_apply(&(struct event_filter){ .since_us = 1 }, list);
	assert_int_equal(json_array_size(list), 2);
	event_filter_apply(&(struct event_filter){ .guest = "a" }, list);
	assert_int_equal(json_array_size(list), 1);
	json_decref(list);
}

static size_t count_matches(struct event_filter f)
{
	static const char events[] =
		"[{\"time_us\": 1, \"subject\": \"a\", \"text\": \"defined, ordered by ann on "
		"n1\"},"
		" {\"time_us\": 2, \"subject\": \"a\", \"kind\": \"guest.defined\", \"text\": "
		"\"n2\","
		"  \"actor\": {\"type\": \"user\", \"name\": \"ann\", \"node\": \"n2\"}},"
		" {\"time_us\": 3, \"subject\": \"a\", \"kind\": \"guest.crashed\", \"nodes\": "
		"[\"n2\"],"
		"  \"actor\": {\"type\": \"cluster\"}, \"text\": \"ordered by ann on n1\"},"
		" {\"time_us\": 4, \"subject\": \"a\", \"kind\": \"backup.requested\","
		"  \"actor\": {\"type\": \"backup-job\", \"name\": \"ann\"}}]";
	json_t *list = json_loads(events, 0, NULL);
	size_t n;

	event_filter_apply(&f, list);
	n = json_array_size(list);
	json_decref(list);
	return n;
}

/* Only the sentence of an event without a kind is searched. */
static void test_typed_filter(void **state)
{
	(void)state;
	assert_int_equal(count_matches((struct event_filter){ .user = "ann" }), 2);
	assert_int_equal(count_matches((struct event_filter){ .user = "an" }), 0);
	assert_int_equal(count_matches((struct event_filter){ .node = "n2" }), 1);
	assert_int_equal(count_matches((struct event_filter){ .kinds = "guest.*" }), 2);
	assert_int_equal(count_matches((struct event_filter){ .kinds = "text,*.crashed" }), 2);
	assert_int_equal(count_matches((struct event_filter){ .since_us = 2, .until_us = 4 }), 2);
	assert_true(event_filter_kinds_exist("guest.crashed,fence.*"));
	assert_false(event_filter_kinds_exist("guest.crashed,guest"));
	assert_false(event_filter_kinds_exist("cause.*"));
	assert_false(event_filter_kinds_exist(""));
}

/* A user's request names the user, and what policy does for it does not. */
static void test_actor(void **state)
{
	struct command stop = { .kind = CMD_GUEST_WANT,
				.name = "web1",
				.desired = DESIRED_STOPPED };
	struct arena *a = begin();

	(void)state;
	a->m->level = 9;
	command_sign(&stop, a->m->level, "ann", 2, "n2");
	assert_int_equal(arena_apply(a, &stop), 0);
	assert_string_equal(arena_reason(a, arena_guest(a, "web1")).text,
			    "stop requested (by ann on n2)");
	arena_decide(a);
	assert_int_equal(event_kind_of(&newest(a->m)->body), EVENT_GUEST_STOPPING);
	assert_int_equal(newest(a->m)->body.actor.type, ACTOR_CLUSTER);
	assert_string_equal(newest(a->m)->body.state, "stopping");
	arena_free(a);
}

static void test_drain_that_fails(void **state)
{
	struct arena *a = begin();
	const struct guest *g = arena_guest(a, "web1");

	(void)state;
	a->m->level = 9;
	assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", 1), 0);
	for (arena_decide(a); g->state == GUEST_MIGRATING; arena_wait(a, a->conf.drain_retry_us))
		assert_int_equal(arena_done(a, "web1", OP_PREPARE_IN, "no bridge"), 0);
	assert_int_equal(event_kind_of(&newest(a->m)->body), EVENT_MIGRATION_DRAIN_BLOCKED);
	assert_non_null(strstr(arena_reason(a, g).text, "too often; migration of web1 to n"));
	assert_non_null(strstr(arena_reason(a, g).text, "failed: no bridge"));
	assert_int_equal(arena_kind(a, CMD_NODE_ACTIVATE, "", 1), 0);
	assert_string_equal(arena_reason(a, g).text, "n1 takes guests again");
	arena_free(a);
}

/* The history has the cause of the fencing, not its whole event. */
static void test_fencing_history(void **state)
{
	struct arena *a = begin();

	(void)state;
	a->m->level = 9;
	arena_open(a, N(2) | N(3), N(2) | N(3));
	arena_decide(a);
	assert_int_equal(arena_fenced(a, 1, NULL), 0);
	assert_int_equal(notice_kind(notice_load(a->m->fencings.v->why)),
			 EVENT_CAUSE_LOST_WITH_GUESTS);
	assert_int_equal(notice_kind(notice_load(a->m->fencings.v->text)), EVENT_FENCE_SUCCEEDED);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_repetitions),
		cmocka_unit_test(test_how_many),
		cmocka_unit_test(test_who),
		cmocka_unit_test(test_fencing_fails),
		cmocka_unit_test(test_objection),
		cmocka_unit_test(test_times),
		cmocka_unit_test(test_filter),
		cmocka_unit_test(test_typed_filter),
		cmocka_unit_test(test_actor),
		cmocka_unit_test(test_drain_that_fails),
		cmocka_unit_test(test_fencing_history),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
