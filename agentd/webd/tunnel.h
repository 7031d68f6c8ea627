/* SPDX-License-Identifier: Apache-2.0
 * TLS on one socket, and its plain bytes on another. libmicrohttpd's own TLS would carry a WebSocket
 * in pieces of 8 bytes. A side that does not read stops the other. No call blocks. */
#ifndef DOMUS_WEBD_TUNNEL_H
#define DOMUS_WEBD_TUNNEL_H

#include "poller.h"

#include <openssl/ssl.h>

/* Its user sets the members up to @ctx. It must not move. */
struct tunnel {
	struct poller *poller;
	env_fn *heard;   /* plain bytes have arrived; may be NULL */
	env_fn *closing; /* the plain side has ended, and the rest is on its way; may be NULL */
	env_fn *ended;   /* calls tunnel_close */
	void *ctx;

	SSL *ssl;
	struct watch outer, inner;
	struct buf inward, outward;
	bool lingers; /* all is sent; unread input would make the kernel discard it */
};

/* Takes over @socket and @ssl, also on failure. Returns the caller's end for the plain bytes, or -1. */
int tunnel_open(struct tunnel *t, int socket, SSL *ssl);
/* Cuts the plain side off, and sends @text instead. */
void tunnel_finish(struct tunnel *t, const char *text);
void tunnel_close(struct tunnel *t);

#endif
