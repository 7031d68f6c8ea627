/* SPDX-License-Identifier: Apache-2.0
 * Corosync's end on this node, known beforehand: who ends it as Debian's unit does (corosync-cfgtool -H) has it ask us first. */
#ifndef DOMUS_CLUSTER_COROSYNC_END_H
#define DOMUS_CLUSTER_COROSYNC_END_H

#include "base/loop.h"

struct corosync_end;

/* Corosync is about to end and waits for corosync_end_allow, for 5 s at most. From the loop. */
typedef void corosync_ending_fn(void *ctx);

/* Connects, and goes on trying while corosync is away. An adapter: it uses the loop. */
struct corosync_end *corosync_end_new(struct loop *loop, corosync_ending_fn *ending, void *ctx);
/* The answer. Does nothing when corosync does not wait for one. */
void corosync_end_allow(struct corosync_end *c);
void corosync_end_free(struct corosync_end *c); /* accepts NULL */

#endif
