/* SPDX-License-Identifier: Apache-2.0
 * The handlers of requests. Each responds, now or after it has asked the agent. */
#ifndef DOMUS_WEBD_SERVE_H
#define DOMUS_WEBD_SERVE_H

#include "webd/respond.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "rest/translate.h"

/* serve.c. route finds the route once the head is there; serve checks the request, and calls one of the others. */
void serve_route(struct exchange *x);
void serve(struct exchange *x);
/* Adds what Idempotency-Key and If-Match say to @params, and returns those. */
json_t *serve_conditions(const struct exchange *x, json_t *params);
bool serve_flag(const struct exchange *x, const char *name);

/* identify.c. Sets the caller's user from its token, and calls @known; or refuses. */
void serve_identify(struct exchange *x, void (*known)(struct exchange *x));

/* method.c. result responds with a reply's result, as the route describes it. */
void serve_method(struct exchange *x);
void serve_visit(struct exchange *x);
void serve_call(struct exchange *x);
void serve_result(struct exchange *x, json_t *reply);
/* Appends @text in percent-encoding. */
void serve_escape(struct buf *out, const char *text);

void serve_browse(struct exchange *x);
void serve_command(struct exchange *x);
void serve_console(struct exchange *x);
void serve_upload(struct exchange *x);
void serve_metrics(struct exchange *x);
void serve_redfish(struct exchange *x);

/* session.c */
void serve_login(struct exchange *x);
void serve_logout(struct exchange *x);

/* events.c. wake: the ledger may have new events. */
void serve_events(struct exchange *x);
void events_wake(struct server *s);

/* files.c. page returns false, without a response, if it has none for the path. */
void serve_description(struct exchange *x);
bool serve_page(struct exchange *x);

#endif
