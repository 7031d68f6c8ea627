/* SPDX-License-Identifier: Apache-2.0
 * Which backups retention may delete. */
#include "kit/kit.h"

#include "backup/retention.h"

#include <string.h>

#define MONDAY         INT64_C(1704067200) /* 1 January 2024 */
#define HOUR_S         INT64_C(3600)
#define DAY_S          (24 * HOUR_S)
#define US             INT64_C(1000000)
#define LAST_S         (MONDAY + 69 * DAY_S)
#define DAY(list, day) json_array_get(list, 69 - (day))

/* @n backups, the newest first and at LAST_S. Each @per_chain are a chain; the oldest is called a. */
static json_t *backups(int n, int64_t step_s, int per_chain)
{
	json_t *list = json_array();

	for (int i = n; i-- > 0;)
		json_array_append_new(
			list, json_pack("{s:o, s:o, s:s, s:I, s:b, s:s, s:s, s:{s:s}}", "id",
					json_sprintf("%03d", i), "full",
					json_sprintf("%c", 'a' + i / per_chain), "directory", "web",
					"time_us", (json_int_t)(LAST_S - (n - 1 - i) * step_s) * US,
					"scheduled", 1, "cluster", "lab", "cluster_id", "ours",
					"definition", "uuid", "u"));
	return list;
}

static json_t *claims(const char *schedule)
{
	return json_pack("{s:s, s:s, s:I, s:{s:{s:s, s:[o]}}}", "cluster", "lab", "cluster_id",
			 "ours", "now_us", (json_int_t)LAST_S * US, "guests", "u", "name", "web",
			 "schedules", json_loads(schedule, 0, NULL));
}

static void expect_by(json_t *list, const json_t *claimed, int64_t clock_s, const char *chains)
{
	char kept[32] = "", *at = kept;

	retention_judge(list, claimed, clock_s * US);
	for (size_t i = json_array_size(list); i-- > 0;) {
		const json_t *backup = json_array_get(list, i);
		char chain = *json_string_value(json_object_get(backup, "full"));

		if (!json_object_get(backup, "expired") && !strchr(kept, chain))
			*at++ = chain;
	}
	assert_string_equal(kept, chains);
}

static void expect(json_t *list, const char *schedule, const char *chains)
{
	json_auto_t *claimed = claims(schedule);

	expect_by(list, claimed, LAST_S, chains);
}

static void test_counts(void **state)
{
	json_auto_t *list = backups(70, DAY_S, 7), *often = backups(6, 12 * HOUR_S, 1);

	(void)state;
	expect(list, "{}", "j");
	expect(list, "{\"daily\":7}", "j");
	expect(list, "{\"daily\":8}", "ij");
	expect(list, "{\"daily\":1,\"weekly\":4}", "ghij");
	expect(list, "{\"daily\":1,\"monthly\":3}", "eij");
	expect(list, "{\"keep_last\":15}", "hij");
	expect(often, "{\"hourly\":4}", "cdef");
	expect(often, "{\"daily\":3}", "cef");
	expect(often, "{\"daily\":3,\"tz\":\"EST5\"}", "bdef");
}

static void test_nothing_younger_than_a_day(void **state)
{
	json_auto_t *list = backups(5, 8 * HOUR_S, 1), *claimed = claims("{\"keep_last\":1}");

	(void)state;
	expect_by(list, claimed, LAST_S, "cde");
	expect_by(list, claimed, LAST_S + 9 * DAY_S, "cde");
	expect_by(list, claimed, LAST_S - 1, "bcde");
}

static void test_only_what_this_schedule_made_of_this_guest(void **state)
{
	json_auto_t *list = backups(70, DAY_S, 7), *claimed = claims("{\"daily\":1}");
	json_t *claim = json_object_get(json_object_get(claimed, "guests"), "u");

	(void)state;
	json_object_del(DAY(list, 1), "scheduled");
	json_object_set_new(DAY(list, 9), "definition", json_pack("{s:s}", "uuid", "namesake"));
	json_object_set_new(DAY(list, 15), "job", json_string("nightly"));
	json_object_set_new(DAY(list, 22), "cluster_id", json_string("former"));
	json_object_del(DAY(list, 29), "cluster_id");
	expect_by(list, claimed, LAST_S, "abcdej");
	assert_true(json_is_true(json_object_get(DAY(list, 9), "namesake")));
	json_object_set(claim, "inherited", json_true());
	expect_by(list, claimed, LAST_S, "abcdj");
	json_object_set_new(claimed, "adopted_us", json_integer(LAST_S * US));
	expect_by(list, claimed, LAST_S, "abcj");
	json_object_del(claim, "schedules");
	expect_by(list, claimed, LAST_S, "abcdefghij");
	expect_by(list, NULL, LAST_S, "abcdefghij");
}

static void test_a_damaged_backup_takes_no_place(void **state)
{
	json_auto_t *list = backups(5, DAY_S, 1);

	(void)state;
	expect(list, "{\"daily\":2}", "de");
	json_object_set_new(json_array_get(list, 1), "problem", json_string("damaged"));
	expect(list, "{\"daily\":2}", "cde");
	json_object_set_new(json_array_get(list, 0), "time_us",
			    json_integer((LAST_S + 400 * DAY_S) * US));
	expect(list, "{\"daily\":2}", "bcde");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_counts),
		cmocka_unit_test(test_nothing_younger_than_a_day),
		cmocka_unit_test(test_only_what_this_schedule_made_of_this_guest),
		cmocka_unit_test(test_a_damaged_backup_takes_no_place),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
