/* SPDX-License-Identifier: Apache-2.0
 * Drivers for a disk of virtio 1.0 and for an IDE disk, with one request at a time. */
#include "disk.h"

#include "machine.h"

#define SPINS 100000 /* before a wait takes whole ticks */

/* ---- virtio; real mode cannot reach its registers, except through the configuration space ---- */

enum { CAP_VENDOR = 9, CAP_COMMON = 1, CAP_NOTIFY = 2, CAP_WINDOW = 5 };
enum {
	DEVICE_FEATURE_SELECT = 0,
	DEVICE_FEATURES = 4,
	DRIVER_FEATURE_SELECT = 8,
	DRIVER_FEATURES = 12,
	DEVICE_STATUS = 20,
	QUEUE_SELECT = 22,
	QUEUE_LENGTH = 24,
	QUEUE_ENABLE = 28,
	QUEUE_DESCRIPTORS = 32,
	QUEUE_AVAILABLE = 40,
	QUEUE_USED = 48,
};
enum { STATUS_DRIVER = 3, STATUS_RUNNING = 4, STATUS_FEATURES = 8 };
enum { HAS_FLUSH = 1 << 9, HAS_DISCARD = 1 << 13, HAS_ZEROES = 1 << 14, HAS_VERSION_1 = 1 };
enum { DESCRIPTOR_NEXT = 1, DESCRIPTOR_FILLED = 2 };
enum request {
	REQUEST_READ,
	REQUEST_WRITE,
	REQUEST_FLUSH = 4,
	REQUEST_TRIM = 11,
	REQUEST_ZERO = 13
};

static uint16_t aim(const struct disk *d, struct registers r, uint32_t reg, uint32_t bytes)
{
	out8(pci_select(d->device, d->window + 4), (uint8_t)r.bar);
	out32(pci_select(d->device, d->window + 8), r.offset + reg);
	out32(pci_select(d->device, d->window + 12), bytes);
	return pci_select(d->device, d->window + 16);
}

static void set(const struct disk *d, uint32_t reg, uint32_t bytes, uint32_t value)
{
	out32(aim(d, d->common, reg, bytes), value);
}

static void find_registers(struct disk *d)
{
	uint32_t head;

	for (uint32_t at = pci_read(d->device, 0x34) & 0xfc; at; at = head >> 8 & 0xfc) {
		struct registers r = { pci_read(d->device, at + 4) & 0xff,
				       pci_read(d->device, at + 8) };

		head = pci_read(d->device, at);
		if ((head & 0xff) != CAP_VENDOR)
			continue;
		if (head >> 24 == CAP_COMMON)
			d->common = r;
		else if (head >> 24 == CAP_NOTIFY)
			d->notify = r;
		else if (head >> 24 == CAP_WINDOW)
			d->window = at;
	}
}

static void negotiate(struct disk *d)
{
	set(d, DEVICE_STATUS, 1, 0);
	set(d, DEVICE_STATUS, 1, STATUS_DRIVER);
	set(d, DEVICE_FEATURE_SELECT, 4, 0);
	d->features = in32(aim(d, d->common, DEVICE_FEATURES, 4)) &
		      (HAS_FLUSH | HAS_DISCARD | HAS_ZEROES);
	set(d, DRIVER_FEATURE_SELECT, 4, 0);
	set(d, DRIVER_FEATURES, 4, d->features);
	set(d, DRIVER_FEATURE_SELECT, 4, 1);
	set(d, DRIVER_FEATURES, 4, HAS_VERSION_1);
	set(d, DEVICE_STATUS, 1, STATUS_DRIVER | STATUS_FEATURES);
}

static void set_address(const struct disk *d, uint32_t reg, const volatile void *p)
{
	set(d, reg, 4, address_of(p));
	set(d, reg + 4, 4, 0);
}

static void start_queue(struct disk *d)
{
	d->available.flags = 1; /* no interrupts */
	set(d, QUEUE_SELECT, 2, 0);
	set(d, QUEUE_LENGTH, 2, QUEUE_SIZE);
	set_address(d, QUEUE_DESCRIPTORS, d->descriptors);
	set_address(d, QUEUE_AVAILABLE, &d->available);
	set_address(d, QUEUE_USED, &d->used);
	set(d, QUEUE_ENABLE, 2, 1);
	set(d, DEVICE_STATUS, 1, STATUS_DRIVER | STATUS_FEATURES | STATUS_RUNNING);
}

static void describe(struct disk *d, uint16_t i, const volatile void *p, uint32_t bytes,
		     uint16_t flags)
{
	d->descriptors[i].address = address_of(p);
	d->descriptors[i].bytes = bytes;
	d->descriptors[i].flags = flags;
	d->descriptors[i].next = i + 1;
}

