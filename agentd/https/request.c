/* SPDX-License-Identifier: Apache-2.0
 * One request, by libcurl. */
#include "https.h"

#include <string.h>

#define CONNECT_S 10L
#define SILENCE_S 100L /* more than the longest wait of a method */

void https_prepare(struct https *h, CURL *curl, const char *path, const char *name)
{
	struct curl_blob authority = { (void *)h->authority, strlen(h->authority), CURL_BLOB_COPY };
	_cleanup_(buf_free) struct buf url = { 0 };

	buf_printf(&url, "%s" ROUTE_PREFIX "%s%s", h->url, path, name);
	curl_easy_reset(curl);
	curl_easy_setopt(curl, CURLOPT_URL, url.data);
	curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "https");
	curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, h->error);
	curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, CONNECT_S);
	curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
	curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1L);
	curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, SILENCE_S);
	if (!authority.len)
		return;
	curl_easy_setopt(curl, CURLOPT_CAINFO_BLOB, &authority);
	curl_easy_setopt(curl, CURLOPT_CAINFO, NULL);
	curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
}

json_t *https_failure(const struct https *h, CURLcode code)
{
	bool is_untrusted =
		code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE;
	_cleanup_(buf_free) struct buf text = { 0 };
	json_t *refusal;

	buf_printf(&text, "%s: %s", h->url, h->error[0] ? h->error : curl_easy_strerror(code));
	if (code == CURLE_SSL_CACERT_BADFILE && getenv("DOMUS_CA_FILE"))
		buf_printf(&text, "; %s must be as `domus web authority` prints it",
			   getenv("DOMUS_CA_FILE"));
	else if (is_untrusted)
		buf_str(&text,
			"; see `domus login`, and for the certificate's names `domus web on`");
	refusal = translate_refusal(REPLY_NO_AGENT, text.data);
	json_object_set_new(refusal, "untrusted", json_boolean(is_untrusted));
	return refusal;
}

static size_t take(char *data, size_t size, size_t n, void *ctx)
{
	struct buf *body = ctx;

	buf_add(body, data, size * n);
	return body->len > 2 * PROTO_REPLY_MAX ? 0 : n;
}

/* libcurl sends a body again when a kept connection dies, but the first may have been applied. */
static int refuse_rewind(void *ctx, curl_off_t offset, int origin)
{
	(void)ctx, (void)offset, (void)origin;
	return CURL_SEEKFUNC_FAIL;
}

static json_t *reply_of(struct https *h, const struct buf *body)
{
	json_t *reply = translate_answer(buf_cstr(body), body->len);
	long status = 0;

	curl_easy_getinfo(h->curl, CURLINFO_RESPONSE_CODE, &status);
	if (!reply && status == 200)
		reply = json_pack("{s:b, s:o}", "ok", 1, "result",
				  json_loads(buf_cstr(body), 0, NULL));
	snprintf(h->error, sizeof(h->error), "the answer has the status %ld, and is not from Domus",
		 status);
	return reply ?: https_failure(h, CURLE_OK);
}

json_t *https_send(struct https *h, const struct https_request *request)
{
	FILE *source = request->len ? fmemopen((void *)request->body, request->len, "r") : NULL;
	_cleanup_(buf_free) struct buf body = { 0 }, credential = { 0 };
	struct curl_slist *headers;
	CURLcode code;

	buf_printf(&credential, "Authorization: Bearer %s", h->token);
	headers = curl_slist_append(curl_slist_append(NULL, credential.data),
				    request->header ?: "Expect:");
	https_prepare(h, h->curl, request->path, request->name);
	curl_easy_setopt(h->curl, CURLOPT_CUSTOMREQUEST, request->verb);
	curl_easy_setopt(h->curl, CURLOPT_HTTPHEADER, headers);
	curl_easy_setopt(h->curl, CURLOPT_UPLOAD, (long)(source != NULL));
	curl_easy_setopt(h->curl, CURLOPT_READDATA, source);
	curl_easy_setopt(h->curl, CURLOPT_SEEKFUNCTION, refuse_rewind);
	curl_easy_setopt(h->curl, CURLOPT_INFILESIZE_LARGE, (curl_off_t)request->len);
	curl_easy_setopt(h->curl, CURLOPT_WRITEFUNCTION, take);
	curl_easy_setopt(h->curl, CURLOPT_WRITEDATA, &body);
	code = curl_easy_perform(h->curl);
	curl_slist_free_all(headers);
	if (source)
		fclose(source);
	return code ? https_failure(h, code) : reply_of(h, &body);
}

json_t *https_call(struct https *h, enum method method, const json_t *params)
{
	_cleanup_(mem_freep) char *body = json_dumps(params, JSON_COMPACT) ?: mem_strdup("{}");
	json_t *reply =
		https_send(h, &(struct https_request){ "POST", "/call/", method_text(method), NULL,
						       body, strlen(body) });
	long sent = 0;

	curl_easy_getinfo(h->curl, CURLINFO_REQUEST_SIZE, &sent);
	if (sent && json_object_get(reply, "untrusted") && method_role(method) != ROLE_READ)
		json_object_update_new(
			reply, json_pack("{s:s, s:s+}", "code", reply_code_text(REPLY_UNKNOWN),
					 "error", jsonr_str(reply, "error"),
					 "; the outcome is not known, see `domus events`"));
	return reply;
}
