/* SPDX-License-Identifier: Apache-2.0
 * A node's states, and what follows when agents come and go. Private to policy/. */
#ifndef DOMUS_POLICY_NODE_STATES_H
#define DOMUS_POLICY_NODE_STATES_H

#include "record.h"

enum node_event {
	NODE_EV_HERE,         /* an OPEN lists its agent */
	NODE_EV_HERE_DRAINED, /* the same, and it is to be in maintenance */
	NODE_EV_HERE_ARBITER, /* the same, and it is an arbiter */
	NODE_EV_AGENT_GONE,   /* only its corosync is there, or its agent is silent */
	NODE_EV_GONE,         /* it left the ring */
	NODE_EV_PROVEN,       /* that life of it is proven over */
	NODE_EVENT_MAX,
	NODE_EVENT_INVALID = -1
};
TABLE_DECLARE(node_event, enum node_event);

/* The table: state after (state, event). Every cell is there. */
extern const enum node_state node_next[NODE_STATE_MAX][NODE_EVENT_MAX];

/* The one setter. Notes @why if the state changes. */
void node_happens(struct model *m, struct node *n, enum node_event ev, struct notice why);
/* After a mark has changed that an online node's state follows from. From level 9 on, @why is noted even if the state stays. */
void node_settle(struct model *m, struct node *n, struct notice why);

/* Brings @n in line with the members and the ring of the last OPEN. */
void node_follow(struct model *m, struct node *n);
/*
 * Before that OPEN there was no term for @closed_us, so no agent could come back to one: it does not count for how long @n
 * is away.
 */
void node_excuse(struct model *m, struct node *n, int64_t closed_us);

/*
 * Its agent is in the group, and the others have not heard it for long: it counts as one whose
 * agent is away. node_heard: they hear it again, in the same life.
 */
void node_silent(struct model *m, struct node *n);
void node_heard(struct model *m, struct node *n);

/* Forgets former voters that own nothing and have left the ring, or that a person wanted out. */
void node_forget_leavers(struct model *m);

bool node_owns(const struct node *n, const struct guest *g); /* in its present or last life */
bool node_owns_any(const struct model *m, const struct node *n);
/*
 * Its last life owns guests, holds the lock of a pool, or was told to make or delete a volume and has not
 * said what came of it: it could still do harm. Or the leftovers of its task wait for it.
 */
bool node_matters(const struct model *m, const struct node *n);
/* Online, a voter that may own something, and to stay one. */
bool node_takes_orders(const struct node *n);
/* Which of the three it is when its agent is here. */
enum node_event node_event_here(const struct node *n);
struct owner node_life(const struct node *n); /* epoch 0 */

/* pool_lock.c */
/* That life has ended, by a proof: what it held is free, or has gone to who waited. */
void pool_locks_life_over(struct model *m, const struct node *n);
/* A pool whose lock its present or last life holds; NULL: none. */
const struct pool *pool_locked_by(const struct model *m, const struct node *n);

#endif
