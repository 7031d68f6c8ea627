/* SPDX-License-Identifier: Apache-2.0
 * One HTTP request with its response, on libmicrohttpd. An exchange is freed only from the loop,
 * so it stays valid during each call here. */
#ifndef DOMUS_WEBD_EXCHANGE_H
#define DOMUS_WEBD_EXCHANGE_H

#include "listener.h"

#include "rest/routes.h"

#include <microhttpd.h>

struct exchange;
/* @reply is the agent's whole reply, and is borrowed. */
typedef void step_fn(struct exchange *x, json_t *reply);

struct exchange {
	struct server *server;
	struct connection *connection; /* NULL: the client has gone */
	struct MHD_Connection *http;
	char *target;            /* as it was sent */
	const char *verb, *path; /* HEAD counts as GET */
	struct buf body;
	struct caller caller;
	const struct route *route;
	json_t *values; /* its parameters; at first only those of the path */

	/* What its handler sets. */
	step_fn *refused; /* default: respond_refusal */
	void *state;
	void (*clear)(struct exchange *x); /* frees @state when the exchange or its client ends */
	/* Takes the body as it arrives; false: no more until exchange_wake. NULL: @body gets it all. */
	bool (*take)(struct exchange *x, const char *data, size_t len);

	/* Its one request to the agent. */
	struct agent_call *call;
	struct cache_reader reader;
	step_fn *next;

	/* Private. */
	enum { STAGE_NEW, STAGE_READING, STAGE_SERVING, STAGE_ANSWERED } stage;
	bool is_suspended;
	unsigned status;
	struct MHD_Response *response;
};

/* For server.c and listener.c. add takes over the plain end of a tunnel. */
bool http_open(struct server *s);
void http_close(struct server *s);
void http_add(struct server *s, int fd);
void exchange_abandon(struct exchange *x);

/* NULL: it is missing. */
const char *exchange_header(const struct exchange *x, const char *name);
/* A new object of texts. NULL: a parameter is repeated, or is not UTF-8. */
json_t *exchange_query(const struct exchange *x);

/* Takes over @response. */
void exchange_respond(struct exchange *x, unsigned status, struct MHD_Response *response);
/* For streams: libmicrohttpd calls nothing of @x between these two. */
void exchange_suspend(struct exchange *x);
void exchange_wake(struct exchange *x);

/* Asks the agent for the caller, and goes on with @next or with `refused`. Takes over @params. */
void exchange_ask(struct exchange *x, enum method method, json_t *params, step_fn *next);
/* The same through the cache, which may go on at once. */
void exchange_read(struct exchange *x, enum method method, json_t *params, step_fn *next);

#endif
