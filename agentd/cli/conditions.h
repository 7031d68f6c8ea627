/* SPDX-License-Identifier: Apache-2.0
 * --if-revision and --idempotency-key: they go with a subcommand's first request that takes them. */
#ifndef DOMUS_CLI_CONDITIONS_H
#define DOMUS_CLI_CONDITIONS_H

#include "cli.h"

/* Ends a subcommand as an exit code would. The program then exits with 0. */
#define CONDITIONS_REPEATED 256

/* 0, or the exit code after a wrong argument was told. */
int conditions_check(struct cli *cli);

/* As client_call, on cli's connection. Blocks. */
enum reply_code conditions_call(struct cli *cli, enum method method, json_t *params,
				struct reply *ret);

/* 0; or, if @r answers a repeated request, prints that, clears @r and returns CONDITIONS_REPEATED. */
int conditions_end_repeated(struct cli *cli, struct reply *r);

#endif
