/* SPDX-License-Identifier: Apache-2.0
 * Verbs that take several guests and patterns: the verb's row has CLI_GUESTS for `max`.
 *
 * The handler is written for one guest, cli->args[0], and is called once for each. */
#ifndef DOMUS_CLI_SEVERAL_H
#define DOMUS_CLI_SEVERAL_H

#include "cli.h"

/*
 * Runs the verb. One plain name goes straight to the handler. Otherwise nothing is ordered unless
 * each argument fits a guest. A guest that fails does not keep the others back; the exit code is
 * that of the first guest that failed.
 */
int several_run(struct cli *cli);

/*
 * Calls @ask as a handler for each guest, until one returns an exit code. That includes guests
 * that come to fit a pattern while it waits for an answer.
 */
int several_ask(struct cli *cli, cli_fn *ask);

/* Whether @word has wildcards, and so need not be a name. */
bool several_is_pattern(const char *word);

typedef int several_fn(struct cli *cli, void *state);
/*
 * The last step of a handler that waits for its order. @wait gets a copy of @state after the orders
 * for all guests have gone out; for a single guest that is at once. The handler returns the result.
 */
int several_wait(struct cli *cli, several_fn *wait, void *state, size_t size);

/* For cli_print_json: keeps the present guest's result for the one envelope at the end. */
void several_keep(struct several *s, const struct reply *r, const json_t *result);

#endif
