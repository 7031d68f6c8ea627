/* SPDX-License-Identifier: Apache-2.0
 * Connects a DRBD resource by netlink, because drbdsetup takes a secret only on its command line. */
#ifndef DOMUS_STORAGE_DRBD_LINK_H
#define DOMUS_STORAGE_DRBD_LINK_H

#include "base/err.h"

#include <stdbool.h>

struct drbd_link {
	const char *resource, *port;
	const char *own, *peer; /* numeric addresses */
	const char *secret;     /* 63 characters at most */
	bool yields;            /* if both copies have changed, this one is overwritten */
};

/* May block. 0 once the kernel seeks the peer. */
int drbd_link_open(const struct drbd_link *link, struct err *ret_err);

#endif
