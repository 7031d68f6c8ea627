/* SPDX-License-Identifier: Apache-2.0
 * Tells which state each guest, node and volume comes to, in words of the tests' own: what the
 * product says of it may change. */
#ifndef DOMUS_TESTS_STATES_H
#define DOMUS_TESTS_STATES_H

#include "policy/command.h"

struct world;
struct states;

struct states *states_new(void);
void states_free(struct states *s);

/*
 * After an entry has been applied to @m, adds a line to world_states for each record that is in
 * another state than before it. @c is the entry's command, or NULL when there was none or when it
 * was refused; @op is the operation that @c reports on, or NULL.
 */
void states_look(struct states *s, struct world *w, const struct model *m, const struct command *c,
		 const struct operation *op);

#endif
