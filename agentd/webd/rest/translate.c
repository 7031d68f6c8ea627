/* SPDX-License-Identifier: Apache-2.0
 * Makes requests of routes, and answers of results. No value can become an option: it stands after
 * "--", or after its own option's "=". */
#include "translate.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <fnmatch.h>
#include <string.h>

#define PROGRAM "domus: "

static bool is_filtered(const struct route *r, const json_t *values)
{
	for (const struct route_param *p = r->own; p && p->name; p++)
		if (p->use == USE_FILTER && json_object_get(values, p->name))
			return true;
	return false;
}

json_t *translate_params(const struct route *r, const json_t *values)
{
	const struct route_params rows = route_params(r);
	json_t *params = json_object();

	for (size_t i = 0; i < rows.n; i++)
		if (rows.v[i]->use == USE_METHOD)
			json_object_set(params, rows.v[i]->name,
					json_object_get(values, rows.v[i]->name));
	if (jsonr_u64(values, "limit") && route_method_pages(r) && !is_filtered(r, values)) {
		json_object_set(params, "limit", json_object_get(values, "limit"));
		json_object_set(params, "offset", json_object_get(values, "offset"));
	}
	return params;
}

static void add_plain(struct buf *word, const json_t *value)
{
	if (json_is_integer(value))
		buf_i64(word, json_integer_value(value));
	else if (json_is_boolean(value))
		buf_str(word, json_is_true(value) ? "true" : "false");
	else
		buf_str(word, json_string_value(value) ?: "");
}

static void add_value(struct buf *word, json_t *files, const struct route_param *p, json_t *value)
{
	_cleanup_(mem_freep) char *text =
		p->type == VALUE_OBJECT ? json_dumps(value, JSON_COMPACT) : NULL;

	if (text || p->type == VALUE_FILE) {
		json_object_set_new(files, p->name, text ? json_string(text) : json_incref(value));
		buf_str(word, p->name);
	} else if (p->type == VALUE_FILES) {
		json_object_update(files, value);
		buf_str(word, ".");
	} else {
		add_plain(word, value);
	}
}

static void add_option(json_t *words, json_t *files, const struct route_param *p, json_t *value)
{
	_cleanup_(buf_free) struct buf word = { 0 };

	buf_str(&word, "--");
	for (const char *c = p->name; *c; c++)
		buf_add(&word, *c == '_' ? "-" : c, 1);
	if (p->type != VALUE_BOOL) {
		buf_char(&word, '=');
		add_value(&word, files, p, value);
	}
	if (!json_is_false(value))
		json_array_append_new(words, json_string(word.data));
}

static void add_settings(json_t *words, json_t *settings)
{
	const char *key;
	json_t *value;

	json_object_foreach(settings, key, value) {
		_cleanup_(buf_free) struct buf word = { 0 };

		buf_printf(&word, "%s=", key);
		add_plain(&word, value);
		json_array_append_new(words, json_string(word.data));
	}
}

static void add_argument(json_t *words, json_t *files, const struct route_param *p, json_t *value)
{
	_cleanup_(buf_free) struct buf word = { 0 };
	size_t last = json_array_size(words) - 1;

	if (p->use == USE_SUFFIX) {
		buf_printf(&word, "%s%c", json_string_value(json_array_get(words, last)),
			   p->separator);
		json_array_remove(words, last);
	}
	add_value(&word, files, p, value);
	json_array_append_new(words, json_string(buf_cstr(&word)));
}

json_t *translate_command(const struct route *r, const char *head, const json_t *values)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(head);
	json_t *words = json_array(), *files = json_object();
	json_auto_t *arguments = json_pack("[s]", "--");

	for (char *rest = copy; rest;)
		json_array_append_new(words, json_string(strsep(&rest, " ")));
	for (const struct route_param *p = r->own; p && p->name; p++) {
		json_t *value = json_object_get(values, p->name);

		if (p->use == USE_WORD)
			json_array_append_new(arguments, json_string(p->name));
		else if (p->type == VALUE_SETTINGS)
			add_settings(arguments, value);
		else if (p->type == VALUE_NAMES)
			json_array_extend(arguments, value);
		else if (value && p->use == USE_OPTION)
			add_option(words, files, p, value);
		else if (value && (p->use == USE_ARGUMENT || p->use == USE_SUFFIX))
			add_argument(arguments, files, p, value);
	}
	json_array_extend(words, arguments);
	return json_pack("{s:o, s:o}", "words", words, "files", files);
}

json_t *translate_refusal(enum reply_code code, const char *text)
{
	return json_pack("{s:b, s:s, s:o}", "ok", 0, "code", reply_code_text(code), "error",
			 json_string(text) ?: json_string("the request is not UTF-8"));
}

json_t *translate_answer(const char *body, size_t len)
{
	json_auto_t *answer = json_loadb(body, len, 0, NULL);

	if (*jsonr_str(answer, "detail"))
		json_object_update_new(answer, json_pack("{s:b, s:s}", "ok", 0, "error",
							 jsonr_str(answer, "detail")));
	return json_object_get(answer, "ok") ? TAKE_PTR(answer) : NULL;
}

static json_t *messages_of(const char *errors, struct buf *joined)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(errors);
	json_t *messages = json_array();

	for (char *rest = copy, *line; (line = strsep(&rest, "\n"));) {
		line += strncmp(line, PROGRAM, strlen(PROGRAM)) != 0 ? 0 : strlen(PROGRAM);
		if (*line && json_array_append_new(messages, json_string(line)) == 0)
			buf_printf(joined, "%s%s", joined->len ? "\n" : "", line);
	}
	return messages;
}

/* The exit code of a subcommand that only reads may be a verdict, as that of `diff`. */
json_t *translate_output(const json_t *ended, bool only_reads)
{
	_cleanup_(buf_free) struct buf said = { 0 };
	json_auto_t *output = json_loads(jsonr_str(ended, "output"), 0, NULL),
		    *messages = messages_of(jsonr_str(ended, "errors"), &said);
	const json_t *error = json_object_get(output, "error");
	enum reply_code code = reply_code_parse(jsonr_str(error, "code"));
	json_t *result = json_object_get(output, "result"), *refusal;
	int exit_code = (int)jsonr_u64(ended, "exit_code");

	if (result && (!exit_code || only_reads))
		return json_pack("{s:b, s:O, s:O*}", "ok", 1, "result", result, "messages",
				 said.len ? messages : NULL);
	refusal = translate_refusal(code > REPLY_OK ? code : reply_code_of_exit(exit_code ?: 1),
				    said.len ? said.data : "the command has failed");
	json_object_set(refusal, "result", result);
	json_object_set(refusal, "request", json_object_get(error, "request"));
	return refusal;
}

bool translate_matches(const struct route *r, const json_t *values, const json_t *member)
{
	for (const struct route_param *p = r->own; p && p->name; p++)
		if (p->use == USE_FILTER && json_object_get(values, p->name) &&
		    fnmatch(jsonr_str(values, p->name), jsonr_str(member, p->name), 0) != 0)
			return false;
	return true;
}

json_t *translate_list(const struct route *r, const json_t *values, const json_t *list,
		       size_t *ret_total)
{
	uint64_t offset = jsonr_u64(values, "offset"),
		 limit = jsonr_u64(values, "limit") ?: UINT64_MAX;
	json_t *page = json_array(), *member;
	size_t i;

	*ret_total = 0;
	json_array_foreach(list, i, member)
		if (translate_matches(r, values, member) && (*ret_total)++ >= offset &&
		    json_array_size(page) < limit)
			json_array_append(page, member);
	return page;
}
