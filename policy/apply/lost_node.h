/* SPDX-License-Identifier: Apache-2.0
 * The gate: nothing that a lost node owned starts elsewhere before a proof about that very life
 * (rule G4). Private to policy/. */
#ifndef DOMUS_POLICY_LOST_NODE_H
#define DOMUS_POLICY_LOST_NODE_H

#include "node_states.h"

/* Whether its last life is proven over, and no later OPEN has listed it. */
bool fence_proven(const struct node *n);

/*
 * What it owns becomes LOST: nothing happens to it before a proof, or before that life answers
 * again.
 */
void fence_lose_guests(struct model *m, struct node *n);
/*
 * Who is here in the same life, and not being fenced, keeps what it owned: that goes on as
 * before. To be called when nodes have come back, or when a fencing has ended, whatever ended
 * it.
 */
void fence_give_back(struct model *m);

/*
 * The proof. Ends that life's fencing and operations; its guests have no owner any more.
 *
 * A restart (PROOF_RESTARTED) is one because the incarnation lies in a tmpfs that goes with the
 * boot, and an agent refuses to begin a new one while a guest's process of ours still runs on
 * its host.
 */
void fence_life_over(struct model *m, struct node *n, enum proof_kind kind, const char *by,
		     struct notice why);

/*
 * A term opens after the whole cluster had none for @closed_us, or has @booted, each member in a new life: who is missing
 * is probably only later, and is not fenced for as long again, but a minute at most, or for a minute. Its guests wait
 * meanwhile, as for any proof.
 */
void fence_wait_for_others(struct model *m, bool booted, int64_t closed_us);

/* What the executor of @op reports, and what is done when nothing more can come of it. @text: why it failed, or which level gave the proof. */
void fence_done(struct model *m, const struct operation *op, bool ok, bool killed, const char *text);
void fence_dropped(struct model *m, const struct operation *op, struct notice why);

/* The node has to switch its fabric devices on, if it has any (apply_device.c). */
void fence_owe_unfencing(const struct model *m, struct node *n);

/* fence_history.c. begin: an operation is ordered. add: with PROOF_NONE that operation has failed. */
void history_begin(const struct model *m, struct node *n, const char *reason);
void history_add(struct model *m, const struct node *n, enum proof_kind proof, const char *by, struct notice what);

/* No term was open for @closed_us: a guarded node that is missing now gets as long to come (apply_guard.c). */
void guard_wait_for_others(struct model *m, int64_t closed_us);
/* Makes @t the node's terms, in the order of rule G8. */
void guard_take_terms(struct model *m, struct node *n, const struct guard_terms *t);
/* For an imported model: the nodes of the old cluster may still give each other leases. */
void guard_forget_all(struct model *m);

/* What becomes of a running test of its watchdog (apply_watchdog.c). Call them before the record changes. */
void watchdog_node_gone(struct model *m, struct node *n);
void watchdog_node_fenced(struct model *m, struct node *n);
void watchdog_node_rebooted(struct model *m, struct node *n);

#endif
