/* SPDX-License-Identifier: Apache-2.0
 * The server's side of a WebSocket, with frames by wslay. No call blocks. */
#ifndef DOMUS_WEBD_WEBSOCKET_H
#define DOMUS_WEBD_WEBSOCKET_H

#include "exchange.h"

struct websocket;

bool websocket_is_wanted(const struct exchange *x);
/* False: the request is no valid handshake, and is answered. */
bool websocket_check(struct exchange *x);

/*
 * Each answers a checked request; the exchange's `clear` must free the result. relay takes over @fd,
 * and carries its bytes as binary messages. forward does the same for an @fd that has frames itself.
 */
struct websocket *websocket_relay(struct exchange *x, int fd);
struct websocket *websocket_forward(struct exchange *x, int fd);
/* For text that we send. @drained is called with the exchange whenever nothing waits to be sent. */
struct websocket *websocket_accept(struct exchange *x, env_fn *drained);
void websocket_free(struct websocket *w); /* accepts NULL */

void websocket_send(struct websocket *w, const char *text);
bool websocket_is_drained(const struct websocket *w);
/* Closes it after what waits to be sent. */
void websocket_finish(struct websocket *w);

#endif
