/* SPDX-License-Identifier: Apache-2.0
 * The checksums of a whole file. Scripts and earlier releases rely on the SHA-256. The GMAC has a
 * key and a nonce of zeroes: it finds damage as well, at a fraction of the CPU time. */
#ifndef DOMUS_STORAGE_BACKUP_FILE_SUMS_H
#define DOMUS_STORAGE_BACKUP_FILE_SUMS_H

#include "base/err.h"

#include <stddef.h>
#include <stdint.h>

enum file_sums_flag {
	FILE_SUMS_SHA256 = 1,
	FILE_SUMS_GMAC = 2,
	FILE_SUMS_SYNC = 4,     /* the file is on its disk afterwards */
	FILE_SUMS_UNCACHED = 8, /* file_sums_read reads the disk, not what this host remembers */
};

struct file_sums {
	int64_t bytes;
	char sha256[65], gmac[33]; /* in hex; empty unless asked for */
};

/* Reads @file, relative to the directory @dir, and blocks. 0 or -EIO. */
int file_sums_read(int dir, const char *file, unsigned flags, struct file_sums *ret,
		   struct err *ret_err);

/*
 * For a file that is being written: a thread hashes what is written in order from its start, and
 * drops the older of those pages from the cache.
 */
struct file_hasher;

/* @fd is readable, and borrowed until file_hasher_finish. */
struct file_hasher *file_hasher_start(int fd, unsigned flags);
/* To be called after each write to the file. It does not wait for the thread. */
void file_hasher_wrote(struct file_hasher *h, uint64_t at, size_t len);
/* Once, after the last write. Reads the rest, and blocks. 0 or a negative errno. */
int file_hasher_finish(struct file_hasher *h, struct file_sums *ret);
void file_hasher_freep(struct file_hasher **hasher);

#endif
