# SPDX-License-Identifier: Apache-2.0
# NO_XEN=1 leaves these programs out of the product.
# All that links Xen's libraries. They bear Xen's version, so each Debian needs its own build.
ROOMS += xenhost
xenhost.dir := hypervisor/xen/libxl
xenhost.may := base hypervisor spec xen xenhelper
xenhost.pkg := xenlight xencontrol xenstore xentoollog devmapper jansson

PROGRAMS += domus-xen domus-xen-hotplug
domus-xen.main := hypervisor/xen/libxl/main.c
domus-xen.may := base hypervisor spec xen xenhelper xenhost
domus-xen.install := $(if $(NO_XEN),,sbin)
domus-xen-hotplug.install := $(domus-xen.install)
domus-xen-hotplug.main := hypervisor/xen/libxl/hotplug/main.c
domus-xen-hotplug.may := base xenhost
