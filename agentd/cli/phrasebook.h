/* SPDX-License-Identifier: Apache-2.0
 * The commands of xl, xm, virsh and qm, and ours for each. */
#ifndef DOMUS_CLI_PHRASEBOOK_H
#define DOMUS_CLI_PHRASEBOOK_H

#include <stdio.h>

enum tool { TOOL_XL, TOOL_XM, TOOL_VIRSH, TOOL_QM, TOOL_MAX };

struct phrase {
	const char *ours;             /* without "domus"; NULL ends the table */
	const char *theirs[TOOL_MAX]; /* "a, b", or "" */
};
extern const struct phrase phrasebook[];

/* False: @tool is none of the four. */
bool phrasebook_print(FILE *f, const char *tool);
/* Our command for a verb of any of them, or NULL. */
const char *phrasebook_find(const char *verb);
/* What to say instead of another program's option, or NULL. */
const char *phrasebook_option(const char *option);

#endif
