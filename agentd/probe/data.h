/* SPDX-License-Identifier: Apache-2.0
 * The probe's data on its disk: the orders of proto/probe.h that write and check it. All that a
 * check needs is on the disk, so a copy proves itself after a boot. Each call waits for the disk. */
#ifndef DOMUS_PROBE_DATA_H
#define DOMUS_PROBE_DATA_H

#include "disk.h"

#define DATA_BUFFER_SECTORS 16

struct data {
	struct disk disk;
	uint32_t buffer[DATA_BUFFER_SECTORS * SECTOR_BYTES / 4];
};

enum probe_status data_write(struct data *d, uint32_t seed);
enum probe_status data_zero(struct data *d);
enum probe_status data_trim(struct data *d);
/* @ret_seed: that of the last write, also if its data is wrong. */
enum probe_status data_check(struct data *d, uint32_t *ret_seed);

#endif
