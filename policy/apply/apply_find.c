/* SPDX-License-Identifier: Apache-2.0
 * What the handlers of commands share: finding what a command names, and whether a node may still
 * be given a guest. */
#include "apply_priv.h"

#include "policy/copies.h"
#include "policy/node_capacity.h"

struct guest *apply_find_guest(const struct model *m, const char *name, struct err *ret_err)
{
	struct guest *g = model_guest(m, name);

	if (!g)
		err_set(ret_err, -ENOENT,
			"guest %s: there is none of this name: see 'domus guest list'", name);
	return g;
}

struct node *apply_find_node(const struct model *m, uint32_t id, struct err *ret_err)
{
	struct node *n = model_node(m, id);

	if (!n)
		err_set(ret_err, -ENOENT,
			"node %u: there is none of this id: see 'domus node list'", id);
	return n;
}

struct notice apply_wanted(const struct model *m, const struct command *c, struct notice what)
{
	if (m->level >= NOTICE_LEVEL || !c->reason[0] || !event_is_recorded(m, what))
		return what;
	return NOTICE(TEXT, SAY(notice_store(m->level, what).text,
				notice_kind(what) != EVENT_KIND_INVALID ? ", " : "", c->reason));
}

struct notice apply_signed(const struct model *m, const struct command *c, struct notice what)
{
	return m->level >= 5 ? apply_wanted(m, c, what) : what;
}

int apply_check_grant(const struct model *m, const struct guest *g, const struct command *c,
		      struct err *ret_err)
{
	const struct node *n = apply_find_node(m, c->node, ret_err);
	const struct volume *busy;

	if (!n)
		return -ENOENT;
	if (!node_takes_orders(n) || !id_equal(&n->incarnation, &c->incarnation))
		return err_set(ret_err, -ESTALE,
			       "node %s is no longer there in the life that was meant", n->name);
	if (n->fence_operation)
		return err_set(ret_err, -ESTALE, "node %s is being fenced", n->name);
	if (m->level >= 5 && (n->shutdown || n->drain))
		return err_set(ret_err, -ESTALE, "node %s takes no guests any more", n->name);
	busy = model_busy_volume(m, g);
	if (busy)
		return err_set(ret_err, -ESTALE,
			       "guest %s: something is being done to its volume %s/%s", g->name,
			       busy->pool, busy->name);
	if (copies_lacking(m, g, n->id))
		return err_set(ret_err, -ESTALE, "node %s has no good copy of a volume of guest %s",
			       n->name, g->name);
	if (!room_for(m, n, g))
		return err_set(ret_err, -ESTALE, "node %s has no room for guest %s any more",
			       n->name, g->name);
	return 0;
}
