/* SPDX-License-Identifier: Apache-2.0
 * domus cluster timing. */
#ifndef DOMUS_CLI_CLUSTER_TIMING_H
#define DOMUS_CLI_CLUSTER_TIMING_H

#include "cli/cli.h"

/* Shows the profile, or changes it and waits until all nodes have it. */
cli_fn cluster_timing;
/* One line for the key "timing" of an answer; nothing if @timing is NULL, as from an older agent. */
void cluster_timing_line(struct cli *cli, const json_t *timing);

#endif
