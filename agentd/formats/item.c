/* SPDX-License-Identifier: Apache-2.0
 * A file of any format as a tree of named values. */
#include "item.h"

#include "base/saved.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define PATTERN_TEXT_MAX 256 /* extended patterns recurse for each character */
#define FIELDS_MAX       64

struct item *item_add(struct item *parent, const char *name, const char *value, int line)
{
	struct item *it = mem_new(struct item);

	*it = (struct item){ .name = mem_strdup(name), .line = line, .parent = parent };
	buf_str(&it->value, value);
	if (parent) {
		*(parent->last ? &parent->last->next : &parent->first) = it;
		parent->last = it;
	}
	return it;
}

static struct item *walk(struct item *it, const char *path, bool make)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(path);

	for (char *rest = copy, *name; it && (name = strsep(&rest, "/")) && *name;) {
		struct item *found = NULL;

		for (struct item *child = it->first; child; child = child->next)
			if (!strcasecmp(child->name, name))
				found = child;
		it = found || !make ? found : item_add(it, name, "", it->line);
	}
	return it;
}

struct item *item_put(struct item *parent, const char *path, const char *fmt, ...)
{
	struct item *it = walk(parent, path, true);
	_cleanup_(mem_freep) char *value = NULL;
	va_list ap;

	va_start(ap, fmt);
	if (vasprintf(&value, fmt, ap) < 0)
		abort();
	va_end(ap);
	buf_clear(&it->value);
	buf_str(&it->value, value);
	return it;
}

void item_freep(struct item **root)
{
	while (*root) {
		struct item *it = *root;

		*root = it->next;
		item_freep(&it->first);
		buf_free(&it->value);
		free(it->name);
		free(it);
	}
}

struct item *item_find(struct item *parent, const char *path)
{
	return walk(parent, path, false);
}

bool item_fits(const char *text, const char *patterns)
{
	_cleanup_(buf_free) struct buf any = { 0 };

	buf_printf(&any, "@(%s)", patterns);
	return strlen(text) < PATTERN_TEXT_MAX &&
	       fnmatch(any.data, text, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

struct item *item_seek(struct item *it, const char *pattern)
{
	while (it && !item_fits(it->name, pattern))
		it = it->next;
	return it;
}

struct item *item_first(struct item *parent, const char *pattern)
{
	return parent ? item_seek(parent->first, pattern) : NULL;
}

const char *item_peek(struct item *parent, const char *path)
{
	struct item *it = item_find(parent, path);

	return it ? buf_cstr(&it->value) : "";
}

const char *item_take(struct item *parent, const char *path)
{
	struct item *it = item_find(parent, path);

	if (!it)
		return "";
	it->used = true;
	for (struct item *above = it; above; above = above->parent)
		above->touched = true;
	return buf_cstr(&it->value);
}

bool item_is(struct item *parent, const char *path, const char *patterns)
{
	if (!item_fits(item_peek(parent, path), patterns))
		return false;
	item_take(parent, path);
	return true;
}

char *item_trim(char *text)
{
	size_t len = strlen(text);

	while (len && isspace((unsigned char)text[len - 1]))
		text[--len] = '\0';
	return text + strspn(text, " \t\n");
}

void item_split(struct item *it, const char *unnamed)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(item_take(it, ""));
	char *rest = copy;

	for (int n = 1; rest; n++) {
		char *value = strsep(&rest, n < FIELDS_MAX ? "," : "");
		char *name = item_trim(strsep(&value, "="));

		if (value)
			item_add(it, name, item_trim(value), it->line);
		else if (*name)
			item_add(it, unnamed, name, it->line);
	}
}

void item_join(const struct item *it, struct buf *out)
{
	buf_str(out, buf_cstr(&it->value));
	for (const struct item *field = it->first; field; field = field->next)
		buf_printf(out, "%s%s=%s", it->value.len || field != it->first ? "," : "",
			   field->name, buf_cstr(&field->value));
}

int syntax_error(int line, const char *rest, const char *what, struct err *ret_err)
{
	const struct saved_sign *sign = saved_sign_in(rest, strcspn(rest, "\n"));

	if (sign)
		return err_set(ret_err, -EINVAL, "line %d holds %s: %s", line, sign->name,
			       sign->remedy);
	return err_set(ret_err, -EINVAL, "line %d: %s", line, what);
}
