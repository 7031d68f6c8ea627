/* SPDX-License-Identifier: Apache-2.0
 * Crowds: models of any size, and rules for them, without a ledger. For the planner's tests and its benchmark. */
#ifndef DOMUS_TESTS_CROWD_H
#define DOMUS_TESTS_CROWD_H

#include "policy/model.h"
#include "policy/lookup.h"
#include "policy/rule.h"

#include <stdio.h>

/* ---- by hand ---- */

/* "n7", online, with so much memory. */
struct node *crowd_node(struct model *m, uint32_t id, uint64_t memory_mib, uint32_t cpus);
/* Stopped and wanted; @node: runs there instead (0: nowhere). */
struct guest *crowd_guest(struct model *m, const char *name, uint32_t memory_mib, uint32_t node);
/* It runs there from now on; 0: nowhere, and is to start. */
void crowd_seat(struct model *m, struct guest *g, uint32_t node);
void crowd_fact(facts *list, const char *name, const char *text);
void crowd_number(facts *list, const char *name, int64_t number);
void crowd_need(struct guest *g, const char *resource, uint32_t amount);

/* Sets: "web*"; "rack=r2", "gpu>0" for facts; "!" in front: all others. Owned by who gets them. */
struct set *crowd_set(const char *text);
/* A rule at the end; its line is its number. */
struct rule *crowd_rule(struct rules *r, enum rule_kind kind, const char *guests, const char *nodes, uint32_t weight);
/* The same for APART and TOGETHER; @topology "node", "rack" ... */
struct rule *crowd_members(struct rules *r, enum rule_kind kind, const char *guests, const char *topology, uint32_t weight);

/* ---- by a seed ---- */

uint64_t crowd_random(uint64_t *seed, uint64_t below);

/*
 * A data centre: nodes of three kinds in racks and sites; guests of services ("s0012-3"), to be started, which take seven
 * tenths of the memory; rules as its operators write them.
 */
struct crowd {
	struct model *m;
	struct rules *rules;
};
struct crowd crowd_new(uint32_t nodes, uint32_t guests, uint32_t rules, uint64_t seed);
/* Few nodes, little room, and rules of all kinds; of the guests so many per cent run already, where they may. */
struct crowd crowd_small(uint32_t nodes, uint32_t guests, uint32_t rules, uint32_t per_cent_run, uint64_t seed);
void crowd_free(struct crowd *c);

/*
 * A few nodes and guests with no regard to room. Each field that a record may lack is absent in some of them and present in others: for
 * whoever writes and reads models. The caller frees it with model_free.
 */
struct model *crowd_any(uint64_t seed);

/*
 * Guests that wait, and for whom there is a placement in which each node has given away exactly so much, and all rules hold. (Up to 200 on
 * a node; nodes in zones of twenty.)
 */
struct crowd crowd_planted(uint32_t nodes, uint32_t per_node, uint32_t per_mille, uint64_t seed);

/* The cluster as a CIB of Pacemaker's, in which node @lost is down (0: none). */
void crowd_cib(const struct model *m, uint32_t lost, FILE *out);

#endif
