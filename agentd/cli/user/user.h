/* SPDX-License-Identifier: Apache-2.0
 * Subcommands about users whose rows are in another file. */
#ifndef DOMUS_CLI_USER_H
#define DOMUS_CLI_USER_H

#include "cli/cli.h"

cli_fn guest_group, user_password, user_totp;

#endif
