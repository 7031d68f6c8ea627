# SPDX-License-Identifier: Apache-2.0
ROOMS += storage
storage.dir := storage
storage.inner := lvm image drbd
storage.may := base
storage.pkg := jansson
storage.units := storage storage_dir storage_marks storage_sim storage_image storage_net secrets tool_file lvm_report lvm lvm_use lvm_guard dm_client lvm_look
test_dm_client.may := dm
MANUALS += storage/storage.7.scd storage/directories.7.scd storage/lvm.7.scd storage/servers.7.scd

# What touches device-mapper is a program of its own, since its calls block.
ROOMS += dm
dm.dir := storage/dm
dm.may := base
dm.pkg := devmapper
dm.units := dm_table

PROGRAMS += domus-dm
domus-dm.main := storage/dm/main.c
domus-dm.may := base dm
domus-dm.install := sbin

# What speaks iSCSI by itself is a program of its own too.
ROOMS += iscsi
iscsi.dir := storage/iscsi
iscsi.may := base
iscsi.pkg := libiscsi
iscsi.units := luns

PROGRAMS += domus-luns
domus-luns.main := storage/iscsi/main.c
domus-luns.may := base iscsi
domus-luns.install := sbin

# The kernel's DRBD calls a program.
PROGRAMS += domus-drbd
domus-drbd.main := storage/drbd/main.c
domus-drbd.may := base storage policy
domus-drbd.install := sbin
storage.units += drbd_state
MANUALS += storage/copies.7.scd
