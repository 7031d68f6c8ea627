/* SPDX-License-Identifier: Apache-2.0
 * The headers of all responses, and errors as RFC 9457 has them. */
#include "respond.h"

#include "base/jsonr.h"
#include "base/mem.h"
#include "rest/translate.h"

#include <inttypes.h>
#include <stdarg.h>

#define TYPE_PROBLEM "application/problem+json"

/* Read in both directions; the first row counts. Any other status is a bad request. */
static const struct {
	enum reply_code code;
	unsigned status;
} statuses[] = {
	{ REPLY_BAD_REQUEST, 400 }, { REPLY_DENIED, 403 },     { REPLY_DENIED, 401 },
	{ REPLY_NOT_FOUND, 404 },   { REPLY_REFUSED, 409 },    { REPLY_EXISTS, 409 },
	{ REPLY_BUSY, 409 },        { REPLY_BUSY, 429 },       { REPLY_CHANGED, 412 },
	{ REPLY_FAILED, 422 },      { REPLY_KEY_REUSED, 422 }, { REPLY_NO_AGENT, 503 },
	{ REPLY_NOT_QUORATE, 503 }, { REPLY_NO_AGENT, 502 },   { REPLY_UNKNOWN, 504 },
};

static const char *const defaults[][2] = {
	{ "Cache-Control", "no-store" },
	{ "Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'" },
	{ "Referrer-Policy", "same-origin" },
	{ "X-Content-Type-Options", "nosniff" },
};

/* The library refuses a value with a line break. */
void respond_header(struct exchange *x, const char *name, const char *fmt, ...)
{
	char value[1024];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(value, sizeof(value), fmt, ap);
	va_end(ap);
	MHD_add_response_header(x->response, name, value);
}

void respond_stream(struct exchange *x, unsigned status, const char *type,
		    struct MHD_Response *response)
{
	const struct stamp stamp = agent_stamp(x->server->agent);

	exchange_respond(x, status, response);
	for (size_t i = 0; i < ARRAY_SIZE(defaults); i++)
		if (!MHD_get_response_header(response, defaults[i][0]))
			MHD_add_response_header(response, defaults[i][0], defaults[i][1]);
	if (type)
		MHD_add_response_header(response, "Content-Type", type);
	MHD_add_response_header(response, "Domus-Current", stamp.current ? "true" : "false");
	if (x->caller.user[0])
		respond_header(x, "Domus-Index", "%" PRIu64, stamp.index);
}

void respond(struct exchange *x, unsigned status, const char *type, struct MHD_Response *response)
{
	respond_stream(x, status, type, response);
	connection_enter(x->connection, PHASE_READER);
}

static void release(void *bytes)
{
	json_decref(bytes);
}

void respond_bytes(struct exchange *x, unsigned status, const char *type, json_t *bytes)
{
	respond(x, status, type,
		MHD_create_response_from_buffer_with_free_callback_cls(
			json_string_length(bytes), (void *)json_string_value(bytes), release,
			json_incref(bytes)));
}

static int append(const char *text, size_t len, void *out)
{
	buf_add(out, text, len);
	return 0;
}

json_t *respond_render(const json_t *value)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	json_dump_callback(value, append, &text, JSON_COMPACT | JSON_ENCODE_ANY);
	buf_char(&text, '\n');
	return json_stringn_nocheck(text.data, text.len);
}

void respond_json(struct exchange *x, unsigned status, const json_t *value)
{
	json_auto_t *bytes = respond_render(value);

	respond_bytes(x, status, TYPE_JSON, bytes);
}

unsigned respond_status_of(const json_t *refusal)
{
	enum reply_code code = reply_code_parse(jsonr_str(refusal, "code"));
	uint64_t given = jsonr_u64(refusal, "status");

	if (given >= 400 && given < 600)
		return (unsigned)given;
	if (json_object_get(refusal, "unauthenticated"))
		return MHD_HTTP_UNAUTHORIZED;
	for (size_t i = 0; i < ARRAY_SIZE(statuses); i++)
		if (statuses[i].code == code)
			return statuses[i].status;
	return MHD_HTTP_INTERNAL_SERVER_ERROR;
}

static json_t *refusal_with(unsigned status, const char *detail)
{
	enum reply_code code = REPLY_BAD_REQUEST;
	json_t *refusal;

	for (size_t i = ARRAY_SIZE(statuses); i-- > 0;)
		code = statuses[i].status == status ? statuses[i].code : code;
	refusal = translate_refusal(code, detail);
	json_object_set_new(refusal, "status", json_integer(status));
	return refusal;
}

static json_t *render_problem(const json_t *refusal)
{
	unsigned status = respond_status_of(refusal);
	json_auto_t *problem = json_pack(
		"{s:i, s:s, s:s, s:s, s:O*, s:O*}", "status", (int)status, "title",
		MHD_get_reason_phrase_for(status), "code", jsonr_str(refusal, "code"), "detail",
		jsonr_str(refusal, "error"), "request", json_object_get(refusal, "request"),
		"result", json_object_get(refusal, "result"));

	return respond_render(problem);
}

void respond_refusal(struct exchange *x, json_t *refusal)
{
	json_auto_t *bytes = render_problem(refusal);
	unsigned status = respond_status_of(refusal);

	respond_bytes(x, status, TYPE_PROBLEM, bytes);
	if (status == MHD_HTTP_UNAUTHORIZED)
		respond_header(x, "WWW-Authenticate", "Bearer realm=\"domus\"");
	if (status == MHD_HTTP_TOO_MANY_REQUESTS || status == MHD_HTTP_SERVICE_UNAVAILABLE)
		respond_header(x, "Retry-After", "5");
}

void respond_problem(struct exchange *x, unsigned status, const char *fmt, ...)
{
	json_auto_t *refusal = NULL;
	char detail[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(detail, sizeof(detail), fmt, ap);
	va_end(ap);
	refusal = refusal_with(status, detail);
	x->refused(x, refusal);
}

void respond_without_library(const struct server *s, unsigned status, const char *detail,
			     struct buf *out)
{
	json_auto_t *refusal = refusal_with(status, detail), *bytes = render_problem(refusal);

	buf_printf(out,
		   "HTTP/1.1 %u %s\r\nConnection: close\r\nContent-Type: " TYPE_PROBLEM
		   "\r\nContent-Length: %zu\r\nDomus-Current: %s\r\n\r\n%s",
		   status, MHD_get_reason_phrase_for(status), json_string_length(bytes),
		   agent_stamp(s->agent).current ? "true" : "false", json_string_value(bytes));
}
