/* SPDX-License-Identifier: Apache-2.0
 * One node's file of history: means in coarser tiers, bounded space, wrong clocks, damage, a full disk. */
#include "kit/kit.h"

#include "history/frame.h"
#include "history/request.h"
#include "history/database.h"
#include "history/serve.h"

#include <jansson.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define HOUR_S UINT64_C(3600)
#define DAY_S  (24 * HOUR_S)
#define NOW_S  (20000 * DAY_S)
#define NOW    (NOW_S / 60) /* the slot of the running minute */

struct fixture {
	char *dir, *path;
	struct history_head head;
	struct buf body, out;
	struct err err;
	json_t *answer;
	uint64_t visible_s;
};

static void begin(struct fixture *f)
{
	*f = (struct fixture){ .dir = kit_mkdir(), .head.time = { 60, NOW_S } };
	f->path = kit_path(f->dir, HISTORY_FILE);
}

static void end(struct fixture *f)
{
	kit_rmdir(f->dir);
	free(f->path);
	buf_free(&f->body);
	buf_free(&f->out);
	json_decref(f->answer);
}

static int serve(struct fixture *f, enum history_verb verb)
{
	_cleanup_(buf_free) struct buf request = { 0 };

	f->head.verb = verb;
	history_head_out(&f->head, &request);
	buf_add(&request, buf_cstr(&f->body), f->body.len);
	buf_clear(&f->body);
	f->err = (struct err){ 0 };
	return history_serve(f->path, request.data, request.len, &f->out, &f->err);
}

/* Adds the CPU of series 1 to the next request. */
static void add(struct fixture *f, uint8_t tier, uint64_t slot, uint32_t seconds, uint64_t cpu)
{
	_cleanup_(buf_free) struct buf bytes = { 0 };
	struct sample s = { .series = 1, .seconds = seconds };

	sample_set(&s, METRIC_CPU, cpu);
	sample_out(&s, &bytes);
	history_part_out(&(struct history_part){ tier, slot, bytes.data, bytes.len }, &f->body);
}

static int query(struct fixture *f, uint64_t since_s, uint32_t points)
{
	struct history_range range =
		history_range(&f->head.time, since_s, f->head.time.now_s, points);
	int status;

	history_range_out(&range, &f->body);
	history_series_out(&(struct history_series){ 1, "guest", "web1", f->visible_s, 0 },
			   &f->body);
	status = serve(f, HISTORY_QUERY);
	json_decref(f->answer);
	f->answer = json_loads(buf_cstr(&f->out), 0, NULL);
	return status;
}

static const json_t *cpu(const struct fixture *f, const char *key)
{
	const json_t *metrics = json_object_get(json_array_get(f->answer, 0), "metrics");

	return json_object_get(json_object_get(metrics, "cpu_us_per_s"), key);
}

static void assert_values(const struct fixture *f, const char *expected)
{
	_cleanup_(mem_freep) char *text = json_dumps(cpu(f, "values"), JSON_COMPACT);

	assert_non_null(text);
	assert_string_equal(text, expected);
}

static void run_sql(const struct fixture *f, const char *text)
{
	sqlite3 *sql;

	assert_int_equal(sqlite3_open(f->path, &sql), SQLITE_OK);
	assert_int_equal(sqlite3_exec(sql, text, NULL, NULL, NULL), SQLITE_OK);
	sqlite3_close(sql);
}

static void test_each_series_of_a_large_frame_is_found(void **state)
{
	const uint64_t count = 600, apart = UINT64_MAX / count;
	_cleanup_(buf_free) struct buf bytes = { 0 }, part = { 0 };
	struct database db;

	(void)state;
	database_open(&db, ":memory:", &(struct history_time){ 60, NOW_S });
	for (uint64_t i = 0; i < count; i++)
		sample_out(&(struct sample){ .series = i * apart, .seconds = 1 }, &bytes);
	for (uint64_t ago = 0; ago < tiers[0].slots / 2; ago++)
		database_merge(&db, 0, NOW - ago, bytes.data + bytes.len / 10, bytes.len / 10 * 9);
	database_merge(&db, 0, NOW, bytes.data, bytes.len);
	database_expire(&db, 0);
	assert_true(database_read(&db, 0, NOW - tiers[0].slots / 2 + 1, &part));
	database_read(&db, 0, NOW, &part);
	assert_int_equal(part.len, bytes.len);
	assert_memory_equal(part.data, bytes.data, bytes.len);
	for (size_t i = 0, each = bytes.len / count; i < count; i++) {
		database_read_near(&db, 0, NOW, i * apart, &part);
		assert_true(part.len < bytes.len / 2);
		assert_non_null(memmem(part.data, part.len, bytes.data + i * each, each));
	}
	assert_int_equal(database_close(&db), 0);
}

