/* SPDX-License-Identifier: Apache-2.0
 * Timing profiles: how long an outage a cluster rides out, and so how late it recovers. Pure. */
#ifndef DOMUS_POLICY_TIMING_H
#define DOMUS_POLICY_TIMING_H

#include "policy/text.h"

/* The fixed waits allow for a ring that forms within this time. They grow with a slower one. */
#define TIMING_QUICK_RING_MS 4000
#define TIMING_RING_MAX_MS   (3600 * 1000) /* no longer one is believed */

struct timing {
	uint32_t token_ms;      /* for corosync.conf */
	uint32_t lease_ms;      /* the least TTL */
	uint32_t watchdog_s;    /* the timeout */
	uint32_t fence_delay_s; /* from the ring's verdict until a fence device is used */
	uint32_t silence_ms;    /* the least time after which domus-guardd kills a silent agent */
};

/* Static. */
const struct timing *timing_of(enum profile profile);
/* What a wait has to add if it spans the forming of a ring. */
int64_t timing_ring_us(const struct model *m);

/* The longest network outages without harm, in ms; -1: any. */
struct outage {
	int64_t unfenced_ms; /* of one node, before a device powers it off */
	int64_t unfrozen_ms; /* of one node or of all, before a guard freezes guests */
};
/* @token_ms and @consensus_ms: of the running ring. */
struct outage timing_outage(const struct model *m, uint32_t token_ms, uint32_t consensus_ms);

/* "12.3 s" */
struct line timing_seconds(int64_t ms);

#endif
