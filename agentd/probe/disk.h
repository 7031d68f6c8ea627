/* SPDX-License-Identifier: Apache-2.0
 * The probe's disk: virtio, or else the first IDE disk, as under Xen. Each call waits for the device
 * without a limit. Positions and lengths are in sectors of 512 bytes. */
#ifndef DOMUS_PROBE_DISK_H
#define DOMUS_PROBE_DISK_H

#include "proto/probe.h"

#define SECTOR_BYTES 512
#define QUEUE_SIZE   4

/* It must not move after disk_open, since the device knows its address. */
struct disk {
	struct {
		uint64_t address;
		uint32_t bytes;
		uint16_t flags, next;
	} descriptors[QUEUE_SIZE] __attribute__((aligned(16)));
	struct {
		uint16_t flags, index, ring[QUEUE_SIZE], event;
	} available;
	volatile struct {
		uint16_t flags, index;
		uint32_t ring[2 * QUEUE_SIZE + 1];
	} used;
	uint32_t device; /* PCI_NONE: it is an IDE disk */
	uint32_t window; /* the capability through which the device's registers are reached */
	struct registers {
		uint32_t bar, offset;
	} common, notify;
	uint32_t features;
};

void disk_open(struct disk *d);
enum probe_status disk_read(struct disk *d, uint32_t at, uint32_t count, void *ret);
enum probe_status disk_write(struct disk *d, uint32_t at, uint32_t count, void *data);
enum probe_status disk_flush(struct disk *d);
/* An IDE disk has neither of these. @may_unmap: the host may free the space. */
enum probe_status disk_zero(struct disk *d, uint32_t at, uint32_t count, bool may_unmap);
enum probe_status disk_trim(struct disk *d, uint32_t at, uint32_t count);

#endif
