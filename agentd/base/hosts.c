/* SPDX-License-Identifier: Apache-2.0
 * Numeric addresses of nodes. */
#include "hosts.h"

#include <arpa/inet.h>
#include <string.h>

#define NAME_BYTES  253
#define LABEL_BYTES 63
#define LABEL_SIGNS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"

bool hosts_is_address(const char *text)
{
	struct in6_addr bytes;

	return inet_pton(AF_INET, text, &bytes) == 1 || inet_pton(AF_INET6, text, &bytes) == 1;
}

bool hosts_is_name(const char *text)
{
	for (const char *at = strncmp(text, "*.", 2) ? text : text + 2;; at++) {
		size_t len = strspn(at, LABEL_SIGNS);

		if (!len || len > LABEL_BYTES || *at == '-')
			return false;
		at += len;
		if (*at != '.')
			return !*at && at - text <= NAME_BYTES;
	}
}
