/* SPDX-License-Identifier: Apache-2.0
 * domus guard test. */
#ifndef DOMUS_CLI_GUARD_TEST_H
#define DOMUS_CLI_GUARD_TEST_H

#include "cli/cli.h"

#include "base/buf.h"

/* Asks, lets the node's watchdog reset it, and waits until the node is back. */
cli_fn guard_test;
/* Appends a few words on @test, the key of that name in a node's "guard". */
void guard_test_text(const json_t *test, struct buf *out);

#endif
