/* SPDX-License-Identifier: Apache-2.0
 * Verbs that take several guests and patterns. */
#include "several.h"

#include "base/vec.h"

#include <fnmatch.h>
#include <stdlib.h>

struct chosen {
	char *name;
	int exit_code;
	json_t *result;
	several_fn *wait;
	void *state;
};

struct several {
	VEC(struct chosen) guests;
	json_t *seen; /* their names, as keys */
	struct chosen *present;
	struct reply stamp; /* of the last answer; owns nothing */
};

bool several_is_pattern(const char *word)
{
	return strpbrk(word, "*?[");
}

/* Adds the guests of @list that @word fits, unless @seen has them. */
static int choose_by(struct cli *cli, const char *word, const json_t *list, json_t *seen)
{
	bool fits = false;
	json_t *guest;
	size_t i;

	json_array_foreach(list, i, guest) {
		const char *name = cli_str(guest, "name");

		if (fnmatch(word, name, 0) != 0)
			continue;
		fits = true;
		if (!json_object_get(seen, name))
			vec_add(&cli->several->guests)->name = mem_strdup(name);
		json_object_set_new(seen, name, json_true());
	}
	if (fits)
		return 0;
	return cli_error(cli, reply_exit_code(REPLY_NOT_FOUND),
			 "%s %s: no guest %s %s, so nothing was requested; see `domus guest list`",
			 cli->noun, cli->verb->name,
			 several_is_pattern(word) ? "fits" : "is called", word);
}

static int choose(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_GUEST_LIST, json_pack("{s:b}", "current", 1), &r);

	for (int i = 0; ret == 0 && i < cli->n_args; i++)
		ret = choose_by(cli, cli->args[i], r.result, cli->several->seen);
	cli->several->stamp = r;
	reply_clear(&r);
	return ret;
}

int several_wait(struct cli *cli, several_fn *wait, void *state, size_t size)
{
	if (!cli->several)
		return wait(cli, state);
	cli->several->present->wait = wait;
	cli->several->present->state = mem_dup(state, size);
	return 0;
}

void several_keep(struct several *s, const struct reply *r, const json_t *result)
{
	json_decref(s->present->result);
	s->present->result = json_deep_copy(result);
	s->stamp = *r;
}

static void take_turn(struct cli *cli, struct chosen *g, cli_fn *handler)
{
	char **args = cli->args;
	int n_args = cli->n_args;

	cli->several->present = g;
	cli->args = &g->name;
	cli->n_args = 1;
	g->exit_code = g->wait ? g->wait(cli, g->state) : handler(cli);
	cli->args = args;
	cli->n_args = n_args;
	fflush(cli->io->out);
	cli_breathe();
}

static int run_all(struct cli *cli)
{
	struct several *s = cli->several;
	json_auto_t *results = json_array();
	struct chosen *g;
	int ret = 0;

	vec_each(g, &s->guests)
		take_turn(cli, g, cli->verb->run);
	vec_each(g, &s->guests) {
		if (g->wait)
			take_turn(cli, g, cli->verb->run);
		ret = ret ?: g->exit_code;
		json_array_append_new(results,
				      json_pack("{s:s, s:i, s:O?}", "name", g->name, "exit_code",
						g->exit_code, "result", g->result));
	}
	cli->several = NULL;
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &s->stamp, results);
	return ret;
}

static void several_clear(struct several *s)
{
	struct chosen *g;

	vec_each(g, &s->guests) {
		free(g->name);
		free(g->state);
		json_decref(g->result);
	}
	vec_free(&s->guests);
	json_decref(s->seen);
}

int several_ask(struct cli *cli, cli_fn *ask)
{
	_cleanup_(several_clear) struct several s = { .seen = json_object() };
	int ret;

	cli->several = &s;
	ret = choose(cli);
	for (size_t i = 0; ret == 0 && i < s.guests.n; i++) {
		take_turn(cli, &s.guests.v[i], ask);
		ret = s.guests.v[i].exit_code;
		if (ret == 0 && i + 1 == s.guests.n)
			ret = choose(cli);
	}
	cli->several = NULL;
	return ret;
}

int several_run(struct cli *cli)
{
	_cleanup_(several_clear) struct several s = { .seen = json_object() };
	int ret;

	if (cli->n_args == 1 && !several_is_pattern(cli->args[0]))
		return cli->verb->run(cli);
	if (cli_flag(cli, OPT_IF_REVISION) || cli_flag(cli, OPT_KEY))
		return cli_error(cli, EXIT_USAGE,
				 "%s %s: --if-revision and --idempotency-key are for one guest",
				 cli->noun, cli->verb->name);
	cli->several = &s;
	ret = choose(cli) ?: run_all(cli);
	cli->several = NULL;
	return ret;
}
