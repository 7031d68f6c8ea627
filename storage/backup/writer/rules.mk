# SPDX-License-Identifier: Apache-2.0
ROOMS += backup_writer
backup_writer.dir := storage/backup/writer
backup_writer.may := base
backup_writer.pkg := libcrypto libzstd
backup_writer.adapters := %
backup_writer.units := disk_writer writeback
test_disk_writer.may := backup
$(B)/unit/test_writeback: private override LDFLAGS += -Wl,--wrap=fdatasync
