/* SPDX-License-Identifier: Apache-2.0
 * The members of an outline's objects. */
#include "keys.h"

#include "base/mem.h"

#include <string.h>

static const struct {
	json_type json;
	const char *name, *unit;
} types[] = {
	[KEY_TEXT] = { JSON_STRING, "a text in double quotes", " bytes" },
	[KEY_NUMBER] = { JSON_INTEGER, "a whole number, without quotes or unit", "" },
	[KEY_BOOL] = { JSON_TRUE, "true or false", "" },
	[KEY_OBJECT] = { JSON_OBJECT, "an object", " members" },
	[KEY_ARRAY] = { JSON_ARRAY, "an array", " members" },
};

static int check_value(const struct key *k, const json_t *value, struct err *ret_err)
{
	/* Each of these is 0 for a value of another type. */
	json_int_t size = json_integer_value(value) +
			  (json_int_t)(json_string_length(value) + json_array_size(value) +
				       json_object_size(value));

	if ((json_is_false(value) ? JSON_TRUE : json_typeof(value)) != types[k->type].json)
		return err_set(ret_err, -EINVAL, "\"%s\" must be %s", k->name, types[k->type].name);
	if (size < k->min || size > k->max)
		return err_set(ret_err, -EINVAL, "\"%s\" is out of range: %lld to %lld%s, not %lld",
			       k->name, k->min, k->max, types[k->type].unit, size);
	return 0;
}

static int check_member(const struct key *keys, const char *name, const json_t *value,
			struct err *ret_err)
{
	for (const struct key *k = keys; k->name; k++)
		if (!strcmp(k->name, name))
			return check_value(k, value, ret_err);
	return err_set(ret_err, -EINVAL, "there is no key \"%.64s\": see OUTLINES in domus-api(7)",
		       name);
}

int keys_check(json_t *object, const struct key *keys, struct err *ret_err)
{
	const char *name;
	json_t *value;
	void *next;

	if (!json_is_object(object))
		return err_set(ret_err, -EINVAL, "an object in { } must stand here");
	json_object_foreach_safe(object, next, name, value) {
		if (json_is_null(value))
			json_object_del(object, name);
		else if (check_member(keys, name, value, ret_err) < 0)
			return -EINVAL;
	}
	for (const struct key *k = keys; k->name; k++)
		if (k->required && !json_object_get(object, k->name))
			return err_set(ret_err, -EINVAL, "\"%s\" is missing", k->name);
	return 0;
}

const char *key_text(const json_t *object, const char *key, const char *absent)
{
	const json_t *value = json_object_get(object, key);

	return value ? json_string_value(value) : absent;
}

json_int_t key_number(const json_t *object, const char *key, json_int_t absent)
{
	const json_t *value = json_object_get(object, key);

	return value ? json_integer_value(value) : absent;
}

bool key_bool(const json_t *object, const char *key, bool absent)
{
	const json_t *value = json_object_get(object, key);

	return value ? json_is_true(value) : absent;
}
