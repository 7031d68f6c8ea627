/* SPDX-License-Identifier: Apache-2.0
 * Keeps SIGCHLD away from libqb, which gives up a connection if a signal handler runs while it
 * waits for corosync to accept it. Pacemaker's library installs such a handler. */
#ifndef DOMUS_CLUSTER_SIGCHLD_H
#define DOMUS_CLUSTER_SIGCHLD_H

#include <signal.h>
#include <stddef.h>

/* Blocks SIGCHLD in this thread and returns the previous mask. Neither waits nor fails. */
static inline sigset_t sigchld_block(void)
{
	sigset_t child, before;

	sigemptyset(&child);
	sigaddset(&child, SIGCHLD);
	pthread_sigmask(SIG_BLOCK, &child, &before);
	return before;
}

/* Restores that mask, which delivers a pending signal. */
static inline void sigchld_restore(const sigset_t *before)
{
	pthread_sigmask(SIG_SETMASK, before, NULL);
}

/* A declaration: SIGCHLD is blocked from here to the end of the enclosing block. */
#define SIGCHLD_BLOCKED_IN_SCOPE \
	__attribute__((cleanup(sigchld_restore), unused)) sigset_t sigchld_mask = sigchld_block()

#endif
