/* SPDX-License-Identifier: Apache-2.0
 * Random commands of any kind, filled by the rows of their fields. All records share the names a, b and
 * c, and numbers are taken from the model, so that some of the commands are accepted. */
#ifndef DOMUS_TESTS_ARENA_DRAW_H
#define DOMUS_TESTS_ARENA_DRAW_H

#include "policy/command.h"

#define DRAW_NODES 3 /* their ids begin at 1 */

struct draw {
	uint64_t seed;
	const struct model *m; /* not owned */
	VEC(uint64_t) numbers;
};

/* Collects the model's numbers; call it after each change. */
void draw_look(struct draw *d);
/* The caller frees it with command_free. It has only the fields of the model's level. */
struct command draw_command(struct draw *d, enum command_kind kind);
void draw_free(struct draw *d);

#endif
