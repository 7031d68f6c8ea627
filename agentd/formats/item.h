/* SPDX-License-Identifier: Apache-2.0
 * A file of any format as a tree of named values.
 *
 * A reader marks what it has understood. All else is reported, so nothing is dropped in silence. */
#ifndef DOMUS_FORMATS_ITEM_H
#define DOMUS_FORMATS_ITEM_H

#include "base/buf.h"
#include "base/err.h"
#include "base/vec.h"

#define ITEM_DEPTH_MAX 32
#define ITEM_COUNT_MAX 10000
#define ITEM_TOO_MANY  "the file has more than 10,000 values, or nests them deeper than 32"

struct item {
	char *name; /* "@x" is an attribute in XML; "" is an element of a list */
	struct buf value;
	int line;
	bool used;    /* its value was understood */
	bool touched; /* it is used, or something below it is */
	struct item *parent, *first, *last, *next;
};

/* Without a @parent it is a root, which the caller frees. */
struct item *item_add(struct item *parent, const char *name, const char *value, int line);
/* Makes what is missing of @path, and sets its value. */
struct item *item_put(struct item *parent, const char *path, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
void item_freep(struct item **root);

/*
 * The following accept NULL for an item. A path is "a/b/@c", in any case of letters; "" is the item
 * itself. Of several items with one name the last counts.
 */
struct item *item_find(struct item *parent, const char *path);
/* The first of @item and those behind it whose name fits the shell's extended @pattern. */
struct item *item_seek(struct item *item, const char *pattern);
struct item *item_first(struct item *parent, const char *pattern);
#define ITEM_EACH(it, parent, pattern) \
	struct item *it = item_first(parent, pattern); \
	it; \
	it = item_seek(it->next, pattern)

/* The value, or "". item_take marks it as used, item_peek does not. */
const char *item_peek(struct item *parent, const char *path);
const char *item_take(struct item *parent, const char *path);
/* Whether the value fits one of the @patterns "a|b*"; only then it is marked. */
bool item_is(struct item *parent, const char *path, const char *patterns);
/* Makes children of the value "a=1,b=2". A field without "=" is called @unnamed. */
void item_split(struct item *item, const char *unnamed);
/* The reverse: the value, and the children behind it. */
void item_join(const struct item *item, struct buf *out);

bool item_fits(const char *text, const char *patterns);
/* Cuts white space off both ends, in place. */
char *item_trim(char *text);

/* The syntaxes. Each parser adds to @root, and returns 0 or -EINVAL with the line. */
int syntax_xml_in(const char *text, struct item *root, struct err *ret_err);
int syntax_xl_in(const char *text, struct item *root, struct err *ret_err);
int syntax_vmx_in(const char *text, struct item *root, struct err *ret_err);
int syntax_proxmox_in(const char *text, struct item *root, struct err *ret_err);
void syntax_xml_out(const struct item *root, struct buf *out);
void syntax_xl_out(const struct item *root, struct buf *out);
void syntax_vmx_out(const struct item *root, struct buf *out);
void syntax_proxmox_out(const struct item *root, struct buf *out);
/* For parsers. A sign in the line at @rest that only looks like ASCII is blamed instead of @what. */
int syntax_error(int line, const char *rest, const char *what, struct err *ret_err);

#endif
