/* SPDX-License-Identifier: Apache-2.0
 * A repository's passphrase, from --passphrase-file or from the terminal. */
#ifndef DOMUS_CLI_PASSPHRASE_H
#define DOMUS_CLI_PASSPHRASE_H

#include "cli/cli.h"

#define PASSPHRASE_MAX 1024

/*
 * Reads it; a new one is asked for twice, and must not be short. @ret is "" if there is neither a file
 * nor a terminal, or if nothing is typed. Returns 0, or the exit code after it has told why.
 */
int passphrase_read(struct cli *cli, bool is_new, char ret[static PASSPHRASE_MAX]);

#endif
