/* SPDX-License-Identifier: Apache-2.0
 * The links of the ring between this node and another one, as corosync sees them now. An adapter. */
#ifndef DOMUS_CLUSTER_COROSYNC_LINKS_H
#define DOMUS_CLUSTER_COROSYNC_LINKS_H

#include "base/hosts.h"

#include <stdint.h>

/*
 * Appends the addresses of all links between this node and @peer to @ret, those that work now first: this node's own ends
 * (@own), or @peer's. None when corosync does not answer. Takes well below a millisecond (local shared memory).
 */
void corosync_links_read(bool own, uint32_t peer, struct hosts *ret);

#endif
