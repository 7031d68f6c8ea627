/* SPDX-License-Identifier: Apache-2.0
 * The file of an exported ledger, format 1: written atomically, read with everything checked.
 *
 * A JSON object, one member to a line, in this order: "format": "domus-ledger-export", "version": 1,
 * then struct export_head's members, "snapshot": all of the state in hex, which is what is read
 * back; "state": the same as JSON, for people and programs; "sha256": of all bytes before the
 * comma that stands in front of it. "digest" is the SHA-256 of the bytes of "state", so that the
 * one who takes the snapshot in can tell that both are the same. */
#ifndef DOMUS_CLI_EXPORT_FILE_H
#define DOMUS_CLI_EXPORT_FILE_H

#include "base/buf.h"
#include "base/err.h"

#include <jansson.h>
#include <stdint.h>

#define EXPORT_VERSION	  1
#define EXPORT_FILE_MAX	  (1024L * 1024 * 1024)
#define EXPORT_DIGEST_MAX 65	/* 64 hex digits, and the zero */

struct export_head {
	const char *cluster, *cluster_id, *node;	/* node: that wrote it */
	bool current;			/* it knew all that the cluster knew */
	int64_t time_us;
	uint64_t index, term;
	const char *digest;
};

/*
 * Writes to a file of its own beside @path, mode 0600, which takes @path's place, whole and durable,
 * in export_finish. -EEXIST when @path is there and no plain file. Errors of writing are told by export_finish.
 */
struct export_file;
int export_create(const char *path, const struct export_head *head, struct export_file **ret, struct err *ret_err);
void export_hex(struct export_file *x, const char *digits);	/* the snapshot, part by part */
void export_state(struct export_file *x, const void *json, size_t len);	/* after that; part by part */
/* Ends it in any case. */
int export_finish(struct export_file *x, struct err *ret_err);
void export_abandon(struct export_file *x);			/* leaves nothing behind; accepts NULL */

/* What was read. @head points into @root. */
struct export_content {
	struct export_head head;
	const char *snapshot;		/* hex digits */
	json_t *root;
};
/*
 * -EBADMSG: no such file's content, or changed since it was written; -EPROTO: of a newer version; -EFBIG; or
 * another errno. export_content_free in any case.
 */
int export_read(const char *path, struct export_content *ret, struct err *ret_err);
void export_content_free(struct export_content *c);

#endif
