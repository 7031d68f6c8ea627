/* SPDX-License-Identifier: Apache-2.0
 * A driver for the RTL8139, without interrupts. */
#include "nic.h"

#include "machine.h"

#define ETHERTYPE 0xb588 /* 0x88b5, in the network's byte order */

enum { SEND_LENGTH = 0x10, SEND_ADDRESS = 0x20, RING = 0x30, COMMAND = 0x37, READ_AT = 0x38 };
enum { RECEIVE_MODE = 0x44, MODE_OWN = 2, MODE_BROADCAST = 8, MODE_NO_WRAP = 0x80 };
enum { RING_EMPTY = 1, ENABLE = 0xc, RESET = 0x10 };

void nic_open(struct nic *n)
{
	uint32_t device = pci_open(0x10ec, 0x8139);

	if (!device)
		return;
	n->port = pci_read(device, 0x10) & 0xfffc;
	out8(n->port + COMMAND, RESET);
	for (uint16_t i = 0; i < (uint16_t)sizeof(struct mac); i++)
		n->out.from.bytes[i] = in8(n->port + i);
	n->out.type = ETHERTYPE;
	out32(n->port + RING, address_of(n->ring));
	out32(n->port + RECEIVE_MODE, MODE_OWN | MODE_BROADCAST | MODE_NO_WRAP);
	out8(n->port + COMMAND, ENABLE);
}

/* The NIC uses its four descriptors in turn. An emulated one has sent the frame on return. */
static void send_frame(struct nic *n, struct mac to, bool is_echo, uint32_t token)
{
	uint16_t port = (uint16_t)(n->port + n->sent++ % 4 * 4);

	n->out.to = to;
	n->out.is_echo = is_echo;
	n->out.token = token;
	out32(port + SEND_ADDRESS, address_of(&n->out));
	out32(port + SEND_LENGTH, sizeof(n->out));
}

/* In the ring each frame follows a status and its length, of two bytes each. */
void nic_serve(struct nic *n)
{
	while (n->port && !(in8(n->port + COMMAND) & RING_EMPTY)) {
		const uint8_t *at = n->ring + n->read_at;
		const struct frame *f = (const struct frame *)(at + 4);

		if (f->type == ETHERTYPE && f->is_echo)
			n->echoed = f->token;
		else if (f->type == ETHERTYPE)
			send_frame(n, f->from, true, f->token);
		n->read_at = ((n->read_at + 4 + (at[2] | at[3] << 8) + 3) & ~3U) % NIC_RING_BYTES;
		out16(n->port + READ_AT, (uint16_t)(n->read_at - 16));
	}
}

enum probe_status nic_ping(struct nic *n, uint32_t token)
{
	if (!n->port)
		return PROBE_NO_DEVICE;
	send_frame(n, (struct mac){ { 0xff, 0xff, 0xff, 0xff, 0xff, 0xff } }, false, token);
	for (int i = 0; i < TICKS_PER_S / 4 && n->echoed != token; i++) {
		await_tick();
		nic_serve(n);
	}
	return n->echoed == token ? PROBE_OK : PROBE_NO_ECHO;
}
