/* SPDX-License-Identifier: Apache-2.0
 * What both ends of a stream do alike. */
#ifndef DOMUS_NET_STREAM_PRIV_H
#define DOMUS_NET_STREAM_PRIV_H

#include <stdint.h>
#include <sys/socket.h>

/* Returns the address's length, or 0 when @host is no number. Asks no name server. */
socklen_t stream_address(const char *host, uint16_t port, struct sockaddr_storage *ret);
/* As QEMU expects a connection: it blocks, and sends at once what is written. */
void stream_make_ready(int fd);

#endif
