/* SPDX-License-Identifier: Apache-2.0
 * Orders to domus-dm, the program that touches device-mapper for the agent. It is started once and goes on running, so that a volume is cut off
 * at once, whatever else it is at. Private to storage/. */
#ifndef DOMUS_STORAGE_DM_CLIENT_H
#define DOMUS_STORAGE_DM_CLIENT_H

#include "storage/storage.h"

#define DM_UUID_SIZE  129   /* the kernel's limit, with the zero */
#define DM_TABLE_MAX  65536 /* bytes of a table's text */

enum dm_verb {
	DM_MAP,   /* all fields: the device shows the table afterwards, and the link leads to it */
	DM_UNMAP, /* group, volume, link: -EBUSY if somebody has it open */
	DM_CUT,   /* the same: whoever has it open gets errors from now on, and it goes when they close it. Never waits for other orders */
	DM_LIST,  /* group: what the kernel has of it */
	DM_VERB_MAX
};

/* A plain value; the texts are copied, and NULL is "". */
struct dm_order {
	enum dm_verb verb;
	const char *group, *volume; /* as lvm knows them */
	const char *link;	    /* /dev/domus/POOL/VOLUME */
	const char *uuid, *table;   /* lvm's "LVM-...", and lines as dmsetup prints them */
};

/* A device that lvm, or we under lvm's names, have made on this node. */
struct dm_device {
	char volume[2 * STORAGE_NAME_MAX]; /* its name in the group */
	char layer[STORAGE_NAME_MAX];	   /* of lvm's inner devices what follows: "tpool", "real", "cow"; else "" */
	char uuid[DM_UUID_SIZE];
	unsigned open;	     /* how often it is open */
	unsigned minor;	     /* /dev/dm-N */
	bool cut, suspended; /* cut: it gives nothing but errors */
};

/* @devices: of DM_LIST, in no order, valid during the call only. */
typedef void dm_done_fn(void *arg, const struct err *err, const struct dm_device *devices, size_t n);

/* @children outlives it, @helper too: the absolute path of domus-dm. Nothing is started yet. */
struct dm_client;
struct dm_client *dm_client_new(const struct children *children, const struct env *env, const char *helper);
/* Ends the helper and what it is at; no done function is called. May be called from inside one. Accepts NULL. */
void dm_client_free(struct dm_client *c);

/* Has the helper run, so that the first order need not wait for its start. One that runs already is enough. */
int dm_client_start(struct dm_client *c, struct err *ret_err);

/*
 * Returns 0 and calls @done exactly once, later, from the loop; or a negative errno (no such program, -E2BIG: the texts are too long), and never
 * calls it. -ETIMEDOUT: no answer within @deadline_us, and what was being done is given up as soon as the kernel lets go of it.
 * -EIO: the helper has ended, or device-mapper refuses; the next order starts it anew.
 */
int dm_client_order(struct dm_client *c, const struct dm_order *order, int64_t deadline_us, dm_done_fn *done, void *arg, struct err *ret_err);

#endif
