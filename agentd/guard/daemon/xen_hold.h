/* SPDX-License-Identifier: Apache-2.0
 * Makes Xen's domains still (rule G2). They are no processes, so `domus-xen hold` does that: it is
 * started beforehand, and stays in memory. Without its word a Xen host is never still. No call waits. */
#ifndef DOMUS_GUARDD_XEN_HOLD_H
#define DOMUS_GUARDD_XEN_HOLD_H

#include "guard/guard.h"

/* The caller sets the first three members, and zeroes the rest. */
struct xen_hold {
	const char *run_dir, *program;
	bool anywhere; /* also on a host that is no dom0 */

	bool wanted; /* this host runs Xen guests; it stays so until guardd ends */
	bool runs;   /* then @fd and @pidfd are the program's */
	int fd, pidfd;
	struct guard_stamp started;
	bool greeted, nested;
	bool asked; /* an answer is due */
	bool still;
	char said[256]; /* why not */
};

/* NULL, or why the host cannot be guarded (rule G7). With @trusts, an answer that is due counts as good. */
const char *xen_hold_prepare(struct xen_hold *x, bool trusts);
/* In each round: hears the program, and restarts it if it has ended. */
void xen_hold_keep(struct xen_hold *x);
/* It begins after the last tool has ended, which could undo it. True: no domain runs, and none of their writes is under way, until the thaw. */
bool xen_hold_step(struct xen_hold *x, bool no_tools);
/* The domains stay paused. The program does nothing more to them. */
void xen_hold_thaw(struct xen_hold *x);
void xen_hold_stop(struct xen_hold *x);

#endif
