/* SPDX-License-Identifier: Apache-2.0
 * When migrations begin and when they are cancelled; what a drain moves away. The steps between
 * are apply_move.c's. */
#include "ha_priv.h"

#include "policy/live.h"
#include "policy/misses.h"

#define DRAIN_FAILURES_MAX 3

static bool before_hand_over(const struct guest *g)
{
	return g->move.phase == MOVE_PREPARING || g->move.phase == MOVE_SENDING;
}

/* Why the migration must not go on; EVENT_KIND_INVALID: it may. */
static enum event_kind why_cancel(struct ha_round *r, const struct guest *g)
{
	const struct node *to = model_node(r->m, g->move.target.node);
	const struct operation *op = model_operation(r->m, g->operation);

	if (g->desired == DESIRED_STOPPED)
		return g->manager == MANAGER_PACEMAKER ? EVENT_CAUSE_STOP_WANTED_BY_MANAGER
						       : EVENT_CAUSE_STOP_WANTED;
	if (!owner_online(r->m, &g->move.target))
		return EVENT_CAUSE_TARGET_LOST;
	if (to->shutdown || to->fence_wanted || to->fence_operation)
		return EVENT_CAUSE_TARGET_GOING_DOWN;
	if (ha_wait_until(r, g->move.deadline_us))
		return EVENT_CAUSE_MIGRATION_TIMEOUT;
	if (op && op->kind == OP_PREPARE_IN && ha_wait_for_deadline(r, op))
		return EVENT_CAUSE_TARGET_LATE;
	return EVENT_KIND_INVALID;
}

static void cancel(struct ha_round *r, const struct guest *g)
{
	enum event_kind why = before_hand_over(g) ? why_cancel(r, g) : EVENT_KIND_INVALID;

	if (g->move.phase == MOVE_CANCELLING && !g->operation)
		why = EVENT_CAUSE_SOURCE_BACK;
	if (why != EVENT_KIND_INVALID)
		ha_order_guest(r, CMD_MOVE_CANCEL, g, NOTICE_OF(why));
}

void ha_moves_cancel(struct ha_round *r)
{
	ha_each_guest(r, GUEST_MIGRATING, cancel);
}

/* The second word hands over by itself, unless the target was away then: it is back now. */
static void hand_over(struct ha_round *r, const struct guest *g)
{
	if (g->move.phase == MOVE_SENDING && g->move.sent && g->move.loaded &&
	    why_cancel(r, g) == EVENT_KIND_INVALID)
		ha_order_guest(r, CMD_MOVE_HAND_OVER, g,
			       NOTICE(TEXT, "its target is back, and all is there"));
}

void ha_moves_hand_over(struct ha_round *r)
{
	ha_each_guest(r, GUEST_MIGRATING, hand_over);
}

bool ha_may_move(const struct ha_round *r, const struct guest *g)
{
	return g->state == GUEST_RUNNING && g->desired == DESIRED_RUNNING && !g->operation && owner_online(r->m, &g->owner) &&
	       !ha_fenced_now(r, g->owner.node) && !ha_is_to_stop(r, g) && !model_busy_volume(r->m, g) &&
	       (g->manager == MANAGER_DOMUS || g->wants_move);
}

void ha_move(struct ha_round *r, const struct guest *g, uint32_t node, struct notice what,
	     const char *why)
{
	const char *from = model_node_name(r->m, g->owner.node), *to = model_node_name(r->m, node);

	if (ha_limit(r, g->owner.node, node))
		return;
	ha_moves_add(r, g, node);
	ha_order_at(r, CMD_MOVE_BEGIN, g, node,
		    notice_because(NOTICE(MIGRATION_STARTED, from, to, why), what));
}

static bool is_ordered_about(const struct ha_round *r, const struct guest *g)
{
	const struct command *c;

	vec_each(c, &r->out->commands)
		if (!strcmp(c->reads[0].guest, g->name))
			return true;
	return false;
}

bool ha_move_company(struct ha_round *r, const struct guest *g, uint32_t node, struct notice what)
{
	size_t before = r->out->commands.n, first = g->owner.node ? 0 : 1;
	guest_company all = { 0 };
	bool can = true;

	planner_company(ha_planner(r), g->name, &all);
	for (size_t i = first; can && i < all.n; i++)
		can = ha_may_move(r, all.v[i]) && !all.v[i]->wants_move && !is_ordered_about(r, all.v[i]) &&
		      !ha_drains_wait(r, all.v[i]->owner.node) && ha_wait_until(r, miss_until(all.v[i], node));
	for (size_t i = first; can && i < all.n; i++)
		if (all.v[i]->owner.node != node)
			ha_move(r, all.v[i], node,
				i && !first ? NOTICE(CAUSE_FOLLOWS_GUEST, g->name) : what, "");
	vec_free(&all);
	return r->out->commands.n > before;
}

