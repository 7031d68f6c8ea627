/* SPDX-License-Identifier: Apache-2.0
 * Plans: what is to happen to several guests, one step after another, so that each step finds its room and breaks no hard
 * rule. Only guests that must be together on one node are apart while they move there. */
#ifndef DOMUS_POLICY_PLAN_H
#define DOMUS_POLICY_PLAN_H

#include "policy/planner.h"

/*
 * Who has just migrated is not sent away again so soon, but for guests that are down: what makes room for one drain might take it from another one,
 * to and fro. Microseconds.
 */
#define PLAN_REST_US (300 * US_PER_S)

/*
 * Ledger time from which a guest whose migrations have failed is moved again to make room for one that is down; nothing else moves it. After each third
 * failure ten minutes later still: it may be one that never can.
 */
int64_t plan_tried_again_us(const struct guest *g);

/* A guest starts (@from 0), or migrates live: then it takes room on both nodes until it is there. */
struct plan_step {
	const struct guest *guest;
	uint32_t from, to;
	bool extra;		/* only makes room for others */
	bool unfit;		/* the node is being evacuated, and there is no other */
	bool joint;		/* others that must be on one node with it go there too */
	bool later;		/* not before those above it, and the migrations that are under way now, have ended */
};

struct plan {
	VEC(struct plan_step) steps;
	VEC(const struct guest *) left;	/* nothing can be done for them now: planner_explain says why */
	/* Of a loss without other moves: the first guest that is left though a node has room for it, and the rule's line that bars it there. */
	const struct guest *barred;
	uint32_t barred_line;
};
void plan_free(struct plan *plan);

/*
 * All guests that are to run and run nowhere, those of the highest priority first: whoever is left has no higher one than those who
 * were served in its place, or it waits for one that is left (RULE_ORDER). Others move only when there is no room otherwise, and then few of them.
 */
void plan_starts(struct planner *p, struct plan *ret);

/*
 * The same for one guest that runs nowhere, wanted or not: on @only (0: any), and as if nothing had ever happened to it. Others that wait
 * do not count. False: it is left.
 */
bool plan_start(struct planner *p, const char *guest, uint32_t only, struct plan *ret);

/*
 * Whether @g is so far that those may start who wait for it, and will be for now. Who is not to run is nobody's to wait for, unless its end is
 * waited for.
 */
bool plan_is_so_far(const struct model *m, const struct guest *g, enum rule_until until);

/* All that can migrate from these nodes, as if they took no guests. Planned one by one they would send guests to and fro. */
void plan_drain(struct planner *p, const uint32_t *nodes, size_t n, struct plan *ret);

/* All that runs where a rule forbids it, as after a change of the rules: to where it may be. */
void plan_obey(struct planner *p, struct plan *ret);

/*
 * For a guest that cannot start where its company is: a node that takes them all, or 0. A node on which the guest has failed within the last day is
 * none, unless @anew: a guest that can start nowhere must not drag the others round.
 */
uint32_t plan_refuge(struct planner *p, const char *guest, bool anew);

/*
 * How much the loads of the open nodes differ, in per mille; and up to @max migrations, each of which lowers what its guest costs by
 * more than @gain per mille (and more than rules say that leaving its node costs). So no guest goes back and forth: that would have to
 * be cheaper both ways.
 */
uint32_t plan_spread(const struct planner *p);
/* The node on which a guest with its company would save that much; 0: none. */
uint32_t plan_better(struct planner *p, const char *guest, uint32_t gain);
/* The weights of the wishes of a guest and its company that @node does not grant; 0 too where they cannot be on @node. */
uint32_t plan_wishes_denied(struct planner *p, const char *guest, uint32_t node);
void plan_balance(struct planner *p, uint32_t gain, size_t max, struct plan *ret);

#endif
