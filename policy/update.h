/* SPDX-License-Identifier: Apache-2.0
 * Questions about an update of the hosts (domus-update(7)). ha/ha_update.c decides its steps,
 * apply/apply_update.c records them, and agentd/daemon/update runs each host's program. */
#ifndef DOMUS_POLICY_UPDATE_H
#define DOMUS_POLICY_UPDATE_H

#include "policy/text.h"

/* It runs, or has stopped and can be resumed. */
bool update_stands(const struct update *u);
/* NULL: that node is no part of the update. */
struct update_host *update_host(const struct update *u, uint32_t node);
/* The host whose turn it is; NULL: all are done. */
struct update_host *update_present(const struct update *u);
/* The first host that has yet to say what it needs, or NULL. */
const struct update_host *update_looking(const struct update *u);

/* What is still to be done to a host. */
bool update_installs(const struct update_host *h);
bool update_reboots(const struct model *m, const struct update_host *h);
bool update_empties(const struct model *m, const struct update_host *h);
/* The host has booted since its installation; without one, since the update began. */
bool update_has_booted(const struct model *m, const struct update_host *h);

/* "installs its packages" */
const char *update_step_words(enum host_step step);
/* How the update stands, in one sentence. */
struct line update_words(const struct model *m);

#endif