/*
 * From level 5 on a person's order is for the guest's whole company (apply_want.c). Below LIVE_LEVEL no record keeps --force, but the API has
 * checked a node that was named.
 */
static uint32_t place_wanted(struct ha_round *r, const struct guest *g, char ret_why[MODEL_TEXT_MAX])
{
	bool force = r->m->level >= LIVE_LEVEL ? g->manner.force : g->wanted_node != 0;
	const struct place_wish wish = { .only = g->wanted_node, .avoid = g->owner.node, .force = force };

	return (r->m->level >= 5 ? planner_place_company : planner_place)(ha_planner(r), g->name, &wish, ret_why);
}

static void wait_for_others(struct ha_round *r, const struct guest *g, uint32_t limit)
{
	ha_say(r, CMD_GUEST_WAITS, g,
	       NOTICE(MIGRATION_WAITING, NUM(limit), NUM(r->moves.limits.line)));
}

static void begin_wanted(struct ha_round *r, const struct guest *g)
{
	char why[MODEL_TEXT_MAX];
	uint32_t node, limit;

	if (!g->wants_move || !ha_may_move(r, g))
		return;
	node = place_wanted(r, g, why);
	limit = node ? ha_limit(r, g->owner.node, node) : 0;
	if (limit)
		wait_for_others(r, g, limit);
	else if (node)
		ha_move(r, g, node,
			g->manager == MANAGER_PACEMAKER ? NOTICE(CAUSE_MOVE_BY_MANAGER)
							: NOTICE(CAUSE_MOVE_REQUESTED),
			why);
	else
		ha_order_guest(r, CMD_MOVE_REFUSE, g, NOTICE(MIGRATION_NO_TARGET, why));
}

void ha_moves_begin(struct ha_round *r)
{
	ha_each_guest(r, GUEST_RUNNING, begin_wanted);
}

bool ha_gives_away(const struct node *n)
{
	return n->state == NODE_MAINTENANCE || n->state == NODE_ARBITER;
}

bool ha_drains_again(const struct guest *g)
{
	return g->move_failures && g->move_failures < DRAIN_FAILURES_MAX;
}

static bool is_drained(const struct ha_round *r, const struct guest *g)
{
	const struct node *n = r->empties ? model_node(r->m, g->owner.node) : NULL;

	return n && ha_gives_away(n) && node_owns(n, g) && g->manager == MANAGER_DOMUS && !ha_is_to_stop(r, g);
}

void ha_make_room(struct ha_round *r, const struct plan_step *s)
{
	char why[MODEL_TEXT_MAX];

	if (!r->m->disarmed.index && !ha_drains_wait(r, s->from) && !ha_limit(r, s->from, s->to) && ha_may_move(r, s->guest) &&
	    planner_place(ha_planner(r), s->guest->name, &(struct place_wish){ .only = s->to, .avoid = s->from }, why))
		ha_move(r, s->guest, s->to, NOTICE(CAUSE_MAKING_ROOM), why);
	else
		planner_promise(ha_planner(r), s->guest->name, s->to);
}

static void stays(struct ha_round *r, const struct guest *g, struct notice why)
{
	const struct node *n = model_node(r->m, g->owner.node);
	enum event_kind kind =
		n->shutdown ? EVENT_MIGRATION_SHUTDOWN_BLOCKED : EVENT_MIGRATION_DRAIN_BLOCKED;

	ha_say(r, CMD_MOVE_REFUSE, g, notice_because(NOTICE_OF(kind, n->name), why));
}

/* No guest returns to a drained node, so its company may stay split: a person has to hear of that. */
static void gives_up(struct ha_round *r, const struct guest *g)
{
	const char *gone = NULL;
	guest_company all = { 0 };

	planner_company(ha_planner(r), g->name, &all);
	for (size_t i = 0; i < all.n && !gone; i++)
		if (all.v[i]->owner.node && all.v[i]->owner.node != g->owner.node)
			gone = all.v[i]->name;
	stays(r, g,
	      notice_because(NOTICE(CAUSE_FAILED_TOO_OFTEN, gone ?: ""), miss_last_failure(g)));
	vec_free(&all);
}

void ha_tell_step(struct ha_round *r, const struct plan_step *s, const struct place_wish *wish, char ret_why[MODEL_TEXT_MAX])
{
	if (s->joint)
		planner_tell(ha_planner(r), s->guest->name, wish, ret_why);
	else
		planner_place(ha_planner(r), s->guest->name, wish, ret_why);
}

/* Whether it could leave a drained node now, if there is a place for it. */
static bool can_leave(struct ha_round *r, const struct guest *g)
{
	return is_drained(r, g) && !g->wants_move && ha_may_move(r, g);
}

