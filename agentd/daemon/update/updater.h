/* SPDX-License-Identifier: Apache-2.0
 * This host's part in an update: runs its program when the ledger says so, and reports. */
#ifndef DOMUS_UPDATE_UPDATER_H
#define DOMUS_UPDATE_UPDATER_H

#include "base/child.h"
#include "engine/engine.h"

#include <limits.h>

struct updater_conf {
	struct id incarnation;
	char runner[PATH_MAX]; /* domus-update-job */
	char folder[PATH_MAX]; /* for the runner; it goes with the boot */
	char site[PATH_MAX];   /* the site's program, which need not be there */
	char usual[PATH_MAX];  /* the program otherwise */
};

struct updater;

/* @conf is copied; @engine and @children outlive it. */
struct updater *updater_new(const struct updater_conf *conf, const struct env *env,
			    const struct children *children, struct engine *engine);
/* A program that runs goes on, and the next agent reports its end. Accepts NULL. */
void updater_free(struct updater *up);

#endif
