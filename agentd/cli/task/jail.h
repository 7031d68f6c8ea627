/* SPDX-License-Identifier: Apache-2.0
 * The jail of a subcommand that runs for a caller of domus-webd. Such a caller has no account here,
 * and chooses the files that the subcommand and its tools parse. All calls block. */
#ifndef DOMUS_CLI_JAIL_H
#define DOMUS_CLI_JAIL_H

#include "base/err.h"

#include <jansson.h>
#include <sys/types.h>

struct jail_conf {
	const char *spool, *user;    /* whose uploads it sees, in PROTO_UPLOADS */
	json_t *files;               /* {path: text}, for its working directory; may be NULL */
	bool needs_disk;             /* for /var/tmp, which else has a few MiB */
	struct converter *converter; /* is started with the jail's user and files; may be NULL */
};

/* A user id that only this process gives out. */
uid_t jail_uid(void);

/*
 * This process, which must be root's, loses the network and all of the host's files but the
 * programs, and gets a user id of its own. After a failure it must end: -EINVAL for a bad path in
 * `files`, else -EIO.
 */
int jail_enter(const struct jail_conf *conf, struct err *ret_err);
/* In a jail: whether @path is one of the caller's files, or would be if it existed. */
bool jail_owns(const char *path);

#endif
