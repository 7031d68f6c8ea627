/* SPDX-License-Identifier: Apache-2.0
 * Reads XML from elsewhere. */
#include "xml.h"

#include <libxml/parser.h>
#include <string.h>

int xml_read_file(const char *path, size_t max_mib, struct buf *out, struct err *ret_err)
{
	FILE *f = strcmp(path, "-") ? fopen(path, "re") : stdin;
	char chunk[65536];
	size_t n;
	int failure;

	if (!f)
		return err_set(ret_err, -errno, "%s", strerror(errno));
	while (out->len <= max_mib << 20 && (n = fread(chunk, 1, sizeof(chunk), f)) > 0)
		buf_add(out, chunk, n);
	failure = ferror(f) ? errno : 0;
	if (f != stdin)
		fclose(f);
	if (failure)
		return err_set(ret_err, -failure, "%s", strerror(failure));
	if (out->len > max_mib << 20)
		return err_set(ret_err, -EFBIG, "the file is larger than %zu MiB", max_mib);
	return 0;
}

/* Entities can only be declared in a DOCTYPE, so the parser stops before it reads one. */
static void refuse_doctype(void *ctx, const xmlChar *name, const xmlChar *id, const xmlChar *url)
{
	xmlParserCtxt *parser = ctx;

	(void)name;
	(void)id;
	(void)url;
	err_set(parser->_private, -EINVAL, "the file has a DOCTYPE, which is not read: remove it");
	xmlStopParser(parser);
}

static void keep_first_error(void *ctx, const xmlError *error)
{
	struct err *err = ctx;

	if (!err->code && error->level == XML_ERR_FATAL)
		err_set(err, -EINVAL, "line %d is not well-formed XML: xmllint says why",
			error->line);
}

int xml_parse(const struct buf *text, xmlDoc **ret, struct err *ret_err)
{
	xmlParserCtxt *parser = xmlNewParserCtxt();
	struct err err = { 0 };
	xmlDoc *doc;

	if (!parser)
		abort();
	parser->_private = &err;
	parser->sax->internalSubset = refuse_doctype;
	/* Older versions of libxml2 declare the error without const. */
	xmlSetStructuredErrorFunc(&err, (xmlStructuredErrorFunc)keep_first_error);
	doc = xmlCtxtReadMemory(parser, buf_cstr(text), (int)text->len, NULL, NULL,
				XML_PARSE_NONET | XML_PARSE_NOCDATA);
	xmlSetStructuredErrorFunc(NULL, NULL);
	xmlFreeParserCtxt(parser);
	if (!doc || err.code) {
		xmlFreeDoc(doc);
		return err_set(ret_err, -EINVAL, "%s",
			       err.code ? err.text : "the file holds no XML");
	}
	*ret = doc;
	return 0;
}

bool xml_is(const xmlNode *e, const char *name)
{
	return e && e->type == XML_ELEMENT_NODE && (!name || !strcmp((const char *)e->name, name));
}

static xmlNode *seek(xmlNode *e, const char *name)
{
	while (e && !xml_is(e, name))
		e = e->next;
	return e;
}

xmlNode *xml_child(const xmlNode *e, const char *name)
{
	return e ? seek(e->children, name) : NULL;
}

xmlNode *xml_next(const xmlNode *e, const char *name)
{
	return e ? seek(e->next, name) : NULL;
}

const char *xml_attr(const xmlNode *e, const char *name)
{
	const xmlAttr *a = xml_is(e, NULL) ? xmlHasProp(e, (const xmlChar *)name) : NULL;

	return a && a->children ? (const char *)a->children->content : "";
}

const char *xml_text(const xmlNode *e)
{
	for (xmlNode *part = e ? e->children : NULL; part; part = part->next)
		if (part->type == XML_TEXT_NODE && !xmlIsBlankNode(part))
			return (const char *)part->content;
	return "";
}
