/* SPDX-License-Identifier: Apache-2.0
 * A relay's connection, with or without TLS. No call blocks. */
#ifndef DOMUS_NET_RELAY_LINK_H
#define DOMUS_NET_RELAY_LINK_H

#include "relay.h"

#include <sys/types.h>

struct link {
	int fd;
	struct ssl_st *tls; /* NULL: plain */
	const char *key;
	ssize_t batch;   /* bytes that are encrypted, and not all sent yet */
	short waits_for; /* poll's events, added by each call that gives -EAGAIN */
};

/* The first read or write begins the handshake. @link must not move until link_close. */
int link_open(struct link *link, const struct relay_conf *conf, struct err *ret_err);
void link_close(struct link *link);
bool link_is_ready(const struct link *link); /* its handshake is over */

/*
 * The number of bytes; -EAGAIN; -ECONNRESET at the end of the connection; -EPROTO: TLS has failed.
 * After -EAGAIN a write must be repeated with the same data.
 */
ssize_t link_read(struct link *link, void *data, size_t len);
ssize_t link_write(struct link *link, const void *data, size_t len);

#endif
