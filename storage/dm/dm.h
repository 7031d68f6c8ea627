/* SPDX-License-Identifier: Apache-2.0
 * Volumes in the kernel, by libdevmapper. All of it blocks: only the program domus-dm calls it, as a child of the agent.
 *
 * Devices have the names and identities that lvm gives them, so that lvm sees them as active and does not remove what is open. But udev is told
 * to let them alone: what a guest has written is not looked at on its host. */
#ifndef DOMUS_STORAGE_DM_DM_H
#define DOMUS_STORAGE_DM_DM_H

#include "base/err.h"

/* Beforehand: finds the kernel's device-mapper, uses what the calls below use, and keeps libdevmapper from writing to standard error. Returns 0. */
int dm_warm_up(void);

/* Where a guest's volume is: the group and name that lvm knows, and the path by which it is opened. */
struct dm_place {
	const char *group, *volume;
	const char *link; /* /dev/domus/POOL/VOLUME */
};

/*
 * Makes the device with @table (lines as dmsetup prints them) under lvm's @uuid, reads back from the kernel whether that is so, and points the
 * link to it. One that is there and begins with the table, or is the beginning of it, is as good; the latter grows. -EBUSY: it is open,
 * and shows something else.
 */
int dm_map(const struct dm_place *at, const char *uuid, const char *table, struct err *ret_err);

/*
 * Takes the link and the device away. One that is still open is refused with -EBUSY; with @cut no write of whoever has it open reaches the disks
 * any more when this returns 0, and it goes when they close it. Not there: done. One that the host itself has open, or that is lent
 * (base/lent.h), is never cut.
 */
int dm_unmap(const struct dm_place *at, bool cut, struct err *ret_err);

/* A device of a group's volume, or of what is inside one: then @layer is not "". */
struct dm_found {
	const char *volume, *layer, *uuid;
	unsigned open, minor;
	bool cut, suspended;
};
/* Calls @each for all that the kernel has of @group under lvm's names, with texts that are valid during the call only. */
int dm_list(const char *group, void (*each)(void *arg, const struct dm_found *d), void *arg, struct err *ret_err);

#endif
