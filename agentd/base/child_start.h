/* SPDX-License-Identifier: Apache-2.0
 * From fork to exec, at a cost that does not grow with the caller's heap. Private to child.c. */
#ifndef DOMUS_BASE_CHILD_START_H
#define DOMUS_BASE_CHILD_START_H

#include <stddef.h>
#include <sys/types.h>

struct sock_fprog;

/* All is borrowed for the call. */
struct child_plan {
	const char *const *argv, *const *env;
	int *fds; /* what becomes 0, 1, 2, 3 ... */
	size_t n_fds;
	int cgroup;                      /* -1: the caller's */
	const struct sock_fprog *filter; /* or NULL */
};

/*
 * Returns the child's pid, or -1 with errno. It waits neither for the program's disk nor for a
 * frozen cgroup; a child that cannot run its program exits with 127. The heap above @heap, an
 * earlier result of sbrk(0), is not copied. No other thread may fork meanwhile.
 */
pid_t child_start(const struct child_plan *plan, char *heap);

#endif
