/* SPDX-License-Identifier: Apache-2.0
 * Handlers of verbs of domus ledger that have a file of their own. */
#ifndef DOMUS_CLI_LEDGER_VERBS_H
#define DOMUS_CLI_LEDGER_VERBS_H

#include "cli/cli.h"

int run_ledger_verify(struct cli *cli);

#endif
