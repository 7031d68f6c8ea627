/* SPDX-License-Identifier: Apache-2.0
 * Writes a growing file to its disk in steps, so that the last sync is short. Closing a file on
 * NFS waits for its dirty pages, and shows no progress.
 *
 * The kernel reports a failed write to only one caller, which may be this module. So the file is
 * durable only if both writeback_finish and the owner's own sync have succeeded. */
#ifndef DOMUS_STORAGE_BACKUP_WRITER_WRITEBACK_H
#define DOMUS_STORAGE_BACKUP_WRITER_WRITEBACK_H

#include <stdint.h>

struct writeback;

/* Starts a thread. @fd is borrowed until writeback_finish or writeback_freep. */
struct writeback *writeback_start(int fd);
/*
 * To be called after each write, with the offset in bytes at which that ended. Blocks while more
 * than 64 MiB are unwritten. 0 or a negative errno, which may be that of an earlier write.
 */
int writeback_advance(struct writeback *w, uint64_t end);
/* Waits for the thread. It does not sync the rest. 0 or a negative errno. */
int writeback_finish(struct writeback *w);
/* Waits for the thread too. */
void writeback_freep(struct writeback **writeback);

#endif
