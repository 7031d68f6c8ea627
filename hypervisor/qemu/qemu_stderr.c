/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: what QEMU writes to its standard error. Only there it tells why it aborts, and
 * QEMU 7.2 why it cannot load a guest. The launcher has made that a file in memory. */
#include "qemu_int.h"

#include <string.h>
#include <sys/pidfd.h>
#include <unistd.h>

#define WORDS_MAX 4096

void qemu_words_keep(struct domain *d)
{
	qemu_words_drop(d);
	d->words = pidfd_getfd(d->pidfd, STDERR_FILENO, 0);
}

void qemu_words_drop(struct domain *d)
{
	if (d->words >= 0)
		close(d->words);
	d->words = -1;
}

/* The next line of *@text that is no warning, made printable; NULL at the end. */
static const char *next_error(char **text)
{
	char *line;

	while ((line = strsep(text, "\n"))) {
		char *rest = strncmp(line, "qemu-", 5) ? NULL : strstr(line, ": ");

		for (char *p = line; *p; p++)
			if ((unsigned char)*p < ' ' || (unsigned char)*p > '~')
				*p = '?';
		if (*line && !strstr(line, "warning: "))
			return rest ? rest + 2 : line;
	}
	return NULL;
}

void qemu_words_explain_end(struct domain *d, struct buf *out)
{
	char text[WORDS_MAX + 1] = "", *rest = text;
	const char *line, *last = NULL;

	if (pread(d->words, text, WORDS_MAX, 0) <= 0)
		return;
	while ((line = next_error(&rest)))
		last = line;
	if (last)
		buf_printf(out, " (its last message was \"%.160s\")", last);
}

void qemu_words_tell(struct domain *d)
{
	char text[WORDS_MAX + 1] = "", *rest = text;
	const char *cause;

	if (d->info.state != DOMAIN_INCOMING || pread(d->words, text, WORDS_MAX, 0) <= 0)
		return;
	qemu_words_drop(d);
	/* The stream was cut off: then the cause is not on this side. */
	if (strstr(text, "load of migration failed: Input/output error"))
		return;
	/* The first error is the cause; the lines after it only pass it on. */
	cause = next_error(&rest);
	if (cause)
		qemu_event(d, DOMAIN_EV_OBJECTS, cause);
}
