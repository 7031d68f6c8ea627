/* SPDX-License-Identifier: Apache-2.0
 * What the head of an ISO 9660 image says. */
#ifndef DOMUS_MEDIA_ISO_H
#define DOMUS_MEDIA_ISO_H

#include "base/err.h"

struct iso {
	bool bios, uefi; /* its boot catalogue has an entry for that firmware */
	char mark[13];   /* hex digits of a sum over its first MiB, which holds its size and date */
};

/* -EINVAL for a file that cannot be read, is no ISO, or is cut short. The text does not name @path. */
int iso_read(const char *path, struct iso *ret, struct err *ret_err);

#endif
