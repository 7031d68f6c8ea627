/* SPDX-License-Identifier: Apache-2.0
 * What `lvm --reportformat json` tells of a volume group. Pure, and any bytes may come. Private to storage/. */
#ifndef DOMUS_STORAGE_LVM_REPORT_H
#define DOMUS_STORAGE_LVM_REPORT_H

#include "storage/storage.h"

#include "base/buf.h"

#include <jansson.h>

#define LVM_UUID_SIZE 72 /* of a device: "LVM-", the group's and the volume's 32 characters, zero */
#define LVM_NAME_SIZE (2 * STORAGE_NAME_MAX) /* a volume's, or VOLUME+SNAPSHOT */

/*
 * What we know of a volume stands in its tags, so that it is there for all nodes, and for people who ask lvs.
 * OLD: from that sector on something of others may still stand in it; it is there while the volume is made or grown.
 * SIZE: bytes, as its guest sees it. FORMAT: none is raw. BASE: of a thin copy, the volume that holds the rest.
 * OWNER: NODE:EPOCH of the last one that had it alone. STAMP: the stamp_us of the copy or import that made it.
 */
#define LVM_TAG_OLD    "domus.old-from="
#define LVM_TAG_SIZE   "domus.size="
#define LVM_TAG_FORMAT "domus.format="
#define LVM_TAG_BASE   "domus.base="
#define LVM_TAG_OWNER  "domus.owner="
#define LVM_TAG_STAMP  "domus.stamp="

/* The options by which lvm reports what lvm_volume_of reads: `lvm pvs --segments` with these. */
#define LVM_VOLUME_FIELDS \
	"pv_major,pv_minor,pe_start,vg_extent_size,vg_uuid,vg_lock_type,lv_name,lv_uuid,lv_size," \
	"lv_tags,segtype,seg_start_pe,pvseg_start,pvseg_size"
/* And those of `lvm lvs` for lvm_list_in; sizes in bytes. */
#define LVM_LIST_FIELDS "lv_name,lv_size,lv_tags"

/* A piece of a volume on one disk. All in sectors of 512 bytes. */
struct lvm_piece {
	uint64_t start, length; /* in the volume */
	uint64_t disk_start;
	unsigned major, minor;
};

struct lvm_name {
	char text[LVM_NAME_SIZE];
};

/* Invariant: the pieces are in order, and cover @size without a gap. */
struct lvm_volume {
	char uuid[LVM_UUID_SIZE];
	uint64_t size, extent; /* sectors; the size is a multiple of the group's extents */
	uint64_t seen;         /* bytes, as its guest sees it */
	bool whole;            /* it is not being made or grown */
	uint64_t old;   /* unless @whole: from that sector on something of others may stand in it */
	uint64_t clean; /* sectors from the beginning that are its own, and may be shown */
	char format[8]; /* "qcow2"; "": raw */
	char base[STORAGE_NAME_MAX];
	char owner[48];
	uint64_t stamp_us; /* 0: none */
	bool locked; /* its group is lvmlockd's */
	VEC(struct lvm_piece) pieces;
	VEC(struct lvm_name) kept; /* volumes that are snapshots of it */
};

/*
 * The volume @name from a report that has, besides its own pieces, the first one of each disk, so
 * that a group without this volume is not mistaken for one that is not there. Sizes in sectors.
 * -ENODEV: no such group here; -ENOENT: no such volume in it; -EIO: one of its disks is missing;
 * -ENOTSUP: another kind of volume than ours; -EBADMSG: no such report. @ret is to be
 * cleared after success only. No volume is called "": that asks for the group alone.
 */
int lvm_volume_of(const json_t *report, const char *name, struct lvm_volume *ret, struct err *ret_err);
void lvm_volume_clear(struct lvm_volume *v);

/* The table of its first @size sectors, as device-mapper writes it: a line for each piece. */
void lvm_volume_table(const struct lvm_volume *v, uint64_t size, struct buf *out);

typedef VEC(struct volume_info) lvm_infos;
/* The volumes with names that we could have given, but for those that are still being made. -EBADMSG: no such
 * report. @ret is the caller's to free, whatever is returned. */
int lvm_list_in(const char *text, size_t len, lvm_infos *ret, struct err *ret_err);

/* A group's space, from `lvm vgs` with these; sizes in bytes. */
#define LVM_SPACE_FIELDS "vg_size,vg_free"
int lvm_space_in(const char *text, size_t len, struct storage_space *ret, struct err *ret_err);

/* Its UUID, from `lvm vgs` with this. */
#define LVM_IDENTITY_FIELDS "vg_uuid"
int lvm_identity_in(const char *text, size_t len, struct storage_mark *ret, struct err *ret_err);

#endif
