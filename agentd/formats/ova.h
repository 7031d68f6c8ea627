/* SPDX-License-Identifier: Apache-2.0
 * Members of an appliance's archive (.ova), which is a tar file. */
#ifndef DOMUS_FORMATS_OVA_H
#define DOMUS_FORMATS_OVA_H

#include "base/buf.h"

#include <stdbool.h>

struct ova_member {
	int64_t offset, size;
};

/* The first member with the base name @name; NULL: the description. False also for what is no archive. */
bool ova_find(const char *path, const char *name, struct ova_member *ret);
/* Appends the description, if there is one of at most @max bytes. */
bool ova_read_description(const char *path, size_t max, struct buf *out);

#endif
