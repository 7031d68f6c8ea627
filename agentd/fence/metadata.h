/* SPDX-License-Identifier: Apache-2.0
 * What a fence agent says of itself: whether its answers can prove that a node is off, and how long that takes. */
#ifndef DOMUS_FENCE_METADATA_H
#define DOMUS_FENCE_METADATA_H

#include "fence/device.h"

#include <stddef.h>

/* The parameters whose sum is the time that `off` may take. */
enum fence_time { FENCE_DELAY, FENCE_LOGIN, FENCE_POWER_WAIT, FENCE_POWER, FENCE_TIMES };

struct fence_metadata {
	bool has_status;
	/*
	 * Its action `on` is automatic: a cluster calls it when a node comes up. Such an agent cuts a node from its storage,
	 * and the node runs on.
	 */
	bool cuts_storage;
	uint32_t seconds[FENCE_TIMES]; /* defaults; 0: the agent has no such parameter */
};

/* Reads an agent's metadata (XML, not trusted). -EBADMSG and a sentence for anything else. */
int fence_metadata_in(const char *xml, size_t len, struct fence_metadata *ret, struct err *ret_err);

/* The parameter's number of seconds as set in @params, else as in @m. */
uint32_t fence_seconds(const struct fence_metadata *m, enum fence_time which,
		       const struct fence_param *params, size_t n);

#define FENCE_OFF_MIN_S 20 /* less is never given */
#define FENCE_OFF_MAX_S 3600
/* How long `off` may take with these parameters, and `status` after it. */
uint32_t fence_off_seconds(const struct fence_metadata *m, const struct fence_param *params,
			   size_t n);

#endif
