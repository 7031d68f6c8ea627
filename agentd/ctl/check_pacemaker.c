/* SPDX-License-Identifier: Apache-2.0
 * What `domus check` says to a site that runs Pacemaker on the same ring. */
#include "check_priv.h"

#include <string.h>

static const struct advice fence_loop = {
	SEVERITY_NOTE,
	"while the link is broken, each host that Pacemaker resets boots with quorum and resets "
	"the other one",
	"delete the line \"wait_for_all: 0\" from corosync.conf on both hosts and run "
	"`corosync-cfgtool -R`; give one of Pacemaker's fence devices a pcmk_delay_base",
};

static bool uses_pacemaker(const struct model *m)
{
	struct map_iter nodes = { 0 }, guests = { 0 };
	const struct guest *g;
	const struct node *n;

	while ((n = map_next(m->nodes, &nodes)))
		if (strcmp(n->fence_agent, "pacemaker") == 0)
			return true;
	while ((g = map_next(m->guests, &guests)))
		if (g->manager == MANAGER_PACEMAKER)
			return true;
	return false;
}

void check_pacemaker(const struct check_facts *f, findings *ret)
{
	const struct corosync_settings *c = &f->corosync;

	if (c->known && c->nodes == 2 && c->in_force[QUORUM_TWO_NODE] &&
	    !c->in_force[QUORUM_WAIT_FOR_ALL] && uses_pacemaker(f->model))
		finding_add(ret, &fence_loop, "corosync",
			    "Pacemaker runs on two hosts, and wait_for_all is off");
}
