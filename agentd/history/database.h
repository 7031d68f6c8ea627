/* SPDX-License-Identifier: Apache-2.0
 * The frames in an SQLite file, during one transaction. All calls block.
 *
 * The first failure stays in @err, and later calls do nothing. So a caller checks once, at the end. */
#ifndef DOMUS_HISTORY_DATABASE_H
#define DOMUS_HISTORY_DATABASE_H

#include "base/err.h"
#include "frame.h"
#include "tiers.h"

struct database {
	struct history_time time;
	struct err err; /* -EUCLEAN: the file is damaged; -EPROTO: it is of a newer version */
	bool created;   /* the file is new */
	bool bad_frame; /* a part of one had a wrong checksum, and counts as absent */
	/* Private: */
	struct sqlite3 *sql;
	struct sqlite3_stmt *select, *select_one;
};

/* Creates the file if there is none. database_close is owed in any case. */
void database_open(struct database *db, const char *path, const struct history_time *time);
/* Commits unless something has failed. Returns db->err.code. */
int database_close(struct database *db);

/* Replaces @out by the frame's samples. Returns their checksum; 0: there is no such frame. */
uint32_t database_read(struct database *db, unsigned tier, uint64_t slot, struct buf *out);
/* The same for a part of the frame, which has the sample of @series if there is one. */
void database_read_near(struct database *db, unsigned tier, uint64_t slot, uint64_t series,
			struct buf *out);
/* Merges encoded samples into a frame. True if that has changed it; malformed ones do not. */
bool database_merge(struct database *db, unsigned tier, uint64_t slot, const void *data,
		    size_t len);
/* Deletes the frames of a tier that are too many. */
void database_expire(struct database *db, unsigned tier);

#endif
