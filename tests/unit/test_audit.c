/* SPDX-License-Identifier: Apache-2.0
 * The files of the audit log: pages, filters, damage, and how long records stay. */
#include "kit/kit.h"

#include "audit/index.h"
#include "base/mem.h"
#include "base/mono.h"
#include "base/temp.h"

#include <fcntl.h>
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

		assert_true(audit_find(t->path, &q, &text));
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

static void test_a_rename_is_found_by_both_names(void **state)
{
	_cleanup_(temp_close) struct temp t = { 0 };

	(void)state;
	assert_int_equal(temp_open(&t, "/var/tmp", "domus-test"), 0);
	audit_store(t.path,
		    "{\"method\":\"guest.rename\",\"params\":{\"name\":\"a\",\"to\":\"b\"},\"time_"
		    "us\":1}\n"
		    "{\"method\":\"guest.migrate\",\"params\":{\"name\":\"c\",\"to\":\"b\"},\"time_"
		    "us\":2}\n",
		    NULL);
	assert_int_equal(count(&t, (struct audit_query){ .name = "a" }), 1);
	assert_int_equal(count(&t, (struct audit_query){ .name = "b" }), 1);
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

static int open_in(const struct temp *t, const char *file)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", t->path, file);
	return open(path, O_RDWR);
}

/* As after a power failure: the index has lines that the file has lost, and others took their place. */
static void test_the_index_follows_the_files(void **state)
{
	_cleanup_(temp_close) struct temp t = { 0 };
	const struct audit_query later = { .since_us = DAY_US + 100 };
	int fd;

	(void)state;
	assert_int_equal(temp_open(&t, "/var/tmp", "domus-test"), 0);
	for (int i = 1; i <= 3; i++) {
		store(&t, "ann", DAY_US + i);
		assert_int_equal(count(&t, (struct audit_query){ .user = "ann" }), i);
	}
	fd = open_in(&t, "1-ann");
	assert_int_equal(ftruncate(fd, lseek(fd, 0, SEEK_END) / 3), 0);
	for (int i = 0; i < 4; i++)
		store(&t, "ann", later.since_us + i);
	assert_int_equal(count(&t, later), 4);
	assert_int_equal(count(&t, (struct audit_query){ 0 }), 5);
	assert_int_equal(ftruncate(fd, 0), 0);
	assert_int_equal(count(&t, (struct audit_query){ 0 }), 0);
	close(fd);
}

static bool count_place(void *ctx, const char *file, int64_t at)
{
	(void)file;
	(void)at;
	return ++*(size_t *)ctx;
}

static size_t places(const struct temp *t, struct audit_query q)
{
	size_t n = 0;

	assert_true(audit_index_walk(t->path, false, &q, count_place, &n));
	return n;
}

/* Whichever page of the index is damaged, no record is missed. A search reads only its own. */
static void test_a_damaged_index_is_rebuilt(void **state)
{
	_cleanup_(temp_close) struct temp t = { 0 };
	const char rubbish[4096] = "rubbish";

	(void)state;
	assert_int_equal(temp_open(&t, "/var/tmp", "domus-test"), 0);
	for (int i = 1; i <= 500; i++)
		store(&t, i % 100 ? "ann" : "bob", DAY_US + i);
	for (off_t at = 0;; at += sizeof(rubbish)) {
		int fd;

		assert_int_equal(count(&t, (struct audit_query){ .user = "ann" }), 495);
		assert_int_equal(count(&t, (struct audit_query){ .user = "bob" }), 5);
		assert_int_equal(count(&t, (struct audit_query){ 0 }), 500);
		assert_int_equal(places(&t, (struct audit_query){ .user = "bob" }), 5);
		fd = open_in(&t, AUDIT_INDEX);
		assert_true(fd >= 0);
		if (at >= lseek(fd, 0, SEEK_END)) {
			close(fd);
			return;
		}
		assert_int_equal(pwrite(fd, rubbish, sizeof(rubbish), at), sizeof(rubbish));
		close(fd);
	}
}

static void test_storing_keeps_the_backlog_short(void **state)
{
	_cleanup_(temp_close) struct temp t = { 0 };
	off_t sizes[2];

	(void)state;
	assert_int_equal(temp_open(&t, "/var/tmp", "domus-test"), 0);
	for (int round = 0; round < 2; round++) {
		int fd;

		for (int i = 0; i < 4000; i++)
			store(&t, "ann", DAY_US * (round + 1) + i);
		audit_index_catch_up(t.path);
		fd = open_in(&t, AUDIT_INDEX);
		sizes[round] = lseek(fd, 0, SEEK_END);
		close(fd);
	}
	assert_true(sizes[0] > 0 && sizes[1] > 5 * sizes[0]);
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
		cmocka_unit_test(test_a_rename_is_found_by_both_names),
		cmocka_unit_test(test_damage_and_floods_cost_nothing_else),
		cmocka_unit_test(test_the_index_follows_the_files),
		cmocka_unit_test(test_a_damaged_index_is_rebuilt),
		cmocka_unit_test(test_storing_keeps_the_backlog_short),
		cmocka_unit_test(test_old_days_go),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
