/* SPDX-License-Identifier: Apache-2.0
 * Imports by others than root, for whom the agent opens no file. Both calls block. */
#ifndef DOMUS_CLI_UPLOAD_H
#define DOMUS_CLI_UPLOAD_H

#include "cli.h"

/* Whether the agent gives this caller root's rights. An agent of an earlier release goes by the uid. */
bool cli_is_root(struct cli *cli);
/*
 * Unless the caller is root or it is a URL, sends the file "path" of image.import's @params to the
 * agent, and changes them to match. 0, or the exit code after it has told why.
 */
int upload_if_needed(struct cli *cli, json_t *params);

#endif
