/* SPDX-License-Identifier: Apache-2.0
 * The process that has submitted a task, and lends it its terminal. All calls block. */
#ifndef DOMUS_CLI_FOLLOWER_H
#define DOMUS_CLI_FOLLOWER_H

#include "cli/cli.h"

#include <signal.h>

struct follower {
	struct cli *cli;
	char name[40];           /* of its socket */
	int listener, directory; /* private, as are the next three */
	int signals;
	sigset_t before;
	struct buf held; /* with --no-wait and --json: the output, which matters only if it fails */

	int64_t task;  /* the caller sets these two before follower_run */
	bool detaches; /* as soon as the task has begun */

	int exit_code; /* the worker's; -1: it has not told one */
	int signal;    /* for which it has cancelled the task, or 0 */
	bool detached;
};

/* Listens, and holds SIGINT and SIGTERM back. False: this process cannot follow a task. */
bool follower_open(struct follower *f, struct cli *cli);
/* Passes input and output until the worker has gone, or until it detaches. */
void follower_run(struct follower *f);
/* A signal that has cancelled the task ends the program here. */
void follower_close(struct follower *f);

#endif