static void test_gaps_means_and_peaks(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	add(&f, 0, NOW - 4, 60, 100);
	add(&f, 0, NOW - 2, 20, 500);
	add(&f, 0, NOW - 1, 60, 100);
	assert_int_equal(serve(&f, HISTORY_STORE), HISTORY_EXIT_LOST); /* the file is new */
	assert_int_equal(query(&f, NOW_S - 240, 100), 0);
	assert_values(&f, "[100,null,500,100]");
	query(&f, NOW_S - 240, 2);
	assert_values(&f, "[100,200]");
	assert_int_equal(json_integer_value(cpu(&f, "peak")), 500);
	assert_int_equal(json_integer_value(cpu(&f, "peak_us")), (NOW_S - 120) * 1000000);
	for (uint64_t days = 1; days < 500; days *= 7) {
		query(&f, NOW_S - days * DAY_S, HISTORY_POINTS_MAX);
		assert_int_equal(json_integer_value(cpu(&f, "mean")), 157);
	}
	f.visible_s = NOW_S - 119;
	query(&f, NOW_S - 240, 100);
	assert_values(&f, "[null,null,null,100]");
	assert_int_equal(json_integer_value(cpu(&f, "peak")), 100);
	query(&f, NOW_S - 7 * DAY_S, 100);
	assert_null(cpu(&f, "mean"));
}

static void test_ranges(void **state)
{
	static const uint64_t rows[][3] = {
		/* span, tier, points */
		{ 0, 0, 1 },
		{ DAY_S, 0, 1440 },
		{ 2 * DAY_S, 1, 96 },
		{ 31 * DAY_S, 1, 1488 },
		{ 366 * DAY_S, 2, 1464 },
		{ NOW_S, 2, 1468 },
	};
	const struct history_time time = { 60, NOW_S };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct history_range r =
			history_range(&time, NOW_S - rows[i][0], NOW_S, HISTORY_POINTS_MAX);

		assert_int_equal(r.tier, rows[i][1]);
		assert_int_equal(r.points, rows[i][2]);
		for (uint32_t points = 2; points < 100; points++)
			assert_in_range(
				history_range(&time, NOW_S - rows[i][0], NOW_S, points).points, 1,
				points);
	}
}

/* Both ends of a migration may tell of one minute. */
static void test_the_longer_sample_stays_in_any_order(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	add(&f, 0, NOW - 2, 10, 1);
	add(&f, 0, NOW - 2, 50, 2);
	add(&f, 0, NOW - 1, 50, 2);
	add(&f, 0, NOW - 1, 10, 1);
	serve(&f, HISTORY_STORE);
	query(&f, NOW_S - 120, 100);
	assert_values(&f, "[2,2]");
}

static off_t store_a_day(struct fixture *f)
{
	struct stat st;

	f->head.time.now_s += DAY_S;
	for (uint64_t ago = 1; ago <= 1440; ago++)
		add(f, 0, f->head.time.now_s / 60 - ago, 60, 7);
	assert_int_not_equal(serve(f, HISTORY_STORE), 1);
	assert_int_equal(stat(f->path, &st), 0);
	return st.st_size;
}

static void test_a_full_file_grows_no_more(void **state)
{
	_cleanup_(end) struct fixture f;
	off_t full = 0;

	(void)state;
	begin(&f);
	for (uint8_t tier = 1; tier < TIERS; tier++)
		for (uint64_t ago = 1; ago <= tiers[tier].slots; ago++)
			add(&f, tier, NOW / tiers[tier].intervals - ago, 600, 7);
	for (int day = 0; day < 4; day++)
		full = store_a_day(&f);
	for (int day = 0; day < 10; day++)
		assert_in_range(store_a_day(&f), 0, full + full / 20);
	query(&f, f.head.time.now_s - DAY_S, HISTORY_POINTS_MAX);
	assert_true(json_is_integer(json_array_get(cpu(&f, "values"), 0)));
}

