/* SPDX-License-Identifier: Apache-2.0
 * How the driver talks to domus-xen, which does one step and ends:
 *
 *	domus-xen VERB RUN_DIR UUID <ORDER
 *
 * ORDER is a JSON object, and a stream is descriptor XEN_STREAM_FD. The program prints statuses, one
 * JSON line each. The last one tells what Xen shows, also after a failure. It may be killed at any
 * moment; `look` tells then what has become of the domain. It dies with its parent.
 *
 *	domus-xen host RUN_DIR    prints {memory_mib, cpus, offers, nested, dom0_fixed}
 *	domus-xen watch RUN_DIR   prints {UUID: SIGN, ..., strays, strays_mib} when a sign changes, and every 2 s
 *	domus-xen hold RUN_DIR    see hypervisor/xen_names.h
 *
 * These are for a domain of xl, and print {cfg} or {error}; see xen.h:
 *
 *	domus-xen describe RUN_DIR NAME
 *	domus-xen lend RUN_DIR NAME */
#ifndef DOMUS_XEN_STATUS_H
#define DOMUS_XEN_STATUS_H

#include "hypervisor/driver.h"

#define XEN_STREAM_FD 3
#define XEN_SIGN_MAX  24

enum xen_verb {
	XEN_LOOK,
	XEN_USAGE,
	XEN_CREATE,
	XEN_PREPARE, /* makes the valves for a stream that is to come */
	XEN_CONT,    /* runs it, whatever has stopped it */
	XEN_PAUSE,
	XEN_SHUTDOWN,
	XEN_REBOOT, /* a new domain in place of the old one; it is FROZEN then */
	XEN_END,
	XEN_SEND,    /* {key, rate, silence_us, stall_us} */
	XEN_RECEIVE, /* {key, silence_us} */
	XEN_SAVE,    /* {memory: PATH, bytes} */
	XEN_LOAD,    /* likewise */
	XEN_CHANGE,  /* the new record */
	XEN_RESIZE,  /* {slot, bytes} */
	XEN_BACKUP, /* a keeper's order with {keeper: PROGRAM}; it speaks and ends as that keeper */
	XEN_VERB_MAX,
	XEN_VERB_INVALID = -1
};
TABLE_DECLARE(xen_verb, enum xen_verb);

/* A plain value. */
struct xen_status {
	struct err err;          /* of the verb */
	enum domain_state state; /* INVALID: not known, as in a report of progress */
	bool gone;               /* with ENDING: no domain, no valve, no write under way */
	bool ran, rebooted;
	bool borrowed;           /* xl has made the domain, which cannot reboot in place */
	char why[96];            /* of a state that nobody has asked for */
	char sign[XEN_SIGN_MAX]; /* changes whenever Xen shows something else; "": no domain */
	char console[64];        /* its pty; "": not known to this verb */
	uint64_t bytes;          /* of a stream so far */
	uint32_t downtime_ms, total_ms;
	struct usage usage; /* pid is the domain's id */
};

/* Appends a line. */
void xen_status_out(const struct xen_status *s, struct buf *out);
/* False: @line is no status. */
bool xen_status_in(const char *line, struct xen_status *ret);

#endif
