/* SPDX-License-Identifier: Apache-2.0
 * Keeps the audit log's index in SQLite. A record has an entry for each term that finds it. */
#include "index.h"
#include "listing.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <fcntl.h>
#include <limits.h>
#include <sqlite3.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#define BACKLOG_BYTES ((int64_t)256 << 10) /* about 20 ms of a search */
#define TAIL_BYTES    128                  /* they hold a record's time */
#define BUSY_MS       5000

enum term { TERM_ALL, TERM_NAME, TERM_USER, TERM_REFUSED, TERM_NODE };

/* A file's first @done bytes are indexed, and end with @tail. */
static const char schema[] =
	"CREATE TABLE IF NOT EXISTS files (id INTEGER PRIMARY KEY, name TEXT UNIQUE,"
	" size DEFAULT 0, changed_ns DEFAULT 0, done DEFAULT 0, tail DEFAULT '');"
	"CREATE TABLE IF NOT EXISTS entries (term, value, time_us, file, at,"
	" PRIMARY KEY (term, value, time_us, file, at)) WITHOUT ROWID;"
	"CREATE TRIGGER IF NOT EXISTS forget AFTER DELETE ON files"
	" BEGIN DELETE FROM entries WHERE file = old.id; END";

struct index {
	sqlite3 *db;
	const char *directory;
	int at;    /* the directory */
	int error; /* SQLite's first; nothing is committed after it */
};

static void statement_free(sqlite3_stmt **s)
{
	sqlite3_finalize(*s);
}

#define STATEMENT _cleanup_(statement_free) sqlite3_stmt

static void check(struct index *x, int code)
{
	if (!x->error && code != SQLITE_ROW && code != SQLITE_DONE)
		x->error = code;
}

/* SQLite ignores bindings to the NULL that a failure returns. */
static sqlite3_stmt *prepare(struct index *x, const char *sql, const char *first)
{
	sqlite3_stmt *s = NULL;

	check(x, sqlite3_prepare_v2(x->db, sql, -1, &s, NULL));
	if (first)
		sqlite3_bind_text(s, 1, first, -1, SQLITE_TRANSIENT);
	return s;
}

/* True: there is a row. */
static bool step(struct index *x, sqlite3_stmt *s)
{
	int code = x->error ?: sqlite3_step(s);

	check(x, code);
	return code == SQLITE_ROW;
}

static void run(struct index *x, const char *sql, const char *first)
{
	STATEMENT *s = prepare(x, sql, first);

	step(x, s);
}

static const char *text_at(sqlite3_stmt *s, int column)
{
	return (const char *)sqlite3_column_text(s, column) ?: "";
}

static void index_open(struct index *x, const char *directory, bool in_memory)
{
	char path[PATH_MAX];

	*x = (struct index){ .directory = directory,
			     .at = open(directory, O_DIRECTORY | O_CLOEXEC) };
	snprintf(path, sizeof(path), "%s/" AUDIT_INDEX, directory);
	check(x, sqlite3_open(in_memory ? ":memory:" : path, &x->db));
	sqlite3_busy_timeout(x->db, BUSY_MS);
	check(x, sqlite3_exec(x->db, schema, NULL, NULL, NULL));
}

static void index_close(struct index *x)
{
	sqlite3_close(x->db);
	if (x->error && x->error != SQLITE_BUSY) {
		unlinkat(x->at, AUDIT_INDEX "-journal", 0);
		unlinkat(x->at, AUDIT_INDEX, 0);
	}
	if (x->at >= 0)
		close(x->at);
}

