/* SPDX-License-Identifier: Apache-2.0
 * What a person may have meant: the usual short words, and names with a typing error. */
#ifndef DOMUS_CLI_SUGGEST_H
#define DOMUS_CLI_SUGGEST_H

#include "cli.h"

/* The subcommand of @noun for which "ls" or "rm" stands; NULL for other words, or if it has none. */
const struct cli_verb *suggest_alias(const struct cli_noun *noun, const char *word);
/* Does the same to the first argument of a subcommand such as "disk add|remove|set". */
void suggest_inner_alias(struct cli *cli);
/* Reports that @noun has no such subcommand. Returns the exit code. */
int suggest_subcommand(struct cli *cli, const struct cli_noun *noun, const char *word);
/* After "not found": names the guests and nodes that are like the arguments. It asks the agent, and blocks. */
void suggest_name(struct cli *cli);

#endif
