/* SPDX-License-Identifier: Apache-2.0
 * domus cluster update. */
#ifndef DOMUS_CLI_CLUSTER_UPDATE_H
#define DOMUS_CLI_CLUSTER_UPDATE_H

#include "cli/cli.h"

cli_fn cluster_update;
/* The line of `domus status`, if @update runs. Accepts NULL. */
void cluster_update_status(struct cli *cli, const json_t *update);

#endif
