/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: what the target of a migration writes to its standard error. QEMU 7.2 tells
 * only there why it cannot load a guest. The launcher has made that a file in memory. */
#include "qemu_int.h"

#include <string.h>
#include <sys/pidfd.h>
#include <unistd.h>

#define WORDS_MAX 4096

void qemu_words_keep(struct domain *d)
{
	d->words = pidfd_getfd(d->pidfd, STDERR_FILENO, 0);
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
