/* SPDX-License-Identifier: Apache-2.0
 * Describes one route, with the words of the command line's help. */
#include "openapi.h"

#include "base/mem.h"
#include "cli/cli.h"
#include "rest/decode.h"

#include <string.h>

static const char *const forms[VALUE_TYPE_MAX] = {
	[VALUE_NAME] = "string",
	[VALUE_NODE] = "string",
	[VALUE_TEXT] = "string",
	[VALUE_NUMBER] = "integer",
	[VALUE_BOOL] = "boolean",
	[VALUE_OBJECT] = "object",
	[VALUE_OBJECT_OR_TEXT] = "object|string",
	[VALUE_SIZE] = "string",
	[VALUE_PATTERN] = "string",
	[VALUE_NAMES] = "[string]",
	[VALUE_SETTINGS] = "Settings",
	[VALUE_FILE] = "string",
	[VALUE_FILES] = "Files",
};

static void replace(char *text, const char *any, char by)
{
	while ((text = strpbrk(text, any)))
		*text++ = by;
}

static const char *help_of(const struct route_param *p)
{
	_cleanup_(mem_freep) char *option = mem_strdup(p->name);

	replace(option, "_", '-');
	for (int o = 0; o < OPT_MAX && p->use == USE_OPTION && !*p->help; o++)
		if (!strcmp(cli_options[o].name + 2, option))
			return cli_options[o].help;
	return p->help;
}

static json_t *schema_of_param(json_t *all, const struct route_param *p)
{
	json_t *schema = schema_named(all, forms[p->type]);
	const char *help = help_of(p);

	if (p->type >= VALUE_SIZE)
		json_object_set_new(
			schema, "description",
			json_sprintf("%s%s%s", decode_wanted(p->type), *help ? "; " : "", help));
	else if (*help)
		json_object_set_new(schema, "description", json_string(help));
	if (p->type == VALUE_NUMBER)
		json_object_set_new(schema, "minimum", json_integer((json_int_t)p->min));
	if (p->type == VALUE_NUMBER && p->max < INT64_MAX)
		json_object_set_new(schema, "maximum", json_integer((json_int_t)p->max));
	return schema;
}

static json_t *parameters_of(json_t *all, const struct route *r)
{
	const struct route_params rows = route_params(r);
	const struct {
		const char *name;
		bool applies;
	} headers[] = { { "Idempotency-Key", route_takes_key(r) },
			{ "If-Match", route_takes_revision(r) },
			{ "Prefer", r->waits || r->task },
			{ "Content-Range", r->kind == ROUTE_UPLOAD },
			{ "Last-Event-ID", r->kind == ROUTE_EVENTS } };
	json_t *list = json_array();

	for (size_t i = 0; i < rows.n; i++) {
		enum param_place place = route_place(r, rows.v[i]);

		if (place <= PLACE_QUERY)
			json_array_append_new(
				list,
				json_pack("{s:s, s:s, s:b, s:o}", "name", rows.v[i]->name, "in",
					  place == PLACE_PATH ? "path" : "query", "required",
					  place == PLACE_PATH || rows.v[i]->required, "schema",
					  schema_of_param(all, rows.v[i])));
	}
	for (size_t i = 0; i < ARRAY_SIZE(headers); i++)
		if (headers[i].applies)
			json_array_append_new(list, json_pack("{s:s+}", "$ref",
							      "#/components/parameters/",
							      headers[i].name));
	return list;
}

static json_t *content_of(const char *type, json_t *schema)
{
	return json_pack("{s:{s:o}}", type, "schema", schema);
}

static json_t *body_with(const char *type, bool required, json_t *schema)
{
	return json_pack("{s:b, s:o}", "required", (int)required, "content",
			 content_of(type, schema));
}

/* NULL: it has none. */
static json_t *body_of(json_t *all, const struct route *r)
{
	json_auto_t *members = json_object(), *required = json_array();
	const struct route_params rows = route_params(r);

	if (r->kind == ROUTE_UPLOAD)
		return body_with("application/octet-stream", true, json_object());
	for (size_t i = 0; i < rows.n; i++) {
		const struct route_param *p = rows.v[i];

		if (route_place(r, p) == PLACE_BODY)
			return body_with("application/json", p->required, schema_of_param(all, p));
		if (route_place(r, p) != PLACE_MEMBER)
			continue;
		json_object_set_new(members, p->name, schema_of_param(all, p));
		if (p->required)
			json_array_append_new(required, json_string(p->name));
	}
	if (!json_object_size(members))
		return NULL;
	return body_with("application/json", json_array_size(required),
			 json_pack("{s:s, s:O, s:O, s:b}", "type", "object", "properties", members,
				   "required", required, "additionalProperties", 0));
}

