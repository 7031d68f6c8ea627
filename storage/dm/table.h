/* SPDX-License-Identifier: Apache-2.0
 * Tables of device-mapper that consist of pieces of disks. Pure. */
#ifndef DOMUS_STORAGE_DM_TABLE_H
#define DOMUS_STORAGE_DM_TABLE_H

#include "base/vec.h"

#include <stdint.h>

/* All in sectors of 512 bytes. */
struct dm_piece {
	uint64_t start, length;
	unsigned major, minor;
	uint64_t disk_start;
};
typedef VEC(struct dm_piece) dm_table;

/* A piece from the parameters "MAJOR:MINOR OFFSET" of a linear target. */
bool dm_piece_in(uint64_t start, uint64_t length, const char *params, struct dm_piece *ret);
/* A table from lines "START LENGTH linear MAJOR:MINOR OFFSET", without gaps. @ret is the caller's to
 * free, whatever is returned. */
bool dm_table_in(const char *text, dm_table *ret);
uint64_t dm_table_size(const dm_table *t);
/* Whether all that @small shows stands at the same places of the same disks in @large. */
bool dm_table_begins_with(const dm_table *large, const dm_table *small);

#endif
