/* SPDX-License-Identifier: Apache-2.0
 * Other programs' descriptions of a guest, read into a definition and written from one.
 *
 * Only the command line uses this room. It opens no file and asks no agent. */
#ifndef DOMUS_FORMATS_FOREIGN_H
#define DOMUS_FORMATS_FOREIGN_H

#include "base/buf.h"
#include "base/err.h"

#include <jansson.h>

#define FOREIGN_MAX (1 << 20) /* bytes of a file */

struct format;

/* "xl", "libvirt", "proxmox", "vmx" or "ovf"; else NULL. */
const struct format *foreign_named(const char *name);
/*
 * Makes UTF-8 with plain line ends of UTF-16, of the encoding that the file names, or else of
 * Windows-1252. -EINVAL: the file is not in the encoding that it names, or that one is unknown.
 */
int foreign_decode(struct buf *text, struct err *ret_err);
/* By the content of a decoded file. NULL: it is JSON, or nothing that is known; @ret_err says which formats are. */
const struct format *foreign_recognise(const char *text, struct err *ret_err);

/* Each may be NULL. */
struct foreign_wishes {
	const char *name; /* instead of the file's */
	const char *file; /* its base name serves if the file names no guest */
	const char *pool;
	const char *bridge;  /* "NEW" for all cards, or "OLD=NEW,OLD=NEW" */
	const char *machine; /* which of several in an OVF */
	bool xen;            /* the guest is to run on Xen, not on QEMU */
	bool has_options;    /* notes may advise --name and --bridge */
};

/*
 * Gives {format, definition, sources, notes}, or -EINVAL with the line. spec_parse accepts the
 * definition. Its volumes are proposals: each has a source {list, index, line, path, pool, volume,
 * format, size, obstacle}, of which the last six are there if the file tells them; an obstacle says
 * why the disk is no file, and what to do. A note is {line, text, warning, minor}. A warning changes
 * what the guest will see; a minor note names bookkeeping of the other program that was left out.
 */
int foreign_read(const struct format *format, const struct buf *text,
		 const struct foreign_wishes *wishes, json_t **ret, struct err *ret_err);

/*
 * Writes a definition as spec_print gives it. @files has {path, format, size} for each "POOL/VOLUME".
 * Returns a new list of the keys that the text does not carry, such as "disks[0].iops".
 */
json_t *foreign_write(const struct format *format, const json_t *definition, const json_t *files,
		      struct buf *out);

#endif
