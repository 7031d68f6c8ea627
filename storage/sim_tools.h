/* SPDX-License-Identifier: Apache-2.0
 * Tools at work in a simulated pool: those that change what all nodes have in common there, and those that write into a volume. Private to storage/sim.c. */
#ifndef DOMUS_STORAGE_SIM_TOOLS_H
#define DOMUS_STORAGE_SIM_TOOLS_H

#include "storage.h"

/* Those at work now, on whatever node, and how often two nodes' were at one pool, or at one volume. */
struct sim_tools {
	VEC(struct sim_tool *) all;
	VEC(struct sim_freeze) freezes;
	unsigned clashes;
};
void sim_tools_free(struct sim_tools *t);

/* @env: the node's, by which nodes are told apart. @locked: under the pool's lock, as far as its agent knows. */
struct sim_tool *sim_tool_begin(struct sim_tools *t, const struct env *env, const char *path, bool locked);
/* One that writes into @volume. It ends what an agent before this one has left at it on this node. */
struct sim_tool *sim_writer_begin(struct sim_tools *t, const struct env *env, const char *path, const char *volume);
void sim_tool_end(struct sim_tool *tool);
/* Its agent has died. It goes on for seconds, a writer for minutes, and ends by itself. */
void sim_tool_orphan(struct sim_tool *tool);

/* Whether one of that node is at the pool: the next one waits for it there, as lvm's do for each other. */
bool sim_tools_at(const struct sim_tools *t, const struct env *env, const char *path);
/* The node's guard kills its tools, and those that begin before the thaw. killed: one that began at @began is among them. */
void sim_tools_freeze(struct sim_tools *t, const struct env *env, bool frozen);
bool sim_tools_killed(const struct sim_tools *t, const struct env *env, struct mono began);
void sim_tools_power_lost(struct sim_tools *t, const struct env *env);

#endif
