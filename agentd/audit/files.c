/* SPDX-License-Identifier: Apache-2.0
 * Appends to the audit log, and deletes its old days. */
#include "files.h"
#include "listing.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "base/mono.h"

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

int64_t audit_time_of(const json_t *record)
{
	return json_integer_value(json_object_get(record, "time_us"));
}

const char *audit_new_name(const json_t *record)
{
	return strcmp(jsonr_str(record, "method"), "guest.rename") != 0
		       ? ""
		       : jsonr_str(json_object_get(record, "params"), "to");
}

json_t *audit_parse(const char *line, size_t len)
{
	json_t *record = len <= AUDIT_RECORD_BYTES ? json_loadb(line, len, 0, NULL) : NULL;

	if (audit_time_of(record) > 0)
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

struct audit_listing audit_list(const char *directory)
{
	struct audit_listing l = { 0 };

	l.n = scandir(directory, &l.v, is_log, versionsort);
	return l.n < 0 ? (struct audit_listing){ 0 } : l;
}

void audit_listing_free(struct audit_listing *l)
{
	for (int i = 0; i < l->n; i++)
		free(l->v[i]);
	free(l->v);
}

/* By the number of days that have records, so that a clock that is far ahead deletes nothing. */
static void prune(const char *directory, int at, int64_t today)
{
	_cleanup_(audit_listing_free) struct audit_listing l = audit_list(directory);
	int newer_days = 0;

	for (int i = l.n - 1; i-- > 0;) {
		newer_days += day_of(l.v[i]) != day_of(l.v[i + 1]);
		if (newer_days >= AUDIT_DAYS && day_of(l.v[i]) <= today - AUDIT_DAYS)
			unlinkat(at, l.v[i]->d_name, 0);
	}
}

static void name_file(const json_t *record, char ret[static NAME_MAX])
{
	snprintf(ret, NAME_MAX, "%lld-%.64s", (long long)(audit_time_of(record) / DAY_US),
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
		json_auto_t *record = audit_parse(line, len);
		char file[NAME_MAX];

		name_file(record, file);
		if (record && faccessat(at, file, F_OK, 0) < 0)
			new_day = audit_time_of(record) / DAY_US;
		if (record)
			rc = append(at, file, line, len, ret_err) ?: rc;
		line += len;
	}
	if (new_day)
		prune(directory, at, new_day);
	return rc;
}

bool audit_lacks_space(const char *directory)
{
	struct statvfs space;

	return statvfs(directory, &space) == 0 &&
	       space.f_bavail * space.f_frsize < AUDIT_RESERVE_BYTES;
}

int audit_store(const char *directory, const char *lines, struct err *ret_err)
{
	int at, rc;

	if (!*lines)
		return 0;
	mkdir(directory, 0700);
	at = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (at < 0)
		return err_set(ret_err, -EIO, "%s: %s", directory, strerror(errno));
	if (audit_lacks_space(directory))
		rc = err_set(ret_err, -ENOSPC, "%s has less than 128 MiB free", directory);
	else
		rc = append_all(directory, at, lines, ret_err);
	close(at);
	return rc;
}
