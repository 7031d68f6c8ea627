/* SPDX-License-Identifier: Apache-2.0
 * A guest's screen or serial port as a WebSocket. The call that has redeemed the ticket stays open,
 * since the agent cuts the console when that ends. */
#include "serve.h"

#include "webd/peer.h"
#include "webd/websocket.h"

static void clear(struct exchange *x)
{
	websocket_free(x->state);
}

static void opened_there(struct exchange *x, int fd)
{
	x->state = websocket_forward(x, fd);
	x->clear = clear;
}

static void redeemed(struct exchange *x, json_t *reply)
{
	const json_t *place = json_object_get(reply, "result");
	int fd = agent_call_take_fd(x->call);

	if (fd >= 0) {
		x->state = websocket_relay(x, fd);
		x->clear = clear;
	} else if (peer_has_sent(x) || json_is_true(json_object_get(place, "here"))) {
		respond_problem(x, MHD_HTTP_CONFLICT,
				"the guest has just left its node; try again");
	} else {
		peer_open_console(x, jsonr_str(place, "node"), jsonr_str(x->values, "ticket"),
				  opened_there);
	}
}

void serve_console(struct exchange *x)
{
	if (websocket_check(x))
		exchange_ask(x, METHOD_CONSOLE_REDEEM, json_incref(x->values), redeemed);
}
