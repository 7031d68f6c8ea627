/* SPDX-License-Identifier: Apache-2.0
 * What the files of the runner share. */
#ifndef DOMUS_RUNNER_PRIV_H
#define DOMUS_RUNNER_PRIV_H

#include "runner.h"

struct runner {
	struct runner_conf conf;
	VEC(struct process *) processes;
	unsigned submissions; /* under way */
	struct env_timer *look;
	VEC(struct command_process *) commands; /* commands.c */
	/* logs.c */
	struct side_calls calls;
	VEC(struct log_reader *) readers;
	VEC(struct exchange *) exchanges; /* probes.c */
};

/* The standard input of `domus --task`. */
void runner_input_out(const struct runner *r, const struct peer *caller, const char *command,
		      const char *follower, struct buf *out);

/* part_input.c: the same for a task of a job's part, which cli/job/part.h describes. */
void part_input_out(const struct runner *r, const struct task *t, const char *secret,
		    struct buf *out);

void commands_close(struct runner *r);

void logs_open(struct runner *r);
void logs_close(struct runner *r);

/* As side_calls.serve, for a @question of runner_ask_probe whose kind has been read. */
struct wire;
bool probes_serve(struct runner *r, struct side_caller from, struct wire *question);
void probes_close(struct runner *r);

#endif
