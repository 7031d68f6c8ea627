/* SPDX-License-Identifier: Apache-2.0
 * The probe's access to its machine: I/O ports, the PCI configuration space, and waiting. */
#ifndef DOMUS_PROBE_MACHINE_H
#define DOMUS_PROBE_MACHINE_H

#include <stdint.h>

#define TICKS_PER_S 100
#define PCI_NONE    0 /* for a device's address */

/* A device may read or write memory at each of these, so the compiler must not keep any. */
#define PORT_ACCESS(bits) \
	static inline void out##bits(uint16_t port, uint##bits##_t value) \
	{ \
		__asm__ volatile("out %0, %1" : : "a"(value), "d"(port) : "memory"); \
	} \
	static inline uint##bits##_t in##bits(uint16_t port) \
	{ \
		uint##bits##_t value; \
		__asm__ volatile("in %1, %0" : "=a"(value) : "d"(port) : "memory"); \
		return value; \
	}
PORT_ACCESS(8)
PORT_ACCESS(16)
PORT_ACCESS(32)

static inline void await_tick(void)
{
	__asm__ volatile("hlt" : : : "memory");
}

static inline uint32_t address_of(const volatile void *p)
{
	return (uint32_t)(uintptr_t)p;
}

/* Returns the port through which that register is accessed next. */
static inline uint16_t pci_select(uint32_t device, uint32_t reg)
{
	out32(0xcf8, device | reg);
	return 0xcfc;
}

static inline uint32_t pci_read(uint32_t device, uint32_t reg)
{
	return in32(pci_select(device, reg));
}

/* Finds a device, and lets it use ports, memory and DMA, but no interrupt. PCI_NONE: there is none. */
static inline uint32_t pci_open(uint32_t vendor, uint32_t product)
{
	for (uint32_t i = 0; i < 64; i++) {
		/* The slots of the main bus, then the one slot behind each PCIe port. */
		uint32_t device = 1U << 31 | (i < 32 ? i << 11 : (i - 31) << 16);

		if (pci_read(device, 0) != (product << 16 | vendor))
			continue;
		out16(pci_select(device, 4), 0x407);
		return device;
	}
	return PCI_NONE;
}

#endif
