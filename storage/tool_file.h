/* SPDX-License-Identifier: Apache-2.0
 * What qemu-img and its like are told about a volume that is mapped. Pure; private to storage/. */
#ifndef DOMUS_STORAGE_TOOL_FILE_H
#define DOMUS_STORAGE_TOOL_FILE_H

#include "storage.h"

#include "base/net_disk.h"

/* Most volumes are opened by their path. One whose server wants a secret needs an object that reads that. */
struct tool_file {
	char name[STORAGE_PATH_MAX];
	char object[400]; /* for --object; "": none */
};
#define TOOL_OBJECT "secret" /* what that is called */

void tool_file_of(const char *path, struct tool_file *ret);
void tool_file_of_disk(const struct net_disk *d, struct tool_file *ret);
/*
 * Its first @size bytes, a multiple of 512, as a raw disk; @format is its own. It cannot be opened if it has fewer: what a copy does not reach would keep what
 * stood there. @unlocked: a file is opened without locks.
 */
void tool_file_sized(const char *path, const char *format, uint64_t size, bool unlocked,
		     struct tool_file *ret);
/* What a tool says is wrong, without such a name, which is long and of no use to a person. For a missing tool: its package. */
const char *tool_file_cause(const char *line);

#endif
