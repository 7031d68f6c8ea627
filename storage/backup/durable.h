/* SPDX-License-Identifier: Apache-2.0
 * Small files that appear whole or not at all. */
#ifndef DOMUS_BACKUP_DURABLE_H
#define DOMUS_BACKUP_DURABLE_H

#include "base/err.h"

/* Creates or replaces @name in the directory @dir, for its owner alone. Blocks until it is on disk. 0, or -EIO. */
int durable_write(int dir, const char *name, const char *text, struct err *ret_err);

/*
 * Syncs and closes @fd: 0, or -1 and errno. Blocks. A file server may report a failed write only at the
 * close, and SMB renames no directory with an open file in it.
 */
int durable_close(int fd);

#endif
