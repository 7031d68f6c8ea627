/* SPDX-License-Identifier: Apache-2.0
 * Values as Pacemaker spells them. */
#include "import_priv.h"

#include <ctype.h>

bool value_in(const char *word, const char *words)
{
	while (*words) {
		size_t n = strcspn(words, " ");

		if (!strncasecmp(word, words, n) && !word[n])
			return true;
		words += n + (words[n] == ' ');
	}
	return false;
}

bool value_bool(const char *text, bool otherwise)
{
	return otherwise ? !value_in(text, "false no off n 0") : value_in(text, "true yes on y 1");
}

int64_t value_number(const char *text)
{
	char *end;
	int64_t n = strtoll(text, &end, 10);

	return end == text || end[strspn(end, " \t\r\n")] || n < 0 ? -1 : n;
}

bool value_score(const char *text, int *ret)
{
	const char *digits = text + (*text == '-' || *text == '+');
	int64_t n = value_in(digits, "INFINITY") ? SCORE_INFINITY : value_number(digits);

	if (n < 0)
		return false;
	*ret = (*text == '-' ? -1 : 1) * (n > SCORE_INFINITY ? SCORE_INFINITY : (int)n);
	return true;
}

int64_t value_seconds(const char *text)
{
	char *unit;
	int64_t n = strtoll(text, &unit, 10);

	if (!isdigit((unsigned char)*text) || n > INT32_MAX)
		return -1;
	unit += strspn(unit, " ");
	if (!*unit || value_in(unit, "s sec"))
		return n;
	if (value_in(unit, "ms msec"))
		return (n + 999) / 1000;
	if (value_in(unit, "m min"))
		return n * 60;
	return value_in(unit, "h hr") ? n * 3600 : -1;
}

/* Pacemaker knows neither lists nor quotes: such a value stays the text that it is. */
int value_fact(const char *name, const char *text, struct fact *ret, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf value = { 0 };

	buf_printf(&value, strchr("[\"", *text) ? "\"%s\"" : "%s", text);
	return fact_parse(name, buf_cstr(&value), ret, ret_err);
}
