/* SPDX-License-Identifier: Apache-2.0
 * Facts of nodes and guests, for both verbs `set` and both `show`. */
#ifndef DOMUS_CLI_FACTS_H
#define DOMUS_CLI_FACTS_H

#include "cli/cli.h"

/* @what: "node" or "guest". */
int facts_set(struct cli *cli, const char *what);
void facts_show(struct cli *cli, const json_t *facts);
/* A new object: the facts of a manifest or a configuration, as people write them. @typed may be NULL. */
json_t *facts_as_texts(const json_t *typed);

#endif
