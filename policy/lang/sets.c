/* SPDX-License-Identifier: Apache-2.0
 * Sets, filed under texts. All members of a set have a name, or a fact, that begins with one of the texts under which it is
 * filed; so a subject looks up its name and its facts, and asks only what it finds there.
 *
 * Texts are sorted. Those that a given one begins with are found by one search: the last one that does not sort behind it, and
 * from there on what each begins with (@shorter). */
#include "policy/sets.h"

#include "policy/text.h"

#include <stdlib.h>
#include <string.h>

#define NONE	 UINT32_MAX
#define FACT	 "\1"	/* in front of a fact's name and of its value: no name of a guest or node has it */
#define KEY_SIZE (RULE_NAME_MAX + FACT_TEXT_MAX + 2)

/* A text, and the sets that are filed under it: those of @filed from @first on. */
struct folder {
	uint32_t text;		/* where it begins in @texts */
	uint32_t shorter;	/* the longest other one that this one begins with */
	uint32_t first, n;
};

struct filing {
	char text[KEY_SIZE];
	uint32_t set;
};
typedef VEC(struct filing) filings;

struct sets {
	VEC(const struct set *) v;
	VEC(struct folder) folders;	/* sorted by text */
	numbers filed;
	struct buf texts;
};

/* ---- each different set once ---- */

static int order_number(int64_t a, int64_t b)
{
	return (a > b) - (a < b);
}

static int order_fact(const struct fact *a, const struct fact *b)
{
	int c = order_number(a->type, b->type);

	c = c ? c : order_number(a->number, b->number);
	c = c ? c : strcmp(a->name, b->name);
	return c ? c : strcmp(a->text, b->text);
}

static int order_parts(const struct set *a, const struct set *b);

/* Any order will do, as long as only equal ones are neither before nor behind each other. A group's name says all of it. */
static int order_set(const struct set *a, const struct set *b)
{
	int c = order_number(a->kind, b->kind);

	c = c ? c : order_number(a->op, b->op);
	c = c ? c : strcmp(a->text, b->text);
	c = c ? c : order_fact(&a->value, &b->value);
	return c || a->kind == SET_GROUP ? c : order_parts(a->a, b->a);
}

/* Long lists hang on @b. */
static int order_parts(const struct set *a, const struct set *b)
{
	int c = 0;

	for (; !c && a && b; a = a->b, b = b->b)
		c = order_set(a, b);
	return c ? c : (a != NULL) - (b != NULL);
}

struct wish {
	const struct set *set;
	size_t place;
};

static int order_wish(const void *a, const void *b)
{
	return order_parts(((const struct wish *)a)->set, ((const struct wish *)b)->set);
}

static void number_sets(struct sets *s, const struct set *const *all, size_t n, uint32_t *ret_numbers)
{
	struct wish *wishes = mem_resize(NULL, n, sizeof(*wishes));

	for (size_t i = 0; i < n; i++)
		wishes[i] = (struct wish){ all[i], i };
	qsort(wishes, n, sizeof(*wishes), order_wish);
	for (size_t i = 0; i < n; i++) {
		if (i == 0 || order_wish(&wishes[i - 1], &wishes[i]) != 0)
			vec_push(&s->v, wishes[i].set);
		ret_numbers[wishes[i].place] = (uint32_t)s->v.n - 1;
	}
	free(wishes);
}

/* ---- what a set is filed under ---- */

static void file_under(filings *f, const char *text)
{
	STRCPY(vec_add(f)->text, text);
}

/* Of a fact whatever its value is: @value "". */
static void fact_key(const char *name, const char *value, char ret[static KEY_SIZE])
{
	char *end = stpcpy(ret, FACT);

	end = stpcpy(end, name);
	end = stpcpy(end, FACT);
	stpcpy(end, value);
}

/* The name itself is a fact, too. */
static bool is_name(const struct set *s)
{
	return !strcmp(s->text, "name");
}

static const char *value_text(const struct fact *f, struct number *number)
{
	if (f->type == FACT_TEXT)
		return f->text;
	if (f->type == FACT_LIST)
		return "";
	*number = number_text((uint64_t)f->number);
	return number->text;
}

static void file_fact(const struct set *s, filings *f)
{
	bool exact = s->op == OP_EQ && s->value.type != FACT_LIST;
	struct number number;

	if (is_name(s))
		file_under(f, exact ? s->value.text : "");
	else
		fact_key(s->text, exact ? value_text(&s->value, &number) : "", vec_add(f)->text);
}

static void file_name(const struct set *s, filings *f)
{
	char prefix[RULE_NAME_MAX] = "";

	memcpy(prefix, s->text, strcspn(s->text, "*?"));
	file_under(f, prefix);
}

static void file_set(const struct set *s, filings *f);

static bool holds_all(const struct filing *f, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!f[i].text[0])
			return true;
	return n == 0;
}

