/* SPDX-License-Identifier: Apache-2.0
 * What goes wrong in the world without anybody's order: refused and slow calls, cut streams, clocks that are wrong. */
#include "world_priv.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SLOW_US	     (400 * US_PER_MS)	/* at most, of storage */
#define SLOW_STEP_US (5 * US_PER_S)	/* at most, of a host */

/* Nothing is drawn where nothing can fail: a world without faults is the same as before there were any. */
uint32_t world_draw(struct world *w, uint32_t n)
{
	uint32_t bits;

	env_random(&w->env, &bits, sizeof(bits));
	return bits % n;
}

bool world_strikes(struct world *w, unsigned percent)
{
	return percent && world_draw(w, 100) < percent;
}

/* Nodes are called n1, n2, ... */
static struct world_node *node_called(struct world *w, const char *name)
{
	return &w->nodes[atoi(name + 1)];
}

/* One fewer of a fault that was told to strike so often. */
static bool planned(unsigned *times)
{
	return *times > 0 && (*times)-- > 0;
}

static const char *hypervisor_fault(void *ctx, const char *node, const struct id *uuid, enum sim_point point)
{
	struct world *w = ctx;
	struct world_node *n = node_called(w, node);
	char text[64];

	(void)uuid;
	if (planned(&n->host_fails[point])) {
		snprintf(text, sizeof(text), "its host fails at: %s", sim_point_text(point));
		world_befalls(n, text);
		return "the simulated host failed";
	}
	return world_strikes(w, w->faults.hypervisor) ? "the simulated host failed" : NULL;
}

static bool hypervisor_linked(void *ctx, const char *from, const char *to)
{
	return world_linked(ctx, node_called(ctx, from)->id, node_called(ctx, to)->id);
}

static int64_t hypervisor_delay(void *ctx, const char *node)
{
	struct world *w = ctx;
	int64_t us = node_called(w, node)->host_slow_us;

	return world_strikes(w, w->faults.hypervisor) ? us + world_draw(w, SLOW_STEP_US) : us;
}

const struct sim_hooks world_hypervisor_hooks = { .fault = hypervisor_fault, .linked = hypervisor_linked,
						  .delay = hypervisor_delay };

/* ---- storage ---- */

static const char *const storage_op_names[STORAGE_OP_MAX] = {
	[STORAGE_CREATE] = "create", [STORAGE_REMOVE] = "remove", [STORAGE_LIST] = "list",
	[STORAGE_MAP] = "map",	     [STORAGE_UNMAP] = "unmap",	  [STORAGE_RESIZE] = "resize",
	[STORAGE_RENAME] = "rename", [STORAGE_REVERT] = "revert", [STORAGE_EXPORT] = "export",
	[STORAGE_SNAPSHOT] = "snapshot", [STORAGE_SNAPSHOT_REMOVE] = "snapshot-remove", [STORAGE_SPACE] = "space",
	[STORAGE_ROOM] = "room",     [STORAGE_WATCH] = "watch",   [STORAGE_IDENTIFY] = "identify",	  [STORAGE_SNAPSHOT_COPIED] = "snapshot-copied",
	[STORAGE_TEND] = "tend",     [STORAGE_TOUCH] = "touch",
};
TABLE_DEFINE(storage_op, enum storage_op, STORAGE_OP_MAX)

static bool storage_planned(struct world *w, enum storage_op op, const char *volume)
{
	char text[128];

	if (!planned(&w->storage_fails[op]))
		return false;
	snprintf(text, sizeof(text), "storage fails at: %s %s", storage_op_text(op), volume ? volume : "");
	world_note(w, text);
	return true;
}

/* By the dice, to unmap can take long, but it succeeds: what cannot be unmapped is its host's trouble. */
int world_storage_fault(void *ctx, enum storage_op op, uint32_t node, const char *volume, int64_t *delay_us)
{
	struct world *w = ctx;

	(void)node;
	if (op == STORAGE_SPACE)	/* asked by the clock alone: it would only disturb what is drawn for others */
		return 0;
	*delay_us += w->storage_slow_us;
	if (world_strikes(w, 2 * w->faults.storage))
		*delay_us += world_draw(w, SLOW_US);
	if (storage_planned(w, op, volume))
		return -EIO;
	return op != STORAGE_UNMAP && world_strikes(w, w->faults.storage) ? -EIO : 0;
}

/* ---- what tests do ---- */

void world_set_faults(struct world *w, const struct world_faults *faults)
{
	w->faults = *faults;
}

void world_host_fails(struct world *w, uint32_t node, enum sim_point point, unsigned times)
{
	w->nodes[node].host_fails[point] = times;
}

void world_host_slow(struct world *w, uint32_t node, int64_t us)
{
	w->nodes[node].host_slow_us = us;
}

void world_storage_fails(struct world *w, enum storage_op op, unsigned times)
{
	w->storage_fails[op] = times;
}

void world_storage_slow(struct world *w, int64_t us)
{
	w->storage_slow_us = us;
}

/* Every fault by name is over; those of the disks and devices are not of this kind. */
void world_no_more(struct world *w)
{
	memset(w->storage_fails, 0, sizeof(w->storage_fails));
	w->storage_slow_us = 0;
	for (uint32_t i = 1; i <= w->n_nodes; i++) {
		struct world_node *n = &w->nodes[i];

		memset(n->host_fails, 0, sizeof(n->host_fails));
		n->host_slow_us = n->hears_late_us = n->quorum_late_us = 0;
		n->fence_times = 0;
		n->takes_early = false;
	}
}