static json_t *response_with(const char *description, const char *type, json_t *schema)
{
	return json_pack("{s:s, s:o}", "description", description, "content",
			 content_of(type, schema));
}

static json_t *success_of(json_t *all, const struct route *r)
{
	_cleanup_(buf_free) struct buf form = { 0 };

	if (strchr(r->result, '/'))
		return response_with("done", r->result, schema_named(all, "string"));
	buf_str(&form, r->result);
	if (r->plan && strcmp(r->plan_result, r->result) != 0)
		buf_printf(&form, "|%s", r->plan_result);
	if (route_takes_key(r) && (!r->task || r->task_if))
		buf_str(&form, "|Repeated");
	return response_with(r->plan ? "done; or with plan=true, the plan" : "done",
			     "application/json", schema_named(all, form.data));
}

static json_t *responses_of(json_t *all, const struct route *r)
{
	json_t *responses = json_object();

	if (r->kind == ROUTE_CONSOLE || r->kind == ROUTE_EVENTS)
		json_object_set_new(responses, "101",
				    json_pack("{s:s}", "description",
					      r->result
						      ? "a WebSocket; each text is a StreamMessage"
						      : "a WebSocket with binary messages"));
	if (r->result)
		json_object_set_new(responses, "200", success_of(all, r));
	if (r->waits || r->task)
		json_object_set_new(responses, "202",
				    response_with("begun, after Prefer: respond-async",
						  "application/json",
						  schema_named(all, "Accepted")));
	json_object_set_new(responses, "default",
			    response_with("refused or failed", "application/problem+json",
					  schema_named(all, "Problem")));
	return responses;
}

static const char *summary_of(const char *id)
{
	char name[128];

	for (const struct cli_noun *noun = cli_nouns; noun->name; noun++)
		for (const struct cli_verb *verb = noun->verbs; verb->name; verb++) {
			snprintf(name, sizeof(name), "%s%s%s", noun->name, *verb->name ? " " : "",
				 verb->name);
			if (!strcmp(name, id))
				return verb->help;
		}
	return NULL;
}

/* "{pool}", "/{name}", "--disk-size={disk_size}", "{rules:file}": docs/api.md explains them. */
static json_t *word_of(const struct route_param *p)
{
	bool is_file = p->type == VALUE_FILE || p->type == VALUE_FILES || p->type == VALUE_OBJECT;
	_cleanup_(buf_free) struct buf word = { 0 };

	if (p->use == USE_WORD)
		return json_string(p->name);
	if (p->use == USE_SUFFIX)
		buf_char(&word, p->separator);
	if (p->use == USE_OPTION) {
		buf_printf(&word, "--%s=", p->name);
		replace(word.data, "_", '-');
	}
	buf_printf(&word, "{%s%s}", p->name, is_file ? ":file" : "");
	return json_string(word.data);
}

static json_t *words_of(const struct route *r)
{
	json_t *words = r->kind == ROUTE_COMMAND ? json_array() : NULL;

	for (const struct route_param *p = r->own; words && p && p->name; p++)
		if (p->use >= USE_ARGUMENT && p->use <= USE_WORD)
			json_array_append_new(words, word_of(p));
	return words;
}

json_t *operation_of(json_t *all, const struct route *r)
{
	const char *command = r->command ?: "";
	_cleanup_(mem_freep) char *words = mem_strndup(
		command, (size_t)((strstr(command, " --") ?: strchr(command, 0)) - command));
	const char *summary = r->summary ?: summary_of(words);
	enum role role = method_role(r->method);

	replace(words, " -", '_');
	return json_pack("{s:s, s:s, s:s*, s:[s%], s:s, s:s*, s:o*, s:o*, s:o, s:o*, s:o}",
			 "operationId", r->id ?: words, "summary", summary, "description",
			 r->kind == ROUTE_METHOD && !r->member ? method_help(r->method) : NULL,
			 "tags", r->path + 1, strcspn(r->path + 1, "/"), "x-role",
			 role_text(role == ROLE_HOSTS ? ROLE_ADMIN : role), "x-command", r->command,
			 "x-words", words_of(r), "security",
			 route_needs_credential(r) ? NULL : json_array(), "parameters",
			 parameters_of(all, r), "requestBody", body_of(all, r), "responses",
			 responses_of(all, r));
}
