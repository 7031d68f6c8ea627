/* SPDX-License-Identifier: Apache-2.0
 * A plan in the making. Private to this folder. */
#ifndef DOMUS_POLICY_PLAN_PRIV_H
#define DOMUS_POLICY_PLAN_PRIV_H

#include "planner_priv.h"
#include "policy/plan.h"

/* Guests that need a node together: @n of @row from @first on. */
struct unit {
	size_t first, n;
};

/* A guest of a plan in the making. */
struct turn {
	struct planner_guest *guest;
	int64_t priority;	/* its own, or that of one that waits for it */
	uint32_t rank;		/* of equal ones the lower first: they are waited for */
	bool left;		/* by one that it must be with: runs, and has to follow before anything else takes that room */
	bool reboots;		/* it has only just given up its room */
	uint32_t at;		/* where it was in the beginning */
};

/* A rule about the order of starts, with those who come first. */
struct chain {
	const struct rule *rule;
	planner_guests firsts;
};

struct work {
	struct planner *p;
	struct plan *plan;
	bool lost;		/* who needs a node has none, whatever the model says */
	bool still;		/* others stay where they are */
	bool urgent;		/* room is needed for a guest that is down */
	bool obeys;		/* only who is where it must not be needs another node */
	bool anew;		/* what happened to them on nodes does not count */
	uint32_t only;		/* 0: each where it is wanted */
	bool awaits;		/* what is found now is found only when @coming have arrived */
	planner_guests coming;	/* migrations that are under way; listed when they are asked for */
	bool listed;
	unsigned steps;		/* that may still be taken where there is no room at first sight */
	planner_guests row;
	VEC(struct unit) served;
	VEC(struct chain) chains;	/* of starts in a row; else none */
};

/* All of @who, each from where it is, or from nowhere. Leaves the planner as it was. */
void plan_work(struct work *w, const planner_guests *who);
struct ask plan_ask(const struct work *w, struct unit u);	/* valid until @row grows */
void plan_seat(struct work *w, struct unit u, uint32_t node);	/* NOWHERE: so that they are not in their own way */
/* They go to @node, and the plan says so; @extra: for others' sake. */
void plan_put(struct work *w, struct unit u, uint32_t node);
/* It stopped for its own reboot, or for a node's shutdown that is over. If it no longer fits on
 * that node, it may start on another. */
bool plan_is_free_again(const struct work *w, struct unit u);
void plan_move(struct work *w, struct planner_guest *g, uint32_t node, bool extra);

/* What follows if these nodes (by number) are lost. @still: as long as nobody else moves. */
void plan_loss(struct planner *p, const numbers *nodes, bool still, struct plan *ret);

/* ---- plan_obey.c ---- */

/* A rule does not allow it to be where it is. */
bool plan_is_astray(struct planner *p, struct planner_guest *g);
/* The node for @u, which is lifted: one where some of them are already, if there is one. */
uint32_t plan_meet(const struct work *w, struct unit u, struct ask *a);

/* ---- plan_order.c ---- */

void plan_chains(struct work *w);
void plan_chains_free(struct work *w);
void plan_rank(const struct work *w, struct turn *turns, size_t n);
/* Whether it waits for others, and for one that has found no node. */
enum wait { WAIT_NOT, WAIT_A_WHILE, WAIT_IN_VAIN };
enum wait plan_waits(const struct work *w, const struct planner_guest *g);

/* ---- plan_room.c ---- */

/* Finds a node for @u by giving others that were served another one. Not once somebody has to move for them. */
bool plan_rearrange(struct work *w, struct unit u);
/* Finds a node for @u from which few others can migrate. */
bool plan_make_room(struct work *w, struct unit u);
/* It runs, and nothing is under way with it. */
bool plan_movable(const struct planner *p, const struct planner_guest *g);
/* It can also be asked to, for others' sake: it need not take anybody along, has not failed to move before, and (unless it is @urgent) not just
 * moved. */
bool plan_willing(const struct planner *p, const struct planner_guest *g, bool urgent);

/* The best few nodes or guests: those with the lowest @order; then the lowest number, or name. */
#define PICKS_MAX 16
struct shortlist {
	struct pick {
		uint64_t order;
		uint32_t node;
		struct planner_guest *guest;
	} v[PICKS_MAX];
	size_t n;
};
void shortlist_add(struct shortlist *l, struct pick new);

#endif
