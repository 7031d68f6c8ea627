/* SPDX-License-Identifier: Apache-2.0
 * Text as editors and word processors save it. */
#include "saved.h"

#include "mem.h"
#include "utf8.h"

#include <string.h>

#define SPACE  "type a plain space in its place"
#define DASH   "type - in its place"
#define QUOTE  "type \" in its place"
#define UNSEEN "editors do not show it: type the line anew"

static const struct saved_sign signs[] = {
	{ "\u00a0", "a no-break space (U+00A0)", SPACE },
	{ "\u202f", "a narrow no-break space (U+202F)", SPACE },
	{ "\u2007", "a figure space (U+2007)", SPACE },
	{ "\u2009", "a thin space (U+2009)", SPACE },
	{ "\u3000", "a wide space (U+3000)", SPACE },
	{ "\u2010", "a typographic hyphen (U+2010)", DASH },
	{ "\u2011", "a no-break hyphen (U+2011)", DASH },
	{ "\u2013", "a long dash (U+2013)", DASH },
	{ "\u2014", "a long dash (U+2014)", DASH },
	{ "\u2212", "a typographic minus (U+2212)", DASH },
	{ "\u2018", "a curly quote (U+2018)", QUOTE },
	{ "\u2019", "a curly quote (U+2019)", QUOTE },
	{ "\u201c", "a curly quote (U+201C)", QUOTE },
	{ "\u201d", "a curly quote (U+201D)", QUOTE },
	{ "\u201e", "a curly quote (U+201E)", QUOTE },
	{ "\u00ad", "a soft hyphen (U+00AD)", UNSEEN },
	{ "\u200b", "a zero-width space (U+200B)", UNSEEN },
	{ "\ufeff", "a byte order mark (U+FEFF)", UNSEEN },
};

static bool begins_with(const char *text, size_t len, const char *bytes)
{
	return len >= strlen(bytes) && !memcmp(text, bytes, strlen(bytes));
}

size_t saved_mark_length(const char *text, size_t len)
{
	size_t n = 0;

	while (begins_with(text + n, len - n, "\ufeff"))
		n += 3;
	return n;
}

bool saved_is_wide(const char *text, size_t len)
{
	if (begins_with(text, len, "\xff\xfe") || begins_with(text, len, "\xfe\xff"))
		return true;
	if (len < 4)
		return false;
	return text[0] ? !text[1] && !text[3] : text[3] && (!text[1] || !text[2]);
}

int saved_clean(struct buf *text, struct err *ret_err)
{
	const char *from = buf_cstr(text);
	size_t n = 0;

	if (saved_is_wide(from, text->len))
		return err_set(
			ret_err, -EILSEQ,
			"the file is saved as UTF-16 or UTF-32 (\"Unicode\"): save it as UTF-8");
	for (size_t i = saved_mark_length(from, text->len); i < text->len; i++)
		if (from[i] != '\r' || from[i + 1] != '\n')
			text->data[n++] = from[i] == '\r' ? '\n' : from[i];
	if (text->len)
		text->data[n] = '\0';
	text->len = n;
	return 0;
}

size_t saved_bad_line(const char *text)
{
	for (size_t line = 1; *text; text += utf8_length(text)) {
		if (!utf8_length(text))
			return line;
		line += *text == '\n';
	}
	return 0;
}

const struct saved_sign *saved_sign_in(const char *text, size_t len)
{
	for (size_t at = 0; at < len; at++)
		for (size_t i = 0; text[at] & 0x80 && i < ARRAY_SIZE(signs); i++)
			if (begins_with(text + at, len - at, signs[i].bytes))
				return &signs[i];
	return NULL;
}

/* The last character before byte @at that is no white space, or 0. */
static char last_before(const char *text, size_t at)
{
	while (at && memchr(" \t\r\n", text[at - 1], 4))
		at--;
	return at ? text[at - 1] : '\0';
}

const struct saved_sign *saved_json_fault(const char *text, size_t len, size_t at)
{
	static const struct saved_sign empty = { "", "the text is empty", "write the file anew" };
	static const struct saved_sign comment = { "", "JSON has no comments", "remove this one" };
	static const struct saved_sign comma = { "", "a comma follows the last item", "remove it" };
	size_t from = at > 3 ? at - 3 : 0;

	if (!at || at > len)
		return len ? NULL : &empty;
	if (text[at - 1] == '#' || begins_with(text + at - 1, len - at + 1, "//") ||
	    begins_with(text + at - 1, len - at + 1, "/*"))
		return &comment;
	if (memchr("]}", text[at - 1], 2) && last_before(text, at - 1) == ',')
		return &comma;
	return saved_sign_in(text + from, (len - at > 3 ? at + 3 : len) - from);
}
