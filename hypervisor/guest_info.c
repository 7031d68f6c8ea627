/* SPDX-License-Identifier: Apache-2.0
 * Checks of the addresses and texts that come from a guest. */
#include "guest_info.h"

#include "base/utf8.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

static bool ipv4_is_usable(const uint8_t *b)
{
	return b[0] != 0 && b[0] != IN_LOOPBACKNET && b[0] < 224 && !(b[0] == 169 && b[1] == 254);
}

bool address_is_usable(const struct guest_address *a)
{
	const uint8_t *b = a->bytes;

	if (!a->ipv6)
		return ipv4_is_usable(b);
	/* Global unicast, 2000::/3, and unique local, fc00::/7. */
	return (b[0] & 0xe0) == 0x20 || (b[0] & 0xfe) == 0xfc;
}

bool address_equal(const struct guest_address *a, const struct guest_address *b)
{
	return a->ipv6 == b->ipv6 && !memcmp(a->bytes, b->bytes, sizeof(a->bytes));
}

const char *address_text(const struct guest_address *a, char ret[static ADDRESS_TEXT_SIZE])
{
	return inet_ntop(a->ipv6 ? AF_INET6 : AF_INET, a->bytes, ret, ADDRESS_TEXT_SIZE);
}

void mac_parse(const char *text, uint8_t ret[static MAC_BYTES])
{
	if (sscanf(text, "%2hhx:%2hhx:%2hhx:%2hhx:%2hhx:%2hhx", ret, ret + 1, ret + 2, ret + 3,
		   ret + 4, ret + 5) != MAC_BYTES)
		memset(ret, 0, MAC_BYTES);
}

/* C0, DEL and C1. */
static bool is_control(const char *text)
{
	const unsigned char *c = (const unsigned char *)text;

	return c[0] < ' ' || c[0] == 0x7f || (c[0] == 0xc2 && c[1] < 0xa0);
}

void guest_text_copy(char *ret, size_t size, const char *text)
{
	size_t used = 0;

	while (*text) {
		size_t len = utf8_length(text);
		bool fine = len && !is_control(text);
		size_t copied = fine ? len : 1;

		if (used + copied >= size)
			break;
		memcpy(ret + used, fine ? text : "?", copied);
		used += copied;
		text += len ?: 1;
	}
	ret[used] = '\0';
}
