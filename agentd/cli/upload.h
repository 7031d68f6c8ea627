/* SPDX-License-Identifier: Apache-2.0
 * Imports by others than root, for whom the agent opens no file. All calls block. */
#ifndef DOMUS_CLI_UPLOAD_H
#define DOMUS_CLI_UPLOAD_H

#include "cli.h"

/* Whether the agent gives this caller root's rights. An agent of an earlier release goes by the uid. */
bool cli_is_root(struct cli *cli);
/* 0 if a subcommand may read @path; else the exit code after it has told why. Only a jail forbids any. */
int cli_check_path(struct cli *cli, const char *path);
/* Sends it as the upload @name, once connected; see upload.write. Returns as cli_check_path. */
int upload_file(struct cli *cli, const char *path, const char *name, bool is_temporary);
/* False for root, for a URL, and for a file that is an upload already. */
bool upload_is_needed(struct cli *cli, const char *path);
/*
 * If needed, sends the file "path" of image.import's @params to the
 * agent, and changes them to match. 0, or the exit code after it has told why.
 */
int upload_if_needed(struct cli *cli, json_t *params);
/* Where @message has a node's path of the last upload, puts the path that the caller gave. */
void upload_name_source(const struct cli *cli, struct buf *message);

#endif
