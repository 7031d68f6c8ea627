/* SPDX-License-Identifier: Apache-2.0
 * A row holds many samples of one frame. So a minute rewrites few rows, and one guest's history
 * reads one row for each slot. */
#include "database.h"

#include <inttypes.h>
#include <sqlite3.h>

#define VERSION     1
#define ROW_SAMPLES 256
#define BUSY_MS     10000 /* the helper of an agent that has crashed may still run */

/* Small pages waste less behind each frame. The index lets expiry skip the frames' bytes. */
static const char settings[] = "PRAGMA page_size = 1024; PRAGMA journal_mode = TRUNCATE;"
			       "PRAGMA temp_store = MEMORY; PRAGMA cell_size_check = ON; BEGIN";
static const char schema[] =
	"CREATE TABLE frame (key INTEGER NOT NULL, first INTEGER NOT NULL, sum INTEGER,"
	" samples BLOB, UNIQUE (key, first));"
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
	db->select = prepare(db, "SELECT sum, samples FROM frame WHERE key = ? ORDER BY first");
	db->select_one = prepare(db, "SELECT sum, samples FROM frame WHERE key = ? AND first <= ? "
				     "ORDER BY first DESC LIMIT 1");
}

int database_close(struct database *db)
{
	sqlite3_finalize(TAKE_PTR(db->select));
	sqlite3_finalize(TAKE_PTR(db->select_one));
	run(db, "COMMIT");
	sqlite3_close(TAKE_PTR(db->sql));
	return db->err.code;
}

static int64_t key_of(const struct database *db, unsigned tier, uint64_t slot)
{
	return (int64_t)(tier_step_s(&db->time, tier) << SLOT_BITS | slot);
}

/* SQLite's integers are signed. This keeps the order. */
static int64_t position_of(uint64_t series)
{
	return (int64_t)(series ^ UINT64_C(1) << 63);
}

static uint32_t checksum(int64_t key, const void *samples, size_t len)
{
	uint64_t hash = series_key((uint64_t)key, samples, len);

	return (uint32_t)(hash ^ hash >> 32) ?: 1;
}

/* Equal frames have equal rows, and so the same sum of checksums. */
static uint32_t read_rows(struct database *db, sqlite3_stmt *select, int64_t key, struct buf *out)
{
	uint32_t total = 0;

	sqlite3_bind_int64(select, 1, key);
	while (step(db, select)) {
		const void *samples = sqlite3_column_blob(select, 1);
		size_t len = (size_t)sqlite3_column_bytes(select, 1);
		uint32_t sum = checksum(key, samples, len);

		if (samples && sum == sqlite3_column_int64(select, 0)) {
			buf_add(out, samples, len);
			total = total + sum ?: 1;
		} else {
			db->bad_frame = true;
		}
	}
	sqlite3_reset(select);
	return total;
}

uint32_t database_read(struct database *db, unsigned tier, uint64_t slot, struct buf *out)
{
	buf_clear(out);
	return db->err.code ? 0 : read_rows(db, db->select, key_of(db, tier, slot), out);
}

void database_read_near(struct database *db, unsigned tier, uint64_t slot, uint64_t series,
			struct buf *out)
{
	buf_clear(out);
	if (db->err.code)
		return;
	sqlite3_bind_int64(db->select_one, 2, position_of(series));
	read_rows(db, db->select_one, key_of(db, tier, slot), out);
}

static void write_row(struct database *db, int64_t key, const frame *f, size_t first)
{
	sqlite3_stmt *statement = prepare(db, "INSERT INTO frame VALUES (?, ?, ?, ?)");
	_cleanup_(buf_free) struct buf samples = { 0 };

	if (!statement)
		return;
	for (size_t i = first; i < f->n && i < first + ROW_SAMPLES; i++)
		sample_out(&f->v[i], &samples);
	sqlite3_bind_int64(statement, 1, key);
	sqlite3_bind_int64(statement, 2, position_of(f->v[first].series));
	sqlite3_bind_int64(statement, 3, checksum(key, samples.data, samples.len));
	sqlite3_bind_blob64(statement, 4, samples.data, samples.len, SQLITE_STATIC);
	step(db, statement);
	sqlite3_finalize(statement);
}

static void write_frame(struct database *db, int64_t key, const frame *f)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	buf_printf(&text, "DELETE FROM frame WHERE key = %" PRId64, key);
	run(db, text.data);
	for (size_t first = 0; first < f->n; first += ROW_SAMPLES)
		write_row(db, key, f, first);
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
	write_frame(db, key_of(db, tier, slot), &f);
	return true;
}

/*
 * By number, and not by age: a clock that jumps ahead by a year must not delete everything. Those
 * farthest from now go first, so frames with a wrong date do not crowd out the new ones.
 */
void database_expire(struct database *db, unsigned tier)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	buf_printf(&text,
		   "DELETE FROM frame WHERE key IN (SELECT DISTINCT key FROM frame "
		   "WHERE key BETWEEN %" PRId64 " AND %" PRId64 " ORDER BY abs(key - %" PRId64
		   ") LIMIT -1 OFFSET %" PRIu32 ")",
		   key_of(db, tier, 0), key_of(db, tier, SLOT_MAX),
		   key_of(db, tier, tier_newest(&db->time, tier)), tiers[tier].slots);
	run(db, text.data);
}
