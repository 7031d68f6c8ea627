/* SPDX-License-Identifier: Apache-2.0
 * The model learns what keeps a node's guests from a pool that is a directory. */
#include "apply_priv.h"

#include "policy/sites.h"

int apply_pool_trouble(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct node *n = model_node(m, c->node);
	struct pool *p = model_pool(m, c->name);
	struct pool_sight *s;

	if (!p || !n || !sites_sight(p, n->id) || c->size >= POOL_TROUBLE_MAX)
		return err_set(ret_err, -ENOENT, "pool %s: no such pool, node or trouble", c->name);
	vec_each(s, &p->sights) {
		if (s->node != n->id || s->trouble == (enum pool_trouble)c->size)
			continue;
		s->trouble = (enum pool_trouble)c->size;
		event_add(m, p->name, sites_trouble_notice(s->trouble, n->name));
	}
	return 0;
}
