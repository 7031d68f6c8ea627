/* SPDX-License-Identifier: Apache-2.0
 * domus(8) has each verb with its arguments and options, as the tables of the command line have them. */
#include "kit/kit.h"

#include "base/buf.h"
#include "base/mem.h"
#include "cli/cli.h"

#include <string.h>

#define MANUAL "agentd/cli/domus.8.scd"

/* Described once, for all verbs. */
#define GENERAL \
	(OPT(JSON) | OPT(SOCKET) | OPT(HELP) | OPT(CURRENT) | OPT(NO_WAIT) | OPT(YES) | \
	 OPT(IF_REVISION) | OPT(ONLY_NEW) | OPT(KEY))

/* A heading as people see it: without the marks of bold and underlined words. */
static char *heading(const char *line)
{
	struct buf out = { 0 };

	for (; *line && *line != '\n'; line++)
		if (*line != '*' && (*line != '_' || line[-1] == '\\'))
			buf_char(&out, *line);
	return buf_take(&out);
}

/* One line may have several verbs: "guest list, guest show GUEST". */
static bool has_verb(const char *shown, const char *verb)
{
	for (const char *at = shown; (at = strstr(at, verb)); at++)
		if ((at == shown || at[-1] == ' ') && strchr(" ,", at[strlen(verb)]) &&
		    (at < shown + 2 || at[-2] == ','))
			return true;
	return false;
}

/* All lines that begin with a bold word and have @verb; empty: there is none. */
static void headings_of(const char *manual, const char *verb, struct buf *out)
{
	for (const char *line = manual; line; line = strchr(line, '\n')) {
		line += *line == '\n';
		if (*line != '*')
			continue;
		_cleanup_(mem_freep) char *shown = heading(line);

		if (has_verb(shown, verb))
			buf_str(out, shown);
	}
}

/* How many complaints there are. */
static int check_verb(const char *manual, const struct cli_noun *noun, const struct cli_verb *verb)
{
	_cleanup_(buf_free) struct buf name = { 0 }, shown = { 0 };
	int wrong = 0;

	buf_printf(&name, "%s%s%s", noun->name, verb->name[0] ? " " : "", verb->name);
	headings_of(manual, buf_cstr(&name), &shown);
	if (!shown.len) {
		print_error("%s: domus %s is missing\n", MANUAL, buf_cstr(&name));
		return 1;
	}
	for (int o = 0; o < OPT_MAX; o++) {
		if (!(verb->options & ~GENERAL & OPT_BIT(o)) ||
		    strstr(buf_cstr(&shown), cli_options[o].name))
			continue;
		print_error("%s: domus %s: %s is missing\n", MANUAL, buf_cstr(&name),
			    cli_options[o].name);
		wrong++;
	}
	return wrong;
}

static void test_all_verbs(void **state)
{
	_cleanup_(mem_freep) char *manual = kit_read(MANUAL);
	int wrong = 0;

	(void)state;
	for (const struct cli_noun *noun = cli_nouns; noun->name; noun++)
		for (const struct cli_verb *verb = noun->verbs; verb->name; verb++)
			wrong += check_verb(manual, noun, verb);
	assert_int_equal(wrong, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_all_verbs) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
