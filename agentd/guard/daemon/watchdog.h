/* SPDX-License-Identifier: Apache-2.0
 * The host's watchdog, as rule G7 wants it.
 *
 * The kernel feeds a watchdog when it is opened and when it is closed. So a second process, the holder,
 * keeps it open and does nothing else. The end and the restart of domus-guardd then put off no reset. */
#ifndef DOMUS_GUARDD_WATCHDOG_H
#define DOMUS_GUARDD_WATCHDOG_H

#include "guard/guard.h"

struct watchdog {
	const char *path;
	int fd;        /* -1: not open */
	int holder;    /* its pid; 0: the device was not taken in this boot */
	int timeout_s; /* as read back; 0: not known */
	int wanted_s;  /* the caller's: the timeout to feed with */
	int kept_s;    /* the last @wanted_s that the device has kept; 0: none */
	bool under_xen; /* the caller's: Xen has said that it runs on hardware, which dom0 cannot see */
	int longest_s; /* that the device can keep, as far as is known; 0: any */
};

/*
 * Takes the device unless it is open or refused, and sets @s->watchdog_s and @s->text. This may feed it.
 * A device that cannot be stopped any more stays open even if it is refused, and has to be fed.
 */
void watchdog_take(struct watchdog *w, bool softdog, struct guard_state *s);
/* These three feed it, and do nothing while it is not open. A plain feed sets @wanted_s. */
void watchdog_feed(struct watchdog *w);
void watchdog_set_shortest(struct watchdog *w);
void watchdog_set_longest(struct watchdog *w);

#endif
