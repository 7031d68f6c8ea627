/* SPDX-License-Identifier: Apache-2.0
 * Addresses of one node for streams: numbers, since the loop must not wait for a name server. A plain value. */
#ifndef DOMUS_BASE_HOSTS_H
#define DOMUS_BASE_HOSTS_H

#include <stddef.h>

#define HOSTS_MAX     8 /* links that a ring can have */
#define HOST_TEXT_MAX 64

struct hosts {
	char v[HOSTS_MAX][HOST_TEXT_MAX]; /* IPv4 or IPv6; the one to be tried first stands first */
	size_t n;
};

/* Whether @text is an IPv4 or IPv6 address, without a prefix length or a zone. */
bool hosts_is_address(const char *text);
/* Whether a certificate can have @text as a host's name; its first label may be "*". */
bool hosts_is_name(const char *text);

#endif
