/* SPDX-License-Identifier: Apache-2.0
 * Numeric addresses of nodes. */
#include "hosts.h"

#include <arpa/inet.h>

bool hosts_is_address(const char *text)
{
	struct in6_addr bytes;

	return inet_pton(AF_INET, text, &bytes) == 1 || inet_pton(AF_INET6, text, &bytes) == 1;
}
