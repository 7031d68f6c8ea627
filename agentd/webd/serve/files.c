/* SPDX-License-Identifier: Apache-2.0
 * The files that are built into the program, so that it needs none of the host's. */
#include "serve.h"

/* xterm writes style elements, and noVNC makes images of its data. Scripts come only from here. */
#define PAGE_POLICY \
	"default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; " \
	"object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
#define FOR_EVER "max-age=31536000, immutable" /* an asset's name has its checksum */

struct bytes {
	const unsigned char *at;
	size_t len;
};

struct file {
	const char *path, *type;
	struct bytes plain, gzip;
};

static const unsigned char description[] = {
#embed "openapi.json"
};

/* Defines files[]. The first is the page itself. */
#include <console/files.inc>

static struct MHD_Response *response_of(struct bytes b)
{
	return MHD_create_response_from_buffer(b.len, (void *)b.at, MHD_RESPMEM_PERSISTENT);
}

void serve_description(struct exchange *x)
{
	respond(x, MHD_HTTP_OK, TYPE_JSON,
		response_of((struct bytes){ description, sizeof(description) }));
}

/* Only the page knows the paths of its views. A program that mistypes a route still gets 404. */
static const struct file *find_file(const struct exchange *x)
{
	for (size_t i = 1; i < ARRAY_SIZE(files); i++)
		if (!strcmp(files[i].path, x->path))
			return &files[i];
	if (!strncmp(x->path, "/api/", strlen("/api/")))
		return NULL;
	return !strcmp(x->path, "/") || header_has(exchange_header(x, "Accept"), "text/html")
		       ? files
		       : NULL;
}

bool serve_page(struct exchange *x)
{
	bool takes_gzip = header_has(exchange_header(x, "Accept-Encoding"), "gzip");
	const struct file *file = find_file(x);
	struct MHD_Response *response;

	if (!file || strcmp(x->verb, "GET") != 0)
		return false;
	response = response_of(takes_gzip ? file->gzip : file->plain);
	MHD_add_response_header(response, "Vary", "Accept-Encoding");
	if (takes_gzip)
		MHD_add_response_header(response, "Content-Encoding", "gzip");
	if (file == files)
		MHD_add_response_header(response, "Content-Security-Policy", PAGE_POLICY);
	else
		MHD_add_response_header(response, "Cache-Control", FOR_EVER);
	respond(x, MHD_HTTP_OK, file->type, response);
	return true;
}
