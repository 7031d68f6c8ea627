/* SPDX-License-Identifier: Apache-2.0
 * Which guests or nodes a set of a rule holds. */
#include "policy/rule.h"

#include <string.h>

/* A '?' stands for a character, not for a byte. */
static const char *next_character(const char *s)
{
	do
		s++;
	while (((unsigned char)*s & 0xc0) == 0x80);
	return s;
}

/* Only the last '*' is ever tried again, so the time is at most the product of the lengths. */
static bool glob_fits(const char *glob, const char *text)
{
	const char *star = NULL, *again = text;

	while (*text) {
		if (*glob == '*') {
			star = ++glob;
			again = text;
		} else if (*glob == '?') {
			glob++;
			text = next_character(text);
		} else if (*glob == *text) {
			glob++;
			text++;
		} else if (star) {
			glob = star;
			text = again = next_character(again);
		} else {
			return false;
		}
	}
	return !glob[strspn(glob, "*")];
}

enum { LESS = 1, SAME = 2, MORE = 4 };

/* What may come of a comparison for the operator to hold. */
static const unsigned holds[SET_OP_MAX] = {
	[OP_EQ] = SAME,
	[OP_NE] = LESS | MORE,
	[OP_LT] = LESS,
	[OP_LE] = LESS | SAME,
	[OP_GT] = MORE,
	[OP_GE] = MORE | SAME,
};

static bool text_holds(enum set_op op, const char *text, const char *value)
{
	int order;

	if (op == OP_LIKE)
		return glob_fits(value, text);
	order = strcmp(text, value);
	return holds[op] & (order < 0 ? LESS : order > 0 ? MORE : SAME);
}

static bool fact_holds(const struct set *s, const struct subject *who)
{
	const struct fact *f;

	if (strcmp(s->text, "name") == 0)
		return s->value.type == FACT_TEXT && text_holds(s->op, who->name, s->value.text);
	f = who->facts ? fact_find(who->facts, s->text) : NULL;
	if (!f)
		return false;
	if (s->op == OP_HAS)
		return f->type == FACT_LIST && fact_has(f, s->value.text);
	if (f->type != s->value.type)
		return false;
	if (f->type == FACT_TEXT)
		return text_holds(s->op, f->text, s->value.text);
	return holds[s->op] & (f->number < s->value.number ? LESS : f->number > s->value.number ? MORE : SAME);
}

/* Long lists hang on @b: only @a is gone into by recursion, whose depth the language limits. */
static bool any_has(const struct set *s, const struct subject *who)
{
	for (; s->kind == SET_OR; s = s->b)
		if (set_has(s->a, who))
			return true;
	return set_has(s, who);
}

static bool all_have(const struct set *s, const struct subject *who)
{
	for (; s->kind == SET_AND; s = s->b)
		if (!set_has(s->a, who))
			return false;
	return set_has(s, who);
}

bool set_has(const struct set *s, const struct subject *who)
{
	switch (s->kind) {
	case SET_ANY:
		return true;
	case SET_NAME:
		return glob_fits(s->text, who->name);
	case SET_GROUP:
		return set_has(s->a, who);
	case SET_FACT:
		return fact_holds(s, who);
	case SET_AND:
		return all_have(s, who);
	case SET_OR:
		return any_has(s, who);
	case SET_NOT:
		return !set_has(s->a, who);
	case SET_KIND_MAX:
		break;
	}
	return false;
}

/* The part of a glob before its first '*' or '?'; all of what is no glob. */
static void take_prefix(const char *text, bool glob, char ret[static RULE_NAME_MAX])
{
	size_t len = glob ? strcspn(text, "*?") : strlen(text);

	if (len >= RULE_NAME_MAX)
		len = RULE_NAME_MAX - 1;
	memcpy(ret, text, len);
	ret[len] = '\0';
}

static void fact_prefix(const struct set *s, char ret[static RULE_NAME_MAX])
{
	if (strcmp(s->text, "name") == 0 && (s->op == OP_EQ || s->op == OP_LIKE))
		take_prefix(s->value.text, s->op == OP_LIKE, ret);
}

static void all_prefix(const struct set *s, char ret[static RULE_NAME_MAX])
{
	char other[RULE_NAME_MAX];

	for (const struct set *part = s; part; part = part->kind == SET_AND ? part->b : NULL) {
		set_prefix(part->kind == SET_AND ? part->a : part, other);
		if (strlen(other) > strlen(ret))
			memcpy(ret, other, sizeof(other));
	}
}

static void any_prefix(const struct set *s, char ret[static RULE_NAME_MAX])
{
	char other[RULE_NAME_MAX];
	size_t same;

	set_prefix(s->a, ret);
	for (const struct set *part = s->b; part && *ret; part = part->kind == SET_OR ? part->b : NULL) {
		set_prefix(part->kind == SET_OR ? part->a : part, other);
		for (same = 0; ret[same] && ret[same] == other[same];)
			same++;
		ret[same] = '\0';
	}
}

void set_prefix(const struct set *s, char ret[static RULE_NAME_MAX])
{
	*ret = '\0';
	if (s->kind == SET_NAME)
		take_prefix(s->text, true, ret);
	else if (s->kind == SET_GROUP)
		set_prefix(s->a, ret);
	else if (s->kind == SET_FACT)
		fact_prefix(s, ret);
	else if (s->kind == SET_AND)
		all_prefix(s, ret);
	else if (s->kind == SET_OR)
		any_prefix(s, ret);
}

void set_free(struct set *s)
{
	while (s) {
		struct set *next = s->b;

		if (s->kind != SET_GROUP)
			set_free(s->a);
		mem_freep(&s);
		s = next;
	}
}
