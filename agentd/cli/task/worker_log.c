/* SPDX-License-Identifier: Apache-2.0
 * The log of a task: what it has printed, without its progress. */
#include "worker.h"

#include "base/mem.h"
#include "policy/text.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LOGS_KEPT     1000
#define LOG_BYTES_MAX ((size_t)128 * 1024)

struct old_log {
	time_t written;
	char name[32];
};

static int newest_first(const void *a, const void *b)
{
	const struct old_log *first = a, *second = b;

	return (first->written < second->written) - (first->written > second->written)
		       ?: strverscmp(second->name, first->name);
}

/* By time, since a new cluster begins with low ids again. */
static void delete_oldest(DIR *directory)
{
	VEC(struct old_log) logs = { 0 };
	const struct dirent *entry;

	while ((entry = readdir(directory))) {
		struct old_log log;
		struct stat st;

		if (!strstr(entry->d_name, PROTO_LOG_SUFFIX) ||
		    STRCPY(log.name, entry->d_name) < 0 ||
		    fstatat(dirfd(directory), log.name, &st, 0) < 0)
			continue;
		log.written = st.st_mtime;
		vec_push(&logs, log);
	}
	if (logs.n >= LOGS_KEPT)
		qsort(logs.v, logs.n, sizeof(*logs.v), newest_first);
	for (size_t i = LOGS_KEPT - 1; i < logs.n; i++)
		unlinkat(dirfd(directory), logs.v[i].name, 0);
	vec_free(&logs);
}

int worker_log_open(const char *path, int64_t id)
{
	DIR *directory;
	int fd;

	mkdir(path, 0700);
	directory = opendir(path);
	if (!directory)
		return -1;
	delete_oldest(directory);
	fd = openat(dirfd(directory), SAY(NUM((uint64_t)id), PROTO_LOG_SUFFIX),
		    O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	closedir(directory);
	return fd;
}

/* A line of progress begins with a carriage return, and is flushed alone. A full disk ends the log, not the task. */
void worker_log(struct worker *w, const char *text, size_t len)
{
	static const char cut[] = "\n(the log ends here; it is limited to 128 KiB)\n";
	const char *progress = memchr(text, '\r', len);
	bool is_full;

	len = progress ? (size_t)(progress - text) : len;
	is_full = w->logged + len > LOG_BYTES_MAX - sizeof(cut);
	w->logged += len;
	if (w->log < 0 ||
	    (write(w->log, is_full ? cut : text, is_full ? strlen(cut) : len) >= 0 && !is_full))
		return;
	close(w->log);
	w->log = -1;
}
