/* SPDX-License-Identifier: Apache-2.0
 * domus guard: fail over by watchdogs. */
#include "cli/cluster/cluster_timing.h"
#include "cli/follow.h"
#include "guard_test.h"
#include "cli/show.h"
#include "cli/text.h"

#include "base/mono.h"

#include <string.h>

#define SETTLE_S 30
#define REACT_US (2 * US_PER_S) /* a node that has said nothing new by then has nothing to change */

static void add_row(struct text_table *t, const json_t *node)
{
	const json_t *guard = json_object_get(node, "guard");
	_cleanup_(buf_free) struct buf test = { 0 };

	guard_test_text(json_object_get(guard, "test"), &test);
	text_cell(t, cli_str(node, "name"));
	text_cell(t, cli_str(node, "state"));
	text_cell(t, cli_str(guard, "watchdog"));
	text_cell(t, buf_cstr(&test));
	if (cli_bool(guard, "armed")) {
		text_cellf(t, "%.1f s", (double)cli_int(guard, "ttl_ms") / 1000);
		text_cell(t, cli_str(guard, "wait"));
	} else {
		text_cell(t, NULL);
		text_cellf(t, "not guarded: %s", cli_str(guard, "why_not"));
	}
}

static size_t count_armed(const struct reply *r)
{
	size_t armed = 0, i;
	json_t *node;

	json_array_foreach(json_object_get(r->result, "nodes"), i, node)
		armed += cli_bool(json_object_get(node, "guard"), "armed");
	return armed;
}

static bool has_tests(const struct reply *r)
{
	json_t *node;
	size_t i;

	json_array_foreach(json_object_get(r->result, "nodes"), i, node) {
		const json_t *test = json_object_get(json_object_get(node, "guard"), "test");

		if (test &&
		    (strcmp(cli_str(test, "state"), "untested") != 0 || *cli_str(test, "aborted")))
			return true;
	}
	return false;
}

static void show_guard(struct cli *cli, const struct reply *r)
{
	static const char *const headers[] = { "NODE", "STATE", "WATCHDOG", "TEST",
					       "TTL",  "WAIT",  NULL };
	struct text_table t = text_table(headers);
	bool on = cli_bool(r->result, "on");
	json_t *node;
	size_t i;

	json_array_foreach(json_object_get(r->result, "nodes"), i, node)
		add_row(&t, node);
	fprintf(cli->io->out, "the guard is %s%s%s\n",
		on ? "on" : "off: a lost node's guests wait for a fence device or an operator",
		cli_bool(r->result, "softdog") ? ", and accepts softdog" : "",
		cli_bool(r->result, "frozen") ? "; this node's guests are frozen" : "");
	cluster_timing_line(cli, json_object_get(r->result, "timing"));
	if (on || count_armed(r) || has_tests(r))
		text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

static int run_status(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_GUARD_STATUS, NULL, &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r))
		show_guard(cli, &r);
	reply_clear(&r);
	return ret;
}

static bool has_followed(const struct follow *f, const json_t *node, bool on)
{
	const json_t *guard = json_object_get(node, "guard");
	const char *state = cli_str(node, "state");
	uint64_t index = (uint64_t)cli_int(guard, "index");

	if (strcmp(state, "online") != 0 && strcmp(state, "maintenance") != 0 &&
	    strcmp(state, "arbiter") != 0)
		return true;
	if (!on)
		return !index || (cli_bool(guard, "settled") && !cli_bool(guard, "armed"));
	return cli_bool(guard, "settled") && ((index > f->since && cli_bool(guard, "armed")) ||
					      f->now_us - f->began_us > REACT_US);
}

static enum verdict look(struct follow *f, const struct reply *r, struct buf *text)
{
	json_t *node;
	size_t i;

	json_array_foreach(json_object_get(r->result, "nodes"), i, node) {
		if (has_followed(f, node, cli_bool(r->result, "on")))
			continue;
		buf_printf(text, "waiting for %s", cli_str(node, "name"));
		return FOLLOW_ON;
	}
	return FOLLOW_DONE;
}

static int switch_guard(struct cli *cli, enum method method, json_t *params)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_GUARD_STATUS,
			    .timeout_s = SETTLE_S,
			    .wait_ms = 250,
			    .look = look };
	struct reply r;
	int ret = cli_call(cli, method, params, &r);

	if (ret == 0) {
		f.since = (uint64_t)cli_int(r.result, "index");
		reply_clear(&r);
		ret = follow(&f, &r);
	}
	if (ret == 0 && !cli_json(cli, &r))
		show_guard(cli, &r);
	if (ret == 0 && cli_bool(r.result, "on") && !count_armed(&r))
		ret = cli_error(
			cli, 1,
			"guard on: no node is guarded yet; each arms itself as soon as it can");
	reply_clear(&r);
	return ret;
}

static int run_on(struct cli *cli)
{
	return switch_guard(cli, METHOD_GUARD_ON,
			    json_pack("{s:b}", "softdog", cli_flag(cli, OPT_SOFTDOG)));
}

static int run_off(struct cli *cli)
{
	return switch_guard(cli, METHOD_GUARD_OFF, NULL);
}

const struct cli_verb cli_guard_verbs[] = {
	{ "on", "", 0, 0, OPT(SOFTDOG),
	  "arm each node's watchdog; a node without quorum then pauses its guests", run_on, 0 },
	{ "off", "", 0, 0, 0,
	  "disarm the watchdogs; a lost node's guests wait for a fence device or an operator",
	  run_off, 0 },
	{ "status", "", 0, 0, OPT(CURRENT), "show each node's watchdog state and failover delay",
	  run_status, 0 },
	{ "test", "NODE", 1, 1, OPT(YES) | OPT(NO_WAIT),
	  "let the watchdog of an empty node reset it, and record how long that takes", guard_test,
	  0 },
	{ 0 }
};
