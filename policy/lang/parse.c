/* SPDX-License-Identifier: Apache-2.0
 * From text to rules. */
#include "policy/lang/parse.h"
#include "policy/text.h"

#include "base/saved.h"
#include "base/utf8.h"

/*
 * A sign that only looks like ASCII, in the word at which the scanner stands. The grammar may fail
 * before the scanner reaches the sign, as at the hours before a long dash.
 */
static const struct saved_sign *sign_ahead(const struct parse *p, struct spot spot)
{
	const char *word = p->match.at;
	size_t len;

	if (!word || spot.line != p->begin.line)
		return NULL;
	len = strcspn(word, " \t\n#\"");
	len += strspn(word + len, " \t");
	return saved_sign_in(word, len + (word[len] ? utf8_length(word + len) : 0));
}

void parse_error(struct parse *p, struct spot spot, const char *text, const char *hint)
{
	const struct saved_sign *sign = sign_ahead(p, spot);

	if (spot.line && spot.line == p->failed)
		return;
	p->failed = spot.line;
	problem_add(p->problems, SEVERITY_ERROR, spot, 0, sign ? SAY("this line holds ", sign->name) : text, sign ? sign->remedy : hint);
}

/*
 * The text is for people, and what is quoted of it in messages, events and JSON has to be text too: so bytes that are none are refused
 * before anything else is looked at.
 */
static bool is_text(struct parse *p)
{
	struct spot spot = { 1, 1 };
	const char *c = p->text.at;

	for (size_t len; *c; c += len, spot.column++) {
		len = utf8_length(c);
		if (len == 0 || *c == 0x7f || ((unsigned char)*c < ' ' && !strchr("\t\r\n", *c)))
			break;
		if (*c == '\n')
			spot = (struct spot){ spot.line + 1, 0 };
	}
	if (c == p->text.at + p->text.len)
		return true;
	parse_error(p, spot, "this is no text: a control character, or not UTF-8", "save the file as plain text in UTF-8");
	return false;
}

/* What names mean is only known if all statements are. */
static void run(struct parse *p)
{
	size_t before = p->problems->errors;

	if (p->text.len > RULES_TEXT_MAX)
		parse_error(p, (struct spot){ 0 }, SAY("a policy has at most ", NUM(RULES_TEXT_MAX), " bytes"), NULL);
	else if (is_text(p))
		scanner_run(p);
	if (p->problems->errors == before)
		resolve_names(p);
}

int rules_read(const char *text, size_t len, bool lacks_zones, struct problems *out, struct rules **ret)
{
	/* A copy that ends with a zero, for those who look at a character before they know that there is one. */
	_cleanup_(mem_freep) char *copy = mem_strndup(text, len > RULES_TEXT_MAX ? 0 : len);
	_cleanup_(rules_freep) struct rules *rules = mem_new(struct rules);
	struct parse p = { .text = { copy, len }, .problems = out, .rules = rules, .spot = { 1, 1 }, .behind = { 1, 1 },
			   .fresh = true, .lacks_zones = lacks_zones };
	size_t before = out->errors;

	run(&p);
	vec_free(&p.zones);
	if (out->errors > before)
		return -EINVAL;
	*ret = TAKE_PTR(rules);
	return 0;
}

int rules_parse(const char *text, size_t len, struct problems *out, struct rules **ret)
{
	return rules_read(text, len, false, out, ret);
}
