/* SPDX-License-Identifier: Apache-2.0
 * domus fence: levels, outlets and history. */
#include "fence_levels.h"

#include "cli/pairs.h"
#include "policy/text.h"
#include "cli/show.h"
#include "cli/text.h"

#include <stdlib.h>

typedef void row_fn(struct text_table *t, const json_t *item);

/* -1: it is no small number. */
static int number_in(const char *text)
{
	size_t digits = strspn(text, "0123456789");

	return digits && digits < 7 && !text[digits] ? atoi(text) : -1;
}

int fence_level(const char *word)
{
	int level = number_in(word);

	if (!strcmp(word, "fabric"))
		return LEVEL_FABRIC;
	return level < 1 || level > MODEL_LEVELS_MAX ? -1 : level;
}

int fence_add(struct cli *cli)
{
	int level = fence_level(cli->args[1]), ret;
	json_t *params, *order;

	if (level < 0)
		return cli_error(cli, EXIT_USAGE, "fence add: %s: a level is 1 to 9, or fabric",
				 cli->args[1]);
	ret = pairs_take(cli, 3, &params);
	if (ret)
		return ret;
	order = json_pack("{s:s, s:i, s:s, s:o}", "node", cli->args[0], "level", level, "agent",
			  cli->args[2], "params", params);
	return cli_order(cli, METHOD_FENCE_ADD, cli_forced(cli, order),
			 SAY(cli->args[0], " has the fence device ", cli->args[2], " at level ",
			     cli->args[1], " now"));
}

int fence_remove(struct cli *cli)
{
	int device = number_in(cli->args[1]);

	if (device < 1)
		return cli_error(
			cli, EXIT_USAGE,
			"fence remove: %s is not a device's number; see `domus fence show`",
			cli->args[1]);
	return cli_order(cli, METHOD_FENCE_REMOVE,
			 json_pack("{s:s, s:i}", "node", cli->args[0], "device", device),
			 "removed the device; later devices are renumbered");
}

int fence_take_setting(struct cli *cli, const char *arg, json_t *order)
{
	static const struct {
		const char *word, *key;
		bool time;
	} rows[] = {
		{ "retries=", "retries", false },
		{ "delay=", "delay_s", true },
		{ "patience=", "patience_s", true },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		size_t len = strlen(rows[i].word);
		int64_t value;

		if (strncmp(arg, rows[i].word, len) != 0)
			continue;
		value = number_in(arg + len);
		if (value >= 0 || (rows[i].time && text_parse_seconds(arg + len, &value) == 0))
			return json_object_set_new(order, rows[i].key, json_integer(value));
	}
	return cli_error(cli, EXIT_USAGE,
			 "fence tune: %s: write it as retries=2, delay=10s or patience=5s", arg);
}

int fence_tune(struct cli *cli)
{
	static const char *const kept[] = { "retries", "delay_s", "patience_s" };
	json_auto_t *order = json_pack("{s:s}", "node", cli->args[0]);
	struct reply r;
	int ret = cli_call(cli, METHOD_FENCE_SHOW, json_copy(order), &r);

	for (size_t i = 0; i < ARRAY_SIZE(kept) && ret == 0; i++)
		json_object_set(order, kept[i], json_object_get(r.result, kept[i]));
	reply_clear(&r);
	for (int i = 1; i < cli->n_args && ret == 0; i++)
		ret = fence_take_setting(cli, cli->args[i], order);
	return ret
		       ?: cli_order(cli, METHOD_FENCE_TUNE, json_incref(order),
				    SAY("the fencing of ", cli->args[0], " is tuned"));
}

static void print_table(struct cli *cli, const json_t *list, const char *const *headers,
			row_fn *row)
{
	struct text_table t = text_table(headers);
	json_t *item;
	size_t i;

	json_array_foreach(list, i, item)
		row(&t, item);
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

static int ask_table(struct cli *cli, enum method method, json_t *params,
		     const char *const *headers, row_fn *row)
{
	struct reply r;
	int ret = cli_call(cli, method, params, &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r))
		print_table(cli, r.result, headers, row);
	reply_clear(&r);
	return ret;
}

static void device_row(struct text_table *t, const json_t *d)
{
	text_cell(t, NUM(cli_int(d, "device")));
	text_cell(t, cli_int(d, "level") ? NUM(cli_int(d, "level")) : "fabric");
	text_cell(t, cli_str(d, "agent"));
	text_cell(t, cli_str(d, "trust"));
	text_cell(t, cli_str(d, "outlet"));
}

int fence_show(struct cli *cli)
{
	static const char *const headers[] = {
		"DEVICE", "LEVEL", "AGENT", "STATE", "OUTLET", NULL
	};
	struct reply r;
	int ret = cli_call(cli, METHOD_FENCE_SHOW, json_pack("{s:s}", "node", cli->args[0]), &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r)) {
		print_table(cli, json_object_get(r.result, "devices"), headers, device_row);
		fprintf(cli->io->out, "\nretries=%s delay=%ss patience=%ss\n",
			NUM(cli_int(r.result, "retries")), NUM(cli_int(r.result, "delay_s")),
			NUM(cli_int(r.result, "patience_s")));
	}
	reply_clear(&r);
	return ret;
}

static void outlet_row(struct text_table *t, const json_t *outlet)
{
	text_cell(t, cli_str(outlet, "outlet"));
	text_cell(t, cli_str(outlet, "name"));
}

int fence_outlets(struct cli *cli)
{
	static const char *const headers[] = { "OUTLET", "NAME", NULL };
	json_t *params;
	int ret = pairs_take(cli, 1, &params);

	if (ret)
		return ret;
	return ask_table(cli, METHOD_FENCE_OUTLETS,
			 json_pack("{s:s, s:o}", "agent", cli->args[0], "params", params), headers,
			 outlet_row);
}

static void history_row(struct text_table *t, const json_t *f)
{
	_cleanup_(buf_free) struct buf when = { 0 }, took = { 0 }, outcome = { 0 };

	text_time(&when, cli_int(f, "ended_us"));
	text_duration(&took, cli_int(f, "ended_us") - cli_int(f, "began_us"));
	if (cli_int(f, "repeats"))
		buf_printf(&outcome, "FAILED %s times: ", NUM(cli_int(f, "repeats") + 1));
	else if (!strcmp(cli_str(f, "proof"), "none"))
		buf_str(&outcome, "FAILED: ");
	buf_str(&outcome, cli_str(f, "text"));
	text_cell(t, buf_cstr(&when));
	text_cell(t, cli_str(f, "node"));
	text_cell(t, cli_str(f, "by"));
	text_cell(t, buf_cstr(&took));
	text_cell(t, cli_str(f, "why"));
	text_cell(t, buf_cstr(&outcome));
}

int fence_history(struct cli *cli)
{
	static const char *const headers[] = {
		"TIME", "NODE", "BY", "TOOK", "WHY", "OUTCOME", NULL
	};

	return ask_table(cli, METHOD_FENCE_HISTORY,
			 cli->n_args ? json_pack("{s:s}", "node", cli->args[0]) : NULL, headers,
			 history_row);
}
