/* SPDX-License-Identifier: Apache-2.0
 * domus audit: this node's records and copies, and what each other node has of its own. */
#include "cli/cluster/event_filter.h"
#include "cli/text.h"

#include "base/mem.h"
#include "policy/text.h"

#include <stdlib.h>
#include <string.h>

#define NEWEST 50 /* without --since */

struct search {
	struct cli *cli;
	json_t *query; /* the parameters for all nodes */
	json_t *found; /* "NODE TIME" -> record */
	size_t limit;
};

static void search_clear(struct search *s)
{
	json_decref(s->query);
	json_decref(s->found);
}

/* Adds a page, and returns the time of its oldest record. */
static int64_t take_page(struct search *s, const json_t *records)
{
	int64_t oldest_us = 0;
	json_t *record;
	size_t i;

	json_array_foreach(records, i, record) {
		oldest_us = cli_int(record, "time_us");
		json_object_set(s->found,
				SAY(cli_str(record, "node"), " ", NUM((uint64_t)oldest_us)),
				record);
	}
	return oldest_us;
}

/* @node NULL: this one. Pages overlap in their last microsecond, which two nodes may share. */
static bool ask_node(struct search *s, const char *node, struct reply *ret)
{
	json_auto_t *params = json_deep_copy(s->query);

	if (node)
		json_object_update_new(params,
				       json_pack("{s:s, s:s}", "node", node, "origin", node));
	for (size_t count = 0; cli_try(s->cli, METHOD_AUDIT, json_deep_copy(params), ret);
	     reply_clear(ret)) {
		const json_t *records = json_object_get(ret->result, "records");
		int64_t oldest_us = take_page(s, records);

		count += json_array_size(records);
		if (!cli_bool(ret->result, "more") || count > s->limit ||
		    oldest_us == cli_int(params, "until_us"))
			return true;
		json_object_set_new(params, "until_us", json_integer(oldest_us));
	}
	return false;
}

static bool is_there(const json_t *node)
{
	const char *state = cli_str(node, "state");

	return !strcmp(state, "online") || !strcmp(state, "maintenance") ||
	       !strcmp(state, "arbiter");
}

static void ask_others(struct search *s, const json_t *status)
{
	const char *only = s->cli->options[OPT_NODE];
	const json_t *node;
	size_t i;

	json_array_foreach(json_object_get(status, "nodes"), i, node) {
		_cleanup_(reply_clear) struct reply r = { 0 };
		const char *name = cli_str(node, "name");

		if (!strcmp(name, cli_str(status, "node")) || (only && strcmp(only, name) != 0))
			continue;
		if (!is_there(node) || !ask_node(s, name, &r))
			cli_error(s->cli, 0,
				  "warning: %s does not answer; of its records, only this node's "
				  "copies are shown",
				  name);
	}
}

static int by_time(const void *a, const void *b)
{
	int64_t first = cli_int(*(json_t *const *)a, "time_us"),
		second = cli_int(*(json_t *const *)b, "time_us");

	return (first > second) - (first < second);
}

static json_t *newest_last(const struct search *s)
{
	json_t *sorted = json_array(), *record;
	VEC(json_t *) all = { 0 };
	const char *key;

	json_object_foreach(s->found, key, record)
		vec_push(&all, record);
	if (all.n)
		qsort(all.v, all.n, sizeof(json_t *), by_time);
	for (size_t i = all.n > s->limit ? all.n - s->limit : 0; i < all.n; i++)
		json_array_append(sorted, all.v[i]);
	vec_free(&all);
	return sorted;
}

/* Older records would not be shown, so the other nodes need not search for them. */
static void narrow(struct search *s)
{
	json_auto_t *shown = json_object_size(s->found) >= s->limit ? newest_last(s) : NULL;

	if (shown)
		json_object_set(s->query, "since_us",
				json_object_get(json_array_get(shown, 0), "time_us"));
}

