# SPDX-License-Identifier: Apache-2.0
ROOMS += formats
formats.dir := agentd/formats
formats.may := base spec
formats.pkg := jansson expat
formats.units := foreign foreign_trip foreign_xl foreign_kinds ova
test_foreign.may := qemu
$(B)/unit/test_foreign_xl: private formats.libs := -lxlutil -lxenlight
MANUALS += agentd/formats/formats.7.scd
