/* SPDX-License-Identifier: Apache-2.0
 * Tries the system calls of a freeze on a child process. One that fails in a freeze costs a reset. */
#ifndef DOMUS_GUARDD_REHEARSAL_H
#define DOMUS_GUARDD_REHEARSAL_H

/*
 * @slice: the guests' cgroup, which exists; an empty cgroup stays in it. Returns NULL, or what is denied,
 * as a static sentence. Does not wait for the child, so SIGCHLD must be ignored.
 */
const char *rehearse_freeze(const char *slice);

#endif
