/* SPDX-License-Identifier: Apache-2.0
 * What a holder of a replicated volume tells the ledger (rules R1 to R5 of docs/safety.md). Pure:
 * no call blocks. */
#ifndef DOMUS_EXEC_COPY_REPORT_H
#define DOMUS_EXEC_COPY_REPORT_H

#include "storage/drbd.h"

enum copy_record { COPY_BOTH_GOOD, COPY_OWN_STALE, COPY_PEER_STALE };

/* What the holder knows at one moment. */
struct copy_view {
	enum copy_record record; /* in the ledger */
	struct drbd_state drbd;
	bool pleads;      /* DRBD's fence-peer handler waits */
	bool marked;      /* drbd_failure_is_marked */
	bool stays_down;  /* the own copy has not come up for a minute */
	bool peer_online; /* the other holder's agent takes part */
};

enum copy_report {
	COPY_REPORT_NOTHING,
	COPY_REPORT_PLEA, /* the peer's copy is stale; the commit lets the handler go on */
	COPY_REPORT_PEER_STALE,
	COPY_REPORT_PEER_GOOD,
	COPY_REPORT_OWN_STALE,
};

enum copy_report copy_report_for(const struct copy_view *view);

#endif
