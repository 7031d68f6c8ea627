/* SPDX-License-Identifier: Apache-2.0
 * Notices as strings. A notice and each of its causes is a newline, the kind's name, and a tab before
 * each value. Values and level 8's sentences hold no control characters, so nothing needs quoting. */
#include "policy/notice.h"

#include "policy/level8.h"

#include <string.h>

#define SEPARATORS "\t\n"

static void copy_shortened(const char *packed, size_t limit, struct buf *out)
{
	size_t depth = 0;

	buf_clear(out);
	while (*packed) {
		bool is_name = *packed == '\n';
		size_t len = strcspn(packed + 1, SEPARATORS);

		if (is_name && depth++ == NOTICE_CHAIN_MAX)
			return;
		buf_add(out, packed, 1 + (is_name ? len : line_cut_at(packed + 1, len, limit)));
		packed += 1 + len;
	}
}

/* Only the longest values lose their ends, so names and numbers stay whole beside a long error. */
static void fit(const char *packed, char *ret, size_t size)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	size_t limit = MODEL_TEXT_MAX;

	do
		copy_shortened(packed, --limit, &out);
	while (out.len >= size && limit > 0);
	mem_strcpy(ret, size, buf_cstr(&out));
}

struct notice notice_make(enum event_kind kind, const char *const *values)
{
	_cleanup_(buf_free) struct buf packed = { 0 };
	struct notice n;

	buf_char(&packed, '\n');
	buf_str(&packed, event_kind_text(kind));
	for (size_t i = 0; event_kind_field(kind, i).name; i++) {
		buf_char(&packed, '\t');
		buf_str(&packed, SAY(values[i] ?: ""));
	}
	fit(buf_cstr(&packed), n.packed, sizeof(n.packed));
	return n;
}

struct notice notice_because(struct notice n, struct notice cause)
{
	_cleanup_(buf_free) struct buf packed = { 0 };

	buf_str(&packed, n.packed);
	buf_str(&packed, cause.packed);
	fit(buf_cstr(&packed), n.packed, sizeof(n.packed));
	return n;
}

static struct line part_after(const char *separator)
{
	size_t len = strcspn(separator + 1, SEPARATORS);
	struct line part = { "" };

	memcpy(part.text, separator + 1, line_cut_at(separator + 1, len, sizeof(part.text) - 1));
	return part;
}

enum event_kind notice_kind(struct notice n)
{
	return n.packed[0] ? event_kind_parse(part_after(n.packed).text) : EVENT_KIND_INVALID;
}

struct notice notice_cause(struct notice n)
{
	const char *next = n.packed[0] ? strchr(n.packed + 1, '\n') : NULL;
	struct notice cause = NO_NOTICE;

	STRCPY(cause.packed, next ?: "");
	return cause;
}

struct notice_chain notice_chain(struct notice n)
{
	struct notice_chain chain;

	for (chain.n = 0; n.packed[0] && chain.n < NOTICE_CHAIN_MAX; n = notice_cause(n))
		chain.v[chain.n++] = n;
	return chain;
}

struct line notice_value_at(struct notice n, size_t i)
{
	const char *at = n.packed;

	for (size_t passed = 0; *at && passed <= i; passed++) {
		at += 1 + strcspn(at + 1, SEPARATORS);
		if (*at == '\n')
			return LINE("");
	}
	return *at ? part_after(at) : LINE("");
}

struct line notice_value(struct notice n, const char *field)
{
	enum event_kind kind = notice_kind(n);

	for (size_t i = 0; event_kind_field(kind, i).name; i++)
		if (!strcmp(event_kind_field(kind, i).name, field))
			return notice_value_at(n, i);
	return LINE("");
}

struct line notice_store(uint32_t level, struct notice n)
{
	struct line stored = { "" };

	if (level < NOTICE_LEVEL || notice_kind(n) == EVENT_TEXT)
		return level8_line(n);
	fit(n.packed, stored.text, sizeof(stored.text));
	return stored;
}

bool notice_is_typed(const char *stored)
{
	return stored[0] == '\n';
}

struct notice notice_load(const char *stored)
{
	struct notice n = NO_NOTICE;

	STRCPY(n.packed, stored);
	if (!stored[0] || (notice_is_typed(stored) && notice_kind(n) != EVENT_KIND_INVALID))
		return n;
	return NOTICE(TEXT, stored);
}
