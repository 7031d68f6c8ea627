/* SPDX-License-Identifier: Apache-2.0
 * The sentence for a word at the wrong place: what was expected, and what may have been meant. */
#include "base/meant.h"
#include "policy/lang/scan.h"
#include "policy/text.h"

/* How each statement is written, in the order of the grammar. Capitals stand for what people put in. */
static const char *const forms[] = {
	"group NAME { guests SET }, or { nodes SET }",
	"apart GUESTS [on PLACE] [weight N]",
	"together GUESTS [on PLACE] [weight N]",
	"prefer GUESTS on node SET weight N",
	"forbid GUESTS on node SET",
	"stick GUESTS weight N",
	"priority GUESTS N",
	"order GUESTS started|ready|stopped then GUESTS",
	"restart GUESTS at most N in TIME then relocate|hold",
	"failback GUESTS after TIME [home]",
	"reserve capacity for N PLACE failure",
	"overcommit RESOURCE N% [on node SET]",
	"balance when spread > N% for TIME, at most N moves at once",
	"evacuate node SET for TIME",
	"migrate at most N at once, N per node, N MiB/s",
	"window NAME DAYS HH:MM-HH:MM tz \"ZONE\"",
	"zone \"NAME\" \"TZ\"",
	"drain node SET during WINDOW",
	"shutdown node SET migrate|stop|wait",
};

static struct line slice_text(struct slice s)
{
	struct buf text = { 0 };
	struct line line;

	buf_add(&text, s.at, s.len);
	line = line_join((const char *const[]){ buf_cstr(&text), NULL });
	buf_free(&text);
	return line;
}

static const char *form_of(struct slice word)
{
	for (size_t i = 0; i < ARRAY_SIZE(forms); i++)
		if (word.len && strncmp(forms[i], word.at, word.len) == 0 && forms[i][word.len] == ' ')
			return forms[i];
	return NULL;
}

/* Descriptions have a blank in them, words and signs have none. */
static bool is_word(const char *wanted)
{
	return !strchr(wanted, ' ');
}

/* In quotes, unless it is a text in quotes already. */
static void add_wanted(struct buf *out, const char *wanted)
{
	const char *quote = is_word(wanted) && *wanted != '"' ? "\"" : "";

	buf_str(out, quote);
	buf_str(out, wanted);
	buf_str(out, quote);
}

static const char *alike(struct slice typed, const char *const *wanted, size_t n)
{
	struct meant m = meant_begin(typed.at, typed.len);

	for (size_t i = 0; i < n; i++)
		if (is_word(wanted[i]) && strlen(wanted[i]) > 1)
			meant_try(&m, wanted[i]);
	return m.best;
}

static bool wants(const char *const *wanted, size_t n, const char *what)
{
	for (size_t i = 0; i < n; i++)
		if (strcmp(wanted[i], what) == 0)
			return true;
	return false;
}

/* Whether the word was meant as a name: a word of the language that has no place in this statement. */
static bool meant_as_name(struct slice word, const char *form)
{
	int token = word_token(word);

	return token && !(token >= T_WHERE && token <= T_LIKE) && !(form && strstr(form, grammar_word((size_t)(token - T_GROUP))));
}

/* Whether the error is within a comparison, so that its form helps, not the statement's. */
static bool compares(const struct parse *p, const char *const *wanted, size_t n)
{
	return wants(wanted, n, "==") || wants(wanted, n, "(") || (strchr("=!<>", *p->before.at) && !wants(wanted, n, "a percentage, as 20%"));
}

/* The best help there is: the nearest cause first. */
static struct line hint(const struct parse *p, const char *const *wanted, size_t n)
{
	const char *word = p->fresh ? NULL : alike(p->token, wanted, n), *form = form_of(p->first);

	if (p->fresh && wants(wanted, n, ")"))
		return line_join((const char *const[]){ "the bracket of line ", NUM(p->opened.line), " is still open", NULL });
	if (word)
		return line_join((const char *const[]){ "did you mean \"", word, "\"?", NULL });
	/* A word that was misspelt has been taken for a name. */
	word = alike(p->before, wanted, n);
	if (word)
		return line_join((const char *const[]){ "did you mean \"", word, "\" instead of \"", slice_text(p->before).text, "\"?", NULL });
	if (!p->fresh && wants(wanted, n, "a name") && meant_as_name(p->token, form))
		return line_join((const char *const[]){ "as a name it stands in double quotes: it is a word of the language", NULL });
	if (compares(p, wanted, n))
		form = "FACT == VALUE, or !=, <, <=, >, >=, has, like";
	else if (!p->fresh && word_token(p->token) == T_WHERE && wants(wanted, n, "guests"))
		form = "guests where ...";
	return line_join((const char *const[]){ form ? "write: " : "", form ? form : "", NULL });
}

static void no_statement(struct parse *p, struct spot spot)
{
	const char *words[ARRAY_SIZE(forms)], *word;
	struct buf all = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(forms); i++) {
		words[i] = grammar_word(i);
		buf_str(&all, i ? ", " : "statements begin with ");
		buf_str(&all, words[i]);
	}
	word = alike(p->token, words, ARRAY_SIZE(forms));
	parse_error(p, spot, SAY("no statement begins with \"", slice_text(p->token).text, "\""),
		    word ? SAY("did you mean \"", word, "\"?") : buf_cstr(&all));
	buf_free(&all);
}

void expect_error(struct parse *p, struct spot spot, const char *const *wanted, size_t n)
{
	struct buf text = { 0 };

	if (!p->fresh && p->first.at == p->token.at) {
		no_statement(p, spot);
		return;
	}
	buf_str(&text, "expected ");
	for (size_t i = 0; i < n; i++) {
		buf_str(&text, i == 0 ? "" : i + 1 < n ? ", " : " or ");
		add_wanted(&text, wanted[i]);
	}
	buf_str(&text, p->fresh ? ", but the line ends" : ", not ");
	if (!p->fresh)
		add_wanted(&text, slice_text(p->token).text);
	parse_error(p, spot, buf_cstr(&text), hint(p, wanted, n).text);
	buf_free(&text);
}
