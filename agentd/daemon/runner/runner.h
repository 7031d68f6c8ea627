/* SPDX-License-Identifier: Apache-2.0
 * Runs this node's tasks: one process of `domus` for each, whose end it reports to the ledger.
 * It also reads their logs, on any node. No call blocks. */
#ifndef DOMUS_RUNNER_RUNNER_H
#define DOMUS_RUNNER_RUNNER_H

#include "base/child.h"
#include "cluster/side_call.h"
#include "engine/engine.h"
#include "proto/peer.h"

/* All that it points to outlives the runner. */
struct runner_conf {
	struct env env;
	struct children children;
	struct engine *engine;
	struct side *side;
	struct id incarnation;
	const char *program;  /* domus */
	const char *logs;     /* a directory, which the first task creates */
	const char *socket;   /* the suffix of this agent's socket, or NULL */
	const char *uploads;  /* the top of spool/spool.h */
	const char *discover; /* the program domus-discover */
	const char *guests;   /* the directory with guests' sockets */
	const char *port;     /* the ending of a guest agent's socket there */
	struct id (*sum)(const char *secret);
};

struct runner;

struct runner *runner_new(const struct runner_conf *conf);
/* Kills the processes; the next agent reports their tasks as lost. Accepts NULL. */
void runner_free(struct runner *r);

struct id runner_incarnation(const struct runner *r);
/* -EINVAL: a command of @caller cannot run as a task here, so the caller should run it itself. */
int runner_check(const struct runner *r, const struct peer *caller, struct err *ret_err);
/*
 * Starts the process of task @id with @caller's user id and rights. @command is the parameter of
 * task.submit as JSON, and @follower its socket or "". A failure ends the task.
 */
void runner_start(struct runner *r, uint64_t id, const struct peer *caller, const char *command,
		  const char *follower);
/*
 * A submission is under way from the first of these calls to the second. Its task may be in the
 * model before runner_start is called, and is not lost then.
 */
void runner_submitting(struct runner *r);
void runner_submitted(struct runner *r);
/* The model may have changed. */
void runner_poll(struct runner *r);
/*
 * Runs a subcommand without a task, for a caller of domus-webd. 0, and @done is called once; or -EBUSY, -EIO.
 */
int runner_run(struct runner *r, const struct peer *caller, const char *command,
	       child_done_fn *done, void *ctx, struct err *ret_err);
/* @done is not called. A subcommand that may change something runs to its end. */
void runner_abandon(struct runner *r, const void *ctx);
/* If the runner has started process @pid: for whom, with `is_delegate` set. Else NULL. */
const struct peer *runner_caller_of(const struct runner *r, int pid);
/* The same for those of runner_run, whose conditions may be changed. */
struct peer *runner_command_caller(const struct runner *r, int pid);

enum runner_text { RUNNER_LOG, RUNNER_PART_LOG, RUNNER_SCAN, RUNNER_PROBE };
struct runner_question {
	enum runner_text kind;
	uint64_t task, offset; /* of a log */
};
/* Reads up to PROTO_LOG_PART bytes on @node; as side_call. The answer -ENOENT: it has no such text. */
int runner_read(struct runner *r, uint32_t node, const struct runner_question *q,
		side_answer_fn *done, void *ctx);
/*
 * Sends a message of proto/probe.h to a self-test's guest, which has an owner; as side_call. The
 * answer is the guest's as a wire_u64, or empty if there was none within a moment.
 */
int runner_ask_probe(struct runner *r, const struct guest *g, uint64_t order, side_answer_fn *done,
		     void *ctx);
/* Nothing is called with @ctx any more. */
void runner_forget(struct runner *r, const void *ctx);

#endif
