/* SPDX-License-Identifier: Apache-2.0
 * The addresses that machines use, from the ARP and IPv6 neighbour discovery that the host receives.
 * No other traffic leaves the kernel, and nothing is sent. */
#ifndef DOMUS_INVENTORY_SNIFFER_H
#define DOMUS_INVENTORY_SNIFFER_H

#include "hypervisor/guest_info.h"

#include <net/if.h>

struct sighting {
	char interface[IF_NAMESIZE]; /* on which the host has received it; "": the frame told nothing */
	struct guest_address address;
};

/* The sender's usable address and its MAC address, if that Ethernet frame tells them. */
bool sighting_in(const uint8_t *frame, size_t len, struct guest_address *ret);

struct sniffer {
	/* Takes one frame; false if none waits. It does not block. */
	bool (*next)(struct sniffer *s, struct sighting *ret);
};

/*
 * The real one. It has one socket for all interfaces, since closing such a socket blocks for 10 ms and
 * more. Without CAP_NET_RAW it logs a warning, and sees nothing.
 */
struct sniffer *sniffer_new(void);
void sniffer_free(struct sniffer *s); /* accepts NULL */

#endif
