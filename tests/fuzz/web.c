/* SPDX-License-Identifier: Apache-2.0
 * The parsers of the HTTPS API. */
#include "fuzz.h"

#include "base/mem.h"
#include "rest/decode.h"
#include "rest/headers.h"
#include "rest/metrics.h"
#include "rest/translate.h"

#include <assert.h>
#include <string.h>

static void check_header(const char *value)
{
	char secret[SECRET_SIZE], address[INET6_ADDRSTRLEN];
	uint64_t at, size;

	assert(!header_number(value, &at) || at < INT64_MAX);
	assert(!header_revision(value, &at) || at);
	assert(!header_range(value, 10, &at, &size) || at + 10 <= size);
	assert(!header_has(value, "websocket") || strcasestr(value, "websocket"));
	assert(!header_is_origin(value, "n1") || !strcasecmp(value, "https://n1"));
	assert(!header_last_address(value, address) || !strpbrk(address, " \r\n"));
	assert(!(header_secret(value, secret) || header_bearer(value, secret)) ||
	       !strpbrk(secret, " \r\n"));
}

static void check_command(const struct route *r, const json_t *values)
{
	json_auto_t *command = translate_command(r, "head", values);
	size_t options = 0;

	for (const struct route_param *p = r->own; p && p->name; p++)
		options += p->use == USE_OPTION &&
			   !json_is_false(json_object_get(values, p->name) ?: json_false());
	assert(!strcmp(
		json_string_value(json_array_get(json_object_get(command, "words"), 1 + options)),
		"--"));
}

static void check_request(char *line, const struct buf *body)
{
	json_auto_t *path = json_object(), *query = json_object(), *values = NULL,
		    *list = json_pack("[{s:s}]", "name", "web1");
	const char *verb = strsep(&line, " "), *target = strsep(&line, " ");
	_cleanup_(buf_free) struct buf allowed = { 0 };
	const struct route *r = route_find(verb, target ?: "", path, &allowed);

	while (line) {
		const char *key = strsep(&line, "=");

		json_object_set_new(query, key, json_string(strsep(&line, " ")));
	}
	values = r ? decode_request(r, path, query, body, NULL) : NULL;
	if (!values)
		return;
	assert(r->plan || !json_object_get(query, "plan"));
	check_command(r, values);
	json_decref(translate_params(r, values));
	json_decref(translate_list(r, values, list, &(size_t){ 0 }));
}

static void check_answer(const struct buf *body)
{
	json_auto_t *json = decode_body(body, NULL), *reply = translate_output(json, false);
	_cleanup_(buf_free) struct buf text = { 0 };

	assert(json_is_boolean(json_object_get(reply, "ok")));
	json_decref(translate_answer(buf_cstr(body), body->len));
	metrics_write(json, &text);
	for (const char *line = text.data; *line; line = strchr(line, '\n') + 1)
		assert(!strncmp(line, "# ", 2) || !strncmp(line, "domus_", 6));
}

void fuzz_web(const char *text, size_t len)
{
	_cleanup_(buf_free) struct buf all = { 0 }, body = { 0 };
	char *rest, *line;

	buf_add(&all, text, len);
	buf_char(&all, '\n');
	rest = all.data;
	line = strsep(&rest, "\n");
	check_header(strsep(&rest, "\n") ?: "");
	if (rest && rest < all.data + len)
		buf_add(&body, rest, (size_t)(all.data + len - rest));
	check_request(line, &body);
	check_answer(&body);
}
