/* SPDX-License-Identifier: Apache-2.0
 * Arguments of the form KEY=VALUE or KEY=@FILE, whose values may be secrets. */
#ifndef DOMUS_CLI_PAIRS_H
#define DOMUS_CLI_PAIRS_H

#include "cli.h"

/* A new object of the arguments from @first on. 0, or the exit code after the error was told. */
int pairs_take(struct cli *cli, int first, json_t **ret);
/* Appends the texts of a list, with spaces between them. */
void pairs_join(struct buf *out, const json_t *keys);

#endif
