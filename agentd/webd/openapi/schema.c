/* SPDX-License-Identifier: Apache-2.0
 * Expands the short form of types. Objects stay open, since a later version may add keys. */
#include "openapi.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

static json_t *list_of(json_t *items)
{
	return json_pack("{s:s, s:o}", "type", "array", "items", items);
}

static json_t *find(json_t *all, const char *name)
{
	if (json_object_get(all, name))
		return json_object_get(all, name);
	fprintf(stderr, "schemas.json has no type %s\n", name);
	exit(1);
}

static json_t *one_named(json_t *all, char *name)
{
	if (*name == '[' || *name == '\'') {
		name[strlen(name) - 1] = '\0';
		return *name == '[' ? list_of(one_named(all, name + 1))
				    : json_pack("{s:s}", "const", name + 1);
	}
	if (*name < 'a' && find(all, name))
		return json_pack("{s:s+}", "$ref", "#/components/schemas/", name);
	if (!strcmp(name, "object"))
		return json_pack("{s:s, s:b}", "type", name, "additionalProperties", 1);
	if (!strcmp(name, "integer"))
		return json_pack("{s:s, s:s}", "type", name, "format", "int64");
	return strcmp(name, "any") != 0 ? json_pack("{s:s}", "type", name) : json_object();
}

json_t *schema_named(json_t *all, const char *form)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(form);
	json_t *choices;

	if (!strchr(copy, '|'))
		return one_named(all, copy);
	choices = json_array();
	for (char *rest = copy; rest;)
		json_array_append_new(choices, one_named(all, strsep(&rest, "|")));
	return json_pack("{s:o}", "anyOf", choices);
}

static void add_members(json_t *all, json_t *form, json_t *schema)
{
	const char *key;
	json_t *member;

	json_object_foreach(form, key, member) {
		size_t len = strcspn(key, "?");

		if (*key == '+') {
			add_members(all, find(all, json_string_value(member)), schema);
		} else if (*key == '*') {
			json_object_set_new(schema, "additionalProperties", schema_of(all, member));
		} else {
			json_object_setn_new(json_object_get(schema, "properties"), key, len,
					     schema_of(all, member));
			if (!key[len])
				json_array_append_new(json_object_get(schema, "required"),
						      json_string(key));
		}
	}
}

json_t *schema_of(json_t *all, json_t *form)
{
	json_t *schema;

	if (json_is_string(form))
		return schema_named(all, json_string_value(form));
	if (json_is_array(form))
		return list_of(schema_of(all, json_array_get(form, 0)));
	schema = json_pack("{s:s, s:{}, s:[]}", "type", "object", "properties", "required");
	add_members(all, form, schema);
	return schema;
}
