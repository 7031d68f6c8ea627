/* SPDX-License-Identifier: Apache-2.0
 * By which of this host's networks a pool is reached. */
#ifndef DOMUS_CTL_POOL_ROUTE_H
#define DOMUS_CTL_POOL_ROUTE_H

#include "policy/model.h"

/*
 * Whether the traffic of @p leaves this host by @ring_address. False if that cannot be told: names are
 * not resolved, and how a volume group's disks are attached is not known. @mounts is a file in the form
 * of /proc/self/mounts. Sends nothing, and does not touch the pool.
 */
bool pool_route_is_ring(const struct pool *p, const char *ring_address, const char *mounts);

#endif
