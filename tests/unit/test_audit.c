/* SPDX-License-Identifier: Apache-2.0
 * The files of the audit log: pages, filters, damage, and how long records stay. */
#include "kit/kit.h"

#include "audit/files.h"
#include "base/mem.h"
#include "base/mono.h"
#include "base/temp.h"

#include <jansson.h>
#include <limits.h>
#include <unistd.h>

#define DAY_US (86400 * US_PER_S)

static int store(const struct temp *t, const char *user, int64_t time_us)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	struct err err;

	buf_printf(&line, "{\"user\":\"%s\",\"outcome\":\"ok\",\"time_us\":%lld}\n", user,
		   (long long)time_us);
	return audit_store(t->path, line.data, &err);
}

/* Of all pages. */
static size_t count(const struct temp *t, struct audit_query q)
{
	size_t n = 0;

	for (bool more = true; more;) {
		_cleanup_(buf_free) struct buf text = { 0 };
		json_auto_t *page = NULL;
		const json_t *record;
		size_t i;

		audit_find(t->path, &q, &text);
		assert_true(text.len < AUDIT_PAGE_BYTES + 64);
		page = json_loads(text.data, 0, NULL);
		assert_non_null(page);
		json_array_foreach(json_object_get(page, "records"), i, record) {
			q.until_us = json_integer_value(json_object_get(record, "time_us")) - 1;
			n++;
		}
		more = json_is_true(json_object_get(page, "more"));
	}
	return n;
}

static void test_pages_and_filters(void **state)
{
	_cleanup_(temp_close) struct temp t = { 0 };

	(void)state;
	assert_int_equal(temp_open(&t, "/var/tmp", "domus-test"), 0);
	for (int i = 1; i <= 2000; i++)
		assert_int_equal(store(&t, i % 4 ? "ann" : "../bob", 8 * DAY_US + i * DAY_US / 500),
				 0);
	assert_int_equal(count(&t, (struct audit_query){ 0 }), 2000);
	assert_int_equal(count(&t, (struct audit_query){ .user = "../bob" }), 500);
	assert_int_equal(
		count(&t, (struct audit_query){ .since_us = 9 * DAY_US, .until_us = 10 * DAY_US }),
		501);
	assert_int_equal(count(&t, (struct audit_query){ .refused = true }), 0);
}

static void test_parameters_cannot_hide_a_record(void **state)
{
	_cleanup_(temp_close) struct temp t = { 0 };

	(void)state;
	assert_int_equal(temp_open(&t, "/var/tmp", "domus-test"), 0);
	audit_store(t.path,
		    "{\"params\":{\"outcome\":\"ok\",\"time_us\":1,\"name\":\"\\u0061\"},"
		    "\"outcome\":\"denied\",\"time_us\":900}\n{\"params\":{\"to\":\"a\"},\"time_"
		    "us\":800}\n",
		    NULL);
	assert_int_equal(
		count(&t, (struct audit_query){ .since_us = 500, .name = "a", .refused = true }),
		1);
}

static void test_damage_and_floods_cost_nothing_else(void **state)
{
	_cleanup_(temp_close) struct temp t = { 0 };
	char path[PATH_MAX];

	(void)state;
	assert_int_equal(temp_open(&t, "/var/tmp", "domus-test"), 0);
	snprintf(path, sizeof(path), "%s/1-ann", t.path);
	store(&t, "ann", DAY_US);
	assert_int_equal(truncate(path, 10), 0);
	store(&t, "ann", DAY_US + 1);
	assert_int_equal(truncate(path, AUDIT_FILE_BYTES), 0);
	assert_int_equal(store(&t, "ann", DAY_US + 2), -EFBIG);
	assert_int_equal(store(&t, "bob", DAY_US + 3), 0);
	assert_int_equal(count(&t, (struct audit_query){ 0 }), 2);
}

static void test_old_days_go(void **state)
{
	_cleanup_(temp_close) struct temp t = { 0 };

	(void)state;
	assert_int_equal(temp_open(&t, "/var/tmp", "domus-test"), 0);
	for (int day = 1; day <= AUDIT_DAYS + 10; day++)
		store(&t, "ann", day * DAY_US);
	assert_int_equal(count(&t, (struct audit_query){ 0 }), AUDIT_DAYS);
	store(&t, "ann", 30000 * DAY_US); /* a wrong clock */
	assert_int_equal(count(&t, (struct audit_query){ 0 }), AUDIT_DAYS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_pages_and_filters),
		cmocka_unit_test(test_parameters_cannot_hide_a_record),
		cmocka_unit_test(test_damage_and_floods_cost_nothing_else),
		cmocka_unit_test(test_old_days_go),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
