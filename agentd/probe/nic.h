/* SPDX-License-Identifier: Apache-2.0
 * The probe's NIC, an RTL8139, which both QEMU and Xen emulate. It sends nothing but the frames of
 * PROBE_PING and their echoes, with IEEE's EtherType for experiments. */
#ifndef DOMUS_PROBE_NIC_H
#define DOMUS_PROBE_NIC_H

#include "proto/probe.h"

#define NIC_RING_BYTES 8192

struct [[gnu::packed]] frame {
	struct mac {
		uint8_t bytes[6];
	} to, from;
	uint16_t type, is_echo;
	uint32_t token;
	uint8_t padding[40];
};

/* It must not move after nic_open, since the device knows its address. */
struct nic {
	uint16_t port; /* 0: there is no NIC */
	uint32_t sent, read_at;
	uint32_t echoed; /* the token of the last echo */
	struct frame out;
	alignas(4) uint8_t ring[NIC_RING_BYTES + 2048]; /* the last frame may go past the end */
};

void nic_open(struct nic *n);
/* Answers the pings that have arrived. It does not wait. */
void nic_serve(struct nic *n);
/* Waits for the echo, for a quarter of a second at most. @token is not 0. */
enum probe_status nic_ping(struct nic *n, uint32_t token);

#endif
