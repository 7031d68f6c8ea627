/* SPDX-License-Identifier: Apache-2.0
 * What each change leaves behind: events, reasons, operations. Private to policy/. */
#ifndef DOMUS_POLICY_RECORD_H
#define DOMUS_POLICY_RECORD_H

#include "base/err.h"
#include "policy/ha.h"
#include "policy/notice.h"

/*
 * Records an event with the model's index and time, and with the actor of the command that is being
 * applied. Below level 9, this and the two notes do nothing for a kind that level 8 did not have.
 */
void event_add(struct model *m, const char *subject, struct notice what);
/* A reason of the guest, the same as an event, and its new revision. */
void guest_note(struct model *m, struct guest *g, struct notice what);
void node_note(struct model *m, struct node *n, struct notice what);
/* The further events of this command have this actor, unless the command names one. */
void event_assume_actor(struct model *m, enum actor_type type, const char *name);

/* The parts of the above, for the setters of states. @state: the one that is entered, or "". */
bool event_is_recorded(const struct model *m, struct notice what);
struct event_body event_body_of(const struct model *m, const char *state, struct notice what);
void event_append(struct model *m, const char *subject, struct event_body body);
void guest_append(struct model *m, struct guest *g, struct event_body body);

/* apply_alert.c; none does anything without recipients. follow: the node's state has changed. */
void alert_raise(struct model *m, enum alert_kind kind, const char *subject, const char *text);
void alert_raise_notice(struct model *m, enum alert_kind kind, const char *subject,
			struct notice what);
void alert_follow_node(struct model *m, struct node *n);
/* The newest reason as it is stored (notice_load), or "". */
const char *guest_last_reason(const struct guest *g);
/* @fail: "the start", of the node where it happened, now. */
void guest_failure(struct model *m, struct guest *g, uint32_t node, bool start);

/*
 * A new operation at that life of a node. Its id is the model's index, so that one entry of the
 * ledger orders at most one. The deadline is by its kind.
 */
struct operation *operation_add(struct model *m, enum op_kind kind, const struct owner *at);
/* For a guest: becomes the one under way, in place of another. */
void operation_order(struct model *m, struct guest *g, enum op_kind kind, const struct owner *at);
/* Its time begins anew. */
void operation_renew(const struct model *m, struct operation *op);
/* That life is back: nobody could work at its operations meanwhile, so their time begins anew. */
void operations_renew(struct model *m, const struct owner *life);
void operation_remove(struct model *m, uint64_t id); /* 0 and unknown ids are fine */
/* The guest has none under way any more. */
void operation_end(struct model *m, struct guest *g);

/* @g is about to leave its owner. If that node is drained or gone, and the guest has no home elsewhere, that node is its home. */
void guest_remember_home(const struct model *m, struct guest *g);

#endif
