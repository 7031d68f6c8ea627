/* SPDX-License-Identifier: Apache-2.0
 * The members of an outline's objects, checked against a table so that each error names its key.
 * Private to this folder. */
#ifndef DOMUS_OUTLINE_KEYS_H
#define DOMUS_OUTLINE_KEYS_H

#include "base/err.h"

#include <jansson.h>

enum key_type { KEY_TEXT, KEY_NUMBER, KEY_BOOL, KEY_OBJECT, KEY_ARRAY };

struct key {
	const char *name; /* NULL ends a table */
	enum key_type type;
	json_int_t min, max; /* a number's value, a text's bytes, an array's or object's members */
	bool required;
};

/* Removes members that are null and checks the rest. -EINVAL with the key and what it must be. */
int keys_check(json_t *object, const struct key *keys, struct err *ret_err);

/* Of a checked object; @absent where it lacks the key. The text stays the object's. */
const char *key_text(const json_t *object, const char *key, const char *absent);
json_int_t key_number(const json_t *object, const char *key, json_int_t absent);
bool key_bool(const json_t *object, const char *key, bool absent);

#endif
