/* SPDX-License-Identifier: Apache-2.0
 * The layout is: header, data, L2 tables, L1 table, refcount table, refcount blocks. With a place
 * for the two top tables promised in the header, the data continues behind them.
 * The format is defined in QEMU's docs/interop/qcow2.txt. A cluster is a block of the file. */
#include "qcow2_writer.h"

#include "base/vec.h"

#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>
#include <zstd.h>

#define CLUSTER_BITS 16
#define ENTRIES      (QCOW2_BLOCK / sizeof(uint64_t)) /* in one cluster of a table */
#define REFCOUNTS    (QCOW2_BLOCK / sizeof(uint16_t))
#define SECTOR       512

#define ENTRY_ZERO          1
#define ENTRY_COMPRESSED    (UINT64_C(1) << 62)
#define ENTRY_UNSHARED      (UINT64_C(1) << 63)
#define ENTRY_SECTORS_SHIFT (62 - (CLUSTER_BITS - 8))

#define FEATURE_COMPRESSION_TYPE 8
#define EXTENSION_BACKING_FORMAT 0xe2792aca

#define PACKED_MAX ((size_t)QCOW2_BLOCK / 16 * 15) /* a smaller gain is not worth decompressing */

/* Big-endian. */
struct header {
	char magic[4];
	uint32_t version;
	uint64_t backing_offset;
	uint32_t backing_length, cluster_bits;
	uint64_t size;
	uint32_t encryption, l1_entries;
	uint64_t l1_offset, refcount_table_offset;
	uint32_t refcount_table_clusters, snapshots;
	uint64_t snapshots_offset, incompatible, compatible, autoclear;
	uint32_t refcount_order, length;
	uint8_t zstd, padding[7];
	struct extension {
		uint32_t type, length;
		char data[8];
	} backing_format, end;
	char backing[1024];
};

struct qcow2_writer {
	struct qcow2_options options;
	size_t n_l2;
	uint64_t **l2;           /* big-endian; NULL: that table is empty */
	VEC(uint16_t) refcounts; /* one for each cluster of the file */
	uint64_t packed_end;     /* of the last compressed block */
	uint64_t promised_at;    /* where the written header has the top tables; 0: there is none */
	uint64_t top_at;         /* their reserved place; 0: there is none yet */
	ZSTD_CCtx *zstd;
	char packed[PACKED_MAX];
};

struct qcow2_writer *qcow2_writer_new(const struct qcow2_options *options)
{
	struct qcow2_writer *q = mem_new(struct qcow2_writer);

	q->options = *options;
	q->n_l2 = howmany(options->size, ENTRIES * QCOW2_BLOCK);
	q->l2 = mem_alloc0(q->n_l2 * sizeof(*q->l2));
	q->zstd = options->compress ? ZSTD_createCCtx() : NULL;
	vec_push(&q->refcounts, 1);
	return q;
}

void qcow2_writer_free(struct qcow2_writer *q)
{
	if (!q)
		return;
	for (size_t i = 0; i < q->n_l2; i++)
		free(q->l2[i]);
	free(q->l2);
	vec_free(&q->refcounts);
	ZSTD_freeCCtx(q->zstd);
	free(q);
}

static uint64_t file_end(const struct qcow2_writer *q)
{
	return (uint64_t)q->refcounts.n * QCOW2_BLOCK;
}

static int write_at(const struct qcow2_writer *q, const void *data, size_t len, uint64_t at)
{
	for (size_t done = 0; done < len;) {
		ssize_t n = pwrite(q->options.fd, (const char *)data + done, len - done,
				   (off_t)(at + done));

		if (n <= 0)
			return n ? -errno : -EIO;
		done += (size_t)n;
	}
	return q->options.wrote ? q->options.wrote(q->options.ctx, at, len) : 0;
}

/* Takes a reference to each cluster of the range, which may extend the file. */
static int store(struct qcow2_writer *q, const void *data, size_t len, uint64_t at)
{
	while (file_end(q) < at + len)
		vec_push(&q->refcounts, 0);
	for (uint64_t i = at / QCOW2_BLOCK; i * QCOW2_BLOCK < at + len; i++)
		q->refcounts.v[i]++;
	return write_at(q, data, len, at);
}

static size_t l1_clusters(const struct qcow2_writer *q)
{
	return howmany(q->n_l2, ENTRIES);
}

/* Enough for a disk that is stored whole. The last term covers the header and this table. */
static size_t refcount_table_clusters(const struct qcow2_writer *q)
{
	uint64_t most =
		howmany(q->options.size, QCOW2_BLOCK) + q->n_l2 + l1_clusters(q) + REFCOUNTS;

	return howmany(howmany(most, REFCOUNTS - 1), ENTRIES);
}

static void reserve_top_tables(struct qcow2_writer *q)
{
	q->top_at = file_end(q);
	for (size_t i = l1_clusters(q) + refcount_table_clusters(q); i > 0; i--)
		vec_push(&q->refcounts, 1);
}

static int name_backing(struct header *h, const char *name)
{
	if (!name)
		return 0;
	h->backing_format = (struct extension){ htobe32(EXTENSION_BACKING_FORMAT),
						htobe32(strlen("qcow2")), "qcow2" };
	h->backing_offset = htobe64(offsetof(struct header, backing));
	h->backing_length = htobe32((uint32_t)strlen(name));
	return STRCPY(h->backing, name);
}

