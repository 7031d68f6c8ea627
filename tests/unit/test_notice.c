/* SPDX-License-Identifier: Apache-2.0
 * Notices: the table of kinds is sound, released names and level 8's sentences stay, and what is stored
 * comes back, however long or damaged it is. */
#include "kit/kit.h"

#include "base/jsonw.h"
#include "policy/events.h"
#include "policy/level8.h"

#include <string.h>

#define EURO "\xe2\x82\xac"

static bool has_field(enum event_kind kind, const char *name, size_t len)
{
	for (size_t i = 0; event_kind_field(kind, i).name; i++)
		if (strlen(event_kind_field(kind, i).name) == len &&
		    !strncmp(event_kind_field(kind, i).name, name, len))
			return true;
	return !strncmp(name, "cause}", strlen("cause}"));
}

static void check_form(enum event_kind kind, const char *form)
{
	bool is_optional = false;

	for (const char *at = form; (at = strpbrk(at, "[]{")); at++) {
		if (*at == '{' &&
		    (!strchr(at, '}') || !has_field(kind, at + 1, strcspn(at + 1, "}"))))
			fail_msg("%s has no field %s", event_kind_text(kind), at);
		if (*at != '{' && is_optional != (*at == ']'))
			fail_msg("the brackets of %s do not match", event_kind_text(kind));
		is_optional ^= *at != '{';
	}
	assert_false(is_optional);
}

static void test_rows(void **state)
{
	(void)state;
	for (enum event_kind kind = EVENT_TEXT + 1; kind < EVENT_KIND_MAX; kind++) {
		const char *name = event_kind_text(kind), *dot = strchr(name, '.');

		assert_int_equal(event_kind_parse(name), kind);
		assert_true(dot && dot == strrchr(name, '.'));
		assert_int_equal(strspn(name, "abcdefghijklmnopqrstuvwxyz.-"), strlen(name));
		assert_int_equal(!strncmp(name, "cause.", 6),
				 event_kind_severity(kind) == EVENT_SEVERITY_NONE);
		check_form(kind, event_kind_sentence(kind));
		check_form(kind, level8_sentence(kind) ?: "");
	}
}

/* Replicas of released versions compare these. The golden file may never change. */
static void test_level_8(void **state)
{
	_cleanup_(buf_free) struct buf all = { 0 };

	(void)state;
	for (enum event_kind kind = 0; kind < EVENT_KIND_MAX; kind++) {
		const struct notice n = NOTICE_OF(kind, "1", "2", "3", "4", "5", "6");

		if (level8_sentence(kind))
			buf_printf(&all, "%s: %s\n", event_kind_text(kind),
				   notice_store(8, notice_because(n, NOTICE(TEXT, "CAUSE"))).text);
	}
	kit_golden("events_level8.txt", buf_cstr(&all));
	assert_string_equal(notice_store(8, NOTICE(POOL_FULL, "1")).text, "");
}

static void test_sentences(void **state)
{
	const struct notice drained = NOTICE(CAUSE_NODE_DRAINED, "n1", "");

	(void)state;
	assert_string_equal(notice_sentence(NOTICE(GUEST_CRASHED, "n1", "")).text, "crashed on n1");
	assert_string_equal(notice_sentence(NOTICE(GUEST_CRASHED, "n1", "[{node}]\tx\n")).text,
			    "crashed on n1: [{node}] x ");
	assert_string_equal(notice_sentence(NOTICE(GUEST_STOP_REQUESTED, "", FLAG_IF(true))).text,
			    "forced stop requested");
	assert_string_equal(
		notice_sentence(notice_because(NOTICE(MIGRATION_STARTED, "n1", "n2", ""), drained))
			.text,
		"from n1 to n2: n1 is drained");
	assert_string_equal(notice_sentence(NO_NOTICE).text, "");
}

/* Policy compares stored notices, and would repeat itself for ever if storing were not stable. */
static void test_long_values(void **state)
{
	_cleanup_(buf_free) struct buf error = { 0 };
	struct notice back;
	struct line stored;

	(void)state;
	for (int i = 0; i < 400; i++)
		buf_str(&error, EURO);
	stored =
		notice_store(9, notice_because(NOTICE(GUEST_HELD, "web1", buf_cstr(&error)),
					       NOTICE(GUEST_START_FAILED, "n2", buf_cstr(&error))));
	back = notice_load(stored.text);
	assert_string_equal(notice_store(9, back).text, stored.text);
	assert_string_equal(notice_value(back, "guest").text, "web1");
	assert_string_equal(notice_value(notice_cause(back), "node").text, "n2");
	assert_in_range(strlen(notice_value(back, "ratings").text), 90, 128);
	assert_int_equal(strlen(notice_value(back, "ratings").text) % strlen(EURO), 0);
}

static void test_damage(void **state)
{
	static const char *const rows[][2] = {
		{ "is to run", "is to run" },
		{ "\nno.such-kind\tx", " no.such-kind x" },
		{ "\n", " " },
		{ "\nguest.started", "runs on " },
		{ "\nguest.started\tn1\tmore", "runs on n1" },
		{ "\nguest.lost\nno.such-kind", "" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_string_equal(notice_sentence(notice_load(rows[i][0])).text, rows[i][1]);
}

static void test_json(void **state)
{
	_cleanup_(model_freep) struct model *m = model_new();
	_cleanup_(buf_free) struct buf out = { 0 };
	struct event_body bodies[] = {
		{ .notice = "running: runs on n1" },
		{ .actor = { ACTOR_USER, 1, "ann" } },
		{ .state = "migrating" },
	};
	struct node *n = mem_new(struct node);

	(void)state;
	STRCPY(n->name, "n1");
	map_put_u64(m->nodes, 1, n);
	STRCPY(bodies[1].notice,
	       notice_store(9, NOTICE(GUEST_STOP_REQUESTED, "", FLAG_IF(true))).text);
	STRCPY(bodies[2].notice,
	       notice_store(9, notice_because(NOTICE(MIGRATION_STARTED, "n1", "n2", ""),
					      NOTICE(CAUSE_UNEVEN_LOAD, NUM(30), NUM(2))))
		       .text);
	for (size_t i = 0; i < ARRAY_SIZE(bodies); i++) {
		struct jsonw j = jsonw_begin(&out);

		jsonw_object(&j);
		event_body_json(&j, m, &bodies[i]);
		jsonw_object_end(&j);
		buf_char(&out, '\n');
	}
	kit_golden("events_json.txt", buf_cstr(&out));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rows),      cmocka_unit_test(test_level_8),
		cmocka_unit_test(test_sentences), cmocka_unit_test(test_long_values),
		cmocka_unit_test(test_damage),    cmocka_unit_test(test_json),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