/* @insert has its file and its offset already. */
static void add_record(struct index *x, sqlite3_stmt *insert, const json_t *record)
{
	const json_t *params = json_object_get(record, "params");
	const struct {
		enum term term;
		const char *value;
	} rows[] = {
		{ TERM_ALL, "*" },
		{ TERM_NAME, jsonr_str(params, "name") },
		{ TERM_NAME, jsonr_str(params, "guest") },
		{ TERM_NAME, audit_new_name(record) },
		{ TERM_USER, jsonr_str(record, "user") },
		{ TERM_USER, jsonr_str(record, "account") },
		{ TERM_USER, jsonr_str(record, "sudo_user") },
		{ TERM_REFUSED, strcmp(jsonr_str(record, "outcome"), "ok") != 0 ? "*" : "" },
		{ TERM_NODE, jsonr_str(record, "node") },
	};

	sqlite3_bind_int64(insert, 3, audit_time_of(record));
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		if (!*rows[i].value)
			continue;
		sqlite3_bind_int(insert, 4, (int)rows[i].term);
		sqlite3_bind_text(insert, 5, rows[i].value, -1, SQLITE_TRANSIENT);
		step(x, insert);
		sqlite3_reset(insert);
	}
}

/* Returns the end of the last whole line. */
static int64_t add_lines(struct index *x, const char *name, FILE *f, int64_t at)
{
	STATEMENT *insert = prepare(x,
				    "INSERT OR IGNORE INTO entries SELECT ?4, ?5, ?3, id, ?2 FROM "
				    "files WHERE name = ?1",
				    name);
	_cleanup_(mem_freep) char *line = NULL;
	size_t size = 0;
	ssize_t len;

	check(x, fseeko(f, at, SEEK_SET) < 0 ? SQLITE_IOERR : SQLITE_OK);
	while (!x->error && (len = getline(&line, &size, f)) > 0 && line[len - 1] == '\n') {
		json_auto_t *record = audit_parse(line, (size_t)len - 1);

		sqlite3_bind_int64(insert, 2, at);
		if (record)
			add_record(x, insert, record);
		at += len;
	}
	return at;
}

static void bind_tail(sqlite3_stmt *s, int number, FILE *f, int64_t end)
{
	char tail[TAIL_BYTES];
	int64_t len = MIN(end, TAIL_BYTES);
	ssize_t n = pread(fileno(f), tail, (size_t)len, end - len);

	sqlite3_bind_blob(s, number, tail, (int)MAX(n, 0), SQLITE_TRANSIENT);
}

static int64_t changed_ns(const struct stat *st)
{
	return (int64_t)st->st_ctim.tv_sec * 1000000000 + st->st_ctim.tv_nsec;
}

struct progress {
	int64_t done; /* bytes */
	bool is_current, has_grown;
};

static struct progress progress_of(struct index *x, const char *name, const struct stat *st)
{
	STATEMENT *s = prepare(x, "SELECT done, size, changed_ns FROM files WHERE name = ?", name);

	if (!step(x, s))
		return (struct progress){ 0 };
	return (struct progress){ .done = sqlite3_column_int64(s, 0),
				  .has_grown = sqlite3_column_int64(s, 1) < st->st_size,
				  .is_current = sqlite3_column_int64(s, 1) == st->st_size &&
						sqlite3_column_int64(s, 2) == changed_ns(st) };
}

/* After a power failure a file may have lost lines that the index has, and got others since. */
static bool was_only_appended(struct index *x, const char *name, FILE *f, struct progress p)
{
	STATEMENT *s = prepare(x, "SELECT 1 FROM files WHERE name = ? AND tail = ?", name);

	bind_tail(s, 2, f, p.done);
	return p.has_grown && step(x, s);
}

/* One transaction for each file, so that a run that is cancelled leaves less for the next. */
static void add_file(struct index *x, const char *name, FILE *f, const struct stat *st,
		     struct progress p)
{
	STATEMENT *note = prepare(
		x,
		"UPDATE files SET size = ?2, changed_ns = ?3, done = ?4, tail = ?5 WHERE name = ?1",
		name);