static int write_header(const struct qcow2_writer *q, uint64_t top_at)
{
	_cleanup_(mem_freep) struct header *h = mem_alloc0(QCOW2_BLOCK);

	*h = (struct header){
		.magic = { 'Q', 'F', 'I', '\xfb' },
		.version = htobe32(3),
		.cluster_bits = htobe32(CLUSTER_BITS),
		.size = htobe64(q->options.size),
		.l1_entries = htobe32((uint32_t)q->n_l2),
		.l1_offset = htobe64(top_at),
		.refcount_table_offset = htobe64(top_at + l1_clusters(q) * QCOW2_BLOCK),
		.refcount_table_clusters = htobe32((uint32_t)refcount_table_clusters(q)),
		.incompatible = htobe64(q->zstd ? FEATURE_COMPRESSION_TYPE : 0),
		.refcount_order = htobe32(4), /* 16 bits */
		.length = htobe32(offsetof(struct header, backing_format)),
		.zstd = q->zstd != NULL,
	};
	return name_backing(h, q->options.backing) ?: write_at(q, h, QCOW2_BLOCK, 0);
}

static int promise_top_tables(struct qcow2_writer *q)
{
	if (q->promised_at || q->zstd || q->options.least_bytes < QCOW2_BLOCK)
		return 0;
	q->promised_at = (1 + q->options.least_bytes / QCOW2_BLOCK) * QCOW2_BLOCK;
	return write_header(q, q->promised_at);
}

static int store_cluster(struct qcow2_writer *q, const void *data, uint64_t *ret_entry)
{
	int r = promise_top_tables(q);

	if (file_end(q) == q->promised_at)
		reserve_top_tables(q);
	*ret_entry = htobe64(file_end(q) | ENTRY_UNSHARED);
	return r ?: store(q, data, QCOW2_BLOCK, file_end(q));
}

/* Compressed blocks share clusters. One can continue into the next cluster only if that is free. */
static int store_packed(struct qcow2_writer *q, size_t len, uint64_t *ret_entry)
{
	uint64_t limit = roundup(q->packed_end, QCOW2_BLOCK);
	uint64_t at =
		q->packed_end + len <= limit || limit == file_end(q) ? q->packed_end : file_end(q);
	uint64_t more_sectors = (at + len - 1) / SECTOR - at / SECTOR;

	q->packed_end = at + len;
	*ret_entry = htobe64(at | more_sectors << ENTRY_SECTORS_SHIFT | ENTRY_COMPRESSED);
	return store(q, q->packed, len, at);
}

/* The length of the result; 0: the block is stored as it is. */
static size_t pack(struct qcow2_writer *q, const void *data)
{
	size_t len = q->zstd ? ZSTD_compressCCtx(q->zstd, q->packed, PACKED_MAX, data, QCOW2_BLOCK,
						 ZSTD_CLEVEL_DEFAULT)
			     : 0;

	return ZSTD_isError(len) ? 0 : len;
}

int qcow2_writer_put(struct qcow2_writer *q, uint64_t block, const void *data)
{
	uint64_t **table = &q->l2[block / ENTRIES], *entry;
	size_t len;

	if (!*table)
		*table = mem_alloc0(QCOW2_BLOCK);
	entry = &(*table)[block % ENTRIES];
	if (!data) {
		*entry = htobe64(ENTRY_ZERO);
		return 0;
	}
	len = pack(q, data);
	return len ? store_packed(q, len, entry) : store_cluster(q, data, entry);
}

static int write_l2_tables(struct qcow2_writer *q, uint64_t *ret_l1)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < q->n_l2; i++)
		if (q->l2[i])
			r = store_cluster(q, q->l2[i], &ret_l1[i]);
	return r;
}

/* The refcounts cover their own clusters too. */
static int write_refcounts(struct qcow2_writer *q)
{
	size_t used = q->refcounts.n, blocks = howmany(used, REFCOUNTS - 1);
	_cleanup_(mem_freep) uint64_t *table = mem_alloc0(blocks * sizeof(*table));
	_cleanup_(mem_freep) uint16_t *counts = mem_alloc0(blocks * QCOW2_BLOCK);

	for (size_t i = 0; i < blocks; i++)
		table[i] = htobe64((used + i) * QCOW2_BLOCK);
	for (size_t i = 0; i < used + blocks; i++)
		counts[i] = htobe16(i < used ? q->refcounts.v[i] : 1);
	return write_at(q, table, blocks * sizeof(*table), q->top_at + l1_clusters(q) * QCOW2_BLOCK)
		       ?: write_at(q, counts, blocks * QCOW2_BLOCK, file_end(q));
}

int qcow2_writer_finish(struct qcow2_writer *q)
{
	_cleanup_(mem_freep) uint64_t *l1 = mem_alloc0(q->n_l2 * sizeof(*l1));
	int r = write_l2_tables(q, l1);

	if (!q->top_at)
		reserve_top_tables(q);
	r = r ?: write_at(q, l1, q->n_l2 * sizeof(*l1), q->top_at) ?: write_refcounts(q);
	return r || q->top_at == q->promised_at ? r : write_header(q, q->top_at);
}
