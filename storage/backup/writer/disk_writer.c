/* SPDX-License-Identifier: Apache-2.0
 * Cuts writes into blocks, and decides which of them are stored. */
#include "disk_writer.h"

#include "base/mem.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

struct disk_writer {
	struct disk_writer_options options;
	struct qcow2_writer *file;
	int error;                 /* the first */
	uint8_t *received;         /* a bit for each block */
	uint64_t at;               /* the end of the last write */
	char partial[QCOW2_BLOCK]; /* the block of @at: its data so far, and then zeroes */
};

struct disk_writer *disk_writer_new(const struct disk_writer_options *options)
{
	struct disk_writer *w = mem_new(struct disk_writer);

	w->options = *options;
	w->file = qcow2_writer_new(&options->file);
	w->received = mem_alloc0(options->file.size / QCOW2_BLOCK / NBBY + 1);
	w->error = block_sums_log_key(options->sums, options->log);
	return w;
}

void disk_writer_free(struct disk_writer *w)
{
	if (!w)
		return;
	qcow2_writer_free(w->file);
	free(w->received);
	free(w);
}

static int take_block(struct disk_writer *w, uint64_t block, const char *data)
{
	struct block_sum sum;

	if (isset(w->received, block))
		return 0;
	setbit(w->received, block);
	if (data && !data[0] && !memcmp(data, data + 1, QCOW2_BLOCK - 1))
		data = NULL;
	if (block_sums_compute(w->options.sums, data, &sum) < 0)
		return -EIO;
	if (w->options.source != DISK_CHANGED_BLOCKS &&
	    block_sums_match(w->options.sums, block, &sum))
		return 0;
	return qcow2_writer_put(w->file, block, data)
		       ?: block_sums_log(block, &sum, w->options.log);
}

static bool is_boundary(const struct disk_writer *w, uint64_t at)
{
	return at % QCOW2_BLOCK == 0 || at == w->options.file.size;
}

/* A piece lies within one block. */
static int take_piece(struct disk_writer *w, const char *data, size_t len)
{
	uint64_t block = w->at / QCOW2_BLOCK, offset = w->at % QCOW2_BLOCK;
	int r;

	w->at += len;
	if (len == QCOW2_BLOCK)
		return take_block(w, block, data);
	if (data)
		memcpy(w->partial + offset, data, len);
	if (!is_boundary(w, w->at))
		return 0;
	r = take_block(w, block, w->partial);
	memset(w->partial, 0, sizeof(w->partial));
	return r;
}

static int advance(struct disk_writer *w, const char *data, uint64_t end)
{
	int r = 0;

	for (uint64_t start = w->at; r == 0 && w->at < end;)
		r = take_piece(w, data ? data + (w->at - start) : NULL,
			       MIN(end - w->at, QCOW2_BLOCK - w->at % QCOW2_BLOCK));
	return r;
}

static bool is_inside(const struct disk_writer *w, uint64_t at, uint64_t len)
{
	return at <= w->options.file.size && len <= w->options.file.size - at;
}

static int seek(struct disk_writer *w, uint64_t at, uint64_t len)
{
	if (!is_inside(w, at, len))
		return -EINVAL;
	if (w->options.source == DISK_EXTENTS)
		return at < w->at ? -EINVAL : advance(w, NULL, at);
	w->at = at;
	return is_boundary(w, at) && is_boundary(w, at + len) ? 0 : -EINVAL;
}

int disk_writer_write(struct disk_writer *w, uint64_t at, const void *data, uint64_t len)
{
	if (!w->error)
		w->error = seek(w, at, len) ?: advance(w, data, at + len);
	return w->error;
}

bool disk_writer_has(const struct disk_writer *w, uint64_t at, uint64_t len)
{
	if (w->error || !is_inside(w, at, len))
		return false;
	for (uint64_t block = at / QCOW2_BLOCK; block * QCOW2_BLOCK < at + len; block++)
		if (isclr(w->received, block))
			return false;
	return true;
}

int disk_writer_finish(struct disk_writer *w)
{
	uint64_t size = w->options.file.size;

	if (disk_writer_write(w, size, NULL, 0) < 0)
		return w->error;
	if (w->options.source != DISK_CHANGED_BLOCKS && !disk_writer_has(w, 0, size))
		return -ENODATA;
	return fflush(w->options.log) ? -errno : qcow2_writer_finish(w->file);
}
