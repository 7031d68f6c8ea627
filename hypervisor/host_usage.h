/* SPDX-License-Identifier: Apache-2.0
 * What the host has used since its boot, as its kernel counts it. */
#ifndef DOMUS_HYPERVISOR_HOST_USAGE_H
#define DOMUS_HYPERVISOR_HOST_USAGE_H

#include "hypervisor/guest_query.h"

/*
 * Reads /proc and /sys below @root, which is "" except in tests; no disk is involved.
 *
 * CPU wait is the time in which at least one task waited for a CPU. Memory is what is not available.
 * Disks and NICs are the physical ones, so that nothing counts twice. Xen's dom0 sees only its own
 * CPU time and memory. False: /proc cannot be read.
 */
bool host_usage_read(const char *root, struct usage *ret);

#endif
