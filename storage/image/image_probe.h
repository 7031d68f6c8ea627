/* SPDX-License-Identifier: Apache-2.0
 * What a disk image is, from its bytes and from what the tools say of it. Pure: all of it may be hostile. */
#ifndef DOMUS_STORAGE_IMAGE_PROBE_H
#define DOMUS_STORAGE_IMAGE_PROBE_H

#include "base/err.h"
#include "base/table.h"

#include <stddef.h>
#include <stdint.h>

/* Their texts are qemu-img's names, but for archives and what is packed. */
enum image_kind {
	IMAGE_RAW, /* anything that is nothing else */
	IMAGE_QCOW2,
	IMAGE_VMDK,
	IMAGE_VPC, /* .vhd */
	IMAGE_VHDX,
	IMAGE_VDI,
	IMAGE_TAR, /* .ova */
	IMAGE_GZIP,
	IMAGE_XZ,
	IMAGE_ZSTD,
	IMAGE_KIND_MAX,
	IMAGE_KIND_INVALID = -1 /* one that only names other files */
};
TABLE_DECLARE(image_kind, enum image_kind);

#define IMAGE_HEAD 4096 /* bytes of a file's beginning that are looked at */
#define IMAGE_TAIL 512  /* and of its end */

/* @text: the beginning, then the end, of a file; both are shorter, and overlap, if it is. */
enum image_kind image_probe(const void *text, size_t len);
/*
 * The end of the file, of @size bytes, is missing: qemu-img would read zeros instead. Only of the kinds of which its check does not
 * find that.
 */
bool image_is_cut(enum image_kind kind, const void *text, size_t len, uint64_t size);

/*
 * For a file of no known kind, with the path or address @name. -EINVAL and a sentence if it is hardly a raw disk: it is a web page or an archive, or
 * its name promises another format.
 */
int image_check_raw(const char *name, const char *text, size_t len, struct err *ret_err);

/* The disk in the listing of an archive ("tar -tvR"). -ENOENT: there is none; -EINVAL: there are several. */
int image_member_in(const char *listing, uint64_t *ret_offset, uint64_t *ret_size, enum image_kind *ret_kind, struct err *ret_err);

/*
 * What "qemu-img info" and "qemu-img measure" say, as JSON: how large the disk is for its guest, and how many bytes it takes as a raw
 * file with holes. -EINVAL, and a sentence, for one that needs other files, is encrypted, or is corrupt; -EBADMSG.
 */
int image_info_in(const char *json, size_t len, uint64_t *ret_size, struct err *ret_err);
int image_need_in(const char *json, size_t len, uint64_t *ret_bytes, struct err *ret_err);

#endif
