/* SPDX-License-Identifier: Apache-2.0
 * What a guest says about itself. All of it is bounded and well-formed, and none of it is trusted:
 * it is shown, and decides nothing. */
#ifndef DOMUS_HYPERVISOR_GUEST_INFO_H
#define DOMUS_HYPERVISOR_GUEST_INFO_H

#include <stddef.h>
#include <stdint.h>

#define GUEST_ADDRESSES_MAX   16
#define GUEST_FILESYSTEMS_MAX 16
#define ADDRESS_TEXT_SIZE     46
#define MAC_BYTES             6

struct guest_address {
	bool ipv6;
	uint8_t bytes[16];      /* an IPv4 address has the first four, and the rest is zero */
	uint8_t mac[MAC_BYTES]; /* of its interface; zero: not known */
};

struct guest_filesystem {
	char mountpoint[96], type[16];
	uint64_t used_bytes, total_bytes; /* at most INT64_MAX; used is at most total */
};

/* A plain value. Texts are UTF-8 without control characters; "": not told. */
struct guest_info {
	char hostname[128], os[96], kernel[64];
	size_t n_addresses, n_filesystems;
	struct guest_address addresses[GUEST_ADDRESSES_MAX];
	struct guest_filesystem filesystems[GUEST_FILESYSTEMS_MAX];
};

/* False for what no other machine can log in to: unspecified, loopback, link-local, multicast. */
bool address_is_usable(const struct guest_address *a);
/* The MAC addresses are not compared. */
bool address_equal(const struct guest_address *a, const struct guest_address *b);
const char *address_text(const struct guest_address *a, char ret[static ADDRESS_TEXT_SIZE]);
/* Reads "52:54:00:12:34:56". @ret is zero if @text is anything else. */
void mac_parse(const char *text, uint8_t ret[static MAC_BYTES]);
/* Copies as many whole characters as fit. Control characters and broken UTF-8 become '?'. */
void guest_text_copy(char *ret, size_t size, const char *text);

#endif
