/* SPDX-License-Identifier: Apache-2.0
 * What `domus task` shares with the follower. Each returns an exit code. */
#ifndef DOMUS_CLI_TASK_SHOW_H
#define DOMUS_CLI_TASK_SHOW_H

#include "cli/cli.h"

/* As `domus task wait`. Blocks. */
int task_wait(struct cli *cli, int64_t id);
/* Tells the error of an ended @task, as task.show gives it, unless it is done. */
int task_tell_end(struct cli *cli, const json_t *task);
/* For --no-wait; @submitted is the reply of task.submit. */
int task_print_id(struct cli *cli, const struct reply *submitted);

#endif
