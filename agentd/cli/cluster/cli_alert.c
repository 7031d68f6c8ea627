/* SPDX-License-Identifier: Apache-2.0
 * domus alert: who is told of trouble. */
#include "cli/pairs.h"
#include "policy/text.h"
#include "cli/show.h"
#include "cli/text.h"

#include <time.h>

#define TEST_S 75 /* a call that is under way, and the test's own */

static int run_set(struct cli *cli)
{
	const char *name = cli->args[0];
	json_t *params;
	int ret = pairs_take(cli, 2, &params);

	if (ret)
		return ret;
	return cli_order(
		cli, METHOD_ALERT_SET,
		json_pack("{s:s, s:s, s:o}", "name", name, "program", cli->args[1], "params",
			  params),
		SAY("alerts go to ", name, " now; test it on each node with `domus alert test`"));
}

static int run_remove(struct cli *cli)
{
	return cli_order(cli, METHOD_ALERT_REMOVE, json_pack("{s:s}", "name", cli->args[0]),
			 SAY("alerts no longer go to ", cli->args[0]));
}

static void show_recipients(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = { "NAME",     "PROGRAM", "PARAMETERS", "WAITING",
					       "LEFT OUT", "FAILED",  NULL };
	struct text_table t = text_table(headers);
	json_t *r;
	size_t i;

	json_array_foreach(list, i, r) {
		_cleanup_(buf_free) struct buf keys = { 0 };

		pairs_join(&keys, json_object_get(r, "params"));
		text_cell(&t, cli_str(r, "name"));
		text_cell(&t, cli_str(r, "program"));
		text_cell(&t, buf_cstr(&keys));
		text_cell(&t, NUM(cli_int(r, "waiting")));
		text_cell(&t, NUM(cli_int(r, "left_out")));
		text_cell(&t, cli_str(r, "failed"));
	}
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

static int run_list(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_ALERT_LIST, NULL, &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r))
		show_recipients(cli, r.result);
	return ret;
}

static json_t *find_tested(const json_t *list, const char *name, int64_t index)
{
	json_t *r;
	size_t i;

	json_array_foreach(list, i, r)
		if (!strcmp(cli_str(r, "name"), name) && cli_int(r, "tested") >= index)
			return r;
	return NULL;
}

static int tell_test(struct cli *cli, const char *name, const char *failed)
{
	if (*failed)
		return cli_error(cli, reply_exit_code(REPLY_FAILED), "alert test: %s: %s", name,
				 failed);
	if (!cli_flag(cli, OPT_JSON))
		fprintf(cli->io->out, "%s: sent the test\n", name);
	return 0;
}

static int test_one(struct cli *cli, const char *name, json_t *results)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_ALERT_TEST, json_pack("{s:s}", "name", name), &r);
	int64_t index = cli_int(r.result, "index");

	for (time_t end = time(NULL) + TEST_S; ret == 0 && time(NULL) < end; cli_breathe()) {
		json_t *tested;

		reply_clear(&r);
		ret = cli_call(cli, METHOD_ALERT_LIST, NULL, &r);
		tested = find_tested(r.result, name, index);
		if (!tested)
			continue;
		json_array_append(results, tested);
		return tell_test(cli, name, cli_str(tested, "failed"));
	}
	return ret
		       ?: cli_error(cli, EXIT_UNKNOWN,
				    "alert test: %s: no outcome after %d s; see `domus alert list`",
				    name, TEST_S);
}

static int run_test(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	json_auto_t *results = json_array();
	int ret = cli_call(cli, METHOD_ALERT_LIST, NULL, &r);

	if (ret)
		return ret;
	if (!json_array_size(r.result))
		return cli_error(cli, EXIT_REFUSED,
				 "alert test: there is no recipient; see `domus alert set --help`");
	if (cli->n_args)
		ret = test_one(cli, cli->args[0], results);
	for (size_t i = 0; !cli->n_args && i < json_array_size(r.result); i++)
		ret = test_one(cli, cli_str(json_array_get(r.result, i), "name"), results) ?: ret;
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, results);
	return ret;
}

const struct cli_verb cli_alert_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list the recipients, without secrets", run_list, 0 },
	{ "set", "NAME mail|webhook|PROGRAM [KEY=VALUE|KEY=@FILE]...", 2, -1, 0,
	  "add or change a recipient: mail to=ADDRESS, webhook url=@FILE, or a program", run_set,
	  0 },
	{ "remove", "NAME", 1, 1, 0, "remove a recipient", run_remove, 0 },
	{ "test", "[NAME]", 0, 1, 0, "send a test from this node, and wait for the outcome",
	  run_test, 0 },
	{ 0 }
};
