/* SPDX-License-Identifier: Apache-2.0
 * The model's records about timings, the guard and watchdogs; a part of model.h. */
#ifndef DOMUS_POLICY_MODEL_GUARD_H
#define DOMUS_POLICY_MODEL_GUARD_H

#include "base/table.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

/* A cluster that never chose has the first one. policy/timing.h has their values. */
enum profile { PROFILE_FAST, PROFILE_STEADY, PROFILE_MAX, PROFILE_INVALID = -1 };
TABLE_DECLARE(profile, enum profile);

/* Since level 9. */
struct model_timing {
	enum profile profile;
	uint64_t index; /* at which a profile was chosen last; 0: never */
	/* The leader's running corosync, if that is slower than the fixed waits allow for; else 0. */
	uint32_t token_ms;
	uint32_t ring_ms; /* the longest time in which a new ring forms */
};

/* What a node's domus-guardd can do. */
enum guardd_kind {
	GUARDD_UNKNOWN,
	GUARDD_FIXED,      /* it keeps the watchdog at 4 s, and cannot test it */
	GUARDD_ADJUSTABLE, /* it takes the watchdog's time from the agent */
	GUARDD_KIND_MAX,
	GUARDD_KIND_INVALID = -1
};
TABLE_DECLARE(guardd_kind, enum guardd_kind);

/* What a node's agent says of its guard (policy/guard.h). Since level 7. */
struct guard_terms {
	uint32_t lease_ms;         /* that it takes with each answered tick; 0: it is not guarded */
	uint32_t ring_ms, disk_ms; /* parts of the TTL */
	uint32_t watchdog_s;
	bool leaves;               /* its agent or its corosync is about to end, */
	uint32_t away_s;           /* and wants to be back within this time */
	char text[MODEL_TEXT_MAX]; /* its watchdog's name, or why it is not guarded */
	/* Since level 9. */
	uint32_t least_ms; /* of the TTL, by the profile */
	bool updates;      /* its programs are being replaced */
	enum guardd_kind guardd;
};

/*
 * Of a node's present life. Invariant: while @bound_ms is not 0, that life holds no longer lease, and
 * its watchdog resets it within @bite_ms of a feed.
 */
struct node_guard {
	uint64_t index;    /* at which the node's @terms were set; 0: never */
	bool kept;         /* domus-guardd goes by them */
	uint32_t bound_ms; /* 0: expiry proves nothing */
	uint32_t bite_ms;  /* 0: the timeout in its terms, as before level 9 */
	uint64_t
		absent; /* index since which that life is not online, and takes no lease; 0: it is */
	int64_t grace_us; /* ledger time before which its guests are not given away */
};

/* One test of a watchdog (policy/watchdog.h). */
struct watchdog_run {
	uint64_t index;                /* at which it was requested; 0: there is none */
	char watchdog[MODEL_NAME_MAX]; /* "": the device is still being fed */
	uint32_t timeout_s;
	uint32_t alive_ms; /* the host was last heard so long after the last feed */
	int64_t time_us;   /* ledger time of that, or of the request */
};

/* It outlives the node's boots. Since level 9. */
struct node_watchdog {
	struct watchdog_run running;
	bool gone; /* the host has left the ring during @running, as a reset would make it */
	struct watchdog_run last;     /* the last test that had a result */
	bool failed;                  /* of @last: the host was not reset */
	char aborted[MODEL_TEXT_MAX]; /* why the newest test had no result; "": it had one */
};

#endif
