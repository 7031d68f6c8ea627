/* SPDX-License-Identifier: Apache-2.0
 * The real way from the agent to domus-guardd. */
#ifndef DOMUS_GUARD_LINK_H
#define DOMUS_GUARD_LINK_H

#include "guard.h"

/* In the run folder: the socket, and a symbolic link to the cgroup that domus-guardd freezes. */
#define GUARD_SOCKET "guard.sock"
#define GUARD_SLICE  "guard.cgroup"

struct guard_stamp guard_now(void);

/*
 * Connects with each order until domus-guardd is there. @cgroup holds the agent's guests and tools, or
 * is NULL. If domus-guardd freezes another one, the state shows no watchdog. The texts outlive the link.
 */
struct guard_link guard_link_new(const char *run_dir, const char *cgroup);
void guard_link_free(struct guard_link *link); /* accepts a zeroed one */

#endif
