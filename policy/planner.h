/* SPDX-License-Identifier: Apache-2.0
 * The planner: on which node a guest is to run, by the room that nodes have and by people's rules.
 *
 * Hard rules and room are never broken; of the nodes that are left the cheapest one wins: its load with the guest, in per
 * mille of the resource of which it has given away most, and what soft rules add (a weight of 1 costs as much as 1 per
 * mille of load); then the one with fewer guests, then the lower id. */
#ifndef DOMUS_POLICY_PLANNER_H
#define DOMUS_POLICY_PLANNER_H

#include "policy/model.h"
#include "policy/rule.h"

/*
 * An index over a model: a declared cache. It answers as one that was made anew would, as long as it is told of each record that
 * has changed, come or gone, before it is asked anything. It uses the model's records and the rules, which must stay.
 */
struct planner;

/* @rules NULL: none. @now_us is ledger time: for what happened to guests on nodes. */
struct planner *planner_new(const struct model *m, const struct rules *rules, int64_t now_us);
void planner_free(struct planner *p);	/* accepts NULL */
void planner_freep(struct planner **p);
void planner_guest(struct planner *p, const char *name);
/* A node more or less builds everything anew; all else costs what its own guests cost. */
void planner_node(struct planner *p, uint32_t id);
/*
 * Instead of both: looks by itself for what has changed in @m since it was last in step with it, by the records' revisions, and
 * follows the rules in force there.
 */
void planner_follow(struct planner *p, const struct model *m, int64_t now_us);
/*
 * A guest with a process or with saved memory goes only where live_check allows. Below LIVE_LEVEL that holds only after this call, which
 * policy/apply must not make: it has to judge as older agents do.
 */
void planner_check_live(struct planner *p);

struct place_wish {
	uint32_t only;		/* no other node; 0: any */
	uint32_t avoid;		/* not this one; 0: none */
	bool anew;		/* what happened to it on nodes does not count */
	bool force;		/* a node that live_check objects to is the last choice, and not out */
};

/*
 * Chooses a node for a guest of the model, whether it runs or not, and says how each one stands ("n2: memory 12 %; n3: no
 * room, ..."), as far as a line reaches. Returns its id, or 0: all are out. @ret_why may be NULL.
 */
uint32_t planner_place(struct planner *p, const char *guest, const struct place_wish *wish, char *ret_why);

/* A guest's company: the guest itself first, then all guests that have a node and must be on one node with it. The caller frees @ret. */
typedef VEC(const struct guest *) guest_company;
void planner_company(struct planner *p, const char *guest, guest_company *ret);
/* As planner_place, for the whole company. */
uint32_t planner_place_company(struct planner *p, const char *guest, const struct place_wish *wish, char *ret_why);

/* Whether it could begin to go there now; @joint: with all who must be on one node with it, wherever they are. */
bool planner_can_go(struct planner *p, const char *guest, uint32_t node, bool joint);

/* Only how nodes stand, for it and for all that must be on one node with it and are where it is: the reason of a step that they take together. */
void planner_tell(struct planner *p, const char *guest, const struct place_wish *wish, char *ret_why);

/*
 * From now on the guest counts as promised to that node: as one that starts there, or that migrates to it and takes room on both
 * until then. Holds until planner_guest, or until planner_back to a mark from before.
 */
void planner_promise(struct planner *p, const char *guest, uint32_t node);
size_t planner_mark(const struct planner *p);
void planner_back(struct planner *p, size_t mark);

/* Whether one that must be on one node with it is on another one, or on its way there: then it has to follow. */
bool planner_is_left(struct planner *p, const char *guest);

/*
 * Which hard rule forbids a guest to be where it is, for people: rules and facts change while guests run. NULL: none does, or its node takes no guests
 * at all.
 */
const char *planner_fault(struct planner *p, const char *guest, uint32_t *ret_line);

/* ---- the same in full, for those who want to know why ---- */

/* What adds to a node's cost: its load, or a rule. */
struct place_term {
	const char *what;	/* "load", or the kind of the rule */
	uint32_t line;		/* in the policy's text; 0: no rule */
	uint32_t per_mille;
};
/* More than any weight of a rule: such a node is chosen when there is no other. */
#define PLACE_LAST 1000000
typedef VEC(struct place_term) place_terms;

struct place_candidate {
	uint32_t node;
	bool out;
	uint32_t line;		/* of the rule that it is out by, or 0 */
	uint32_t per_mille;	/* all terms together; 0 if it is out */
	place_terms terms;
	char why[MODEL_TEXT_MAX];	/* "memory 12 %", "no room, ..."; a rule with its line */
};
typedef VEC(struct place_candidate) place_candidates;

/* Each node that was asked for, in the order of their ids. */
void planner_explain(struct planner *p, const char *guest, const struct place_wish *wish, place_candidates *ret);
void place_candidates_free(place_candidates *c);

/*
 * Until when @g is kept away from @node by what happened to it there: a past time (0) for not at
 * all, INT64_MAX for until a person starts it anew or its window is over.
 */
int64_t place_out_until(const struct rules *rules, const struct guest *g, uint32_t node, int64_t now_us);
/* When the next thing that happened to @g ceases to count anywhere; INT64_MAX: never by itself. */
int64_t place_forgets_at(const struct rules *rules, const struct guest *g, int64_t now_us);

#endif
