# SPDX-License-Identifier: Apache-2.0
ROOMS += qemu_backup
qemu_backup.dir := hypervisor/qemu/backup
qemu_backup.may := base hypervisor spec qemu policy backup backup_writer
qemu_backup.pkg := jansson
qemu_backup.adapters := %

PROGRAMS += domus-keep
domus-keep.main := hypervisor/qemu/backup/main.c
domus-keep.may := base hypervisor spec qemu policy backup backup_writer qemu_backup
domus-keep.install := sbin
