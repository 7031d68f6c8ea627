/* SPDX-License-Identifier: Apache-2.0
 * Connects and disconnects a DRBD resource by netlink, because drbdsetup takes a secret
 * only on its command line. */
#ifndef DOMUS_STORAGE_DRBD_LINK_H
#define DOMUS_STORAGE_DRBD_LINK_H

#include "base/err.h"

#include <stdint.h>

struct drbd_link {
	const char *resource, *port;
	const char *own, *peer; /* numeric addresses */
	const char *secret;     /* 63 characters at most */
	bool yields;            /* if both copies have changed, this one is overwritten */
};

/* May block. 0 once the kernel seeks the peer at these addresses; a link at others is cut first. */
int drbd_link_open(const struct drbd_link *link, struct err *ret_err);

/*
 * Cuts the link of the device @port, if it has one, without a word to the peer. The peer notices at
 * once, and pleads as after any loss. After an agreed disconnect it would write on without a plea,
 * against rule R1. May block. 0 or -EIO.
 */
int drbd_link_cut(uint32_t port, struct err *ret_err);

#endif
