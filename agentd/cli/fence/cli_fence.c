/* SPDX-License-Identifier: Apache-2.0
 * domus fence: the devices that switch nodes off. */
#include "cli/show.h"

#include "base/mem.h"
#include "fence_levels.h"
#include "cli/pairs.h"
#include "policy/text.h"
#include "cli/text.h"

#include <string.h>

static int run_set(struct cli *cli)
{
	bool none = strcmp(cli->args[1], "none") == 0;
	json_t *params, *order;
	char done[160];
	int ret = pairs_take(cli, 2, &params);

	if (ret)
		return ret;
	snprintf(done, sizeof(done), none ? "%s has no fence device now" : "%s has the fence device %s now",
		 cli->args[0], cli->args[1]);
	order = json_pack("{s:s, s:s, s:o, s:b}", "node", cli->args[0], "agent", none ? "" : cli->args[1], "params", params, "power_on",
			  (int)cli_flag(cli, OPT_POWER_ON));
	if (cli_flag(cli, OPT_FORCE))	/* an agent of an older version does not know it */
		json_object_set_new(order, "force", json_true());
	return cli_order(cli, METHOD_FENCE_SET, order, done);
}

static void add_device(struct text_table *t, const json_t *node, const json_t *dev)
{
	_cleanup_(buf_free) struct buf keys = { 0 };

	pairs_join(&keys, json_object_get(dev, "params"));
	text_cell(t, cli_str(node, "node"));
	text_cell(t, *cli_str(dev, "agent") ? cli_str(dev, "agent") : "none");
	text_cell(t, cli_str(dev, "trust"));
	text_cell(t, cli_str(dev, "outlet"));
	text_cell(t, cli_bool(node, "power_on") ? "yes" : "no");
	text_cell(t, buf_cstr(&keys));
}

static void show_devices(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = { "NODE", "AGENT", "STATE", "OUTLET", "THEN ON", "PARAMETERS", NULL };
	struct text_table t = text_table(headers);
	json_t *node, *dev;
	size_t i;

	json_array_foreach(list, i, node) {
		add_device(&t, node, node);
		for (size_t k = 1; (dev = json_array_get(json_object_get(node, "devices"), k)); k++)
			add_device(&t, node, dev);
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

/* For scripts: 0 means that the device answers as it should. */
static int tell_test(struct cli *cli, const json_t *result, const char *number)
{
	int ret = strcmp(cli_str(result, "trust"), "answers") == 0 ? 0 : reply_exit_code(REPLY_FAILED);

	if (cli_flag(cli, OPT_JSON))
		return ret;
	if (ret)
		return cli_error(cli, ret, "fence test %s%s%s: %s", cli->args[0], *number ? ", device" : "", number, cli_str(result, "why"));
	fprintf(cli->io->out, "%s: %s has asked its device%s: the power is %s\n", cli->args[0], cli_str(result, "asked_by"), number,
		cli_str(result, "power"));
	return 0;
}

static int test_further(struct cli *cli, int device, json_t *results)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_FENCE_TEST, json_pack("{s:s, s:i}", "node", cli->args[0], "device", device), &r);

	if (ret == 0) {
		json_array_append(results, r.result);
		ret = tell_test(cli, r.result, SAY(" ", NUM(device)));
	}
	reply_clear(&r);
	return ret;
}

static int run_test(struct cli *cli)
{
	json_auto_t *further = json_array();
	struct reply r;
	int ret = cli_call(cli, METHOD_FENCE_TEST, json_pack("{s:s}", "node", cli->args[0]), &r);

	if (ret)
		return ret;
	ret = tell_test(cli, r.result, cli_int(r.result, "devices") ? " 1" : "");
	for (int i = 2; i <= cli_int(r.result, "devices") && i <= MODEL_DEVICES_MAX; i++)
		ret = test_further(cli, i, further) ?: ret;
	if (json_array_size(further))
		json_object_set(r.result, "further", further);
	cli_json(cli, &r);
	reply_clear(&r);
	return ret;
}

const struct cli_verb cli_fence_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list all nodes' fence devices, without secrets", run_list, 0 },
	{ "set", "NODE AGENT|pacemaker|none [KEY=VALUE|KEY=@FILE]...", 2, -1, OPT(POWER_ON) | OPT(FORCE),
	  "set the node's fence device; @FILE reads a value from a file", run_set, 0 },
	{ "test", "NODE", 1, 1, 0, "query the node's power state, without changing it", run_test, 0 },
	{ "add", "NODE LEVEL|fabric AGENT [KEY=VALUE|KEY=@FILE]...", 3, -1, OPT(FORCE),
	  "add a fence device to a level; fabric: one that cuts off storage", fence_add, 0 },
	{ "remove", "NODE DEVICE", 2, 2, 0, "remove an added device, by its number", fence_remove, 0 },
	{ "show", "NODE", 1, 1, OPT(CURRENT), "show the node's devices with their numbers and levels", fence_show, 0 },
	{ "tune", "NODE KEY=VALUE...", 2, -1, 0, "set retries=N, delay=TIME or patience=TIME (until the next level starts)", fence_tune, 0 },
	{ "outlets", "AGENT [KEY=VALUE|KEY=@FILE]...", 1, -1, 0, "list the outlets of a device", fence_outlets, 0 },
	{ "history", "[NODE]", 0, 1, OPT(CURRENT), "show past fencing actions and their results", fence_history, 0 },
	{ 0 }
};
