/* SPDX-License-Identifier: Apache-2.0
 * Sends alerts: those of the cluster while it is this node's turn, and those that only this node
 * can know. One call for each recipient is under way at a time. */
#ifndef DOMUS_ALERT_MESSENGER_H
#define DOMUS_ALERT_MESSENGER_H

#include "base/child.h"
#include "engine/engine.h"

struct messenger;

/* @engine is started, and outlives it. free kills the calls under way; accepts NULL. */
struct messenger *messenger_new(const struct env *env, const struct children *children,
				struct engine *engine);
void messenger_free(struct messenger *ms);

#endif