static void test_a_wrong_clock_costs_only_the_slots_that_it_fills(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	add(&f, 0, NOW - 2, 60, 1);
	serve(&f, HISTORY_STORE);
	f.head.time.now_s += 3650 * DAY_S;
	store_a_day(&f);
	f.head.time.now_s = NOW_S;
	for (uint64_t ahead = 0; ahead < 100; ahead++)
		add(&f, 0, NOW - 1 + ahead, 60, 2);
	serve(&f, HISTORY_STORE);
	query(&f, NOW_S - 120, 100);
	assert_values(&f, "[1,2]");
}

static void test_damage(void **state)
{
	_cleanup_(mem_freep) char *aside = NULL;
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	add(&f, 0, NOW - 2, 60, 1);
	add(&f, 0, NOW - 1, 60, 2);
	serve(&f, HISTORY_STORE);
	run_sql(&f, "UPDATE frame SET samples = x'01000000000000003c0109' WHERE rowid = 1");
	assert_int_equal(query(&f, NOW_S - 120, 100), HISTORY_EXIT_LOST);
	assert_values(&f, "[null,2]");

	kit_write(f.path,
		  "This is no database, and it is longer than the header of one would be. Really.");
	add(&f, 0, NOW - 1, 60, 3);
	assert_int_equal(serve(&f, HISTORY_STORE), HISTORY_EXIT_LOST);
	assert_non_null(strstr(f.err.text, "begun anew"));
	aside = kit_path(f.dir, HISTORY_FILE ".damaged");
	assert_int_equal(access(aside, F_OK), 0);
	assert_int_equal(query(&f, NOW_S - 120, 100), 0);
	assert_values(&f, "[null,3]");
}

static void test_refusals_change_nothing(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	add(&f, 0, NOW - 2, 60, 1);
	serve(&f, HISTORY_STORE);

	add(&f, 0, NOW - 1, 60, 2);
	add(&f, TIERS, NOW - 1, 60, 2);
	assert_int_equal(serve(&f, HISTORY_STORE), 1);

	run_sql(&f, "PRAGMA user_version = 2");
	add(&f, 0, NOW - 1, 60, 2);
	assert_int_equal(serve(&f, HISTORY_STORE), 1);
	assert_int_equal(f.err.code, -EPROTO);
	run_sql(&f, "PRAGMA user_version = 1");

	f.head.reserve_bytes = UINT64_MAX;
	add(&f, 0, NOW - 1, 60, 2);
	assert_int_equal(serve(&f, HISTORY_STORE), 1);
	assert_int_equal(f.err.code, -ENOSPC);
	assert_int_equal(query(&f, NOW_S - 120, 100), 0);
	assert_values(&f, "[1,null]");
}

/* Other versions read these bytes, and a later one may add metrics. */
static void test_the_bytes_of_a_sample(void **state)
{
	static const char bytes[] = "\1\0\0\0\0\0\0\0\x3c\x81\x80\x01\xac\x02\x05";
	struct wire w = wire_reader(bytes, sizeof(bytes) - 1);
	_cleanup_(frame_free) frame f = { 0 };
	struct sample s;

	(void)state;
	assert_true(sample_in(&w, &s) && wire_done(&w));
	assert_true(s.series == 1 && s.seconds == 60 && s.known == 1 &&
		    s.values[METRIC_CPU] == 300);
	for (size_t len = 1; len < sizeof(bytes) - 1; len++)
		assert_false(frame_merge(&f, bytes, len));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_series_of_a_large_frame_is_found),
		cmocka_unit_test(test_gaps_means_and_peaks),
		cmocka_unit_test(test_ranges),
		cmocka_unit_test(test_the_longer_sample_stays_in_any_order),
		cmocka_unit_test(test_a_full_file_grows_no_more),
		cmocka_unit_test(test_a_wrong_clock_costs_only_the_slots_that_it_fills),
		cmocka_unit_test(test_damage),
		cmocka_unit_test(test_refusals_change_nothing),
		cmocka_unit_test(test_the_bytes_of_a_sample),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
