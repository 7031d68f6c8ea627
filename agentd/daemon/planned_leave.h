/* SPDX-License-Identifier: Apache-2.0
 * Says to the cluster that this node leaves the ring for a moment, so that it is neither fenced nor frozen (rule G8). */
#ifndef DOMUS_DAEMON_PLANNED_LEAVE_H
#define DOMUS_DAEMON_PLANNED_LEAVE_H

#include "base/child.h"
#include "base/env.h"
#include "engine/engine.h"

struct goodbye;

/* Told, or given up: corosync, or the agent, may end. From the loop. */
typedef void goodbye_said_fn(void *ctx);

/* @engine outlives it; @children too. */
struct goodbye *goodbye_new(const struct env *env, const struct children *children,
			    struct engine *engine, goodbye_said_fn *said, void *ctx);

/*
 * Has it committed that this node is away for 30 s. Not while the host itself shuts down (it will not be back), nor when this node
 * cannot reach the majority. @said comes once for each call, within 3 s.
 */
void goodbye_say(struct goodbye *g);
/* The same when the agent itself ends: for two minutes, and only while the guard is on. */
void goodbye_agent(struct goodbye *g);
void goodbye_free(struct goodbye *g); /* accepts NULL */

#endif
