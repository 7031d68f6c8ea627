/* SPDX-License-Identifier: Apache-2.0
 * Facts: reading, showing and keeping them. */
#include "policy/fact.h"

#include "base/buf.h"
#include "base/utf8.h"

#include <stdckdint.h>
#include <string.h>

static const char *const fact_type_names[FACT_TYPE_MAX] = {
	[FACT_TEXT] = "text",
	[FACT_INTEGER] = "integer",
	[FACT_BOOL] = "bool",
	[FACT_LIST] = "list",
};
TABLE_DEFINE(fact_type, enum fact_type, FACT_TYPE_MAX)

/* The place of @name, or the one where it belongs. */
static size_t find(const facts *list, const char *name, bool *ret_there)
{
	size_t low = 0, high = list->n;

	*ret_there = false;
	while (low < high) {
		size_t middle = (low + high) / 2;
		int order = strcmp(list->v[middle].name, name);

		if (order == 0) {
			*ret_there = true;
			return middle;
		}
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct fact *fact_find(const facts *list, const char *name)
{
	bool there;
	size_t i = find(list, name, &there);

	return there ? &list->v[i] : NULL;
}

int fact_set(facts *list, const struct fact *f, struct err *ret_err)
{
	const struct fact copy = *f;
	bool there;
	size_t i = find(list, copy.name, &there);

	if (!there) {
		if (list->n >= FACTS_MAX)
			return err_set(ret_err, -ENOSPC, "fact %s: there are %d already, which is the limit", copy.name, FACTS_MAX);
		(void)vec_add(list);
		memmove(&list->v[i + 1], &list->v[i], (list->n - 1 - i) * sizeof(*list->v));
	}
	list->v[i] = copy;
	return 0;
}

bool fact_unset(facts *list, const char *name)
{
	bool there;
	size_t i = find(list, name, &there);

	if (there)
		vec_remove(list, i);
	return there;
}

bool fact_equal(const struct fact *a, const struct fact *b)
{
	return a->type == b->type && a->number == b->number && strcmp(a->name, b->name) == 0 && strcmp(a->text, b->text) == 0;
}

bool fact_has(const struct fact *list, const char *item)
{
	size_t len = strlen(item);

	if (!*list->text)
		return false;
	for (const char *p = list->text;; p++) {
		size_t n = strcspn(p, ",");

		if (n == len && memcmp(p, item, n) == 0)
			return true;
		p += n;
		if (!*p)
			return false;
	}
}

static bool is_letter(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

bool fact_name_is_fine(const char *name)
{
	if (!is_letter(*name) || strlen(name) >= FACT_NAME_MAX)
		return false;
	for (; *name; name++)
		if (!is_letter(*name) && !is_digit(*name) && *name != '_' && *name != '-')
			return false;
	return true;
}

/*
 * An integer has one way to be written: 01 or -0 is a text, so that a rack called 01 keeps its name.
 */
static bool is_integer(const char *s)
{
	if (*s == '-' && s[1] != '0')
		s++;
	return is_digit(*s) && (*s != '0' || !s[1]) && !s[strspn(s, "0123456789")];
}

static bool to_number(const char *s, int64_t *ret)
{
	int64_t sign = *s == '-' ? -1 : 1, n = 0;

	for (s += *s == '-'; *s; s++)
		if (ckd_mul(&n, n, 10) || ckd_add(&n, n, sign * (*s - '0')))
			return false;
	*ret = n;
	return true;
}

/* Neither control characters nor quotes, which could not be shown; NULL, or what is wrong. */
static const char *text_fault(const char *s)
{
	if (strlen(s) >= FACT_TEXT_MAX)
		return "is too long";
	for (size_t len; *s; s += len) {
		len = utf8_length(s);
		if (len == 0)
			return "is not UTF-8";
		if ((unsigned char)*s < ' ' || *s == 0x7f)
			return "has control characters";
		if (*s == '"')
			return "has a double quote in it";
	}
	return NULL;
}

/* Takes one item of a list, of @len bytes, without the blanks around it. */
static const char *add_item(struct fact *f, const char *item, size_t len)
{
	size_t at = strlen(f->text);

	while (len && *item == ' ')
		item++, len--;
	while (len && item[len - 1] == ' ')
		len--;
	if (len == 0)
		return "has an item without a text";
	if (memchr(item, '[', len) || memchr(item, ']', len))
		return "has a list in a list";
	if (at)
		f->text[at++] = ',';
	memcpy(f->text + at, item, len);
	f->text[at + len] = '\0';
	return NULL;
}

/* @value begins with a bracket. What becomes of it is never longer than that. */
static const char *read_list(const char *value, struct fact *f)
{
	size_t len = strlen(value);
	const char *p = value + 1, *end = value + len - 1, *fault = text_fault(value);

	f->type = FACT_LIST;
	if (fault)
		return fault;
	if (len < 2 || *end != ']')
		return "is a list without its closing bracket";
	if (p + strspn(p, " ") == end)
		return NULL;
	for (; !fault; p++) {
		size_t n = strcspn(p, ",");

		if (p + n >= end)
			return add_item(f, p, (size_t)(end - p));
		fault = add_item(f, p, n);
		p += n;
	}
	return fault;
}

static const char *read_text(const char *value, size_t len, struct fact *f)
{
	char text[FACT_TEXT_MAX + 1] = "";
	const char *fault;

	f->type = FACT_TEXT;
	/* One byte more than fits is enough to find it too long. */
	memcpy(text, value, len < FACT_TEXT_MAX ? len : FACT_TEXT_MAX);
	fault = text_fault(text);
	if (!fault)
		memcpy(f->text, text, sizeof(f->text));
	return fault;
}

static const char *read_value(const char *value, struct fact *f)
{
	size_t len = strlen(value);

	if (len == 0)
		return "is missing (an empty text is \"\")";
	if (*value == '"')
		return len > 1 && value[len - 1] == '"' ? read_text(value + 1, len - 2, f) : "has no closing quote";
	if (*value == '[')
		return read_list(value, f);
	if (is_integer(value)) {
		f->type = FACT_INTEGER;
		return to_number(value, &f->number) ? NULL : "is too large for a number (in quotes it is a text)";
	}
	if (strcmp(value, "true") == 0 || strcmp(value, "false") == 0) {
		f->type = FACT_BOOL;
		f->number = *value == 't';
		return NULL;
	}
	return read_text(value, len, f);
}

int fact_parse(const char *name, const char *value, struct fact *ret, struct err *ret_err)
{
	struct fact f = { 0 };
	const char *fault;

	if (!fact_name_is_fine(name))
		return err_set(ret_err, -EINVAL, "fact %.*s: a name has letters, digits, _ and -, a letter first, and at most %d of them",
			       FACT_NAME_MAX, name, FACT_NAME_MAX - 1);
	if (strcmp(name, "name") == 0 || strcmp(name, "node") == 0)
		return err_set(ret_err, -EINVAL, "fact %s: that word has a meaning of its own in rules: choose another", name);
	fault = read_value(value, &f);
	if (fault)
		return err_set(ret_err, -EINVAL, "fact %s: its value %s", name, fault);
	(void)STRCPY(f.name, name);
	*ret = f;
	return 0;
}

/* Whether read_value would take the text for something else. */
static bool needs_quotes(const char *text)
{
	struct fact f = { 0 };

	return read_value(text, &f) || f.type != FACT_TEXT;
}

struct fact_shown fact_show(const struct fact *f)
{
	struct fact_shown shown = { "" };
	struct buf out = { 0 };
	bool quotes = f->type == FACT_TEXT && needs_quotes(f->text);

	if (f->type == FACT_INTEGER)
		buf_i64(&out, f->number);
	else if (f->type == FACT_BOOL)
		buf_str(&out, f->number ? "true" : "false");
	else
		buf_str(&out, f->type == FACT_LIST ? "[" : quotes ? "\"" : "");
	buf_str(&out, f->text);
	buf_str(&out, f->type == FACT_LIST ? "]" : quotes ? "\"" : "");
	memcpy(shown.text, out.data, out.len < sizeof(shown.text) ? out.len : sizeof(shown.text) - 1);
	buf_free(&out);
	return shown;
}
