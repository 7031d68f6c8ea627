/* SPDX-License-Identifier: Apache-2.0
 * What all nodes and their guests use now. Nothing is measured or sent until a caller asks.
 *
 * A round: one node asks on the side channel; each node visits its guests and sends their counters. */
#ifndef DOMUS_CTL_METER_H
#define DOMUS_CTL_METER_H

#include "base/jsonw.h"
#include "cluster/side.h"
#include "engine/engine.h"

struct meter;

/* @gathered is called from the loop at the end of each round that this node has asked for. */
struct meter *meter_new(const struct env *env, struct engine *engine, env_fn *gathered, void *ctx);
/* The driver must not answer a visit after this. */
void meter_free(struct meter *m);
/* Without a side channel only this node's guests are measured. @side outlives @m. */
void meter_connect(struct meter *m, struct side *side);

/* Begins a round, unless one is under way or has just ended. */
void meter_ask(struct meter *m);
bool meter_is_gathering(const struct meter *m);
/* Writes the last round's figures of @g, or null. Rates are means since the round before. */
void meter_json(const struct meter *m, const struct guest *g, struct jsonw *j);
void meter_node_json(const struct meter *m, const struct node *n, struct jsonw *j);

#endif
