/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: what the target of a migration writes to its standard error. QEMU 7.2 tells
 * only there why it cannot load a guest, and a daemon's standard error leads nowhere.
 *
 * The monitor's `logfile` points it at a file in memory. That file cannot grow, because a guest can
 * make QEMU complain without end. If any step fails, the migration goes on without the words. */
#include "qemu_int.h"

#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define WORDS_MAX 4096

/* QEMU has emptied the file as it opened it, so its size is set only now. */
static void redirected(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	(void)err;
	(void)data;
	if (ftruncate(d->words, WORDS_MAX) == 0)
		fcntl(d->words, F_ADD_SEALS, F_SEAL_GROW);
}

static void file_given(void *ctx, const struct err *err, const struct json_t *data)
{
	const json_t *fd = err->code ? NULL : json_object_get(data, "fd");
	struct domain *d = ctx;
	char line[80];

	if (!json_is_integer(fd) || !d->qmp)
		return;
	snprintf(line, sizeof(line), "{\"command-line\":\"logfile /proc/self/fd/%d\"}",
		 (int)json_integer_value(fd));
	qmp_conn_call(d->qmp, "human-monitor-command", line, redirected, d);
}

void qemu_words_keep(struct domain *d)
{
	int copy;

	d->words = memfd_create("qemu-stderr", MFD_CLOEXEC | MFD_ALLOW_SEALING);
	copy = fcntl(d->words, F_DUPFD_CLOEXEC, 0);
	if (copy >= 0)
		qmp_conn_call_fd(d->qmp, "add-fd", NULL, copy, file_given, d);
}

void qemu_words_drop(struct domain *d)
{
	if (d->words >= 0)
		close(d->words);
	d->words = -1;
}

/* The first line that is no warning has the cause; the lines after it only pass the error on. */
static const char *find_cause(char *text)
{
	char *line;

	while ((line = strsep(&text, "\n"))) {
		char *rest = strncmp(line, "qemu-", 5) ? NULL : strstr(line, ": ");

		for (char *p = line; *p; p++)
			if ((unsigned char)*p < ' ' || (unsigned char)*p > '~')
				*p = '?';
		if (*line && !strstr(line, "warning: "))
			return rest ? rest + 2 : line;
	}
	return NULL;
}

void qemu_words_tell(struct domain *d)
{
	char text[WORDS_MAX + 1] = "";
	const char *cause;

	if (d->info.state != DOMAIN_INCOMING || pread(d->words, text, WORDS_MAX, 0) <= 0)
		return;
	qemu_words_drop(d);
	/* The stream was cut off: then the cause is not on this side. */
	if (strstr(text, "load of migration failed: Input/output error"))
		return;
	cause = find_cause(text);
	if (cause)
		qemu_event(d, DOMAIN_EV_OBJECTS, cause);
}
