/* SPDX-License-Identifier: Apache-2.0
 * What a freeze does to one cgroup, which is named by its folder. One that does not exist is empty. */
#ifndef DOMUS_GUARDD_CGROUP_H
#define DOMUS_GUARDD_CGROUP_H

#include <stdint.h>

bool cgroup_set_frozen(const char *cgroup, bool frozen);
/* Moves a process there unless it is there. */
bool cgroup_take(const char *cgroup, int pid);
/* Kills its processes. True once they have ended and closed their files. */
bool cgroup_kill(const char *cgroup);
/*
 * For a cgroup that was told to freeze. True once no thread is in a system call, and the host's cache
 * holds nothing unwritten of its open files. Blocks while the storage does not take those writes.
 */
bool cgroup_settle(const char *cgroup);
/* Makes the system calls of cgroup_settle for one regular file of one process. False: one is denied. */
bool cgroup_can_settle(int pid, int fd);
bool cgroup_has_id(const char *cgroup, uint64_t id);

#endif
