/* SPDX-License-Identifier: Apache-2.0
 * The layout of the probe's disk, in clusters of qcow2: the program, a journal of the last writes,
 * one cluster to zero, one to trim, and one for each write in turn. */
#include "data.h"

#define CLUSTER 128 /* sectors */
#define BLOCK   8
#define KEPT    8 /* writes that a check reads back */

enum {
	JOURNAL = CLUSTER + BLOCK,
	ZEROED = 2 * CLUSTER,
	TRIMMED = 3 * CLUSTER,
	FIRST = 4 * CLUSTER
};
enum { SLOTS = (PROBE_DISK_BYTES / SECTOR_BYTES - FIRST) / CLUSTER };

struct journal {
	uint32_t writes;
	uint32_t seeds[KEPT]; /* by the number of the write, modulo KEPT */
};

/* A small write into the middle of a cluster makes QEMU zero the rest. */
static uint32_t place_of(uint32_t write)
{
	return FIRST + write % SLOTS * CLUSTER + 5 * BLOCK;
}

/* It depends on the place, so that data in the wrong place is wrong. The seed 0 gives zeroes. */
static uint32_t pattern(uint32_t seed, uint32_t at, uint32_t word)
{
	return seed ? (seed + at * (SECTOR_BYTES / 4) + word) * 2654435761U : 0;
}

static uint32_t part_of(uint32_t count)
{
	return count < DATA_BUFFER_SECTORS ? count : DATA_BUFFER_SECTORS;
}

static enum probe_status fill(struct data *d, uint32_t at, uint32_t count, uint32_t seed)
{
	enum probe_status status = PROBE_OK;

	for (uint32_t end = at + count, n = part_of(count); !status && at < end; at += n) {
		for (uint32_t i = 0; i < n * SECTOR_BYTES / 4; i++)
			d->buffer[i] = pattern(seed, at, i);
		status = disk_write(&d->disk, at, n, d->buffer);
	}
	return status ?: disk_flush(&d->disk);
}

static enum probe_status compare(struct data *d, uint32_t at, uint32_t count, uint32_t seed)
{
	enum probe_status status = PROBE_OK;

	for (uint32_t end = at + count, n = part_of(count); !status && at < end; at += n) {
		status = disk_read(&d->disk, at, n, d->buffer);
		for (uint32_t i = 0; !status && i < n * SECTOR_BYTES / 4; i++)
			if (d->buffer[i] != pattern(seed, at, i))
				status = PROBE_WRONG_DATA;
	}
	return status;
}

static enum probe_status read_journal(struct data *d, struct journal *ret)
{
	enum probe_status status = disk_read(&d->disk, JOURNAL, BLOCK, d->buffer);

	*ret = *(const struct journal *)d->buffer;
	return status;
}

enum probe_status data_write(struct data *d, uint32_t seed)
{
	struct journal j;
	enum probe_status status = read_journal(d, &j) ?: fill(d, place_of(j.writes), BLOCK, seed);

	j.seeds[j.writes++ % KEPT] = seed;
	*(struct journal *)d->buffer = j;
	return status ?: disk_write(&d->disk, JOURNAL, BLOCK, d->buffer) ?: disk_flush(&d->disk);
}

static enum probe_status zero(struct data *d, bool may_unmap)
{
	enum probe_status status =
		fill(d, ZEROED, CLUSTER, 1) ?: disk_zero(&d->disk, ZEROED, CLUSTER, may_unmap);

	if (status == PROBE_UNSUPPORTED)
		return fill(d, ZEROED, CLUSTER, 0) ?: status;
	return status ?: disk_flush(&d->disk) ?: compare(d, ZEROED, CLUSTER, 0);
}

/* The host takes another system call for each of the two. */
enum probe_status data_zero(struct data *d)
{
	return zero(d, false) ?: zero(d, true);
}

enum probe_status data_trim(struct data *d)
{
	enum probe_status status = fill(d, TRIMMED, CLUSTER, 1);

	return status ?: disk_trim(&d->disk, TRIMMED, CLUSTER) ?: disk_flush(&d->disk);
}

enum probe_status data_check(struct data *d, uint32_t *ret_seed)
{
	struct journal j;
	enum probe_status status = read_journal(d, &j) ?: compare(d, ZEROED, CLUSTER, 0);

	*ret_seed = j.seeds[(j.writes - 1) % KEPT];
	for (uint32_t i = j.writes > KEPT ? j.writes - KEPT : 0; !status && i < j.writes; i++)
		status = compare(d, place_of(i), BLOCK, j.seeds[i % KEPT])
				 ?: compare(d, place_of(i) + BLOCK, BLOCK, 0);
	return status;
}