static enum probe_status submit(struct disk *d, enum request type, uint32_t at, void *data,
				uint32_t bytes)
{
	volatile uint32_t header[4] = { type, 0, at, 0 };
	volatile uint8_t status = UINT8_MAX;
	uint16_t n = 0;

	describe(d, n++, header, sizeof(header), DESCRIPTOR_NEXT);
	if (bytes)
		describe(d, n++, data, bytes,
			 DESCRIPTOR_NEXT | (type == REQUEST_READ ? DESCRIPTOR_FILLED : 0));
	describe(d, n, &status, 1, DESCRIPTOR_FILLED);
	__atomic_add_fetch(&d->available.index, 1, __ATOMIC_SEQ_CST);
	out32(aim(d, d->notify, 0, 2), 0);
	for (uint32_t spins = 0; d->used.index != d->available.index; spins++)
		if (spins > SPINS)
			await_tick();
	__atomic_signal_fence(__ATOMIC_SEQ_CST);
	return status ? PROBE_IO_ERROR : PROBE_OK;
}

/* ---- IDE, by programmed I/O ---- */

enum { IDE_DATA = 0x1f0, IDE_COUNT = 0x1f2, IDE_SECTOR, IDE_COMMAND = 0x1f7, IDE_CONTROL = 0x3f6 };
enum { IDE_READ = 0x20, IDE_WRITE = 0x30, IDE_FLUSH = 0xe7 };
enum { IDE_FAILED = 0x21, IDE_READY = 0x40, IDE_BUSY = 0x80, IDE_ABSENT = 0xff };

static enum probe_status ide_await(void)
{
	uint8_t status;

	for (uint32_t spins = 0; (status = in8(IDE_COMMAND)) & IDE_BUSY; spins++) {
		if (status == IDE_ABSENT)
			return PROBE_NO_DEVICE;
		if (spins > SPINS / 100)
			await_tick();
	}
	if (!(status & IDE_READY))
		return PROBE_NO_DEVICE;
	return status & IDE_FAILED ? PROBE_IO_ERROR : PROBE_OK;
}

static void ide_get(void *sector)
{
	uint32_t words = SECTOR_BYTES / 2;

	__asm__ volatile("rep insw" : "+D"(sector), "+c"(words) : "d"(IDE_DATA) : "memory");
}

static void ide_put(void *sector)
{
	uint32_t words = SECTOR_BYTES / 2;

	__asm__ volatile("rep outsw" : "+S"(sector), "+c"(words) : "d"(IDE_DATA) : "memory");
}

static enum probe_status ide_run(uint8_t command, uint32_t at, uint32_t count, void *data)
{
	const uint32_t position = 0xe0000000 | at; /* the first disk, by sector number */
	enum probe_status status;

	out8(IDE_CONTROL, 2); /* no interrupts */
	out8(IDE_COUNT, (uint8_t)count);
	for (uint16_t i = 0; i < 4; i++)
		out8(IDE_SECTOR + i, (uint8_t)(position >> 8 * i));
	out8(IDE_COMMAND, command);
	for (uintptr_t i = 0; (status = ide_await()) == PROBE_OK && i < count; i++)
		(command == IDE_READ ? ide_get : ide_put)((char *)data + i * SECTOR_BYTES);
	return status;
}

/* ---- either ---- */

void disk_open(struct disk *d)
{
	d->device = pci_open(0x1af4, 0x1042) ?: pci_open(0x1af4, 0x1001);
	if (!d->device)
		return;
	find_registers(d);
	negotiate(d);
	start_queue(d);
}

enum probe_status disk_read(struct disk *d, uint32_t at, uint32_t count, void *ret)
{
	return d->device ? submit(d, REQUEST_READ, at, ret, count * SECTOR_BYTES)
			 : ide_run(IDE_READ, at, count, ret);
}

enum probe_status disk_write(struct disk *d, uint32_t at, uint32_t count, void *data)
{
	return d->device ? submit(d, REQUEST_WRITE, at, data, count * SECTOR_BYTES)
			 : ide_run(IDE_WRITE, at, count, data);
}

enum probe_status disk_flush(struct disk *d)
{
	return d->device ? submit(d, REQUEST_FLUSH, 0, nullptr, 0)
			 : ide_run(IDE_FLUSH, 0, 0, nullptr);
}

enum probe_status disk_zero(struct disk *d, uint32_t at, uint32_t count, bool may_unmap)
{
	uint32_t range[4] = { at, 0, count, may_unmap };

	return d->features & HAS_ZEROES ? submit(d, REQUEST_ZERO, 0, range, sizeof(range))
					: PROBE_UNSUPPORTED;
}

enum probe_status disk_trim(struct disk *d, uint32_t at, uint32_t count)
{
	uint32_t range[4] = { at, 0, count, 0 };

	return d->features & HAS_DISCARD ? submit(d, REQUEST_TRIM, 0, range, sizeof(range))
					 : PROBE_UNSUPPORTED;
}
