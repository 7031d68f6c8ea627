/* SPDX-License-Identifier: Apache-2.0
 * domus status. */
#include "cli/show.h"

#include "base/mem.h"
#include "cluster_timing.h"
#include "cluster_update.h"
#include "health.h"
#include "cli/text.h"

#include <inttypes.h>
#include <string.h>

/* One line of text that came from the cluster. */
static void print_safe(struct cli *cli, const struct buf *line)
{
	_cleanup_(buf_free) struct buf safe = { 0 };

	text_safe(&safe, buf_cstr(line));
	fprintf(cli->io->out, "%s\n", buf_cstr(&safe));
}

static void warning(struct cli *cli, const struct reply *r)
{
	const char *why_not = cli_str(r->result, "why_not");
	bool blank = !*cli_str(r->result, "cluster");
	_cleanup_(buf_free) struct buf line = { 0 };

	buf_printf(&line, "%s: %s%s", cli_str(r->result, "node"),
		   *why_not ? why_not : "not current",
		   blank ? "" : ". This is its last known state.");
	print_safe(cli, &line);
	fputc('\n', cli->io->out);
}

static const char *or_else(const char *text, const char *other)
{
	return *text ? text : other;
}

static void heading(struct cli *cli, const struct reply *r)
{
	const json_t *s = r->result;
	_cleanup_(buf_free) struct buf line = { 0 };

	buf_printf(&line,
		   "cluster %s, asked %s (%s): %s, leader %s, term %" PRIu64 ", index %" PRIu64,
		   or_else(cli_str(s, "cluster"), "(none)"), cli_str(s, "node"), cli_str(s, "role"),
		   cli_bool(s, "quorate") ? "quorate" : "not quorate",
		   or_else(cli_str(s, "leader"), "none"), r->term, r->index);
	if (r->age_ms >= 0) {
		buf_str(&line, ", majority heard ");
		text_duration(&line, r->age_ms * 1000);
		buf_str(&line, " ago");
	}
	print_safe(cli, &line);
}

static void forced(struct cli *cli, const json_t *f)
{
	_cleanup_(buf_free) struct buf line = { 0 };

	if (!json_is_object(f))
		return;
	buf_str(&line, "FORCED: ");
	text_time(&line, cli_int(f, "time_us"));
	buf_printf(&line, " on %s, without %s, which an operator declared off; changes that only they knew are lost", cli_str(f, "at"),
		   cli_str(f, "off"));
	print_safe(cli, &line);
}

static void disarmed(struct cli *cli, const json_t *d)
{
	_cleanup_(buf_free) struct buf line = { 0 };

	if (!json_is_object(d))
		return;
	buf_str(&line, "DISARMED: no automatic fencing, recovery or migration; since ");
	text_time(&line, cli_int(d, "time_us"));
	buf_printf(&line, ", %s; `domus arm` ends it", cli_str(d, "by"));
	print_safe(cli, &line);
}

static void operations(struct cli *cli, const json_t *list)
{
	static const char *const headers[] = { "OPERATION", "NODE", "ABOUT", "ID", NULL };
	struct text_table t = text_table(headers);
	json_t *op;
	size_t i;

	json_array_foreach(list, i, op) {
		text_cell(&t, cli_str(op, "kind"));
		text_cell(&t, cli_str(op, "node"));
		text_cell(&t, cli_str(op, "subject"));
		text_cellf(&t, "%" PRId64, cli_int(op, "id"));
	}
	if (i) {
		fputc('\n', cli->io->out);
		text_table_print(&t, cli->io->out);
	}
	text_table_free(&t);
}

/* A guest that stays on a drained node, or whose node does not answer, is worth a look. */
static bool is_on_good_node(const json_t *guest, const json_t *nodes)
{
	json_t *node;
	size_t i;

	json_array_foreach(nodes, i, node)
		if (!strcmp(cli_str(node, "name"), cli_str(guest, "node")))
			return !strcmp(cli_str(node, "state"), "online");
	return true;
}

static bool is_as_wanted(const json_t *guest, const json_t *nodes)
{
	const char *state = cli_str(guest, "state");

	return !strcmp(state, cli_str(guest, "desired")) && !cli_bool(guest, "wants_move") && is_on_good_node(guest, nodes) &&
	       !(!strcmp(state, "running") && json_is_false(json_object_get(guest, "ready")));
}

/* Guests that are in trouble or under way get a line each; the others are counted. */
static void guests(struct cli *cli, const struct reply *r)
{
	static const char *const states[] = { "running", "paused", "stopped" };
	json_t *listed = json_array(), *guest;
	_cleanup_(buf_free) struct buf sum = { 0 };
	size_t counts[ARRAY_SIZE(states)] = { 0 }, i;

	for (size_t k = 0; k < ARRAY_SIZE(states); k++)
		counts[k] = (size_t)cli_int(json_object_get(r->result, "settled"), states[k]);
	json_array_foreach(json_object_get(r->result, "guests"), i, guest) {
		bool fine = is_as_wanted(guest, json_object_get(r->result, "nodes"));

		for (size_t k = 0; k < ARRAY_SIZE(states); k++)
			counts[k] += fine && !strcmp(cli_str(guest, "state"), states[k]);
		if (!fine)
			json_array_append(listed, guest);
	}
	for (size_t k = 0; k < ARRAY_SIZE(states); k++)
		if (counts[k])
			buf_printf(&sum, "%s%zu %s", sum.len ? ", " : "", counts[k], states[k]);
	if (json_array_size(listed) || !sum.len)
		show_guests(cli, listed, r->now_us);
	if (sum.len)
		fprintf(cli->io->out, "%sguests: %s, as requested (domus guest list)\n", json_array_size(listed) ? "other " : "", buf_cstr(&sum));
	json_decref(listed);
}

static void without_backups(struct cli *cli, const json_t *names)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	json_t *name;
	size_t i;

	json_array_foreach(names, i, name)
		buf_printf(&line, "%s%s", i ? ", " : "no backup job covers: ", json_string_value(name) ?: "?");
	if (line.len)
		print_safe(cli, &line);
}

static int show_status(struct cli *cli)
{
	struct reply r;
	int ret = cli_call_filtered(cli, METHOD_STATUS, json_pack("{s:b}", cli_flag(cli, OPT_JSON) ? "usage" : "brief", 1), &r);

	if (ret == 0 && !cli_json(cli, &r)) {
		if (!r.current)
			warning(cli, &r);
		heading(cli, &r);
		if (*cli_str(r.result, "cluster"))
			cluster_timing_line(cli, json_object_get(r.result, "timing"));
		forced(cli, json_object_get(r.result, "forced"));
		disarmed(cli, json_object_get(r.result, "disarmed"));
		cluster_update_status(cli, json_object_get(r.result, "update"));
		fputc('\n', cli->io->out);
		show_nodes(cli, json_object_get(r.result, "nodes"));
		fputc('\n', cli->io->out);
		guests(cli, &r);
		without_backups(cli, json_object_get(r.result, "without_backups"));
		operations(cli, json_object_get(r.result, "operations"));
		show_alarms(cli, json_object_get(r.result, "alarms"));
	}
	reply_clear(&r);
	return ret;
}

static int run_status(struct cli *cli)
{
	return cli_flag(cli, OPT_EXIT_CODE) ? health_run(cli) : show_status(cli);
}

const struct cli_verb cli_status_verbs[] = {
	{ "", "", 0, 0, OPT(CURRENT) | OPT(EXIT_CODE), "show the cluster, its nodes, problems and running operations", run_status, 0 },
	{ 0 }
};
