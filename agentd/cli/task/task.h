/* SPDX-License-Identifier: Apache-2.0
 * Long subcommands as tasks. `domus` submits one and becomes its follower; the agent starts a second
 * `domus`, the worker, which runs the subcommand. All calls block. Those that return an int give 0,
 * or the exit code after they have told why. */
#ifndef DOMUS_CLI_TASK_H
#define DOMUS_CLI_TASK_H

#include "cli/rollback.h"

#include "policy/model/model_task.h"

/* ---- for subcommands; outside a worker these do nothing ---- */

/* Keeps other tasks off an object, and waits until an earlier task's leftovers of it are gone. */
int task_claim(struct cli *cli, enum object_type type, const char *name);
int task_claim_volume(struct cli *cli, const char *pool, const char *name);
/* For a guest that is to be removed if the task fails between its definition and its start. */
int task_claim_new_guest(struct cli *cli, const char *name);
/* The volumes are deleted with the guest or template that is deleted next, whatever happens to the task. */
int task_discard(struct cli *cli, const made_volumes *volumes);
/* What the task has created so far stays, even if it fails later. */
int task_keep(struct cli *cli);
/* All checks and questions are over, so --no-wait returns. The first change implies it. */
void task_begun(const struct cli *cli);

/* ---- for cli.c and main.c ---- */

#define TASK_RUN_HERE (-2)
/* Runs the parsed subcommand as a task. TASK_RUN_HERE: it is none, or this process has to run it. */
int task_submit(struct cli *cli);
/* The first such message of a worker becomes its task's result. */
void task_note_failure(const struct cli *cli, const char *message);
/* `domus --task`, which only an agent starts. Returns the exit code. */
int worker_main(void);

#endif
