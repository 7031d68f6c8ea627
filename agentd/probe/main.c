/* SPDX-License-Identifier: Apache-2.0
 * The probe: the guest of `domus selftest`. It executes the orders of proto/probe.h. */
#include "data.h"
#include "machine.h"
#include "nic.h"

enum { SERIAL = 0x3f8, SERIAL_FIFO = 0x3fa, SERIAL_FORMAT, SERIAL_STATUS = 0x3fd };
enum { HAS_RECEIVED = 1, CAN_SEND = 0x20 };
enum { TIMER = 0x40, TIMER_MODE = 0x43, TIMER_DIVISOR = 1193182 / TICKS_PER_S };

struct probe {
	struct data data;
	struct nic nic;
	struct probe_reader reader;
	uint64_t answer; /* to the last order */
	uint32_t remembered;
};

[[noreturn]] void probe_main(void);

static void open_serial(void)
{
	out8(SERIAL_FORMAT, 0x80);
	out8(SERIAL, 1); /* 115,200 baud */
	out8(SERIAL + 1, 0);
	out8(SERIAL_FORMAT, 3);
	out8(SERIAL_FIFO, 0xc1);
}

static void start_timer(void)
{
	out8(TIMER_MODE, 0x34);
	out8(TIMER, TIMER_DIVISOR & 0xff);
	out8(TIMER, TIMER_DIVISOR >> 8);
}

static void send_answer(uint64_t answer)
{
	char text[1 + PROBE_DIGITS];

	probe_format(answer, text);
	while (!(in8(SERIAL_STATUS) & CAN_SEND))
		await_tick();
	for (unsigned i = 0; i < sizeof(text); i++) /* the FIFO holds 16 */
		out8(SERIAL, (uint8_t)text[i]);
}

/* @value is that of the order, and then that of the answer. */
static enum probe_status execute(struct probe *p, enum probe_order order, uint32_t *value)
{
	uint32_t given = *value;

	switch (order) {
	case PROBE_REMEMBER:
		*value = p->remembered;
		p->remembered = given;
		return PROBE_OK;
	case PROBE_WRITE:
		return data_write(&p->data, given);
	case PROBE_ZERO:
		return data_zero(&p->data);
	case PROBE_TRIM:
		return data_trim(&p->data);
	case PROBE_CHECK:
		return data_check(&p->data, value);
	case PROBE_PING:
		return nic_ping(&p->nic, given);
	default:
		return PROBE_UNSUPPORTED;
	}
}

static void take_order(struct probe *p, uint64_t order)
{
	uint32_t value = (uint32_t)order;

	if (probe_tag(order) != probe_tag(p->answer)) {
		enum probe_status status = execute(p, probe_code(order), &value);

		p->answer = probe_message(status, probe_tag(order), value);
	}
	send_answer(p->answer);
}

void probe_main(void)
{
	static struct probe p; /* it is too large for the stack */

	start_timer();
	open_serial();
	disk_open(&p.data.disk);
	nic_open(&p.nic);
	for (;; await_tick()) {
		nic_serve(&p.nic);
		while (in8(SERIAL_STATUS) & HAS_RECEIVED)
			if (probe_read(&p.reader, (char)in8(SERIAL)))
				take_order(&p, p.reader.message);
	}
}
