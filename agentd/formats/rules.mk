# SPDX-License-Identifier: Apache-2.0
ROOMS += foreign
foreign.dir := agentd/foreign
foreign.may := base hypervisor
foreign.pkg := jansson expat
foreign.units := foreign foreign_trip foreign_xl
$(B)/unit/test_foreign_xl: private foreign.libs := -lxlutil -lxenlight
MANUALS += agentd/foreign/formats.7.scd
