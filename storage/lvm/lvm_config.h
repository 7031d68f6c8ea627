/* SPDX-License-Identifier: Apache-2.0
 * What each call of lvm is told about itself, so that the host's lvm.conf does not change what we read. Private to storage/. */
#ifndef DOMUS_STORAGE_LVM_CONFIG_H
#define DOMUS_STORAGE_LVM_CONFIG_H

/*
 * For --config, also in single quotes of a shell. Each setting that changes how lvm prints something, or what a command does besides, is here; see
 * `lvmconfig --type default report log`. --units, --nosuffix, --noheadings, --reportformat and -o stand in the calls.
 *
 * - Disks of guests are no disks of this host: so a group that a guest has made on its volume is never seen here.
 * - Hints name the disks that a group had when they were written, and other nodes may have given it more since.
 * - lvm would keep a month's changes below /etc/lvm/archive: there is one whenever a volume is mapped, and each takes as much as the whole group's
 *   metadata. The newest is in /etc/lvm/backup.
 * - Errors are to come as text, not within a report.
 * - A sort key is read even if it is not shown, and some can be read from active volumes only.
 *
 * Which disks lvm may see (filter, global_filter, the devices file) stays the host's: whoever hides the copy of a disk has a reason.
 */
#define LVM_CONFIG \
	"devices{scan_lvs=0 hints=\"none\"} backup{archive=0} global{test=0} " \
	"log{report_command_log=0 command_names=0 verbose=0 silent=0 indent=0 prefix=\"  \"} " \
	"report{output_format=\"basic\" compact_output=0 compact_output_cols=\"\" aligned=1 " \
	"buffered=1 separator=\" \" " \
	"list_item_separator=\",\" prefixes=0 quoted=1 columns_as_rows=0 " \
	"binary_values_as_numeric=0 mark_hidden_devices=1 " \
	"two_word_unknown_device=0 lvs_sort=\"vg_name,lv_name\" vgs_sort=\"vg_name\" " \
	"pvs_sort=\"pv_name\" pvsegs_sort=\"pv_name,pvseg_start\"}"

#endif