/* A member is in all parts: the folders of the narrowest one will do. Long lists hang on @b, here and in file_or. */
static void file_and(const struct set *s, filings *f)
{
	size_t best = f->n, n = 0, more;

	for (const struct set *part = s; part; part = part->kind == SET_AND ? part->b : NULL) {
		file_set(part->kind == SET_AND ? part->a : part, f);
		more = f->n - best - n;
		if (holds_all(&f->v[best], n) || (!holds_all(&f->v[best + n], more) && more < n)) {
			vec_cut(f, best, n);
			n = more;
		}
		f->n = best + n;
	}
}

static void file_or(const struct set *s, filings *f)
{
	for (; s->kind == SET_OR; s = s->b)
		file_set(s->a, f);
	file_set(s, f);
}

static void file_set(const struct set *s, filings *f)
{
	switch (s->kind) {
	case SET_NAME: file_name(s, f); break;
	case SET_FACT: file_fact(s, f); break;
	case SET_GROUP: file_set(s->a, f); break;
	case SET_AND: file_and(s, f); break;
	case SET_OR: file_or(s, f); break;
	default: file_under(f, "");
	}
}

static int order_filing(const void *a, const void *b)
{
	const struct filing *x = a, *y = b;
	int c = strcmp(x->text, y->text);

	return c ? c : order_number(x->set, y->set);
}

static const char *text_of(const struct sets *s, uint32_t folder)
{
	return s->texts.data + s->folders.v[folder].text;
}

static bool begins_with(const char *text, const char *with)
{
	return !strncmp(text, with, strlen(with));
}

/* Of those that sort before it, the longest one that it begins with is the last one itself, or one that that begins with. */
static uint32_t shorter(const struct sets *s, uint32_t folder, const char *text)
{
	while (folder != NONE && !begins_with(text, text_of(s, folder)))
		folder = s->folders.v[folder].shorter;
	return folder;
}

static void add_folder(struct sets *s, const char *text)
{
	uint32_t before = shorter(s, (uint32_t)s->folders.n - 1, text);

	vec_push(&s->folders, (struct folder){ (uint32_t)s->texts.len, before, (uint32_t)s->filed.n, 0 });
	buf_add(&s->texts, text, strlen(text) + 1);
}

static void file_all(struct sets *s)
{
	filings all = { 0 };
	const struct filing *f;

	for (uint32_t i = 0; i < s->v.n; i++) {
		size_t first = all.n;

		if (s->v.v[i])
			file_set(s->v.v[i], &all);
		while (first < all.n)
			all.v[first++].set = i;
	}
	if (all.n)
		qsort(all.v, all.n, sizeof(*all.v), order_filing);
	vec_each(f, &all) {
		if (f == all.v || strcmp(f[-1].text, f->text) != 0)
			add_folder(s, f->text);
		vec_push(&s->filed, f->set);
		s->folders.v[s->folders.n - 1].n++;
	}
	vec_free(&all);
}

struct sets *sets_new(const struct set *const *all, size_t n, uint32_t *ret_numbers)
{
	struct sets *s = mem_new(struct sets);

	number_sets(s, all, n, ret_numbers);
	file_all(s);
	return s;
}

void sets_free(struct sets *s)
{
	if (!s)
		return;
	vec_free(&s->v);
	vec_free(&s->folders);
	vec_free(&s->filed);
	buf_free(&s->texts);
	free(s);
}

size_t sets_count(const struct sets *s)
{
	return s->v.n;
}

/* ---- who is in which ---- */

/* The last folder whose text does not sort behind @text. */
static uint32_t last_before(const struct sets *s, const char *text)
{
	uint32_t low = 0, high = (uint32_t)s->folders.n;

	while (low < high) {
		uint32_t middle = low + (high - low) / 2;

		if (strcmp(text_of(s, middle), text) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low - 1;
}

void numbers_add(numbers *to, uint32_t number)
{
	size_t i = to->n;

	while (i > 0 && to->v[i - 1] > number)
		i--;
	if (i > 0 && to->v[i - 1] == number)
		return;
	vec_push(to, number);
	memmove(to->v + i + 1, to->v + i, (to->n - 1 - i) * sizeof(*to->v));
	to->v[i] = number;
}

static void look_up(const struct sets *s, const char *text, const struct subject *who, numbers *ret)
{
	uint32_t folder = shorter(s, last_before(s, text), text);

	for (; folder != NONE; folder = s->folders.v[folder].shorter) {
		const struct folder *f = &s->folders.v[folder];

		if (!text_of(s, folder)[0] && text[0] == FACT[0])
			return; /* that is everybody's, and was found by the name */
		for (uint32_t i = f->first; i < f->first + f->n; i++)
			if (set_has(s->v.v[s->filed.v[i]], who))
				numbers_add(ret, s->filed.v[i]);
	}
}

void sets_of(const struct sets *s, const struct subject *who, numbers *ret)
{
	const struct fact *f;
	struct number number;
	char key[KEY_SIZE];

	vec_clear(ret);
	look_up(s, who->name, who, ret);
	vec_each(f, who->facts) {
		fact_key(f->name, value_text(f, &number), key);
		look_up(s, key, who, ret);
	}
}
