/* SPDX-License-Identifier: Apache-2.0
 * Nodes that are being shut down: what becomes of their guests. */
#ifndef DOMUS_POLICY_SHUTDOWN_H
#define DOMUS_POLICY_SHUTDOWN_H

#include "policy/model.h"
#include "policy/rule.h"

/* THEN_MIGRATE where nobody says otherwise; _INVALID: it is not being shut down. @ret_line: of the rule, 0 without one; or NULL. */
enum rule_then shutdown_then(const struct model *m, const struct node *n, uint32_t *ret_line);

/* Its node is being shut down, and @g does not migrate: it is asked to stop. */
bool shutdown_stops(const struct model *m, const struct guest *g);

/* The same, and it is saved instead if it can be. */
bool shutdown_saves(const struct model *m, const struct guest *g);
/* Guests that have stopped for it start again on that node only. @node: an id, or 0. */
bool shutdown_is_awaited(const struct model *m, uint32_t node);

#endif
