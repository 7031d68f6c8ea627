/* SPDX-License-Identifier: Apache-2.0
 * Runs one short command by qemu-guest-agent. The guest may answer anything, or nothing. Blocks
 * for up to a minute, and holds the port only for single questions, since backups need it too. */
#ifndef DOMUS_CLI_JOB_GUEST_EXEC_H
#define DOMUS_CLI_JOB_GUEST_EXEC_H

#include "base/buf.h"
#include "base/err.h"

#include <jansson.h>

struct guest_exec {
	const char *port;
	json_t *args, *env; /* of /bin/sh; borrowed */
	const char *input;  /* NULL: none */
	/* Results: */
	bool may_have_run;
	int exit_code;
	struct buf out, err;
};

/* 0 if it has exited. -ESRCH: the guest's process is not here. -EIO: no answer, or a refusal. */
int guest_exec_run(struct guest_exec *x, struct err *ret_err);
void guest_exec_clear(struct guest_exec *x);

#endif
