/* SPDX-License-Identifier: Apache-2.0
 * A node that leaves the ring for a moment and has said so beforehand. */
#include "apply_priv.h"

/* Longer is no restart of a service. */
#define AWAY_MAX_S 60

int apply_node_away(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	if (!id_equal(&n->incarnation, &c->incarnation))
		return err_set(ret_err, -ESTALE, "node %s: that was another life of it", n->name);
	if (c->size > AWAY_MAX_S)
		return err_set(ret_err, -EINVAL, "node %s: it cannot be away for longer than %d s",
			       n->name, AWAY_MAX_S);
	if (!c->size && !n->away_until_us)
		return 0;
	n->away_until_us = c->size ? m->time_us + (int64_t)c->size * US_PER_S : 0;
	node_note(m, n,
		  c->size ? NOTICE(NODE_COROSYNC_RESTARTING, NUM(c->size))
			  : NOTICE(NODE_COROSYNC_KEPT));
	return 0;
}
