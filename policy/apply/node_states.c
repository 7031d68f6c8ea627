/* SPDX-License-Identifier: Apache-2.0
 * A node's states: here, away, lost, proven off. */
#include "node_states.h"

#include "policy/task.h"

#include "lost_node.h"
#include "guest_states.h"
#include "policy/lookup.h"
#include "policy/guard.h"
#include "policy/watchdog.h"
#include "policy/offer.h"

static const char *const node_event_names[NODE_EVENT_MAX] = {
	[NODE_EV_HERE] = "here",
	[NODE_EV_HERE_DRAINED] = "here-drained",
	[NODE_EV_HERE_ARBITER] = "here-arbiter",
	[NODE_EV_AGENT_GONE] = "agent-gone",
	[NODE_EV_GONE] = "gone",
	[NODE_EV_PROVEN] = "proven",
};
TABLE_DEFINE(node_event, enum node_event, NODE_EVENT_MAX)

#define HERE NODE_ONLINE, NODE_MAINTENANCE, NODE_ARBITER

/* clang-format off */
const enum node_state node_next[NODE_STATE_MAX][NODE_EVENT_MAX] = {
	/*                     here, drained, arbiter
	 *                                    agent gone   gone         proven */
	[NODE_ONLINE] =      { HERE,          NODE_AWAY,   NODE_LOST,   NODE_FENCED },
	[NODE_MAINTENANCE] = { HERE,          NODE_AWAY,   NODE_LOST,   NODE_FENCED },
	[NODE_ARBITER] =     { HERE,          NODE_AWAY,   NODE_LOST,   NODE_FENCED },
	[NODE_AWAY] =        { HERE,          NODE_AWAY,   NODE_LOST,   NODE_FENCED },
	[NODE_LOST] =        { HERE,          NODE_AWAY,   NODE_LOST,   NODE_FENCED },
	/*
	 * What is proven stays so until its agent is listed again: its corosync alone says
	 * nothing about guests.
	 */
	[NODE_FENCED] =      { HERE,          NODE_FENCED, NODE_FENCED, NODE_FENCED },
};
/* clang-format on */

void node_happens(struct model *m, struct node *n, enum node_event ev, struct notice why)
{
	enum node_state next = node_next[n->state][ev];

	if (next == n->state)
		return;
	n->state = next;
	n->since_us = m->time_us;
	if (node_online(n)) {
		n->guard.absent = 0;
		n->guard.grace_us = 0;
	} else if (n->guard.index && !n->guard.absent) {
		n->guard.absent = m->index;
	}
	n->revision = m->index;
	event_append(m, n->name, event_body_of(m, node_state_text(next), why));
	alert_follow_node(m, n);
}

void node_settle(struct model *m, struct node *n, struct notice why)
{
	enum node_state before = n->state;

	if (node_online(n))
		node_happens(m, n, node_event_here(n), why);
	if (n->state == before && m->level >= NOTICE_LEVEL)
		node_note(m, n, why);
}

bool node_owns(const struct node *n, const struct guest *g)
{
	return owner_is(&g->owner, n->id, &n->incarnation);
}

bool node_owns_any(const struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->lookup->awake, &it)))
		if (node_owns(n, g))
			return true;
	return false;
}

static bool works_at_volume(const struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct operation *op;

	while ((op = map_next(m->operations, &it)))
		if (op->volume[0] &&
		    owner_is(&(struct owner){ op->node, op->incarnation, 0 }, n->id, &n->incarnation))
			return true;
	return false;
}

bool node_matters(const struct model *m, const struct node *n)
{
	return node_owns_any(m, n) || works_at_volume(m, n) || pool_locked_by(m, n) || task_needs_node(m, n);
}

bool node_takes_orders(const struct node *n)
{
	return node_online(n) && !n->leaving && !n->going && !n->arbiter && !watchdog_is_in_test(n);
}

enum node_event node_event_here(const struct node *n)
{
	if (n->arbiter)
		return NODE_EV_HERE_ARBITER;
	return n->drain || n->ruled || n->shutdown || watchdog_is_in_test(n) ? NODE_EV_HERE_DRAINED : NODE_EV_HERE;
}

struct owner node_life(const struct node *n)
{
	return (struct owner){ .node = n->id, .incarnation = n->incarnation };
}

