/* SPDX-License-Identifier: Apache-2.0
 * What the files of a task's worker share. */
#ifndef DOMUS_CLI_WORKER_H
#define DOMUS_CLI_WORKER_H

#include "frames.h"
#include "task.h"

#include "cli/import/converter.h"

struct worker {
	enum task_kind kind;
	int64_t id; /* 0: it runs a subcommand that is no task */
	const char *socket;
	struct client line; /* of a jailed one: its only connection, which all its steps share */
	struct client_ops lent;
	struct converter converter; /* of a jailed one with --convert */
	int follower, log;          /* descriptors; -1: there is none, or none any more */
	struct buf pending;         /* frames that the follower has not taken yet */
	size_t logged;              /* bytes */
	bool begun;
	char result[256];
};

/* worker_log.c. Creates the log of task @id, and deletes the oldest ones. -1: the task has no log. */
int worker_log_open(const char *directory, int64_t id);
void worker_log(struct worker *w, const char *text, size_t len);

/* worker_streams.c. Sets the streams of @io, which lead to the log and to the follower. */
void worker_streams_open(struct worker *w, struct cli_io *io);
/* Never waits for the follower. */
void worker_send(struct worker *w, enum frame_type type, const void *data, size_t len);
/* Closes the streams, and leaves what the follower has not taken yet to a child. */
void worker_streams_close(struct worker *w, struct cli_io *io, int exit_code);

#endif
