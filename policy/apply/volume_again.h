/* SPDX-License-Identifier: Apache-2.0
 * Volumes whose node has gone in the middle of something. Private to policy/. */
#ifndef DOMUS_POLICY_VOLUME_AGAIN_H
#define DOMUS_POLICY_VOLUME_AGAIN_H

#include "policy/model.h"

/* CMD_VOLUME_AGAIN would be taken: it is ready, has a task that nobody works at, and somebody could. */
bool volume_can_go_on(const struct model *m, const struct volume *v);

/* The node that is to work at @v while no guest has it open; NULL: no node that reaches @v is online. */
const struct node *volume_worker(const struct model *m, const struct volume *v);

#endif
