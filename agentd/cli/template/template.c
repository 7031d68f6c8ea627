/* SPDX-License-Identifier: Apache-2.0
 * From a word of the command line to a template's version. */
#include "template.h"

#include "base/mem.h"
#include "policy/text.h"

#include <stdlib.h>

static void take(struct chosen_template *t, json_t *version)
{
	t->version = version;
	snprintf(t->title, sizeof(t->title), "%s@%d", cli_str(t->whole, "name"),
		 (int)cli_int(version, "version"));
}

json_t *template_version(const json_t *whole, const char *number)
{
	json_t *version;
	size_t i;

	json_array_foreach(json_object_get(whole, "versions"), i, version)
		if (!strcmp(number, NUM(cli_int(version, "version"))))
			return version;
	return NULL;
}

int template_read_title(struct cli *cli, const char *word, char ret_name[static 64],
			int64_t *ret_version)
{
	size_t len = strcspn(word, "@");
	const char *digits = word + len + (word[len] == '@');

	snprintf(ret_name, 64, "%.*s", (int)len, word);
	*ret_version = strtol(digits, NULL, 10);
	if (len > TEMPLATE_NAME_MAX || !name_is_fine(ret_name) || strlen(digits) > 9 ||
	    digits[strspn(digits, "0123456789")] || (word[len] && !*ret_version))
		return cli_error(cli, EXIT_USAGE,
				 "%s: write NAME or NAME@VERSION; a name is up to %d letters, "
				 "digits, '.', '-' and '_'",
				 word, TEMPLATE_NAME_MAX);
	return 0;
}

int template_turn(struct cli *cli, struct chosen_template *t, const char *word)
{
	const char *name = cli_str(t->whole, "name");
	size_t len = strlen(name);
	json_t *version;

	if (!strncmp(word, name, len) && word[len] == '@')
		word += len + 1;
	version = template_version(t->whole, word + (*word == 'v'));
	if (version) {
		take(t, version);
		return 0;
	}
	return cli_error(cli, reply_exit_code(REPLY_NOT_FOUND),
			 "template %s has no version \"%s\"; see `domus template show %s`", name,
			 word, name);
}

int template_turn_back(struct cli *cli, struct chosen_template *t)
{
	const json_t *versions = json_object_get(t->whole, "versions");

	for (size_t i = 1; i < json_array_size(versions); i++)
		if (json_array_get(versions, i) == t->version) {
			take(t, json_array_get(versions, i - 1));
			return 0;
		}
	return cli_error(
		cli, EXIT_REFUSED,
		"there is no version before %s: name one that domus template show %s lists",
		t->title, cli_str(t->whole, "name"));
}

int template_choose(struct cli *cli, const char *word, struct chosen_template *t)
{
	_cleanup_(mem_freep) char *name = mem_strndup(word, strcspn(word, "@"));
	const char *at = strchr(word, '@');
	int ret = cli_call(cli, METHOD_TEMPLATE_LIST, json_pack("{s:s}", "name", name), &t->reply);

	if (ret)
		return ret;
	t->whole = json_array_get(t->reply.result, 0);
	if (!t->whole)
		return cli_error(cli, reply_exit_code(REPLY_NOT_FOUND),
				 "there is no template %s; see `domus template list`, or run "
				 "`domus template create %s GUEST`",
				 name, name);
	t->named = at;
	return template_turn(cli, t, at ? at + 1 : NUM(cli_int(t->whole, "current")));
}

void template_clear(struct chosen_template *t)
{
	reply_clear(&t->reply);
}