/* A node to which it has not failed lately is tried at once; one to which it has, a few times. */
static bool may_try(struct ha_round *r, const struct guest *g, uint32_t to)
{
	if (r->m->level >= 5 && to && (!g->move_failures || ha_wait_until(r, miss_until(g, to))))
		return true;
	return g->move_failures < DRAIN_FAILURES_MAX && ha_wait_until(r, g->move_retry_us);
}

/* Some node is left that it may try, be there room or not. */
static bool may_try_any(struct ha_round *r, const struct guest *g)
{
	struct map_iter it = { 0 };
	const struct node *n;

	if (!g->misses.n)
		return may_try(r, g, 0);
	while ((n = map_next(r->m->nodes, &it)))
		if (n->id != g->owner.node && n->state == NODE_ONLINE && may_try(r, g, n->id))
			return true;
	return false;
}

bool ha_has_turn(struct ha_round *r, const struct plan_step *s, const struct plan_step *last)
{
	bool follows = last && last == s - 1 && last->joint && s->joint && last->to == s->to;

	return !s->later && !ha_limit(r, s->from, s->to) &&
	       (!ha_drains_wait(r, s->from) || follows || planner_is_left(ha_planner(r), s->guest->name));
}

static void leave(struct ha_round *r, const struct plan_step *s)
{
	const struct guest *g = s->guest;
	char why[MODEL_TEXT_MAX];

	ha_tell_step(r, s, &(struct place_wish){ .avoid = g->owner.node }, why);
	ha_move(r, g, s->to, ha_why_leaves(r, g), why);
}

/* In the order of the plan: whoever cannot go yet keeps the room that is meant for him. */
static void take_steps(struct ha_round *r, const struct plan *plan)
{
	const struct plan_step *s, *last = NULL;

	vec_each(s, &plan->steps) {
		if (s->extra) {
			ha_make_room(r, s);
		} else if (can_leave(r, s->guest) && may_try(r, s->guest, s->to) && ha_has_turn(r, s, last)) {
			leave(r, s);
			last = s;
		} else {
			/* Others that it may try do not fit; of one that may try none at all that was said already. */
			if (can_leave(r, s->guest) && !may_try(r, s->guest, s->to) && may_try_any(r, s->guest) &&
			    s->guest->move_failures >= DRAIN_FAILURES_MAX)
				gives_up(r, s->guest);
			planner_promise(ha_planner(r), s->guest->name, s->to);
		}
	}
}

void ha_look_when_rested(struct ha_round *r)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(r->m->lookup->awake, &it)))
		if (g->last_move.index)
			ha_look_again_at(r, g->last_move.time_us + PLAN_REST_US);
}

/* All guests of all drained nodes are planned together, so that small ones do not take the room that a large one needs. */
static void drain_running(struct ha_round *r)
{
	struct map_iter it = { 0 };
	VEC(uint32_t) nodes = { 0 };
	struct plan plan = { 0 };
	char why[MODEL_TEXT_MAX];
	const struct node *n;

	while ((n = map_next(r->m->nodes, &it)))
		if (ha_gives_away(n))
			vec_push(&nodes, n->id);
	plan_drain(ha_planner(r), nodes.v, nodes.n, &plan);
	take_steps(r, &plan);
	if (plan.left.n)
		ha_look_when_rested(r);
	for (size_t i = 0; i < plan.left.n; i++) {
		const struct guest *g = plan.left.v[i];

		if (!can_leave(r, g) || !may_try_any(r, g))
			continue;
		planner_tell(ha_planner(r), g->name, &(struct place_wish){ .avoid = g->owner.node }, why);
		stays(r, g, NOTICE(CAUSE_NO_OTHER_NODE, why));
	}
	plan_free(&plan);
	vec_free(&nodes);
}

/* Those that can leave, if there is anything that can be done about it now. */
static void look_at_running(struct ha_round *r, const struct guest *g)
{
	bool can = can_leave(r, g), tries = can && may_try_any(r, g);

	if (can && !tries && g->move_failures >= DRAIN_FAILURES_MAX)
		gives_up(r, g);
	else if (tries)
		r->leaves |= !ha_drains_wait(r, g->owner.node) || planner_is_left(ha_planner(r), g->name);
}

static void drain_other(struct ha_round *r, const struct guest *g)
{
	enum desired rests = g->state == GUEST_PAUSED ? DESIRED_PAUSED : g->desired;

	if (is_drained(r, g) && g->desired == rests && g->desired != DESIRED_STOPPED &&
	    !g->operation)
		stays(r, g, NOTICE(CAUSE_NOT_RUNNING));
}

void ha_nodes_drain(struct ha_round *r)
{
	ha_each_guest(r, GUEST_RUNNING, look_at_running);
	if (r->leaves)
		drain_running(r);
	ha_each_guest(r, GUEST_PAUSED, drain_other);
	ha_each_guest(r, GUEST_IO_ERROR, drain_other);
}
