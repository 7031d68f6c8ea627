/* SPDX-License-Identifier: Apache-2.0
 * TCP connections whose process has ended while the kernel still sends their data. This is the job of
 * hypervisor/net/tcp_left.h, but by cgroup, since a tool's servers are not known, and without the heap. */
#ifndef DOMUS_GUARDD_ORPHANS_H
#define DOMUS_GUARDD_ORPHANS_H

#include <stdint.h>

/* @cgroup is the inode of the cgroup in which the connection was made; @port is the far one. */
typedef bool orphans_ours_fn(void *ctx, uint64_t cgroup, unsigned port);

/* Destroys the connections that @ours claims. False: one is left, or the kernel does not list them. */
bool orphans_end(orphans_ours_fn *ours, void *ctx);
/* Whether the kernel would destroy such a connection for this process. */
bool orphans_can_be_ended(void);

#endif
