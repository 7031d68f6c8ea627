/* SPDX-License-Identifier: Apache-2.0
 * Writes a new qcow2 file (version 3), each block at most once and in any order. The tables stay
 * in memory until the end: 160 MiB for each TiB that is stored.
 *
 * All calls block, and return 0 or a negative errno. After a failure the file is useless. */
#ifndef DOMUS_STORAGE_BACKUP_WRITER_QCOW2_WRITER_H
#define DOMUS_STORAGE_BACKUP_WRITER_QCOW2_WRITER_H

#include <stddef.h>
#include <stdint.h>

#define QCOW2_BLOCK    65536u
#define QCOW2_SIZE_MAX (UINT64_C(1) << 48)

struct qcow2_options {
	int fd;              /* an empty file; borrowed */
	uint64_t size;       /* of the disk, in bytes; at most QCOW2_SIZE_MAX */
	const char *backing; /* a qcow2 file's name of at most 1023 bytes, borrowed; or NULL */
	bool compress;       /* with zstd, which QEMU reads since 5.1 */
	/*
	 * A guess that at least so much data will come; 0: none. If it holds, and without @compress,
	 * the file is written in order from its first byte up to there. A wrong guess costs no space.
	 */
	uint64_t least_bytes;
	/* Called after each write, which fails with its negative errno; may be NULL. */
	int (*wrote)(void *ctx, uint64_t at, size_t len);
	void *ctx;
};

struct qcow2_writer;

struct qcow2_writer *qcow2_writer_new(const struct qcow2_options *options);
void qcow2_writer_free(struct qcow2_writer *q);

/* @data: QCOW2_BLOCK bytes, or NULL for zeroes. */
int qcow2_writer_put(struct qcow2_writer *q, uint64_t block, const void *data);
/* Completes the tables and the header. It does not sync. */
int qcow2_writer_finish(struct qcow2_writer *q);

#endif
