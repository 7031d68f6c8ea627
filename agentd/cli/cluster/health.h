/* SPDX-License-Identifier: Apache-2.0
 * domus status --exit-code: the cluster's health, told as monitoring plugins do. */
#ifndef DOMUS_CLI_HEALTH_H
#define DOMUS_CLI_HEALTH_H

#include "cli/cli.h"

/* 0 ok, 1 warning, 2 critical, 3 unknown. */
cli_fn health_run;

#endif
