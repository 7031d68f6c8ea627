/* SPDX-License-Identifier: Apache-2.0
 * One check for each type. A name is checked here, and not only by the agent, since domus would
 * take `*` for all guests. */
#include "decode.h"

#include "headers.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "base/saved.h"

#include <inttypes.h>
#include <string.h>

#define ALNUM     "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
#define NAME_LEN  63
#define STARS_MAX 3 /* each multiplies the time of a match */

static bool is_word(const char *s)
{
	return strspn(s, ALNUM) && !s[strspn(s, ALNUM "._-")] && strlen(s) <= NAME_LEN;
}

static bool is_name(json_t *v)
{
	return is_word(json_string_value(v) ?: "");
}

static bool is_line(json_t *v)
{
	for (const char *c = json_string_value(v); c && *c; c++)
		if ((unsigned char)*c < ' ' || *c == 0x7f)
			return false;
	return json_is_string(v);
}

static bool is_node(json_t *v)
{
	return is_line(v) && json_string_length(v) && json_string_length(v) <= NAME_LEN;
}

static bool is_number(json_t *v)
{
	return json_is_integer(v) && json_integer_value(v) >= 0;
}

static bool is_bool(json_t *v)
{
	return json_is_boolean(v);
}

static bool is_object(json_t *v)
{
	return json_is_object(v);
}

static bool is_text(json_t *v)
{
	return json_is_string(v);
}

static bool is_object_or_text(json_t *v)
{
	return is_object(v) || is_text(v);
}

static bool is_pattern(json_t *v)
{
	int stars = 0;

	for (const char *c = json_string_value(v); c && *c; c++)
		stars += *c == '*';
	return is_line(v) && json_string_length(v) <= NAME_LEN && stars <= STARS_MAX;
}

/* An empty list must not mean all. */
static bool are_names(json_t *v)
{
	for (size_t i = 0; i < json_array_size(v); i++)
		if (!is_name(json_array_get(v, i)))
			return false;
	return json_array_size(v);
}

static bool are_settings(json_t *v)
{
	const char *key;
	json_t *value;

	json_object_foreach(v, key, value)
		if (!is_word(key) || json_is_object(value) || json_is_array(value) ||
		    json_is_real(value))
			return false;
	return is_object(v);
}

static bool are_files(json_t *v)
{
	const char *key;
	json_t *value;

	json_object_foreach(v, key, value)
		if (!is_text(value))
			return false;
	return json_object_size(v);
}

static const struct {
	bool (*fits)(json_t *v);
	const char *wanted;
} types[VALUE_TYPE_MAX] = {
	[VALUE_NAME] = { is_name, "a name of up to 63 letters, digits, '.', '_' and '-' that "
				  "begins with a letter or a digit" },
	[VALUE_NODE] = { is_node, "a node's name" },
	[VALUE_TEXT] = { is_line, "one line of text" },
	[VALUE_NUMBER] = { is_number, "a whole number" },
	[VALUE_BOOL] = { is_bool, "true or false" },
	[VALUE_OBJECT] = { is_object, "an object" },
	[VALUE_OBJECT_OR_TEXT] = { is_object_or_text, "an object, or its text" },
	[VALUE_SIZE] = { is_line, "a text with a unit, such as \"10G\"" },
	[VALUE_PATTERN] = { is_pattern, "a shell pattern of up to 63 bytes and three '*'" },
	[VALUE_NAMES] = { are_names, "a list of one or more names" },
	[VALUE_SETTINGS] = { are_settings, "an object of texts, whole numbers, booleans and null" },
	[VALUE_FILE] = { is_text, "the content of a file, as text" },
	[VALUE_FILES] = { are_files,
			  "an object that maps relative paths to the files' content, as text" },
};

const char *decode_wanted(enum value_type type)
{
	return types[type].wanted;
}

/* A body may be a file that an editor has saved. The parser's own message may quote a password. */
json_t *decode_body(const struct buf *body, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	json_auto_t *object = NULL;
	json_error_t error;
	struct err err;

	if (!body->len)
		return json_object();
	buf_add(&text, body->data, body->len);
	if (saved_clean(&text, &err) < 0)
		err_set(ret_err, -EBADMSG, "the body: %s", err.text);
	else if (!jsonr_depth_ok(buf_cstr(&text), text.len, BODY_DEPTH_MAX))
		err_set(ret_err, -EBADMSG, "the body is nested deeper than %d", BODY_DEPTH_MAX);
	else if (!(object = json_loadb(buf_cstr(&text), text.len, JSON_REJECT_DUPLICATES, &error)))
		err_set(ret_err, -EBADMSG, "the body is not JSON: line %d, column %d: %.*s",
			error.line, error.column,
			(int)((strstr(error.text, " near ") ?: strchr(error.text, 0)) - error.text),
			error.text);
	else if (!json_is_object(object))
		err_set(ret_err, -EBADMSG, "the body must be a JSON object");
	else
		return TAKE_PTR(object);
	return NULL;
}

