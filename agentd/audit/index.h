/* SPDX-License-Identifier: Apache-2.0
 * The index of the audit log: where the records of a guest, user or node lie, by time. It holds
 * nothing that the files lack, so it may be deleted at any time. All calls block. */
#ifndef DOMUS_AUDIT_INDEX_H
#define DOMUS_AUDIT_INDEX_H

#include "files.h"

#define AUDIT_INDEX "index.db"

/* @at: the offset of a line in @file. False ends the walk. */
typedef bool audit_place_fn(void *ctx, const char *file, int64_t at);

/*
 * Brings the index up to date, and calls @fn for all that match @q, and for some others, the newest
 * first. With @in_memory it reads all files instead, and writes nothing. False: the walk may have
 * ended early, and a damaged index is deleted.
 */
bool audit_index_walk(const char *directory, bool in_memory, const struct audit_query *q,
		      audit_place_fn *fn, void *ctx);

/* Brings the index up to date if it lacks so much that the next search would be slow. */
void audit_index_catch_up(const char *directory);

#endif
