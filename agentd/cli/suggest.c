/* SPDX-License-Identifier: Apache-2.0
 * What a person may have meant. */
#include "suggest.h"

#include "base/meant.h"
#include "base/mem.h"

#include <string.h>

static const char *const aliases[][2] = { { "ls", "list" },
					  { "rm", "delete" },
					  { "rm", "remove" } };

const struct cli_verb *suggest_alias(const struct cli_noun *noun, const char *word)
{
	for (size_t i = 0; i < ARRAY_SIZE(aliases); i++)
		for (const struct cli_verb *v = noun->verbs; v->name; v++)
			if (!strcmp(word, aliases[i][0]) && !strcmp(v->name, aliases[i][1]))
				return v;
	return NULL;
}

void suggest_inner_alias(struct cli *cli)
{
	_cleanup_(mem_freep) char *words =
		mem_strndup(cli->verb->args, strcspn(cli->verb->args, " "));

	for (size_t i = 0; cli->n_args && i < ARRAY_SIZE(aliases); i++)
		if (!strcmp(cli->args[0], aliases[i][0]) && strstr(words, aliases[i][1]))
			cli->args[0] = (char *)aliases[i][1];
}

int suggest_subcommand(struct cli *cli, const struct cli_noun *noun, const char *word)
{
	struct meant meant = meant_begin(word, strlen(word));

	for (const struct cli_verb *v = noun->verbs; v->name; v++)
		meant_try(&meant, v->name);
	if (meant.best)
		return cli_error(cli, EXIT_USAGE,
				 "%s has no subcommand \"%s\"; did you mean \"%s\"?", noun->name,
				 word, meant.best);
	return cli_error(cli, EXIT_USAGE, "%s has no subcommand \"%s\"; see `domus %s --help`",
			 noun->name, word, noun->name);
}

static void suggest_of(struct cli *cli, enum method method, const char *word)
{
	_cleanup_(reply_clear) struct reply all = { 0 };
	struct meant meant = meant_begin(word, strlen(word));
	const json_t *one;
	size_t i;

	if (!cli_try(cli, method, NULL, &all) || cli_member(all.result, "name", word))
		return;
	json_array_foreach(all.result, i, one)
		meant_try(&meant, cli_str(one, "name"));
	if (meant.best)
		cli_error(cli, 0, "did you mean \"%s\"?", meant.best);
}

void suggest_name(struct cli *cli)
{
	_cleanup_(mem_freep) char *usage = mem_strdup(cli->verb->args);
	char *rest = usage;

	for (int i = 0; cli->connected && rest && i < cli->n_args; i++) {
		const char *kind = strsep(&rest, " ");

		if (strstr(kind, "GUEST"))
			suggest_of(cli, METHOD_GUEST_LIST, cli->args[i]);
		if (strstr(kind, "NODE"))
			suggest_of(cli, METHOD_NODE_LIST, cli->args[i]);
	}
}
