/* SPDX-License-Identifier: Apache-2.0
 * What keeps an update from its next step. Private to policy/. */
#ifndef DOMUS_POLICY_HA_UPDATE_H
#define DOMUS_POLICY_HA_UPDATE_H

#include "ha_priv.h"
#include "policy/update.h"

#define UPDATE_PATIENCE_US (120 * US_PER_S)
#define UPDATE_COPYING_US  (6 * 3600 * US_PER_S) /* for work that grows with disks and memory */

struct obstacle {
	char text[MODEL_TEXT_MAX]; /* with the remedy */
	int64_t patience_us;       /* it may pass by itself within this time */
};

/* Each fills @ret and says true if it finds one. absent: a host of the update is not online. */
bool ha_update_absent(const struct model *m, struct obstacle *ret);
/* @node has lost a pool that the guests need to return: a share may be mounted late after a boot. */
bool ha_update_lacks_pool(const struct model *m, uint32_t node, struct obstacle *ret);
bool ha_update_obstacle(struct ha_round *r, const struct update_host *h, struct obstacle *ret);

#endif
