/* SPDX-License-Identifier: Apache-2.0
 * XML as items. The parser drops the prefixes of names, and reads no DOCTYPE and so no entity. */
#include "item.h"

#include <expat.h>
#include <stdlib.h>

struct parser {
	XML_Parser expat;
	struct item *open;
	int skipped_lines, depth, count;
	const char *refusal;
};

static int line_of(const struct parser *p)
{
	return (int)XML_GetCurrentLineNumber(p->expat) + p->skipped_lines;
}

static void refuse(struct parser *p, const char *why)
{
	p->refusal = why;
	XML_StopParser(p->expat, XML_FALSE);
}

static const char *without_prefix(const char *name)
{
	return strchr(name, ':') ? strchr(name, ':') + 1 : name;
}

static void on_start(void *ctx, const char *name, const char **attributes)
{
	struct parser *p = ctx;

	p->open = item_add(p->open, without_prefix(name), "", line_of(p));
	for (; *attributes; attributes += 2, p->count++) {
		_cleanup_(buf_free) struct buf marked = { 0 };

		buf_printf(&marked, "@%s", without_prefix(attributes[0]));
		if (strncmp(attributes[0], "xmlns", 5))
			item_add(p->open, marked.data, attributes[1], p->open->line);
	}
	if (++p->depth > ITEM_DEPTH_MAX || ++p->count > ITEM_COUNT_MAX)
		refuse(p, ITEM_TOO_MANY);
}

static void on_end(void *ctx, const char *name)
{
	struct parser *p = ctx;
	_cleanup_(mem_freep) char *text = buf_take(&p->open->value);

	(void)name;
	buf_str(&p->open->value, item_trim(text));
	p->open = p->open->parent;
	p->depth--;
}

static void on_text(void *ctx, const char *text, int len)
{
	buf_add(&((struct parser *)ctx)->open->value, text, (size_t)len);
}

static void on_doctype(void *ctx, const char *name, const char *url, const char *id, int inner)
{
	(void)name, (void)url, (void)id, (void)inner;
	refuse(ctx, "the file has a DOCTYPE, which is not read: remove it");
}

int syntax_xml_in(const char *text, struct item *root, struct err *ret_err)
{
	struct parser p = { .expat = XML_ParserCreate("UTF-8"), .open = root };
	int r = 0;

	if (!p.expat)
		abort();
	for (; *text && strchr(" \t\n", *text); text++)
		p.skipped_lines += *text == '\n';
	XML_SetUserData(p.expat, &p);
	XML_SetElementHandler(p.expat, on_start, on_end);
	XML_SetCharacterDataHandler(p.expat, on_text);
	XML_SetStartDoctypeDeclHandler(p.expat, on_doctype);
	if (XML_Parse(p.expat, text, (int)strlen(text), XML_TRUE) != XML_STATUS_OK) {
		_cleanup_(buf_free) struct buf why = { 0 };
		XML_Index at = XML_GetCurrentByteIndex(p.expat);

		buf_printf(&why, "the XML is damaged or cut off: %s",
			   XML_ErrorString(XML_GetErrorCode(p.expat)));
		r = syntax_error(line_of(&p), at < 0 ? "" : text + at, p.refusal ?: why.data,
				 ret_err);
	}
	XML_ParserFree(p.expat);
	return r;
}

static void value_out(const struct item *it, struct buf *out)
{
	for (const char *p = buf_cstr(&it->value); *p; p++)
		if (strchr("<>&\"", *p))
			buf_printf(out, "&#%d;", *p);
		else
			buf_char(out, *p);
}

static void element_out(struct item *it, int indent, struct buf *out)
{
	bool nests = item_first(it, "[!@]*");

	buf_printf(out, "%*s<%s", indent, "", it->name);
	for (ITEM_EACH(attribute, it, "@*")) {
		buf_printf(out, " %s=\"", attribute->name + 1);
		value_out(attribute, out);
		buf_char(out, '"');
	}
	if (!nests && !it->value.len) {
		buf_str(out, "/>\n");
		return;
	}
	buf_str(out, nests ? ">\n" : ">");
	value_out(it, out);
	for (ITEM_EACH(child, it, "[!@]*"))
		element_out(child, indent + 2, out);
	buf_printf(out, "%*s</%s>\n", nests ? indent : 0, "", it->name);
}

void syntax_xml_out(const struct item *root, struct buf *out)
{
	element_out(root->first, 0, out);
}
