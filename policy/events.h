/* SPDX-License-Identifier: Apache-2.0
 * The cluster's events. From level 5 on repetitions are counted: when a subject goes through the
 * same events again within a quarter of an hour, the new ones take the place of the earlier ones.
 * They have new numbers, so a reader that follows the list misses none. */
#ifndef DOMUS_POLICY_EVENTS_H
#define DOMUS_POLICY_EVENTS_H

#include "policy/notice.h"

/* The place in @m->events of the first event with a number above @seq; their count if none has. */
size_t events_after(const struct model *m, uint64_t seq);
/* The event that tells a reason of @g; NULL: it is forgotten, or counted in a later one. */
const struct event *events_of_reason(const struct model *m, const struct guest *g,
				     const struct reason *r);

bool event_body_equal(const struct event_body *a, const struct event_body *b);
/* EVENT_TEXT for one that was recorded below level 9. */
enum event_kind event_kind_of(const struct event_body *body);
/* "STATE: SENTENCE (by USER on NODE)", with those parts that it has. */
struct sentence event_sentence(const struct model *m, const struct event_body *body);
/* The same without the state; an EVENT_TEXT keeps it. */
struct sentence event_brief(const struct model *m, const struct event_body *body);
/* Adds the key actor to an open object. */
void actor_json(struct jsonw *j, const struct model *m, const struct actor *actor);
/* Adds the keys actor, kind, fields, cause, nodes, severity, state and text to an open object. */
void event_body_json(struct jsonw *j, const struct model *m, const struct event_body *body);

#endif
