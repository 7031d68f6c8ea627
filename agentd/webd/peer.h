/* SPDX-License-Identifier: Apache-2.0
 * Passes a request on to the domus-webd of another node, whose certificate it checks. That node's
 * agent checks the caller's credential or ticket. Both calls use the exchange's `state`. */
#ifndef DOMUS_WEBD_PEER_H
#define DOMUS_WEBD_PEER_H

#include "exchange.h"

/* Whether another node has passed this request on; then it goes no further. */
bool peer_has_sent(const struct exchange *x);

/* As exchange_ask, on @node. */
void peer_ask(struct exchange *x, const char *node, enum method method, const json_t *params,
	      step_fn *next);
/* Opens the WebSocket of a checked @ticket. @opened gets the descriptor of its frames. */
void peer_open_console(struct exchange *x, const char *node, const char *ticket,
		       void (*opened)(struct exchange *x, int fd));
void peer_close_all(struct server *s);

#endif
