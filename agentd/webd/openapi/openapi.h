/* SPDX-License-Identifier: Apache-2.0
 * The parts of the OpenAPI description. Each result is a new reference. */
#ifndef DOMUS_OPENAPI_OPENAPI_H
#define DOMUS_OPENAPI_OPENAPI_H

#include "rest/routes.h"

/*
 * A type in the short form of schemas.json, which is @all, as JSON Schema. The forms are:
 *
 *	"integer", "string", ...	as in JSON Schema; "any" is any value
 *	"Guest"				another member of @all
 *	"'stopped'"			that text
 *	"Guest|null"			one of these
 *	"[Guest]", [FORM]		a list
 *	{"key": FORM, "key?": FORM}	an object; "*" stands for any key, and "+" adds a type's keys
 *
 * An unknown name ends the program.
 */
json_t *schema_of(json_t *all, json_t *form);
json_t *schema_named(json_t *all, const char *form);

json_t *operation_of(json_t *all, const struct route *r);

#endif