/* A new life proves the end of the one before: see fence_life_over. */
static void begin_life(struct model *m, struct node *n, const struct id *incarnation)
{
	bool another = !id_is_none(&n->incarnation) && !id_equal(&n->incarnation, incarnation);

	if (another)
		watchdog_node_rebooted(m, n);
	if (another && !fence_proven(n))
		fence_life_over(m, n, PROOF_RESTARTED, n->name, NOTICE(NODE_REBOOTED));
	if (another) {
		n->shutdown = SHUTDOWN_NOT;
		fence_owe_unfencing(m, n);
		n->guard = (struct node_guard){ 0 };
		n->terms = (struct guard_terms){ 0 };
	}
	/* A boot makes a new migration key. Both ends of a migration wait until it is reported. */
	if (another && m->level >= 9)
		offer_remove(&n->offers, "key:");
	/* A cluster's first entries have no level, and must apply as in version 4. */
	if (m->level >= 4 && !id_equal(&n->incarnation, incarnation))
		n->born = m->index;
	n->incarnation = *incarnation;
}

static void come_back(struct model *m, struct node *n)
{
	struct notice why = NOTICE(NODE_ONLINE);
	struct owner life = node_life(n);

	if (!node_online(n))
		operations_renew(m, &life);
	if (guard_has_expired(n))
		why = NOTICE(NODE_BACK_AFTER_EXPIRY);
	else if (fence_proven(n))
		why = NOTICE(NODE_BACK_WITHOUT_REBOOT);
	node_happens(m, n, node_event_here(n), why);
}

static void node_is_here(struct model *m, struct node *n, const struct id *incarnation)
{
	begin_life(m, n, incarnation);
	if (!node_online(n) || n->away_until_us <= m->time_us)
		n->away_until_us = 0;	/* it is back; one that is about to leave may be listed once more */
	come_back(m, n);
	n->last_term = m->term;
	n->revision = m->index;
	if (fence_proven(n))
		n->proof = (struct proof){ 0 }; /* void: a later OPEN lists that life (rule G4) */
}

static const struct model_member *member_of(const struct model *m, uint32_t node)
{
	const struct model_member *member;

	vec_each(member, &m->members)
		if (member->node == node && !id_is_none(&member->incarnation))
			return member;
	return NULL;
}

static bool in_ring(const struct model *m, uint32_t node)
{
	const uint32_t *id;

	vec_each(id, &m->ring)
		if (*id == node)
			return true;
	return false;
}

void node_follow(struct model *m, struct node *n)
{
	const struct model_member *member = member_of(m, n->id);

	n->silent = false; /* whoever is listed with a life has spoken in this term */
	if (member) {
		node_is_here(m, n, &member->incarnation);
	} else if (in_ring(m, n->id)) {
		node_happens(m, n, NODE_EV_AGENT_GONE, NOTICE(NODE_AGENT_LOST));
	} else {
		node_happens(m, n, NODE_EV_GONE, NOTICE(NODE_LOST));
		fence_lose_guests(m, n);
		watchdog_node_gone(m, n);
	}
}

void node_excuse(struct model *m, struct node *n, int64_t closed_us)
{
	int64_t since = n->since_us + closed_us;

	if (n->state != NODE_AWAY || closed_us == 0)
		return;
	n->since_us = since < m->time_us ? since : m->time_us;
	n->revision = m->index;
}

void node_silent(struct model *m, struct node *n)
{
	n->silent = true;
	n->revision = m->index;
	node_happens(m, n, NODE_EV_AGENT_GONE, NOTICE(NODE_AGENT_SILENT));
}

void node_heard(struct model *m, struct node *n)
{
	struct owner life = node_life(n);

	n->silent = false;
	n->revision = m->index;
	if (guard_has_expired(n))
		node_is_here(m, n, &life.incarnation);
	if (n->state != NODE_AWAY)
		return;
	operations_renew(m, &life);
	node_happens(m, n, node_event_here(n), NOTICE(NODE_AGENT_BACK));
}

static bool anything_at(const struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->lookup->awake, &it)))
		if (guest_is_tied_to(g, n->id))
			return true;
	return n->fence_operation || pool_locked_by(m, n);
}

/* A wish for a node that is no more would keep its guest from all others. */
static void forget_wishes(struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (g->wanted_node == n->id) {
			g->wanted_node = 0;
			guest_note(m, g, NOTICE(GUEST_UNPINNED, n->name));
		}
}

static void forget(struct model *m, struct node *n)
{
	if (n->going == GOING_REPLACED)
		event_add(m, n->name, NOTICE(NODE_REPLACED, n->successor));
	else
		event_add(m, n->name, n->going ? NOTICE(NODE_REMOVED) : NOTICE(NODE_LEFT));
	forget_wishes(m, n);
	map_remove_u64(m->nodes, n->id);
}

void node_forget_leavers(struct model *m)
{
	struct map_iter it = { 0 };
	struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (n->leaving && (n->going || (!node_online(n) && !in_ring(m, n->id))) &&
		    !anything_at(m, n))
			forget(m, n);
}
