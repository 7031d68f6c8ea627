/* SPDX-License-Identifier: Apache-2.0
 * Finds out on which nodes something accepts TCP connections at a port. */
#ifndef DOMUS_CLI_LISTENERS_H
#define DOMUS_CLI_LISTENERS_H

#include <jansson.h>

/*
 * Sets `listens` in each of @nodes, by its numeric `addresses`. It tries again until all listen or
 * @patience_ms are over, and blocks for up to a second more.
 */
void listeners_probe(json_t *nodes, unsigned port, int patience_ms);

#endif
