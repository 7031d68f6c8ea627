/* SPDX-License-Identifier: Apache-2.0
 * How a guest's addresses, host name, operating system and file systems look to people. */
#ifndef DOMUS_CLI_INFO_SHOW_H
#define DOMUS_CLI_INFO_SHOW_H

#include "cli/cli.h"

/* The lines of `guest show`. */
void info_show(struct cli *cli, const json_t *guest, int64_t now_us);
/* The table of `guest list --verbose`. */
void info_show_list(struct cli *cli, const json_t *guests);

#endif
