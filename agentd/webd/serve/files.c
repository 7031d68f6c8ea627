/* SPDX-License-Identifier: Apache-2.0
 * The files that are built into the program, so that it needs none of the host's. */
#include "serve.h"

#define EMBED(name, path) \
	extern const char name[]; /* NOLINT(bugprone-macro-parentheses): a declaration */ \
	__asm__(".pushsection .rodata\n" #name ": .incbin \"" path "\"\n.byte 0\n.popsection")

EMBED(description, "openapi.json");
EMBED(login_html, "agentd/webd/page/login.html");
EMBED(login_css, "agentd/webd/page/login.css");
EMBED(login_js, "agentd/webd/page/login.js");

static const struct {
	const char *path, *type, *text;
} pages[] = {
	{ "/", "text/html; charset=utf-8", login_html },
	{ "/login", "text/html; charset=utf-8", login_html },
	{ "/login.css", "text/css", login_css },
	{ "/login.js", "text/javascript", login_js },
};

static void respond_with(struct exchange *x, const char *type, const char *text)
{
	respond(x, MHD_HTTP_OK, type,
		MHD_create_response_from_buffer(strlen(text), (void *)text,
						MHD_RESPMEM_PERSISTENT));
}

void serve_description(struct exchange *x)
{
	respond_with(x, TYPE_JSON, description);
}

bool serve_page(struct exchange *x)
{
	for (size_t i = 0; i < ARRAY_SIZE(pages) && !strcmp(x->verb, "GET"); i++)
		if (!strcmp(pages[i].path, x->path)) {
			respond_with(x, pages[i].type, pages[i].text);
			return true;
		}
	return false;
}
