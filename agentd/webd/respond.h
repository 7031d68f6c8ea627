/* SPDX-License-Identifier: Apache-2.0
 * Responses. Each tells the ledger's index, and whether this node has a majority. An exchange gets
 * one; respond_header adds to it afterwards. */
#ifndef DOMUS_WEBD_RESPOND_H
#define DOMUS_WEBD_RESPOND_H

#include "exchange.h"

#define TYPE_JSON "application/json"

/* Takes over @response. @type may be NULL. */
void respond(struct exchange *x, unsigned status, const char *type, struct MHD_Response *response);
/* The same for one that may last for ever. */
void respond_stream(struct exchange *x, unsigned status, const char *type,
		    struct MHD_Response *response);
/* Keeps a reference to @bytes, a JSON string, instead of a copy. */
void respond_bytes(struct exchange *x, unsigned status, const char *type, json_t *bytes);
void respond_json(struct exchange *x, unsigned status, const json_t *value);
/* A new JSON string with the text of @value. */
json_t *respond_render(const json_t *value);
void respond_header(struct exchange *x, const char *name, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

/* A refusal of the agent as problem+json. Its key "status", if it has one, overrides the usual. */
void respond_refusal(struct exchange *x, json_t *refusal);
unsigned respond_status_of(const json_t *refusal);
/* Makes a refusal, and gives it to the exchange's `refused`. */
void respond_problem(struct exchange *x, unsigned status, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* Appends a whole HTTP message with such a problem. */
void respond_without_library(const struct server *s, unsigned status, const char *detail,
			     struct buf *out);

#endif
