/* SPDX-License-Identifier: Apache-2.0
 * Opens the files of a blockdev-add in a thread, since they may lie on a share that hangs. An adapter. */
#ifndef DOMUS_QEMU_CHAIN_OPEN_H
#define DOMUS_QEMU_CHAIN_OPEN_H

#include "base/loop.h"

#include <stddef.h>

#define CHAIN_MAX 16 /* thin copies of thin copies */

struct json_t;

struct chain_file {
	struct json_t *node; /* the part of the arguments whose "filename" it is */
	int fd;              /* whoever takes it sets -1 here */
	bool writable, is_device;
};

/* A file that cannot be opened is left out. @arguments name each base that a header has named. */
struct chain {
	struct json_t *arguments;
	struct chain_file files[CHAIN_MAX];
	size_t n;
};

struct chain_opening;
/* From the loop, once, and perhaps never. The opening and @chain are freed after it. */
typedef void chain_opened_fn(void *ctx, struct chain *chain);

/* Takes @arguments, which no other code may refer to. Does not block. NULL: no thread can be started. */
struct chain_opening *chain_open(struct loop *loop, struct json_t *arguments, chain_opened_fn *done,
				 void *ctx);
/* @done is not called. Does not block. */
void chain_open_cancel(struct chain_opening *o);
/* Closes a file in a thread: NFS writes its cached pages at each close. */
void chain_close_file(int fd);

#endif
