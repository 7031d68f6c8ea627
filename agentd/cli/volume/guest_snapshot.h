/* SPDX-License-Identifier: Apache-2.0
 * domus snapshot create, delete and revert of a whole guest. */
#ifndef DOMUS_CLI_GUEST_SNAPSHOT_H
#define DOMUS_CLI_GUEST_SNAPSHOT_H

#include "cli/cli.h"

/* Requests @method for the arguments GUEST NAME, waits unless --no-wait, and reports. Returns the exit code. */
int guest_snapshot(struct cli *cli, enum method method);

#endif