static void request_out(const json_t *record, struct buf *out)
{
	json_t *params = json_object_get(record, "params"), *value;
	const char *key;

	buf_printf(out, "%s%s%s", cli_str(record, "method"), *cli_str(params, "name") ? " " : "",
		   cli_str(params, "name"));
	json_object_foreach(params, key, value) {
		if (!strcmp(key, "name"))
			continue;
		buf_printf(out, " %s", key);
		if (!json_is_true(value))
			buf_printf(out, "=%s",
				   json_string_value(value)
					   ?: NUM((uint64_t)json_integer_value(value)));
	}
	if (cli_int(record, "task"))
		buf_printf(out, " (task %lld)", (long long)cli_int(record, "task"));
	if (cli_int(record, "skipped"))
		buf_printf(out, " (%lld refusals before it are not recorded)",
			   (long long)cli_int(record, "skipped"));
}

static void add_row(struct text_table *t, const json_t *record)
{
	_cleanup_(buf_free) struct buf time = { 0 }, request = { 0 };
	const char *sudo = cli_str(record, "sudo_user");

	text_time(&time, cli_int(record, "time_us"));
	request_out(record, &request);
	text_cell(t, time.data);
	text_cell(t, cli_str(record, "node"));
	text_cell(t, *sudo ? SAY(cli_str(record, "user"), " (sudo by ", sudo, ")")
			   : cli_str(record, "user"));
	text_cell(t, cli_str(record, "credential"));
	text_cell(t, cli_str(record, "from"));
	text_cell(t, cli_str(record, "outcome"));
	text_cell(t, request.data);
}

static void print(struct search *s, const struct reply *stamp)
{
	_cleanup_(text_table_free) struct text_table t = text_table((const char *const[]){
		"TIME", "NODE", "USER", "CREDENTIAL", "FROM", "OUTCOME", "REQUEST", NULL });
	json_auto_t *records = newest_last(s);

	if (cli_flag(s->cli, OPT_JSON)) {
		cli_print_json(s->cli, stamp, records);
		return;
	}
	for (size_t i = 0; i < json_array_size(records); i++)
		add_row(&t, json_array_get(records, i));
	text_table_print(&t, s->cli->io->out);
}

static int make_query(struct search *s, int64_t now_us)
{
	struct cli *cli = s->cli;
	int64_t since_us = 0, until_us = 0;
	int ret = event_filter_option(cli, OPT_SINCE, now_us, &since_us)
			  ?: event_filter_option(cli, OPT_UNTIL, now_us, &until_us);

	s->limit = cli_flag(cli, OPT_SINCE) ? SIZE_MAX : NEWEST;
	s->query = json_pack("{s:I, s:I, s:s*, s:s*, s:s*, s:b}", "since_us",
			     (json_int_t)(since_us > 0 ? since_us : 0), "until_us",
			     (json_int_t)until_us, "user", cli->options[OPT_USER], "name",
			     cli->options[OPT_GUEST], "origin", cli->options[OPT_NODE], "refused",
			     (int)cli_flag(cli, OPT_REFUSED));
	return ret;
}

static int run_audit(struct cli *cli)
{
	_cleanup_(search_clear) struct search s = { .cli = cli, .found = json_object() };
	_cleanup_(reply_clear) struct reply status = { 0 }, here = { 0 };
	int ret = cli_call_filtered(cli, METHOD_STATUS, json_pack("{s:b}", "brief", 1), &status)
			  ?: make_query(&s, status.now_us);

	if (ret)
		return ret;
	if (!ask_node(&s, NULL, &here))
		return cli_tell_refusal(cli, &here);
	if (!cli_flag(cli, OPT_JSON))
		cli_warn_old(cli, &status);
	narrow(&s);
	ask_others(&s, status.result);
	print(&s, &status);
	return 0;
}

const struct cli_verb cli_audit_verbs[] = {
	{ "", "", 0, 0, OPT(SINCE) | OPT(UNTIL) | OPT(USER) | OPT(GUEST) | OPT(NODE) | OPT(REFUSED),
	  "show who requested what: the newest 50, or all since a time", run_audit, 0 },
	{ 0 }
};
