/* SPDX-License-Identifier: Apache-2.0
 * What follows from rules that look at nodes and loads over some time. */
#include "apply_priv.h"

int apply_node_ruled(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	n->ruled = c->ok;
	n->doubt_us = 0;
	n->revision = m->index;
	if (c->ok)
		apply_forget_move_failures(m, n);
	node_settle(m, n, notice_load(c->reason));
	return 0;
}

/* No event: it may not last. */
int apply_node_doubt(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	n->doubt_us = c->ok ? m->time_us : 0;
	n->revision = m->index;
	return 0;
}

int apply_uneven(struct model *m, const struct command *c, struct err *ret_err)
{
	(void)ret_err;
	m->uneven_us = c->ok ? m->time_us : 0;
	return 0;
}
