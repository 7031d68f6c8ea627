/* SPDX-License-Identifier: Apache-2.0
 * Collects the results of an import. */
#include "import_priv.h"

#include "base/utf8.h"
#include "policy/lang/lang.h"

#include <stdarg.h>

/* The text is one line of UTF-8 without control characters, whatever the files hold. */
static const char *keep(struct import *im, const char *fmt, va_list ap)
{
	char *text;

	if (vasprintf(&text, fmt, ap) < 0)
		abort();
	for (char *p = text; *p; p += utf8_length(p)) {
		const unsigned char *c = (unsigned char *)p;

		if (!utf8_length(p) || c[0] < ' ' || c[0] == 127 || (c[0] == 0xc2 && c[1] < 0xa0))
			*p = '?';
	}
	cib_spend(im, strlen(text) / 64);
	vec_push(&im->texts, text);
	return text;
}

#define FORMATTED(im, fmt) \
	({ \
		va_list ap; \
		va_start(ap, fmt); \
		const char *kept = keep(im, fmt, ap); \
		va_end(ap); \
		kept; \
	})

const char *report_text(struct import *im, const char *fmt, ...)
{
	return FORMATTED(im, fmt);
}

const char *report_shell_word(struct import *im, const char *word)
{
	static const char plain[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.,/:@";
	_cleanup_(buf_free) struct buf quoted = { 0 };

	if (*word && !word[strspn(word, plain)])
		return report_text(im, "%s", word);
	for (; *word; word++)
		if (*word == '\'')
			buf_str(&quoted, "'\\''");
		else
			buf_char(&quoted, *word);
	return report_text(im, "'%s'", buf_cstr(&quoted));
}

static const char *id_of(struct import *im, const xmlNode *e)
{
	const char *id = xml_attr(e, xml_is(e, "node") ? "uname" : "id");

	return report_text(im, "%s", *id ? id : (const char *)e->name);
}

void report_difference(struct import *im, const xmlNode *e, const char *fmt, ...)
{
	const char *reason = FORMATTED(im, fmt), *id = id_of(im, e);
	const char *key = report_text(im, "%s %s", id, reason);

	if (json_object_get(im->said, key))
		return;
	json_object_set_new(im->said, key, json_true());
	json_array_append_new(im->differences, json_pack("{s:s, s:s}", "id", id, "reason", reason));
}

void report_command(struct import *im, const char *fmt, ...)
{
	json_array_append_new(im->commands, json_sprintf("domus %s", FORMATTED(im, fmt)));
}

void report_rule(struct import *im, const xmlNode *e, const char *fmt, ...)
{
	_cleanup_(problems_free) struct problems problems = { 0 };
	_cleanup_(rules_freep) struct rules *rules = NULL;
	_cleanup_(buf_free) struct buf line = { 0 };
	const char *text = FORMATTED(im, fmt);

	if (rules_parse(text, strlen(text), &problems, &rules) < 0) {
		report_difference(im, e, "no rule: %s", problems_error(&problems)->text);
		return;
	}
	/* The language's own printer knows which names need their quotes. */
	rules_print(rules, &line);
	buf_printf(&im->rules, "%-48.*s # %s\n", (int)line.len - 1, line.data, id_of(im, e));
}
