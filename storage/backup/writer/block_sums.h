/* SPDX-License-Identifier: Apache-2.0
 * The checksums of a disk's blocks. Each backup logs those of the blocks that it stores, so the logs
 * of a chain tell what the chain holds: see FILES in domus-backup(7).
 *
 * A checksum is a GMAC with the chain's random key. No guest knows the key, so it cannot craft two
 * blocks with one checksum. A wrong key only makes every block look changed.
 *
 * Calls with a file block. Results are 0 or a negative errno. */
#ifndef DOMUS_STORAGE_BACKUP_WRITER_BLOCK_SUMS_H
#define DOMUS_STORAGE_BACKUP_WRITER_BLOCK_SUMS_H

#include <stdint.h>
#include <stdio.h>

/* All bytes are 0 for a block of zeroes. */
struct block_sum {
	uint8_t bytes[16];
};

struct block_sums;

/* For a disk of zeroes, with a new key. NULL: OpenSSL has failed. */
struct block_sums *block_sums_new(uint64_t blocks);
void block_sums_free(struct block_sums *s);

int block_sums_read_key(struct block_sums *s, FILE *log);
/* Reads a whole log; a chain's oldest comes first. It takes 256 MiB for each TiB of data. */
int block_sums_replay(struct block_sums *s, FILE *log);

/* @data: QCOW2_BLOCK bytes, or NULL for zeroes. */
int block_sums_compute(struct block_sums *s, const void *data, struct block_sum *ret);
/* Whether the replayed logs have this checksum for @block. */
bool block_sums_match(const struct block_sums *s, uint64_t block, const struct block_sum *sum);

/* A log is the key, and then any number of checksums. */
int block_sums_log_key(const struct block_sums *s, FILE *log);
int block_sums_log(uint64_t block, const struct block_sum *sum, FILE *log);

#endif
