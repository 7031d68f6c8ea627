/* SPDX-License-Identifier: Apache-2.0
 * What rules and people say of a node that is being shut down. */
#include "policy/shutdown.h"

#include "policy/apply/node_states.h"

static const struct rule *rule_of(const struct model *m, const struct node *n)
{
	const struct rule *r;

	if (m->rules)
		vec_each(r, &m->rules->v)
			if (r->kind == RULE_SHUTDOWN && set_holds(r->nodes, n))
				return r;
	return NULL;
}

enum rule_then shutdown_then(const struct model *m, const struct node *n, uint32_t *ret_line)
{
	const struct rule *r = n->shutdown ? rule_of(m, n) : NULL;
	enum rule_then then = r ? r->then : THEN_MIGRATE;

	if (ret_line)
		*ret_line = r ? r->line : 0;
	if (!n->shutdown)
		return RULE_THEN_INVALID;
	if (then == THEN_STOP_SAVED || then == THEN_WAIT_SAVED)
		return then == THEN_STOP_SAVED ? THEN_STOP : THEN_WAIT;
	return n->shutdown == SHUTDOWN_STOPS && then == THEN_MIGRATE ? THEN_STOP : then;
}

bool shutdown_stops(const struct model *m, const struct guest *g)
{
	const struct node *n = g->owner.node ? model_node(m, g->owner.node) : NULL;
	enum rule_then then = n && n->shutdown && node_owns(n, g) ? shutdown_then(m, n, NULL) : RULE_THEN_INVALID;

	return then == THEN_STOP || then == THEN_WAIT;
}

bool shutdown_is_awaited(const struct model *m, uint32_t node)
{
	const struct node *n = node ? model_node(m, node) : NULL;

	if (!n || (m->level >= 9 && n->arbiter))
		return false;
	return shutdown_then(m, n, NULL) == THEN_WAIT;
}

bool shutdown_saves(const struct model *m, const struct guest *g)
{
	const struct rule *r = shutdown_stops(m, g) ? rule_of(m, model_node(m, g->owner.node)) : NULL;

	return r && (r->then == THEN_STOP_SAVED || r->then == THEN_WAIT_SAVED);
}
