/* SPDX-License-Identifier: Apache-2.0
 * Alerts. The entry that changes the model also puts its alert into each recipient's mailbox, and
 * only a committed report takes it out. So no loss of a node loses an alert. */
#ifndef DOMUS_POLICY_ALERT_H
#define DOMUS_POLICY_ALERT_H

#include "base/mono.h"
#include "policy/model.h"

#define ALERT_BURST     10 /* of one kind in a window */
#define ALERT_WINDOW_US (600 * US_PER_S)
#define ALERT_TRIES     20 /* about an hour */

/* Takes the alert, or counts it as left out. A test goes to the front. */
void mailbox_put(struct mailbox *box, struct alert alert);
/* Once the window is over, an alert tells how many were left out. */
bool mailbox_owes_sum(const struct mailbox *box, int64_t now_us);
void mailbox_sum_up(struct mailbox *box, int64_t now_us);
/* NULL: none is to be sent now, or none has this id. */
const struct alert *mailbox_next(const struct mailbox *box, int64_t now_us);
const struct alert *mailbox_find(const struct mailbox *box, uint64_t id);
/* The call for @alert, which is in the box, has ended. */
void mailbox_tried(struct mailbox *box, const struct alert *alert, bool ok, int64_t now_us);
void mailbox_clear(struct mailbox *box);

/* NULL: there is none of this name. */
struct recipient *alert_recipient(const struct model *m, const char *name);
/* The one node that calls @r now; 0: no node is online. */
uint32_t alert_sender(const struct model *m, const struct recipient *r);
/* CMD_ALERT_DUE would raise an alert. */
bool alert_is_due(const struct model *m, int64_t now_us);

#endif
