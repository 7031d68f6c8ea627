/* SPDX-License-Identifier: Apache-2.0
 * domus fence: the devices that switch nodes off. */
#include "show.h"

#include "base/mem.h"
#include "text.h"

#include <string.h>

#define SECRET_MAX      1024
#define SECRET_FILE_MAX (1024 * 1024)

/* The first line of a file: a secret that must not stand in a command line. */
static int read_secret(struct cli *cli, const char *path, char ret[static SECRET_MAX])
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int rc = cli_read_file(cli, path, SECRET_FILE_MAX, &text);
	size_t len = strcspn(buf_cstr(&text), "\n");

	if (rc)
		return rc;
	if (!text.len || (!len && text.len > 1) || len >= SECRET_MAX)
		return cli_error(cli, EXIT_USAGE, "fence set: %s: its first line is %s: write the value alone into that line", path,
				 len ? "too long" : "empty");
	snprintf(ret, SECRET_MAX, "%.*s", (int)len, text.data);
	return 0;
}

/* "key=value" or "key=@FILE" into @params. */
static int take_param(struct cli *cli, const char *arg, json_t *params)
{
	const char *eq = strchr(arg, '=');
	char key[64], value[SECRET_MAX];
	int ret = 0;

	if (!eq || eq == arg || (size_t)(eq - arg) >= sizeof(key))
		return cli_error(cli, EXIT_USAGE, "fence set: %s: KEY=VALUE or KEY=@FILE is wanted",
				 arg);
	snprintf(key, sizeof(key), "%.*s", (int)(eq - arg), arg);
	if (eq[1] == '@')
		ret = read_secret(cli, eq + 2, value);
	else if ((size_t)snprintf(value, sizeof(value), "%s", eq + 1) >= sizeof(value))
		ret = cli_error(cli, EXIT_USAGE, "fence set: %s: the value is too long", key);
	if (ret == 0 && json_object_set_new(params, key, json_string(value)) < 0)
		ret = cli_error(cli, EXIT_USAGE, "fence set: %s: not UTF-8: save its file as UTF-8", key);
	return ret;
}

static int run_set(struct cli *cli)
{
	bool none = strcmp(cli->args[1], "none") == 0;
	json_t *params = json_object(), *order;
	char done[160];
	int ret = 0;

	for (int i = 2; i < cli->n_args && ret == 0; i++)
		ret = take_param(cli, cli->args[i], params);
	if (ret) {
		json_decref(params);
		return ret;
	}
	snprintf(done, sizeof(done), none ? "%s has no fence device now" : "%s has the fence device %s now",
		 cli->args[0], cli->args[1]);
	order = json_pack("{s:s, s:s, s:o, s:b}", "node", cli->args[0], "agent", none ? "" : cli->args[1], "params", params, "power_on",
			  (int)cli_flag(cli, OPT_POWER_ON));
	if (cli_flag(cli, OPT_FORCE))	/* an agent of an older version does not know it */
		json_object_set_new(order, "force", json_true());
	return cli_order(cli, METHOD_FENCE_SET, order, done);
}

static void show_devices(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = { "NODE", "AGENT", "STATE", "OUTLET", "THEN ON", "PARAMETERS", NULL };
	struct text_table t = text_table(headers);
	json_t *dev, *key;
	size_t i, k;

	json_array_foreach(list, i, dev) {
		_cleanup_(buf_free) struct buf keys = { 0 };

		json_array_foreach(json_object_get(dev, "params"), k, key)
			buf_printf(&keys, "%s%s", k ? " " : "",
				   json_is_string(key) ? json_string_value(key) : "?");
		text_cell(&t, cli_str(dev, "node"));
		text_cell(&t, *cli_str(dev, "agent") ? cli_str(dev, "agent") : "none");
		text_cell(&t, *cli_str(dev, "trust") ? cli_str(dev, "trust") : "-");
		text_cell(&t, *cli_str(dev, "outlet") ? cli_str(dev, "outlet") : "-");
		text_cell(&t, cli_bool(dev, "power_on") ? "yes" : "no");
		text_cell(&t, buf_cstr(&keys));
	}
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

static int run_list(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_FENCE_LIST, NULL, &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r)) {
		show_devices(cli, r.result);
		show_index(cli, &r);
	}
	reply_clear(&r);
	return ret;
}

static int run_test(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_FENCE_TEST, json_pack("{s:s}", "node", cli->args[0]), &r);

	if (ret)
		return ret;
	/* For scripts: 0 means that this device could prove that its node is off. */
	ret = strcmp(cli_str(r.result, "trust"), "answers") == 0 ? 0 : reply_exit_code(REPLY_FAILED);
	if (cli_json(cli, &r)) {
		reply_clear(&r);
		return ret;
	}
	if (ret)
		cli_error(cli, ret, "fence test %s: %s", cli->args[0], cli_str(r.result, "why"));
	else
		fprintf(cli->io->out, "%s: %s has asked its device: the power is %s\n", cli->args[0], cli_str(r.result, "asked_by"),
			cli_str(r.result, "power"));
	reply_clear(&r);
	return ret;
}

const struct cli_verb cli_fence_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "all nodes' fence devices, without secrets", run_list, 0 },
	{ "set", "NODE AGENT|pacemaker|none [KEY=VALUE|KEY=@FILE]...", 2, -1, OPT(POWER_ON) | OPT(FORCE),
	  "how this node is switched off; @FILE: the value is its first line", run_set, 0 },
	{ "test", "NODE", 1, 1, 0, "ask the device whether the node's power is on; nothing is switched", run_test, 0 },
	{ 0 }
};
