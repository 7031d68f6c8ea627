/* SPDX-License-Identifier: Apache-2.0
 * The uploads of one user: a directory that only root can change. A complete upload is the file
 * NAME, and an incomplete one .SIZE.ID.NAME, whose length is what has arrived. Names are checked by
 * the caller. All calls block. */
#ifndef DOMUS_SPOOL_SPOOL_H
#define DOMUS_SPOOL_SPOOL_H

#include "base/err.h"
#include "base/vec.h"

#include <stdint.h>
#include <time.h>

#define SPOOL_USERS       "domus-users" /* below the top, which may have other files */
#define SPOOL_KEEP_S      86400         /* after the last write */
#define SPOOL_UPLOADS_MAX 64            /* of a user */

struct spooled {
	char name[64];
	uint64_t size, received; /* bytes */
	uint32_t id;             /* its sender's choice; 0 if it has none, or is complete */
	time_t expires;
	bool complete;
};
typedef VEC(struct spooled) spooled_list;

/* Opens the directory of @user below @top, and creates both if needed. A descriptor, -EIO or -ENOSPC. */
int spool_open(const char *top, const char *user, struct err *ret_err);
/* Deletes the uploads of all users that have expired by @now. */
void spool_expire(const char *top, time_t now);

/* The bytes that uploads may still take on the file system of @fd. */
uint64_t spool_room(int fd);

/* Appends them, sorted by name. */
void spool_list(int directory, spooled_list *ret);
/* These two return 0 or -ENOENT. */
int spool_find(int directory, const char *name, struct spooled *ret, struct err *ret_err);
int spool_delete(int directory, const char *name, struct err *ret_err);

/*
 * Prepares for the piece of @upload that begins at its member `received`. The first piece replaces
 * an upload of that name, and reserves all its space. Returns the locked file; or -ENOENT, -EINVAL
 * for another ID, offset or size, -EBUSY while another piece arrives, -ENOSPC.
 */
int spool_begin(int directory, const struct spooled *upload, struct err *ret_err);
/*
 * Stores what @from gives, until that ends or fails or the upload is complete, and updates @upload.
 * Closes @file. 0; -EIO or -ENOSPC, after which it is empty; -EINVAL if it was deleted.
 */
int spool_receive(int directory, int file, int from, struct spooled *upload, struct err *ret_err);

#endif
