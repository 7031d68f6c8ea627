/* SPDX-License-Identifier: Apache-2.0
 * Drives and cards as QEMU builds them. The command line and hot-plug take the same parts, so the
 * target of a migration gets the very devices that were plugged into the source. Pure. */
#ifndef DOMUS_QEMU_PARTS_H
#define DOMUS_QEMU_PARTS_H

#include "qemu_argv.h"

enum qemu_part_kind { QEMU_OBJECT, QEMU_BLOCKDEV, QEMU_DEVICE };

struct qemu_part {
	enum qemu_part_kind kind;
	char id[32];
	struct buf options; /* as on the command line; empty for a volume whose path is not known */
};

/* In the order in which they are made. Zero-initialised is empty. */
typedef VEC(struct qemu_part) qemu_parts;
void qemu_parts_free(qemu_parts *parts);

/* Each appends the parts of a member of a->spec. @plugged: into a machine that runs. */
void qemu_volume_parts(const struct qemu_argv_args *a, const struct spec_disk *drive,
		       qemu_parts *out);
void qemu_disk_parts(const struct qemu_argv_args *a, const struct spec_disk *disk, bool plugged,
		     qemu_parts *out);
void qemu_cdrom_parts(const struct qemu_argv_args *a, const struct spec_disk *drive,
		      qemu_parts *out);
void qemu_nic_parts(const struct qemu_argv_args *a, const struct spec_nic *nic, bool plugged,
		    qemu_parts *out);

/* The name of the block node that holds the drive's volume. */
const char *qemu_node_name(const struct spec_disk *drive, char ret[static 32]);

/* Appends @value with its commas doubled, as a list of key=value wants it. */
void qemu_put_value(struct buf *b, const char *value);
/* The part's options as the arguments of a QMP command. On the heap. */
char *qemu_part_json(const struct qemu_part *part);

/* Behind a drive's node name: the nodes of its file and its base once they are opened anew (qemu_relock.c). */
#define QEMU_DISK_LOCKED "-locked"
#define QEMU_DISK_BASE   "-base"
/* Whether this word of a command line opens a drive's image file without the locks that it should have. */
bool qemu_option_is_unlocked_file(const char *option);

#endif
