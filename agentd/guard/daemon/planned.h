/* SPDX-License-Identifier: Apache-2.0
 * Planned work on the host that can hold up domus-guardd or the agent: a reload, or an update of
 * their packages. The cluster grants a longer lease and watchdog time for it first (rule G8). */
#ifndef DOMUS_GUARDD_PLANNED_H
#define DOMUS_GUARDD_PLANNED_H

#include "watchdog.h"

/* In the run directory. The package's scripts create it empty, wait until it is not, and remove it. */
#define PLANNED_FILE   "guard.update"
#define PLANNED_FILE_S 600 /* then it is removed: its update was interrupted */

/* The caller sets @run_dir and @reloads, and zeroes the rest. */
struct planned {
	const char *run_dir;
	bool reloads;
	bool updates;             /* the file is there */
	struct guard_stamp since; /* of @updates */
};

/* Sets @s->planned_s and answers the file. True: the reload may begin. Does not block. */
bool planned_step(struct planned *p, const struct watchdog *w, struct guard_state *s);

#endif
