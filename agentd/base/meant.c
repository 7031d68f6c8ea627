/* SPDX-License-Identifier: Apache-2.0
 * "Did you mean ...?" */
#include "meant.h"

#include <string.h>

struct meant meant_begin(const char *typed, size_t len)
{
	struct meant m = { .len = len };

	if (len < MEANT_MAX) {
		memcpy(m.typed, typed, len);
		m.distance = (len + 1) / 3 + 1;
	}
	return m;
}

static size_t least(size_t a, size_t b, size_t c)
{
	size_t ab = a < b ? a : b;

	return ab < c ? ab : c;
}

/* How many single mistakes lie between the two; the rows hold that for the beginnings of both. */
static size_t distance(const char *a, size_t n, const char *b, size_t m)
{
	size_t rows[3][MEANT_MAX + 1], *before = rows[0], *last = rows[1], *now = rows[2];

	for (size_t j = 0; j <= m; j++)
		last[j] = before[j] = j;
	for (size_t i = 1; i <= n; i++) {
		size_t *oldest = before;

		now[0] = i;
		for (size_t j = 1; j <= m; j++) {
			now[j] = least(last[j] + 1, now[j - 1] + 1, last[j - 1] + (a[i - 1] != b[j - 1]));
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1] && before[j - 2] + 1 < now[j])
				now[j] = before[j - 2] + 1;
		}
		before = last;
		last = now;
		now = oldest;
	}
	return last[m];
}

/* The next character that is no digit, or the terminating zero. */
static const char *skip_digits(const char *s)
{
	return s + strspn(s, "0123456789");
}

static bool differ_in_digits(const char *a, const char *b)
{
	for (a = skip_digits(a), b = skip_digits(b); *a && *a == *b;) {
		a = skip_digits(a + 1);
		b = skip_digits(b + 1);
	}
	return !*a && !*b;
}

void meant_try(struct meant *m, const char *word)
{
	size_t len = strlen(word), gap = len > m->len ? len - m->len : m->len - len, d;

	if (len >= MEANT_MAX || gap >= m->distance)
		return;
	d = distance(m->typed, m->len, word, len);
	if (d < m->distance && !differ_in_digits(m->typed, word)) {
		m->distance = d;
		m->best = word;
	}
}
