/* SPDX-License-Identifier: Apache-2.0
 * Ledgers below level 9 record sentences without kinds. All code that writes or searches those is
 * here, and serves only notices of the kind EVENT_TEXT. No call blocks or fails. */
#ifndef DOMUS_POLICY_LEVEL8_H
#define DOMUS_POLICY_LEVEL8_H

#include "policy/notice.h"

/* NULL: such ledgers record no event of this kind. */
const char *level8_sentence(enum event_kind kind);
/* "" if its kind has no sentence. */
struct line level8_line(struct notice n);

/* Results point into @text. */
const char *level8_without_state(const char *text, const char *state);
/* The WHY of "is being fenced by NODE: WHY". */
const char *level8_fence_cause(const char *text);
/* "to NODE failed: WHY"; NULL if @text tells of no failed migration of @guest. */
const char *level8_failed_migration(const char *text, const char *guest);
/* A start's or a migration's reason without its nodes; @from is NULL for a start. */
const char *level8_without_nodes(const char *text, const char *from, const char *to);

bool level8_stays_on(const char *text, const char *node);
bool level8_names_node(const char *text, const char *node);
bool level8_waits_for_node(const char *text);
bool level8_is_installation(const char *text);
/* The USER of "ordered by USER on NODE"; "" if there is none. */
struct line level8_user(const char *text);

#endif
