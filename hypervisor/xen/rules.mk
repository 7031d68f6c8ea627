# SPDX-License-Identifier: Apache-2.0
# The Xen driver, which is part of the agent and links nothing of Xen.
ROOMS += xen
xen.dir := hypervisor/xen
xen.may := base hypervisor spec net
xen.pkg := jansson
xen.adapters := %
xen.units := xen
test_xen.may := xenfake
MANUALS += hypervisor/xen/xen.7.scd
