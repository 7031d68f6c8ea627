/* SPDX-License-Identifier: Apache-2.0
 * Answers a query of the audit log. The index says where to look, and the record decides. */
#include "index.h"
#include "listing.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

struct page {
	const char *directory;
	const struct audit_query *query;
	struct buf records;
	bool more;
};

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

	return is_in_time(q, audit_time_of(record)) &&
	       (has(record, "user", q->user) || has(record, "account", q->user) ||
		has(record, "sudo_user", q->user)) &&
	       (has(params, "name", q->name) || has(params, "guest", q->name) ||
		!strcmp(audit_new_name(record), q->name)) &&
	       has(record, "node", q->node) && !(q->refused && has(record, "outcome", "ok"));
}

/* Returns its length; 0: there is no whole line. */
static size_t read_line(const char *directory, const char *file, int64_t at,
			char ret[static AUDIT_RECORD_BYTES + 1])
{
	char path[PATH_MAX];
	const char *end;
	ssize_t n;
	int fd;

	snprintf(path, sizeof(path), "%s/%s", directory, file);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return 0;
	n = pread(fd, ret, AUDIT_RECORD_BYTES + 1, at);
	close(fd);
	end = n > 0 ? memchr(ret, '\n', (size_t)n) : NULL;
	return end ? (size_t)(end - ret) : 0;
}

static bool take_place(void *ctx, const char *file, int64_t at)
{
	struct page *p = ctx;
	char line[AUDIT_RECORD_BYTES + 1];
	size_t len = read_line(p->directory, file, at, line);
	json_auto_t *record = audit_parse(line, len);

	if (!is_wanted(p->query, record))
		return true;
	p->more = p->records.len + len >= AUDIT_PAGE_BYTES;
	if (!p->more)
		buf_printf(&p->records, "%s%.*s", p->records.len ? "," : "", (int)len, line);
	return !p->more;
}

/* False: nothing was appended. */
static bool find(const char *directory, bool in_memory, const struct audit_query *q,
		 struct buf *out)
{
	struct page p = { .directory = directory, .query = q };
	bool good = audit_index_walk(directory, in_memory, q, take_place, &p);

	if (good)
		buf_printf(out, "{\"more\":%s,\"records\":[%s]}", p.more ? "true" : "false",
			   buf_cstr(&p.records));
	buf_free(&p.records);
	return good;
}

/* On a full disk nothing is stored, so an index that exists hardly grows. */
static bool may_use_disk(const char *directory)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/" AUDIT_INDEX, directory);
	return !audit_lacks_space(directory) || access(path, F_OK) == 0;
}

bool audit_find(const char *directory, const struct audit_query *q, struct buf *out)
{
	return (may_use_disk(directory) && find(directory, false, q, out)) ||
	       find(directory, true, q, out);
}