	run(x, "BEGIN IMMEDIATE", NULL);
	if (!was_only_appended(x, name, f, p)) {
		run(x, "DELETE FROM files WHERE name = ?", name);
		run(x, "INSERT INTO files (name) VALUES (?)", name);
		p.done = 0;
	}
	p.done = add_lines(x, name, f, p.done);
	sqlite3_bind_int64(note, 2, st->st_size);
	sqlite3_bind_int64(note, 3, changed_ns(st));
	sqlite3_bind_int64(note, 4, p.done);
	bind_tail(note, 5, f, p.done);
	step(x, note);
	run(x, ferror(f) ? "ROLLBACK" : "COMMIT", NULL);
}

static void update_file(struct index *x, const char *name)
{
	char path[PATH_MAX];
	struct progress p;
	struct stat st;
	FILE *f;

	if (fstatat(x->at, name, &st, 0) < 0 || !S_ISREG(st.st_mode))
		return;
	p = progress_of(x, name, &st);
	snprintf(path, sizeof(path), "%s/%s", x->directory, name);
	if (p.is_current || !(f = fopen(path, "re")))
		return;
	add_file(x, name, f, &st, p);
	fclose(f);
}

static void forget_deleted_files(struct index *x)
{
	STATEMENT *s = prepare(x, "SELECT name FROM files", NULL);

	while (step(x, s))
		if (faccessat(x->at, text_at(s, 0), F_OK, 0) < 0)
			run(x, "DELETE FROM files WHERE name = ?", text_at(s, 0));
}

static void update(struct index *x, const struct audit_listing *l)
{
	forget_deleted_files(x);
	for (int i = 0; i < l->n && !x->error; i++)
		update_file(x, l->v[i]->d_name);
}

void audit_index_catch_up(const char *directory)
{
	_cleanup_(audit_listing_free) struct audit_listing l = audit_list(directory);
	_cleanup_(index_close) struct index x = { .at = -1 };
	int64_t backlog = 0;
	struct stat st;

	if (!l.n || audit_lacks_space(directory))
		return;
	index_open(&x, directory, false);
	for (int i = 0; i < l.n; i++)
		if (fstatat(x.at, l.v[i]->d_name, &st, 0) == 0) {
			struct progress p = progress_of(&x, l.v[i]->d_name, &st);

			backlog += p.is_current ? 0 : MAX(st.st_size - p.done, 0);
		}
	if (backlog >= BACKLOG_BYTES)
		update(&x, &l);
}

/* The term that is likely to have the fewest records. */
static void bind_term(sqlite3_stmt *s, const struct audit_query *q)
{
	const char *const values[] = { [TERM_ALL] = "*",
				       [TERM_NAME] = q->name,
				       [TERM_USER] = q->user,
				       [TERM_REFUSED] = q->refused ? "*" : NULL,
				       [TERM_NODE] = q->node };
	int term = TERM_ALL;

	for (int i = TERM_NODE; i > TERM_ALL; i--)
		if (values[i] && *values[i])
			term = i;
	sqlite3_bind_int(s, 1, term);
	sqlite3_bind_text(s, 2, values[term], -1, SQLITE_TRANSIENT);
}

static void walk(struct index *x, const struct audit_query *q, audit_place_fn *fn, void *ctx)
{
	STATEMENT *s = prepare(x,
			       "SELECT name, at FROM entries JOIN files ON id = file"
			       " WHERE term = ? AND value = ? AND time_us BETWEEN ? AND ?"
			       " ORDER BY time_us DESC",
			       NULL);

	bind_term(s, q);
	sqlite3_bind_int64(s, 3, q->since_us);
	sqlite3_bind_int64(s, 4, q->until_us ?: INT64_MAX);
	while (step(x, s) && fn(ctx, text_at(s, 0), sqlite3_column_int64(s, 1)))
		continue;
}

bool audit_index_walk(const char *directory, bool in_memory, const struct audit_query *q,
		      audit_place_fn *fn, void *ctx)
{
	_cleanup_(audit_listing_free) struct audit_listing l = audit_list(directory);
	_cleanup_(index_close) struct index x;

	index_open(&x, directory, in_memory);
	update(&x, &l);
	walk(&x, q, fn, ctx);
	return !x.error;
}
