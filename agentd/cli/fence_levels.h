/* SPDX-License-Identifier: Apache-2.0
 * The verbs of `domus fence` that are about levels, outlets and history. */
#ifndef DOMUS_CLI_FENCE_LEVELS_H
#define DOMUS_CLI_FENCE_LEVELS_H

#include "cli.h"

cli_fn fence_add, fence_remove, fence_show, fence_tune, fence_outlets, fence_history;

#endif
