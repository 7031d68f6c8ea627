/* SPDX-License-Identifier: Apache-2.0
 * What valve.c shares with the files that build on valves. All calls block. */
#ifndef DOMUS_XEN_LIBXL_VALVE_H
#define DOMUS_XEN_LIBXL_VALVE_H

#include "real.h"

#include <libdevmapper.h>
#include <unistd.h>

#define SECTOR       512
#define DM_NAME_SIZE 130 /* the kernel's limit, and a line end */

struct loop_config;

/* What the kernel has of a valve. */
struct shown {
	struct dm_info info;
	uint64_t sectors;
	char below[32]; /* MAJOR:MINOR; "": it is cut */
	bool is_origin, is_borrowed;
};

struct table {
	uint64_t sectors;
	const char *target;
	char params[96];
	bool readonly;
	const char *uuid; /* for a new device; may be NULL */
};

static inline void fd_close(const int *fd)
{
	if (*fd >= 0)
		close(*fd);
}

/* One that does not exist is no failure: @ret->info says so. */
int valve_show(const char *name, struct shown *ret, struct err *ret_err);
void valve_device(const struct shown *s, char ret[static DEVICE_MAX]);
/* @type is DM_DEVICE_CREATE, or DM_DEVICE_RELOAD for a table that the next resume puts in force. */
bool valve_put_table(int type, const char *name, const struct table *table);
bool valve_remove_later(const char *name); /* when nobody has it open */
/* Returns -EIO. */
int valve_failed(const char *name, const char *what, struct err *ret_err);
/* False: the block device MAJOR:MINOR is none of device-mapper. */
bool device_mapper_name(const char *number, char ret[static DM_NAME_SIZE]);
/* A descriptor of a new loop device, or -1 with errno. */
int loop_attach(const struct loop_config *config);

#endif
