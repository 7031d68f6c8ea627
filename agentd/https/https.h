/* SPDX-License-Identifier: Apache-2.0
 * A client of domus-webd. All calls block. Each JSON result is a new reference, and has the form of
 * an agent's reply, also if no node has answered. */
#ifndef DOMUS_HTTPS_HTTPS_H
#define DOMUS_HTTPS_HTTPS_H

#include "base/jsonr.h"
#include "base/mem.h"
#include "rest/headers.h"
#include "rest/translate.h"

#include <curl/curl.h>

struct https {
	const char *url;       /* https://HOST:PORT */
	const char *authority; /* PEM; "": those of the system */
	char token[SECRET_SIZE];
	CURL *curl; /* it keeps the connection */
	char error[CURL_ERROR_SIZE];
};

struct https_request {
	const char *verb, *path, *name; /* the URL is ROUTE_PREFIX, @path and @name */
	const char *header;             /* one more, or NULL */
	const void *body;
	size_t len;
};

/* request.c. prepare resets @curl for a URL; failure explains why it has not worked. */
void https_prepare(struct https *h, CURL *curl, const char *path, const char *name);
json_t *https_failure(const struct https *h, CURLcode code);
json_t *https_send(struct https *h, const struct https_request *request);
json_t *https_call(struct https *h, enum method method, const json_t *params);

/* trust.c. The result is {fingerprint, authority} of a server that is not checked, and is sent nothing. */
json_t *https_look(struct https *h);

/* upload.c. Sends @size bytes of @from in pieces, and resumes after a lost connection. */
json_t *https_upload(struct https *h, const char *name, uint64_t size, int from);

/* console.c. open returns NULL if @curl is now the ticket's WebSocket; relay returns when either side ends. */
json_t *https_console_open(struct https *h, CURL *curl, const char *ticket);
/* False: the connection broke before either side closed it. */
bool https_console_relay(CURL *curl, int fd);

#endif
