/* SPDX-License-Identifier: Apache-2.0
 * domus-openapi: reads schemas.json, and prints the OpenAPI description. It is not installed. */
#include "base/mem.h"
#include "openapi/openapi.h"

#include <ctype.h>
#include <stdlib.h>

static const char *const headers[][2] = {
	{ "Idempotency-Key",
	  "a request that repeats an applied one with this key changes nothing" },
	{ "If-Match", "refuse unless the guest still has this ETag" },
	{ "Prefer", "respond-async: answer with 202 as soon as it has begun" },
	{ "Content-Range", "bytes FIRST-LAST/SIZE" },
	{ "Last-Event-ID", "continue after this id" },
};

static json_t *paths_of(json_t *all)
{
	json_t *paths = json_object();

	for (const struct route *r = routes; r < routes + n_routes; r++) {
		char verb[8] = "";

		for (size_t i = 0; r->verb[i]; i++)
			verb[i] = (char)tolower(r->verb[i]);
		if (!json_object_get(paths, r->path))
			json_object_set_new(paths, r->path, json_object());
		if (json_object_set_new(json_object_get(paths, r->path), verb,
					operation_of(all, r)) < 0) {
			fprintf(stderr, "%s %s has neither a summary nor a subcommand\n", r->verb,
				r->path);
			exit(1);
		}
	}
	return paths;
}

static json_t *components_of(json_t *all)
{
	json_t *schemas = json_object(), *parameters = json_object(), *form;
	const char *name;

	json_object_foreach(all, name, form)
		json_object_set_new(schemas, name, schema_of(all, form));
	for (size_t i = 0; i < ARRAY_SIZE(headers); i++)
		json_object_set_new(parameters, headers[i][0],
				    json_pack("{s:s, s:s, s:s, s:o}", "name", headers[i][0], "in",
					      "header", "description", headers[i][1], "schema",
					      schema_named(all, "string")));
	return json_pack("{s:o, s:o, s:{s:{s:s, s:s}, s:{s:s, s:s, s:s}}}", "schemas", schemas,
			 "parameters", parameters, "securitySchemes", "token", "type", "http",
			 "scheme", "bearer", "session", "type", "apiKey", "in", "cookie", "name",
			 SESSION_COOKIE);
}

int main(void)
{
	json_error_t error;
	json_auto_t *all = json_loadf(stdin, JSON_REJECT_DUPLICATES, &error), *description = NULL;

	if (!all) {
		fprintf(stderr, "schemas.json, line %d: %s\n", error.line, error.text);
		return 1;
	}
	description = json_pack("{s:s, s:{s:s, s:s, s:s}, s:[{s:s}], s:[{s:[]}, {s:[]}], s:o, s:o}",
				"openapi", "3.1.0", "info", "title", "Domus", "version",
				DOMUS_VERSION, "description",
				"x-role is the least role that an operation needs, and x-command "
				"the subcommand of domus(8) that does the same. Keys that end with "
				"_us are microseconds; a time counts from 1970, UTC.",
				"servers", "url", ROUTE_PREFIX, "security", "token", "session",
				"paths", paths_of(all), "components", components_of(all));
	return json_dumpf(description, stdout, JSON_COMPACT) < 0 || puts("") < 0;
}
