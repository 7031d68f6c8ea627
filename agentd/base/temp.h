/* SPDX-License-Identifier: Apache-2.0
 * A private temporary directory that outlives no process. All calls block.
 *
 * A child removes it if its owner is killed. After a crash of the host, the next temp_open with the
 * same prefix does. */
#ifndef DOMUS_BASE_TEMP_H
#define DOMUS_BASE_TEMP_H

#include <sys/types.h>

struct temp {
	char path[1024]; /* "": not open */
	int lock, line;  /* private, as is @remover */
	pid_t remover;
};

/* Creates it in @parent, with a name that begins with @prefix. 0 or a negative errno. */
int temp_open(struct temp *t, const char *parent, const char *prefix);
/* Removes it with all that it holds. Accepts a zeroed @t. */
void temp_close(struct temp *t);

#endif
