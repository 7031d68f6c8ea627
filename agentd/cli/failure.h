/* SPDX-License-Identifier: Apache-2.0
 * A run's errors, kept for the JSON object that --json prints after a failure. */
#ifndef DOMUS_CLI_FAILURE_H
#define DOMUS_CLI_FAILURE_H

#include "base/buf.h"
#include "proto/methods.h"

#include <stdio.h>

struct failure {
	FILE *out;            /* the run's standard output; inner subcommands may have another */
	bool has_result;      /* it has one there, so it gets no second object */
	enum reply_code code; /* of the first error; REPLY_OK: none yet */
	struct buf message;   /* a line for each error; the owner frees it */
	char request[96];     /* the id for `domus request` if an outcome is unknown, or "" */
};

/* Keeps one line. Does nothing if @f is NULL or @code is REPLY_OK. */
void failure_add(struct failure *f, enum reply_code code, const char *line);

/* A result was printed to @out. Does nothing if @f is NULL. */
void failure_note_result(struct failure *f, const FILE *out);

/* Prints {"error": {code, message, request?}} on one line, unless there is a result or no error. Blocks. */
void failure_print(const struct failure *f);

/* Appends that line, if there is one. */
void failure_out(const struct failure *f, struct buf *out);

/* failure_print for a run that a signal is about to end; with no error yet, that is the error. Accepts NULL. */
void failure_print_interrupted(struct failure *f);

#endif
