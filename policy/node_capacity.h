/* SPDX-License-Identifier: Apache-2.0
 * Room: what a node has to give away of each resource, by its facts and by the rules about overcommitting. */
#ifndef DOMUS_POLICY_NODE_CAPACITY_H
#define DOMUS_POLICY_NODE_CAPACITY_H

#include "policy/model.h"
#include "policy/rule.h"

#define ROOM_ENDLESS UINT64_MAX

/* The rules that say how far a resource may be promised. */
typedef VEC(const struct rule *) room_rules;
void room_rules_of(const struct rules *r, room_rules *ret);	/* @r NULL: none */

/*
 * "memory" in MiB; "cpu", which is endless where no rule says how far it goes; else an integer fact of the node. Of rules about it
 * the first one holds.
 */
uint64_t room_has(const room_rules *rules, const struct node *n, const char *resource);
uint64_t room_needed(const struct guest *g, const char *resource);

/*
 * Measured of QEMU 7.2: 116 MiB by emulation, about 50 with KVM. The ledger does not know which nodes have KVM, so all count as if they had
 * none. A qcow2 image has a cache of up to 32 MiB for its tables.
 */
#define ROOM_QEMU_MIB  116
#define ROOM_QCOW2_MIB 32
/* libxl adds 1 MiB for each vCPU and 8 KiB of page tables for each MiB to these. An HVM guest has video memory. */
#define ROOM_XEN_MIB     3
#define ROOM_XEN_HVM_MIB 20

/*
 * MiB that the hypervisor may take beside @g's own memory. It never needs room by itself, so it is no part of room_needed: no load, no rule and no
 * balance counts it.
 */
uint32_t room_overhead(const struct model *m, const struct guest *g);
/* Of all guests that are owned at @node, or on their way to it. */
uint64_t room_overhead_at(const struct model *m, uint32_t node);
/*
 * Whether it has to find room for that too. Not before level 5, which all agents reach together, and not for a guest that starts where its last process ended: there
 * was no such rule when it went there, and a node that is too full by it shall neither send its guests away nor refuse them.
 */
bool room_counts_overhead(const struct model *m, const struct guest *g, uint32_t node);

/* Whether @g fits on @n beside what is promised there. */
bool room_for(const struct model *m, const struct node *n, const struct guest *g);
/* The same for the definition @g, in place of the guest @but. */
bool room_instead(const struct model *m, const struct node *n, const struct guest *but, const struct guest *g);

#endif
