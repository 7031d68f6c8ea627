/* SPDX-License-Identifier: Apache-2.0
 * Members of JSON objects that may be anything. */
#ifndef DOMUS_BASE_JSONR_H
#define DOMUS_BASE_JSONR_H

#include <stddef.h>
#include <stdint.h>

struct json_t;

/* The member if it has that type, else "", 0 or NULL. It belongs to @object, which may be NULL. */
const char *jsonr_str(const struct json_t *object, const char *key);
uint64_t jsonr_u64(const struct json_t *object, const char *key);
const struct json_t *jsonr_object(const struct json_t *object, const char *key);

/* Whether a text nests at most @max deep. It looks only at brackets outside of strings, so it is cheap to ask before parsing. */
bool jsonr_depth_ok(const char *text, size_t len, int max);

#endif
