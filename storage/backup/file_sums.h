/* SPDX-License-Identifier: Apache-2.0
 * The checksums of a whole file. Scripts and earlier releases rely on the SHA-256. The GMAC has a
 * key and a nonce of zeroes: it finds damage as well, at a fraction of the CPU time. */
#ifndef DOMUS_STORAGE_BACKUP_FILE_SUMS_H
#define DOMUS_STORAGE_BACKUP_FILE_SUMS_H

#include "base/err.h"

#include <stdint.h>

enum file_sums_flag {
	FILE_SUMS_SHA256 = 1,
	FILE_SUMS_GMAC = 2,
	FILE_SUMS_SYNC = 4, /* the file is on its disk afterwards */
};

struct file_sums {
	int64_t bytes;
	char sha256[65], gmac[33]; /* in hex; empty unless asked for */
};

/* Reads @file, relative to the directory @dir, and blocks. 0 or -EIO. */
int file_sums_read(int dir, const char *file, unsigned flags, struct file_sums *ret,
		   struct err *ret_err);

#endif
