/* SPDX-License-Identifier: Apache-2.0
 * The files of the audit log: a record on each line, in a file DAY-USER for each user and day (of
 * UTC, counted from 1970). So nobody's flood displaces what others have done. All calls block. */
#ifndef DOMUS_AUDIT_FILES_H
#define DOMUS_AUDIT_FILES_H

#include "base/buf.h"
#include "base/err.h"

#define AUDIT_DAYS          90
#define AUDIT_FILE_BYTES    ((int64_t)16 << 20)
#define AUDIT_RECORD_BYTES  4096
#define AUDIT_PAGE_BYTES    ((size_t)23 * 1024)
#define AUDIT_RESERVE_BYTES (UINT64_C(128) << 20) /* of the file system, for the ledger */

/*
 * Appends the records in @lines, and deletes those days that are AUDIT_DAYS older than the newest
 * of them. Skips what is no record. A negative errno if some record was not stored.
 */
int audit_store(const char *directory, const char *lines, struct err *ret_err);

/* A text matches always if it is NULL. */
struct audit_query {
	int64_t since_us, until_us; /* both included; @until_us 0: no limit */
	const char *user;           /* also as the Unix account, or the user behind sudo */
	const char *name, *node;
	bool refused;
};

/*
 * Appends {records, more}: the newest matches, newest first, within AUDIT_PAGE_BYTES. It reads all
 * files if their index fails, or is missing on a full disk. False: memory ran out, and nothing was
 * appended.
 */
bool audit_find(const char *directory, const struct audit_query *q, struct buf *out);

#endif
