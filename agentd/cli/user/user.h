/* SPDX-License-Identifier: Apache-2.0
 * The subcommand of `domus guest` that is about users. */
#ifndef DOMUS_CLI_USER_H
#define DOMUS_CLI_USER_H

#include "cli/cli.h"

cli_fn guest_group;

#endif
