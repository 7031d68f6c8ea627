/* SPDX-License-Identifier: Apache-2.0
 * Replicated volumes: each of a pool's two holders keeps a copy (rules R1 to R4 of docs/safety.md).
 * A copy that the ledger does not call stale has every write that was acknowledged. */
#ifndef DOMUS_POLICY_COPIES_H
#define DOMUS_POLICY_COPIES_H

#include "base/err.h"
#include "policy/command.h"

#define COPIES_BACKEND    "drbd"
#define COPIES_FIRST_PORT 17000
#define COPIES_MAX        1000 /* volumes in all such pools */

/* The pool of @v if that is replicated, else NULL. */
const struct pool *copies_pool(const struct model *m, const struct volume *v);
/* The other holder; 0: @node is no holder. */
uint32_t copies_peer(const struct pool *p, uint32_t node);
bool copies_is_good(const struct pool *p, const struct volume *v, uint32_t node);
/* Whether @node may make, read or delete the replicated volume @v now. */
bool copies_may_work(const struct model *m, const struct volume *v, uint32_t node);
/* The first replicated volume of @g of which @node has no good copy, or NULL. */
const struct volume *copies_lacking(const struct model *m, const struct guest *g, uint32_t node);
/* 0 if CMD_COPY_STALE or CMD_COPY_GOOD would be accepted now, else -ESTALE. */
int copies_check_report(const struct model *m, const struct command *c, struct err *ret_err);

#endif
