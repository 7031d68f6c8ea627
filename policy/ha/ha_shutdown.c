/* SPDX-License-Identifier: Apache-2.0
 * Guests of a node that is being shut down, if they do not migrate: they are asked to stop. Where they start again is for those who
 * start guests; that the node takes none is its state's. */
#include "ha_priv.h"

#include "policy/shutdown.h"

bool ha_is_to_stop(const struct ha_round *r, const struct guest *g)
{
	return g->desired == DESIRED_STOPPED ||
	       (r->shuts_down && g->manager != MANAGER_PACEMAKER && shutdown_stops(r->m, g));
}

struct notice ha_why_leaves(struct ha_round *r, const struct guest *g)
{
	const struct node *n = model_node(r->m, g->owner.node);
	uint32_t line;

	if (!n->shutdown)
		return ha_why_drained(r, n);
	shutdown_then(r->m, n, &line);
	return NOTICE(CAUSE_NODE_SHUT_DOWN, n->name, line ? NUM(line) : "");
}
