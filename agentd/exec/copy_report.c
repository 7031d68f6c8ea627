/* SPDX-License-Identifier: Apache-2.0
 * What a holder of a replicated volume tells the ledger. */
#include "exec/copy_report.h"

static bool is_bad(enum drbd_disk disk)
{
	return disk == DRBD_FAILED || disk == DRBD_BEHIND;
}

/* A disk that has failed can come back with metadata that calls it whole. */
static bool may_lack_writes(const struct copy_view *v)
{
	return is_bad(v->drbd.own) || (v->marked && !v->drbd.equal) ||
	       (v->stays_down && v->drbd.own == DRBD_UNKNOWN);
}

/* A copy that has just been attached may be the older one. An online peer can still show that. */
static bool may_go_alone(const struct copy_view *v)
{
	if (v->drbd.connected || v->drbd.own < DRBD_WHOLE)
		return false;
	return v->record == COPY_PEER_STALE || v->drbd.own == DRBD_CURRENT || v->drbd.primary ||
	       !v->peer_online;
}

enum copy_report copy_report_for(const struct copy_view *v)
{
	if (v->record == COPY_OWN_STALE)
		return COPY_REPORT_NOTHING;
	if (v->record == COPY_BOTH_GOOD && may_lack_writes(v))
		return COPY_REPORT_OWN_STALE;
	if (v->pleads && may_go_alone(v))
		return COPY_REPORT_PLEA;
	if (v->record == COPY_PEER_STALE)
		return v->drbd.equal ? COPY_REPORT_PEER_GOOD : COPY_REPORT_NOTHING;
	return v->drbd.own == DRBD_CURRENT && is_bad(v->drbd.peer) ? COPY_REPORT_PEER_STALE
								   : COPY_REPORT_NOTHING;
}
