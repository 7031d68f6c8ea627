# SPDX-License-Identifier: Apache-2.0
# What domus-xen does, on any struct host.
ROOMS += xenhelper
xenhelper.dir := hypervisor/xen/helper
xenhelper.may := base hypervisor spec net xen
xenhelper.pkg := jansson
