/* SPDX-License-Identifier: Apache-2.0
 * What all parts of a round use: ordering commands, the planner, and when the next round begins. */
#include "ha_priv.h"

#include <string.h>

struct planner *ha_planner(struct ha_round *r)
{
	if (r->planner)
		return r->planner;
	if (*r->kept)
		planner_follow(*r->kept, r->m, r->now);
	else
		*r->kept = planner_new(r->m, r->m->rules, r->now);
	r->planner = *r->kept;
	planner_check_live(r->planner);
	r->mark = planner_mark(r->planner);
	return r->planner;
}

struct command *ha_order(struct ha_round *r, enum command_kind kind, struct notice reason)
{
	struct command *c = vec_add(&r->out->commands);

	c->kind = kind;
	STRCPY(c->reason, notice_store(r->m->level, reason).text);
	return c;
}

struct command *ha_order_guest(struct ha_round *r, enum command_kind kind, const struct guest *g,
			       struct notice reason)
{
	struct command *c = ha_order(r, kind, reason);
	struct command_read *read = &c->reads[c->n_reads++];

	STRCPY(c->name, g->name);
	read->kind = RECORD_GUEST;
	STRCPY(read->guest, g->name);
	read->revision = g->revision;
	return c;
}

struct command *ha_order_node(struct ha_round *r, enum command_kind kind, const struct node *n,
			      struct notice reason)
{
	struct command *c = ha_order(r, kind, reason);

	c->node = n->id;
	c->incarnation = n->incarnation;
	c->reads[c->n_reads++] = (struct command_read){ .kind = RECORD_NODE,
							.node = n->id,
							.revision = n->revision };
	return c;
}

void ha_order_at(struct ha_round *r, enum command_kind kind, const struct guest *g, uint32_t node,
		 struct notice reason)
{
	struct command *c = ha_order_guest(r, kind, g, reason);

	c->node = node;
	c->incarnation = model_node(r->m, node)->incarnation;
	planner_promise(ha_planner(r), g->name, node);
}

void ha_say(struct ha_round *r, enum command_kind kind, const struct guest *g, struct notice reason)
{
	if (!strcmp(guest_last_reason(g), notice_store(r->m->level, reason).text))
		return;
	ha_order_guest(r, kind, g, reason);
}

void ha_look_again_at(struct ha_round *r, int64_t when)
{
	if (when > r->now && when < r->out->again_us)
		r->out->again_us = when;
}

bool ha_wait_until(struct ha_round *r, int64_t when)
{
	ha_look_again_at(r, when);
	return when <= r->now;
}

bool ha_executor_gone(const struct ha_round *r, const struct operation *op)
{
	return !owner_online(r->m, &(struct owner){ op->node, op->incarnation, 0 });
}

/* The time of an executor that is away does not count: it may be back, and then does it. */
bool ha_wait_for_deadline(struct ha_round *r, const struct operation *op)
{
	return !ha_executor_gone(r, op) && ha_wait_until(r, op->deadline_us);
}

bool ha_fenced_now(const struct ha_round *r, uint32_t node)
{
	const uint32_t *fenced;

	vec_each(fenced, &r->fenced)
		if (*fenced == node)
			return true;
	return false;
}

void ha_each_guest(struct ha_round *r, enum guest_state state, ha_guest_fn *fn)
{
	/* A guest that runs as it should needs an order only when its node gives guests away. */
	bool settled_too = state == GUEST_RUNNING && (r->empties || r->shuts_down);
	const struct map *guests = settled_too ? r->m->lookup->awake : r->m->lookup->unsettled;
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(guests, &it)))
		if (g->state == state && !ha_fenced_now(r, g->owner.node))
			fn(r, g);
}
