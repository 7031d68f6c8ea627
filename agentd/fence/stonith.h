/* SPDX-License-Identifier: Apache-2.0
 * Pacemaker's fence devices, read from its configuration, so that they pass the trial of Domus's own. */
#ifndef DOMUS_FENCE_STONITH_H
#define DOMUS_FENCE_STONITH_H

#include "fence/device.h"

/* They hold secrets: stonith_devices_free wipes them. */
typedef VEC(struct fence_request) stonith_devices;
void stonith_devices_free(stonith_devices *list);

/*
 * Adds a request for each device that @listed names, with the parameters that Pacemaker would give
 * its agent for @node. @xml is the CIB's section of resources, @listed what `stonith_admin --list`
 * has printed; neither is trusted.
 *
 * -EPERM: what Pacemaker has can prove nothing. Other errors: that is not known now.
 */
int stonith_devices_in(const char *xml, const char *listed, const char *node, stonith_devices *ret,
		       struct err *ret_err);

#endif
