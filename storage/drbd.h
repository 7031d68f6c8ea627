/* SPDX-License-Identifier: Apache-2.0
 * Replicated volumes: DRBD 8.4 on a logical volume of each of two nodes.
 *
 * A volume's port is also its device's minor number. The calls here do not block, unless they say so. */
#ifndef DOMUS_STORAGE_DRBD_H
#define DOMUS_STORAGE_DRBD_H

#include "storage.h"

#include "base/buf.h"

/* A pool's path is GROUP:NODE,NODE. @helper: the path of domus-drbd; it outlives the backend. */
struct storage_backend storage_drbd(const char *helper);

enum drbd_disk {
	DRBD_UNKNOWN, /* also while the disk is being attached */
	DRBD_FAILED,
	DRBD_BEHIND,
	DRBD_WHOLE, /* DRBD does not know whether the other copy is newer */
	DRBD_CURRENT,
};

/* All zero: the device is not set up. */
struct drbd_state {
	bool seeks; /* it is connected, or tries to be */
	bool connected;
	bool equal; /* connected, and nothing is left to be copied */
	bool primary;
	bool held; /* its writes wait */
	enum drbd_disk own, peer;
};

/* Appends the kernel's text about all devices; nothing if DRBD is not loaded. */
void drbd_read(struct buf *out);
struct drbd_state drbd_state_in(const char *text, uint32_t port);

/*
 * A plea: DRBD has lost the other copy, and its fence-peer handler waits for the ledger. Each is a file with a name that
 * never comes again, so it outlives an agent, and an answer cannot reach a later loss.
 */
#define DRBD_PLEAS "/run/domus-drbd"
struct drbd_plea {
	char name[64];
};
/* False: no handler of that device waits. */
bool drbd_plea_find(uint32_t port, struct drbd_plea *ret);
/* Only after a commit that was proposed after the plea was found. */
void drbd_plea_grant(const struct drbd_plea *plea);
/* For the handler: blocks until the plea is granted (true), or has lost its sense. */
bool drbd_plead(uint32_t port);

/*
 * The mark of a failed disk (rule R5). DRBD's local-io-error handler sets it, and it stays until both copies are equal again.
 * The kernel gives the handler no options, so the directory is the agent's default one.
 */
#define DRBD_FAILURE_DIR  "/var/lib/domus"
#define DRBD_FAILURE_MARK DRBD_FAILURE_DIR "/drbd-failed-"
/* For the handler: blocks until the mark is on the disk. 0 or -errno. */
int drbd_failure_mark(uint32_t port);
bool drbd_failure_is_marked(uint32_t port);
/* Not synced: a mark that comes back after a crash only costs a resynchronisation. */
void drbd_failure_unmark(uint32_t port);

#define DRBD_RESYNC_MIB     400  /* MiB/s of one resynchronisation at most, by default */
#define DRBD_RESYNC_MIB_MAX 4096 /* DRBD's own limit */

#endif