struct decoder {
	const struct route *route;
	struct route_params rows;
	json_t *values;
	struct err *err;
};

/* A text that is not of its type stays a text, and is refused later. */
static json_t *typed(const struct route_param *p, json_t *text)
{
	const char *s = json_string_value(text) ?: "";
	uint64_t n;

	if (p->type == VALUE_NUMBER && header_number(s, &n))
		return json_integer((json_int_t)n);
	if (p->type == VALUE_BOOL && (!strcmp(s, "true") || !strcmp(s, "false")))
		return json_boolean(*s == 't');
	return json_incref(text);
}

static int refuse_unknown(const struct decoder *d, const char *name)
{
	_cleanup_(buf_free) struct buf known = { 0 };

	if (!strcmp(name, "plan"))
		return err_set(d->err, -EBADMSG, "this route has no plan; nothing was changed");
	for (size_t i = 0; i < d->rows.n; i++)
		if (route_place(d->route, d->rows.v[i]) != PLACE_PATH)
			buf_printf(&known, "%s%s", known.len ? ", " : "", d->rows.v[i]->name);
	return err_set(d->err, -EBADMSG, "unknown parameter \"%.64s\": this route takes %s", name,
		       known.len ? known.data : "none");
}

static int take_one(struct decoder *d, const struct route_param *p, json_t *given,
		    enum param_place place)
{
	static const char *const places[] = { [PLACE_PATH] = "in the path",
					      [PLACE_QUERY] = "in the query string",
					      [PLACE_MEMBER] = "in the JSON body",
					      [PLACE_BODY] = "the whole body" };
	json_auto_t *value = place <= PLACE_QUERY ? typed(p, given) : json_incref(given);
	uint64_t n = (uint64_t)json_integer_value(value);

	if (route_place(d->route, p) != place)
		return err_set(d->err, -EBADMSG, "parameter \"%s\" must be %s", p->name,
			       places[route_place(d->route, p)]);
	if (json_is_null(value))
		return 0;
	if (!types[p->type].fits(value))
		return err_set(d->err, -EBADMSG, "parameter \"%s\" must be %s", p->name,
			       types[p->type].wanted);
	if (p->type == VALUE_NUMBER && (n < p->min || n > p->max))
		return err_set(d->err, -EBADMSG,
			       "parameter \"%s\" must be from %" PRIu64 " to %" PRIu64, p->name,
			       p->min, p->max);
	return json_object_set(d->values, p->name, value);
}

static int take_all(struct decoder *d, json_t *given, enum param_place place)
{
	const char *name;
	json_t *value;

	json_object_foreach(given, name, value) {
		size_t i = 0;

		while (i < d->rows.n && strcmp(d->rows.v[i]->name, name) != 0)
			i++;
		if ((i < d->rows.n ? take_one(d, d->rows.v[i], value, place)
				   : refuse_unknown(d, name)) < 0)
			return -EBADMSG;
	}
	return 0;
}

static int take_body(struct decoder *d, const struct buf *body)
{
	json_auto_t *object = decode_body(body, d->err), *whole = NULL;

	if (!object)
		return -EBADMSG;
	if (!d->route->body || !json_object_size(object))
		return take_all(d, object, PLACE_MEMBER);
	whole = json_pack("{s:O}", d->route->body, object);
	return take_all(d, whole, PLACE_BODY);
}

static int check_complete(const struct decoder *d)
{
	for (size_t i = 0; i < d->rows.n; i++) {
		const struct route_param *p = d->rows.v[i];

		if (!p->required || json_object_get(d->values, p->name))
			continue;
		if (route_place(d->route, p) == PLACE_BODY)
			return err_set(d->err, -EBADMSG, "the body must hold the %s, and is empty",
				       p->name);
		return err_set(d->err, -EBADMSG, "parameter \"%s\" is missing", p->name);
	}
	return 0;
}

json_t *decode_request(const struct route *r, json_t *path, json_t *query, const struct buf *body,
		       struct err *ret_err)
{
	json_auto_t *values = json_object();
	struct decoder d = { r, route_params(r), values, ret_err };

	if (take_all(&d, query, PLACE_QUERY) < 0 || take_all(&d, path, PLACE_PATH) < 0 ||
	    take_body(&d, body) < 0 || check_complete(&d) < 0)
		return NULL;
	return TAKE_PTR(values);
}
