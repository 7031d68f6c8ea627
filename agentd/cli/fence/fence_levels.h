/* SPDX-License-Identifier: Apache-2.0
 * The verbs of `domus fence` that are about levels, outlets and history. */
#ifndef DOMUS_CLI_FENCE_LEVELS_H
#define DOMUS_CLI_FENCE_LEVELS_H

#include "cli/cli.h"

/* The level that a word names, with LEVEL_FABRIC for "fabric"; -1: none. */
int fence_level(const char *word);
/* Puts a KEY=VALUE of `fence tune` into the request @order. 0, or the exit code after it has told why. */
int fence_take_setting(struct cli *cli, const char *arg, json_t *order);

cli_fn fence_add, fence_remove, fence_show, fence_tune, fence_outlets, fence_history;

#endif
