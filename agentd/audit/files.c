/* SPDX-License-Identifier: Apache-2.0
 * Appends to the audit log, and searches it. */
#include "files.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "base/mono.h"
#include "base/vec.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define DAY_US (86400 * US_PER_S)

struct match {
	int64_t time_us;
	char *line;
};
typedef VEC(struct match) matches;

static int64_t time_of(const json_t *record)
{
	return json_integer_value(json_object_get(record, "time_us"));
}

/* NULL: it is no record. */
static json_t *parse(const char *line, size_t len)
{
	json_t *record = len <= AUDIT_RECORD_BYTES ? json_loadb(line, len, 0, NULL) : NULL;

	if (time_of(record) > 0)
		return record;
	json_decref(record);
	return NULL;
}

static int is_log(const struct dirent *entry)
{
	return isdigit((unsigned char)entry->d_name[0]);
}

static int64_t day_of(const struct dirent *entry)
{
	return strtoll(entry->d_name, NULL, 10);
}

/* The oldest day first. */
struct listing {
	struct dirent **v;
	int n;
};

static struct listing list(const char *directory)
{
	struct listing l = { 0 };

	l.n = scandir(directory, &l.v, is_log, versionsort);
	return l.n < 0 ? (struct listing){ 0 } : l;
}

static void listing_free(struct listing *l)
{
	for (int i = 0; i < l->n; i++)
		free(l->v[i]);
	free(l->v);
}

/* By the number of days that have records, so that a clock that is far ahead deletes nothing. */
static void prune(const char *directory, int at, int64_t today)
{
	_cleanup_(listing_free) struct listing l = list(directory);
	int newer_days = 0;

	for (int i = l.n - 1; i-- > 0;) {
		newer_days += day_of(l.v[i]) != day_of(l.v[i + 1]);
		if (newer_days >= AUDIT_DAYS && day_of(l.v[i]) <= today - AUDIT_DAYS)
			unlinkat(at, l.v[i]->d_name, 0);
	}
}

static void name_file(const json_t *record, char ret[static NAME_MAX])
{
	snprintf(ret, NAME_MAX, "%lld-%.64s", (long long)(time_of(record) / DAY_US),
		 jsonr_str(record, "user"));
	for (char *c = ret; *c; c++)
		if (!isalnum((unsigned char)*c) && *c != '-' && *c != '.')
			*c = '_';
}

/* After a crash the last line may be cut short, and must not swallow the next one. */
static int append(int at, const char *file, const char *line, size_t len, struct err *ret_err)
{
	int fd = openat(at, file, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0600), rc = 0;
	off_t size = lseek(fd, 0, SEEK_END);
	char last = '\n';

	if (size >= AUDIT_FILE_BYTES)
		rc = err_set(ret_err, -EFBIG, "its file %s has reached 16 MiB", file);
	else if (size < 0 || (size && pread(fd, &last, 1, size - 1) < 0) ||
		 dprintf(fd, "%s%.*s\n", last == '\n' ? "" : "\n", (int)len, line) < 0)
		rc = err_set(ret_err, -EIO, "%s: %s", file, strerror(errno));
	if (fd >= 0)
		close(fd);
	return rc;
}

static int append_all(const char *directory, int at, const char *lines, struct err *ret_err)
{
	int64_t new_day = 0;
	int rc = 0;

	for (const char *line = lines; *line; line += *line == '\n') {
		size_t len = strcspn(line, "\n");
		json_auto_t *record = parse(line, len);
		char file[NAME_MAX];

		name_file(record, file);
		if (record && faccessat(at, file, F_OK, 0) < 0)
			new_day = time_of(record) / DAY_US;
		if (record)
			rc = append(at, file, line, len, ret_err) ?: rc;
		line += len;
	}
	if (new_day)
		prune(directory, at, new_day);
	return rc;
}

int audit_store(const char *directory, const char *lines, struct err *ret_err)
{
	struct statvfs space;
	int at, rc;

	if (!*lines)
		return 0;
	mkdir(directory, 0700);
	at = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (at < 0)
		return err_set(ret_err, -EIO, "%s: %s", directory, strerror(errno));
	if (fstatvfs(at, &space) == 0 && space.f_bavail * space.f_frsize < AUDIT_RESERVE_BYTES)
		rc = err_set(ret_err, -ENOSPC, "%s has less than 128 MiB free", directory);
	else
		rc = append_all(directory, at, lines, ret_err);
	close(at);
	return rc;
}

