/* SPDX-License-Identifier: Apache-2.0
 * Bytes as lower-case hex, which the files of a repository use. */
#ifndef DOMUS_STORAGE_BACKUP_HEX_H
#define DOMUS_STORAGE_BACKUP_HEX_H

#include <stdio.h>

/* @ret takes 2 * @n + 1 bytes. */
static inline void hex_encode(const unsigned char *bytes, size_t n, char *ret)
{
	for (size_t i = 0; i < n; i++)
		snprintf(ret + 2 * i, 3, "%02x", bytes[i]);
}

#endif
