/* SPDX-License-Identifier: Apache-2.0
 * A guest's interface in dom0, as a port of a bridge. No call waits. */
#ifndef DOMUS_XEN_LIBXL_VIF_H
#define DOMUS_XEN_LIBXL_VIF_H

#include "base/err.h"

/* libxl 4.17 has no VLAN for a NIC. Its key "ip" brings this and the number to the hotplug program. */
#define VIF_VLAN "vlan="

/* Whether @bridge exists, and filters VLANs unless @vlan is 0. */
int vif_check(const char *bridge, unsigned vlan, struct err *ret_err);
/* Makes it a port of @bridge and of no other, untagged in @vlan, and brings it up. */
int vif_join(const char *name, const char *bridge, unsigned vlan, struct err *ret_err);
/* The same for a vif, and for the tap of its emulated twin if there is one. */
int vif_rejoin(const char *name, const char *bridge, unsigned vlan, struct err *ret_err);

#endif
