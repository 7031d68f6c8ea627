/* SPDX-License-Identifier: Apache-2.0
 * Verbs of `domus node` that wait until no guest is left on a node, and the question before a harsh one. */
#ifndef DOMUS_CLI_NODE_VERBS_H
#define DOMUS_CLI_NODE_VERBS_H

#include "cli/cli.h"

cli_fn node_drain, node_shutdown;

/* Asks whether the person means it: the verb @what does @this to the node in the first argument. 0, or the exit code. */
int node_confirm(struct cli *cli, const char *what, const char *this);

#endif