static bool has(const json_t *object, const char *key, const char *value)
{
	return !value || !strcmp(jsonr_str(object, key), value);
}

static bool is_in_time(const struct audit_query *q, int64_t us)
{
	return us > 0 && us >= q->since_us && (!q->until_us || us <= q->until_us);
}

static bool is_wanted(const struct audit_query *q, const json_t *record)
{
	const json_t *params = json_object_get(record, "params");

	return is_in_time(q, time_of(record)) &&
	       (has(record, "user", q->user) || has(record, "account", q->user) ||
		has(record, "sudo_user", q->user)) &&
	       (has(params, "name", q->name) || has(params, "guest", q->name)) &&
	       has(record, "node", q->node) && !(q->refused && has(record, "outcome", "ok"));
}

/* What follows @key; NULL unless the line has it exactly once, since a parameter may have it too. */
static const char *behind_only(const char *line, const char *key)
{
	const char *at = strstr(line, key);

	return at && !strstr(at + 1, key) ? at + strlen(key) : NULL;
}

static int64_t time_in(const char *line, size_t len)
{
	const char *digits = behind_only(line, "\"time_us\":");
	json_auto_t *record = digits ? NULL : parse(line, len);

	return digits ? strtoll(digits, NULL, 10) : time_of(record);
}

/* False only if no string of the line ends in @text. A line without a backslash has no escapes. */
static bool may_have(const char *line, const char *text)
{
	if (!text || !*text || strchr(line, '\\'))
		return true;
	for (const char *at = line; (at = strstr(at, text)); at++)
		if (at[strlen(text)] == '"')
			return true;
	return false;
}

/* Parsing is most of a search's time, so this rules out what it can without. */
static bool may_be_wanted(const struct audit_query *q, const char *line)
{
	const char *outcome = q->refused ? behind_only(line, "\"outcome\":") : NULL;

	return may_have(line, q->user) && may_have(line, q->name) && may_have(line, q->node) &&
	       !(outcome && !strncmp(outcome, "\"ok\"", 4));
}

static void search(const char *directory, const char *file, const struct audit_query *q,
		   matches *found)
{
	_cleanup_(mem_freep) char *line = NULL;
	char path[PATH_MAX];
	size_t size = 0;
	ssize_t len;
	FILE *f;

	snprintf(path, sizeof(path), "%s/%s", directory, file);
	f = fopen(path, "re");
	if (!f)
		return;
	while ((len = getline(&line, &size, f)) > 0) {
		int64_t us = may_be_wanted(q, line) ? time_in(line, (size_t)len - 1) : 0;

		if (is_in_time(q, us))
			vec_push(found, ((struct match){ us, mem_strndup(line, (size_t)len - 1) }));
	}
	fclose(f);
}

static int newest_first(const void *a, const void *b)
{
	const struct match *first = a, *second = b;

	return (first->time_us < second->time_us) - (first->time_us > second->time_us);
}

/* Empties @found. True: not all of them fit. */
static bool add_day(const struct audit_query *q, matches *found, struct buf *records)
{
	bool is_full = false;

	if (found->n)
		qsort(found->v, found->n, sizeof(*found->v), newest_first);
	for (size_t i = 0; i < found->n; i++) {
		_cleanup_(mem_freep) char *line = found->v[i].line;
		json_auto_t *record = is_full ? NULL : parse(line, strlen(line));

		if (!is_wanted(q, record))
			continue;
		is_full = records->len + strlen(line) >= AUDIT_PAGE_BYTES;
		if (!is_full)
			buf_printf(records, "%s%s", records->len ? "," : "", line);
	}
	vec_free(found);
	return is_full;
}

void audit_find(const char *directory, const struct audit_query *q, struct buf *out)
{
	_cleanup_(listing_free) struct listing l = list(directory);
	_cleanup_(buf_free) struct buf records = { 0 };
	matches found = { 0 };
	bool more = false;

	for (int i = l.n; !more && i-- > 0;) {
		int64_t day = day_of(l.v[i]);

		if (day >= q->since_us / DAY_US && (!q->until_us || day <= q->until_us / DAY_US))
			search(directory, l.v[i]->d_name, q, &found);
		if (i == 0 || day_of(l.v[i - 1]) != day)
			more = add_day(q, &found, &records);
	}
	buf_printf(out, "{\"more\":%s,\"records\":[%s]}", more ? "true" : "false",
		   buf_cstr(&records));
}
