/* SPDX-License-Identifier: Apache-2.0
 * The protocol of the probe, which is the guest of `domus selftest`, on its first serial port.
 *
 * A message is PROBE_START and PROBE_DIGITS hex digits: a code, a tag and a value. The probe answers
 * an order with a status and the order's tag. It executes an order once, however often the same tag
 * arrives, so the sender may repeat it until it has the answer. */
#ifndef DOMUS_PROTO_PROBE_H
#define DOMUS_PROTO_PROBE_H

#include <stdint.h>

#define PROBE_START      ':'
#define PROBE_DIGITS     14
#define PROBE_TAG_MAX    0xfffff
#define PROBE_DISK_BYTES (4 << 20)
#define PROBE_IMAGE      "../share/domus/selftest.raw" /* from the directory of the agent */

enum probe_order {
	PROBE_REMEMBER, /* keeps the value in memory, and answers the one before; 0 after a boot */
	PROBE_WRITE,    /* writes data that follows from the value, to a new part of the disk */
	PROBE_ZERO,     /* fills a part of the disk, and zeroes it with the disk's own command */
	PROBE_TRIM,     /* fills another part, and discards it */
	PROBE_CHECK,    /* reads the data back, and answers the value of the last write, or 0 */
	PROBE_PING,     /* broadcasts a frame with the value, which every other probe returns */
	PROBE_ORDER_MAX
};

enum probe_status {
	PROBE_OK,
	PROBE_UNSUPPORTED, /* the device lacks that command */
	PROBE_NO_DEVICE,
	PROBE_IO_ERROR,
	PROBE_WRONG_DATA,
	PROBE_NO_ECHO,
	PROBE_STATUS_MAX
};

static inline uint64_t probe_message(uint32_t code, uint32_t tag, uint32_t value)
{
	return (uint64_t)(code << 20 | tag) << 32 | value;
}

static inline uint32_t probe_code(uint64_t message)
{
	return (uint32_t)(message >> 52) & 0xf;
}

static inline uint32_t probe_tag(uint64_t message)
{
	return (uint32_t)(message >> 32) & PROBE_TAG_MAX;
}

/* Finds messages in a stream that may hold anything else too. Zero-initialised is ready. */
struct probe_reader {
	uint64_t message;
	unsigned missing; /* digits */
};

/* True: @c completes r->message. */
static inline bool probe_read(struct probe_reader *r, char c)
{
	int digit = c >= '0' && c <= '9' ? c - '0' : c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;

	if (digit < 0 || !r->missing) {
		*r = (struct probe_reader){ .missing = c == PROBE_START ? PROBE_DIGITS : 0 };
		return false;
	}
	r->message = r->message << 4 | (unsigned)digit;
	return --r->missing == 0;
}

/* @ret is not terminated. */
static inline void probe_format(uint64_t message, char ret[static 1 + PROBE_DIGITS])
{
	ret[0] = PROBE_START;
	for (int i = PROBE_DIGITS; i > 0; i--, message >>= 4)
		ret[i] = "0123456789abcdef"[message & 0xf];
}

#endif
