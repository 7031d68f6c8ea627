/* SPDX-License-Identifier: Apache-2.0
 * Turns the writes of one disk's backup into a qcow2 file and a log of checksums. It leaves out
 * the blocks that the backing chain has already; without a chain, those are the zeroes.
 *
 * All calls block, and return 0 or a negative errno. -EINVAL: the writes do not suit their source.
 * After a failure each further call fails too. */
#ifndef DOMUS_STORAGE_BACKUP_WRITER_DISK_WRITER_H
#define DOMUS_STORAGE_BACKUP_WRITER_DISK_WRITER_H

#include "block_sums.h"
#include "qcow2_writer.h"

enum disk_source {
	DISK_ALL_BLOCKS,     /* whole blocks in any order; the first write of each counts */
	DISK_CHANGED_BLOCKS, /* likewise, but only those of a dirty bitmap; none is left out */
	DISK_EXTENTS,        /* any ranges in ascending order; the gaps are zeroes */
};

/* All is borrowed. */
struct disk_writer_options {
	struct qcow2_options file;
	enum disk_source source;
	struct block_sums *sums; /* of the backing chain; DISK_CHANGED_BLOCKS needs only the key */
	FILE *log;
};

struct disk_writer;

struct disk_writer *disk_writer_new(const struct disk_writer_options *options);
void disk_writer_free(struct disk_writer *w);

/* In bytes. @data NULL: zeroes. The last block ends with the disk. */
int disk_writer_write(struct disk_writer *w, uint64_t at, const void *data, uint64_t len);
/* Whether each block of the range was written, so that further writes to it have no effect. */
bool disk_writer_has(const struct disk_writer *w, uint64_t at, uint64_t len);
/* It does not sync. -ENODATA: DISK_ALL_BLOCKS has missed one. */
int disk_writer_finish(struct disk_writer *w);

#endif
