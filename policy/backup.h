/* SPDX-License-Identifier: Apache-2.0
 * When a guest's backup is due, and which node makes it. All times are the ledger's. */
#ifndef DOMUS_POLICY_BACKUP_H
#define DOMUS_POLICY_BACKUP_H

#include "policy/model.h"

#define BACKUP_DAY_US (INT64_C(86400) * 1000000)

bool backup_is_due(const struct guest *g, int64_t now_us);
bool backup_is_overdue(const struct guest *g, int64_t now_us);
/* Whether a backup holds this volume, which may be NULL. One that guests share has no moment that one of them could keep. */
bool backup_holds(const struct volume *v);
/* The node that could make it now; 0: none. */
uint32_t backup_node(const struct model *m, const struct guest *g);

#endif
