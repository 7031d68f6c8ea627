/* SPDX-License-Identifier: Apache-2.0
 * Reads and checks the parameters of a request. All input is hostile. */
#ifndef DOMUS_REST_DECODE_H
#define DOMUS_REST_DECODE_H

#include "routes.h"

#include "base/err.h"

#define BODY_MAX       PROTO_REQUEST_MAX /* bytes */
#define BODY_DEPTH_MAX (PROTO_DEPTH_MAX - 2)

/* A new JSON object; an empty body is {}. NULL: -EBADMSG. */
json_t *decode_body(const struct buf *body, struct err *ret_err);

/*
 * @path and @query are objects of texts. Returns a new object with the typed values of all
 * parameters that are given. NULL: -EBADMSG, since one is unknown, missing, misplaced or wrong.
 */
json_t *decode_request(const struct route *r, json_t *path, json_t *query, const struct buf *body,
		       struct err *ret_err);

/* What a value of this type must be, for people. */
const char *decode_wanted(enum value_type type);

#endif
