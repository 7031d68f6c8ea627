/* SPDX-License-Identifier: Apache-2.0
 * One row for each frame. A minute then rewrites three rows, however many guests there are. */
#include "database.h"

#include <inttypes.h>
#include <sqlite3.h>

#define VERSION 1
#define BUSY_MS 10000 /* the helper of an agent that has crashed may still run */

/* Small pages waste less behind each frame. The index lets expiry skip the frames' bytes. */
static const char settings[] = "PRAGMA page_size = 1024; PRAGMA journal_mode = TRUNCATE;"
			       "PRAGMA temp_store = MEMORY; PRAGMA cell_size_check = ON; BEGIN";
static const char schema[] =
	"CREATE TABLE frame (key INTEGER NOT NULL UNIQUE, sum INTEGER, samples BLOB);"
	"PRAGMA user_version = 1";

/* The statements are constants, so an error in one of them means a wrong schema. */
static void check(struct database *db, int rc)
{
	bool damaged = rc == SQLITE_CORRUPT || rc == SQLITE_NOTADB || rc == SQLITE_ERROR;

	if (rc != SQLITE_OK && rc != SQLITE_ROW && rc != SQLITE_DONE && !db->err.code)
		err_set(&db->err, damaged ? -EUCLEAN : -EIO, "%s", sqlite3_errmsg(db->sql));
}

static void run(struct database *db, const char *text)
{
	if (!db->err.code)
		check(db, sqlite3_exec(db->sql, text, NULL, NULL, NULL));
}

/* NULL after a failure. */
static sqlite3_stmt *prepare(struct database *db, const char *text)
{
	sqlite3_stmt *statement = NULL;

	if (!db->err.code)
		check(db, sqlite3_prepare_v2(db->sql, text, -1, &statement, NULL));
	return statement;
}

static bool step(struct database *db, sqlite3_stmt *statement)
{
	int rc = sqlite3_step(statement);

	check(db, rc);
	return rc == SQLITE_ROW;
}

static int read_version(struct database *db)
{
	sqlite3_stmt *statement = prepare(db, "PRAGMA user_version");
	int version = statement && step(db, statement) ? sqlite3_column_int(statement, 0) : -1;

	sqlite3_finalize(statement);
	return version;
}

void database_open(struct database *db, const char *path, const struct history_time *time)
{
	int version;

	*db = (struct database){ .time = *time };
	check(db, sqlite3_open(path, &db->sql));
	sqlite3_busy_timeout(db->sql, BUSY_MS);
	run(db, settings);
	version = read_version(db);
	if (version > VERSION)
		err_set(&db->err, -EPROTO, "a newer version of Domus has written it");
	db->created = version == 0;
	if (db->created)
		run(db, schema);
	db->select = prepare(db, "SELECT sum, samples FROM frame WHERE key = ?");
}

int database_close(struct database *db)
{
	sqlite3_finalize(TAKE_PTR(db->select));
	run(db, "COMMIT");
	sqlite3_close(TAKE_PTR(db->sql));
	return db->err.code;
}

static int64_t key_of(const struct database *db, unsigned tier, uint64_t slot)
{
	return (int64_t)(tier_step_s(&db->time, tier) << SLOT_BITS | slot);
}

static uint32_t checksum(int64_t key, const struct buf *samples)
{
	uint64_t hash = series_key((uint64_t)key, samples->data, samples->len);

	return (uint32_t)(hash ^ hash >> 32) ?: 1;
}

static uint32_t read_row(struct database *db, int64_t key, struct buf *out)
{
	const void *samples = sqlite3_column_blob(db->select, 1);
	uint32_t sum;

	if (samples)
		buf_add(out, samples, (size_t)sqlite3_column_bytes(db->select, 1));
	sum = checksum(key, out);
	if (sum == sqlite3_column_int64(db->select, 0))
		return sum;
	db->bad_frame = true;
	buf_clear(out);
	return 0;
}

uint32_t database_read(struct database *db, unsigned tier, uint64_t slot, struct buf *out)
{
	int64_t key = key_of(db, tier, slot);
	uint32_t sum;

	buf_clear(out);
	if (db->err.code)
		return 0;
	sqlite3_bind_int64(db->select, 1, key);
	sum = step(db, db->select) ? read_row(db, key, out) : 0;
	sqlite3_reset(db->select);
	return sum;
}

static void write_row(struct database *db, int64_t key, const struct buf *samples)
{
	sqlite3_stmt *statement = prepare(db, "REPLACE INTO frame VALUES (?, ?, ?)");

	if (!statement)
		return;
	sqlite3_bind_int64(statement, 1, key);
	sqlite3_bind_int64(statement, 2, checksum(key, samples));
	sqlite3_bind_blob64(statement, 3, samples->data, samples->len, SQLITE_STATIC);
	step(db, statement);
	sqlite3_finalize(statement);
}

bool database_merge(struct database *db, unsigned tier, uint64_t slot, const void *data, size_t len)
{
	_cleanup_(buf_free) struct buf old = { 0 }, merged = { 0 };
	_cleanup_(frame_free) frame f = { 0 };

	database_read(db, tier, slot, &old);
	frame_merge(&f, buf_cstr(&old), old.len);
	frame_merge(&f, data, len);
	frame_out(&f, &merged);
	if (merged.len == old.len && !memcmp(buf_cstr(&merged), buf_cstr(&old), old.len))
		return false;
	write_row(db, key_of(db, tier, slot), &merged);
	return true;
}

/*
 * By number, and not by age: a clock that jumps ahead by a year must not delete everything. Those
 * farthest from now go first, so frames with a wrong date do not crowd out the new ones.
 */
void database_expire(struct database *db, unsigned tier)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	buf_printf(
		&text,
		"DELETE FROM frame WHERE key IN (SELECT key FROM frame WHERE key BETWEEN %" PRId64
		" AND %" PRId64 " ORDER BY abs(key - %" PRId64 ") LIMIT -1 OFFSET %" PRIu32 ")",
		key_of(db, tier, 0), key_of(db, tier, SLOT_MAX),
		key_of(db, tier, tier_newest(&db->time, tier)), tiers[tier].slots);
	run(db, text.data);
}
