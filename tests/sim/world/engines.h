/* SPDX-License-Identifier: Apache-2.0
 * What an agent's engine must be like between two steps. */
#ifndef DOMUS_TESTS_ENGINES_H
#define DOMUS_TESTS_ENGINES_H

#include <stddef.h>

struct world_node;

/* As of the last look. */
struct engine_look {
	bool led;
	size_t deciding;
};

/*
 * After each step. Broken promises:
 * - one tick and 32 transfers wait to be sent, at most, and what waits is tried again soon (rule L12);
 * - only who leads decides (rule L10).
 */
void engines_look(struct world_node *n);

/* The order takes a message of @n: it must be of the view that @n is in, not one that has waited since the last (rule L12). */
void engines_say(struct world_node *n, const void *data, size_t len);

#endif
