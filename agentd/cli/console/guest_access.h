/* SPDX-License-Identifier: Apache-2.0
 * Reaching a guest's process: by its sockets on this node, by the caller's own ssh on another.
 *
 * Functions that return an int give 0, or the exit code after they have told what is wrong. */
#ifndef DOMUS_CLI_GUEST_ACCESS_H
#define DOMUS_CLI_GUEST_ACCESS_H

#include "cli/cli.h"

#include <sys/types.h>

/* Where the guest cli->args[0] runs: the answer of guest.console. reply_clear @ret in any case. */
int reach_find(struct cli *cli, struct reply *ret);
/* The same, but a guest on this node must have a screen. */
int reach_find_screen(struct cli *cli, struct reply *ret);

struct reach_socket {
	int fd;
	bool is_lent; /* by the agent, which cuts it when the caller's right ends */
};

/* reach_close must follow a success. */
int reach_connect(struct cli *cli, const char *path, struct reach_socket *ret);
/* Fails if the session has ended because the caller has lost the right to it. */
int reach_close(struct cli *cli, struct reach_socket s);

/*
 * Starts the present verb for the guest on @node, with the argument @more if that is not NULL. @in
 * and @out become its standard input and output. reach_wait must follow a success.
 */
int reach_start(struct cli *cli, const char *node, const char *more, int in, int out,
		pid_t *ret_pid);
int reach_wait(struct cli *cli, const char *node, pid_t pid);
/* Both in one. */
int reach_run(struct cli *cli, const char *node, const char *more, int in, int out);

bool reach_write(int fd, const void *data, size_t len);
/* Passes on what one read of @from gives. False: one of the two has ended. */
bool reach_pass(int from, int to);

#endif
