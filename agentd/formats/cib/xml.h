/* SPDX-License-Identifier: Apache-2.0
 * Reads XML from elsewhere: bounded, without network and without entities. */
#ifndef DOMUS_CIB_XML_H
#define DOMUS_CIB_XML_H

#include "base/buf.h"
#include "base/err.h"

#include <libxml/tree.h>

/* Both return 0 or -errno. An error never quotes the file, which may hold passwords. */
int xml_read_file(const char *path, size_t max_mib, struct buf *out, struct err *ret_err);
int xml_parse(const struct buf *text, xmlDoc **ret, struct err *ret_err);

/* These accept NULL for an element. The @name NULL fits each element. A missing text is "". */
bool xml_is(const xmlNode *e, const char *name);
xmlNode *xml_child(const xmlNode *e, const char *name);
xmlNode *xml_next(const xmlNode *e, const char *name);
const char *xml_attr(const xmlNode *e, const char *name);
const char *xml_text(const xmlNode *e);

#define XML_EACH(e, parent, name) \
	xmlNode *e = xml_child(parent, name); \
	e; \
	e = xml_next(e, name)

#endif
