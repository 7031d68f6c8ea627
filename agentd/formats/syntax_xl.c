/* SPDX-License-Identifier: Apache-2.0
 * xl.cfg(5) as items. xm ran its files as Python; of that only plain values are read. */
#include "item.h"

#include <ctype.h>
#include <stdio.h>

#define PYTHON \
	"this is Python or a slip, and Domus runs no programs: write KEY = VALUE with a number, " \
	"a text in quotes or a [list], and delete the other lines"

struct parser {
	const char *at;
	int line, count;
	struct err *err;
};

static int fail(struct parser *p, const char *what)
{
	return syntax_error(p->line, p->at, what, p->err);
}

static bool eat(struct parser *p, const char *word)
{
	if (strncmp(p->at, word, strlen(word)))
		return false;
	p->at += strlen(word);
	return true;
}

/* Skips blanks and comments, and the characters of @more. */
static void skip(struct parser *p, const char *more)
{
	for (;;)
		if (*p->at == '#')
			p->at = strchrnul(p->at, '\n');
		else if (eat(p, "\\\n"))
			p->line++;
		else if (*p->at && (isblank((unsigned char)*p->at) || strchr(more, *p->at)))
			p->line += *p->at++ == '\n';
		else
			return;
}

static void read_word(struct parser *p, struct buf *out)
{
	while (isalnum((unsigned char)*p->at) || *p->at == '_' || *p->at == '.')
		buf_char(out, *p->at++);
}

/* Behind a backslash. An unknown escape stays as it is, as in Python. */
static char read_escape(struct parser *p)
{
	static const char letters[] = "\\\"'abfnrtv", meant[] = "\\\"'\a\b\f\n\r\t\v";
	const char *letter = *p->at ? strchr(letters, *p->at) : NULL;
	unsigned code = 0;
	char digits[4];
	int len = 0;

	if (letter) {
		p->at++;
		return meant[letter - letters];
	}
	snprintf(digits, sizeof(digits), "%.3s", p->at);
	if (sscanf(digits, isdigit((unsigned char)*digits) ? "%o%n" : "x%x%n", &code, &len) != 1 ||
	    !(char)code)
		return '\\';
	p->at += len;
	return (char)code;
}

/* The length of u, b or r before a text in quotes. */
static size_t prefix_of(const char *at)
{
	size_t len = strspn(at, "ubr");

	return len <= 2 && (at[len] == '"' || at[len] == '\'') ? len : 0;
}

static int read_string(struct parser *p, struct buf *out)
{
	bool raw = memchr(p->at, 'r', prefix_of(p->at));
	char quote[4] = "";

	p->at += prefix_of(p->at);
	memset(quote, *p->at, 3);
	if (!eat(p, quote)) {
		quote[1] = '\0';
		p->at++;
	}
	while (!eat(p, quote)) {
		if (!*p->at || *p->at == '\n')
			return fail(p, "a text lacks its closing quote");
		buf_char(out, !raw && eat(p, "\\") ? read_escape(p) : *p->at++);
	}
	return 0;
}

static int read_value(struct parser *p, struct item *it, int depth);

static int read_list(struct parser *p, struct item *list, int depth)
{
	for (skip(p, "\n"); !eat(p, "]"); skip(p, "\n")) {
		if (!*p->at)
			return syntax_error(list->line, "", "a list lacks its closing ]", p->err);
		if (read_value(p, item_add(list, "", "", p->line), depth + 1) < 0)
			return -EINVAL;
		skip(p, "\n");
		if (*p->at && *p->at != ']' && !eat(p, ","))
			return fail(p, "a list lacks a comma or its ], or this is Python, which "
				       "Domus does not run");
	}
	return 0;
}

static int read_value(struct parser *p, struct item *it, int depth)
{
	if (depth > ITEM_DEPTH_MAX || ++p->count > ITEM_COUNT_MAX)
		return fail(p, ITEM_TOO_MANY);
	if (eat(p, "["))
		return read_list(p, it, depth);
	if (*p->at == '"' || *p->at == '\'' || prefix_of(p->at))
		return read_string(p, &it->value);
	if (eat(p, "-"))
		buf_char(&it->value, '-');
	read_word(p, &it->value);
	return item_fits(item_peek(it, ""), "?(-)[0-9]*|True|False") ? 0 : fail(p, PYTHON);
}

static int read_setting(struct parser *p, struct item *root)
{
	_cleanup_(buf_free) struct buf key = { 0 };
	struct item *it;

	read_word(p, &key);
	skip(p, "");
	it = eat(p, "+") ? item_find(root, buf_cstr(&key)) : NULL;
	if (!key.len || !eat(p, "="))
		return fail(p, PYTHON);
	skip(p, "");
	if (read_value(p, it ?: item_add(root, key.data, "", p->line), 0) < 0)
		return -EINVAL;
	skip(p, "");
	return strchr(";\n", *p->at) ? 0 : fail(p, PYTHON);
}

int syntax_xl_in(const char *text, struct item *root, struct err *ret_err)
{
	struct parser p = { .at = text, .line = 1, .err = ret_err };

	for (skip(&p, ";\n"); *p.at; skip(&p, ";\n"))
		if (read_setting(&p, root) < 0)
			return -EINVAL;
	return 0;
}

static void value_out(const struct item *it, struct buf *out)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const char *quote = item_fits(buf_cstr(&it->value), "+([0-9])") ? "" : "\"";

	item_join(it, &text);
	buf_str(out, quote);
	for (const char *p = buf_cstr(&text); *p; p++)
		buf_printf(out, "%s%c", strchr("\"\\", *p) ? "\\" : "", *p);
	buf_str(out, quote);
}

void syntax_xl_out(const struct item *root, struct buf *out)
{
	for (const struct item *it = root->first; it; it = it->next) {
		buf_printf(out, "%s = ", it->name);
		if (!it->first)
			value_out(it, out);
		for (const struct item *element = it->first; element; element = element->next) {
			buf_str(out, element == it->first ? "[\n\t" : ",\n\t");
			value_out(element, out);
		}
		buf_str(out, it->first ? "\n]\n" : "\n");
	}
}
