/* SPDX-License-Identifier: Apache-2.0
 * The guard as the model knows it: how long a lease lasts, and when its end is a proof (rules G3, G7, G8). */
#ifndef DOMUS_POLICY_GUARD_H
#define DOMUS_POLICY_GUARD_H

#include "base/err.h"
#include "policy/text.h"

#define GUARD_SLACK_MS 700 /* of the TTL: one tick, and 500 ms */
#define GUARD_ALONE_S 1800 /* a node runs its guests so long after the majority has left in order */
#define GUARD_UPDATE_S 120 /* by which a lease is longer while the node's programs are replaced */

uint32_t guard_ttl_ms(const struct guard_terms *t);
/* Why no node of the cluster is to be guarded now, as a static sentence; NULL: all are. */
const char *guard_why_rests(const struct model *m);
/* Nodes that are about to leave take the majority with them. */
bool guard_majority_leaves(const struct model *m);
/* The lease that a guarded node with these terms is to take now. */
uint32_t guard_lease_ms(const struct model *m, const struct guard_terms *t);

/* The node is armed: if it is lost, expiry is a proof. */
bool guard_proves(const struct node *n);
/* Of such a node: how long the others wait, the watchdog's part in that, and the wait for people. */
int64_t guard_wait_us(const struct node *n);
uint32_t guard_bite_ms(const struct node *n);
struct line guard_wait_text(const struct node *n);
/* The node is absent, and something waits for its expiry. */
bool guard_is_awaited(const struct model *m, const struct node *n);
/* Its guard has expired, and the node has not been back since. */
bool guard_has_expired(const struct node *n);
/* A frozen process of the guest may still hold the locks of its images. */
bool guard_left_frozen(const struct model *m, const struct guest *g);
/* A process of the guest that can no longer write, frozen or dead, may still hold them. */
bool guard_left_locks(const struct model *m, const struct guest *g);
/* Its owner has reported that its process runs without image locks. */
bool guard_lacks_locks(const struct guest *g);
/* 0 if all agents and all armed domus-guardd could follow a change to @profile; else -EBUSY. */
int guard_check_profile(const struct model *m, enum profile profile, struct err *ret_err);

#endif
