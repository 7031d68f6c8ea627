/* SPDX-License-Identifier: Apache-2.0
 * Members of an appliance's archive (.ova), which is a tar file. All calls block. */
#ifndef DOMUS_FORMATS_OVA_H
#define DOMUS_FORMATS_OVA_H

#include "base/buf.h"
#include "base/err.h"

/* Whether @path is a regular file that begins as a tar file does. */
bool ova_is_archive(const char *path);

/* Gets the data piece by piece, without its holes, and at last none at its end. A negative errno ends the reading. */
typedef int ova_data_fn(void *ctx, const void *data, size_t len, int64_t offset);

/*
 * Reads the first member with the base name @name; NULL: the description. Without @take it only
 * looks for it. -ENOENT: there is none; -EIO: the archive is damaged or cut off; -ENOPKG: libarchive
 * is missing; or what @take has returned.
 */
int ova_read(const char *path, const char *name, ova_data_fn *take, void *ctx, struct err *ret_err);
/* Fills @out, which is empty, with the description. -EFBIG: it has more than FOREIGN_MAX bytes. */
int ova_read_description(const char *path, struct buf *out, struct err *ret_err);

#endif
