/* SPDX-License-Identifier: Apache-2.0
 * domus top: what all nodes and their guests use now, the busiest first. */
#include "guest_verbs.h"
#include "top.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#define INTERVAL_S  1
#define OTHER_LINES 7 /* of a screen, besides those of nodes and guests */

typedef VEC(json_t *) guest_rows;

/* One round's figures. A list is NULL if it is not shown. */
struct figures {
	struct reply reply;
	json_t *nodes, *guests;
};

static int64_t cpu_of(const json_t *guest)
{
	return cli_int(json_object_get(guest, "usage"), "cpu_us_per_s");
}

static int busiest_first(const void *a, const void *b)
{
	const json_t *x = *(json_t *const *)a, *y = *(json_t *const *)b;

	if (cpu_of(x) != cpu_of(y))
		return cpu_of(x) > cpu_of(y) ? -1 : 1;
	return strcmp(cli_str(x, "name"), cli_str(y, "name"));
}

static bool is_wanted(const struct cli *cli, const json_t *guest)
{
	for (int i = 0; i < cli->n_args; i++)
		if (fnmatch(cli->args[i], cli_str(guest, "name"), 0) == 0)
			return true;
	return !cli->n_args;
}

static json_t *choose(const struct cli *cli, const json_t *list)
{
	json_t *sorted = json_array(), *guest;
	guest_rows rows = { 0 };
	size_t i;

	json_array_foreach(list, i, guest)
		if (*cli_str(guest, "node") && is_wanted(cli, guest))
			vec_push(&rows, guest);
	if (rows.n)
		qsort(rows.v, rows.n, sizeof(*rows.v), busiest_first);
	for (i = 0; i < rows.n; i++)
		json_array_append(sorted, rows.v[i]);
	vec_free(&rows);
	return sorted;
}

void top_cell_bytes(struct text_table *t, double bytes)
{
	const char *unit = "BKMGT";

	for (; bytes >= 1000 && unit[1]; unit++)
		bytes /= 1024;
	text_cellf(t, "%5.*f%c", *unit != 'B', bytes, *unit);
}

/* Fills the rest of the row. */
static void add_usage(struct text_table *t, const json_t *u)
{
	static const char *const sizes[] = { "resident_bytes", "disk_read_bytes_per_s",
					     "disk_written_bytes_per_s", "net_received_bytes_per_s",
					     "net_sent_bytes_per_s" };

	if (json_is_object(u)) {
		text_cellf(t, "%4" PRId64, cli_int(u, "cpu_us_per_s") / US_PER_PERCENT);
		for (size_t i = 0; i < ARRAY_SIZE(sizes); i++)
			top_cell_bytes(t, (double)cli_int(u, sizes[i]));
		text_cellf(t, "%4" PRId64,
			   cli_int(u, "disk_reads_per_s") + cli_int(u, "disk_writes_per_s"));
	}
	if (json_object_get(u, "cpu_wait_us_per_s"))
		text_cellf(t, "%5" PRId64, cli_int(u, "cpu_wait_us_per_s") / US_PER_PERCENT);
	while (t->cells.n % t->columns)
		text_cell(t, NULL);
}

#define USAGE_HEADERS "CPU%", "MEMORY", "READ/s", "WRITE/s", "IN/s", "OUT/s", "IOPS", "WAIT%"

static void print_nodes(struct cli *cli, const json_t *nodes)
{
	static const char *const headers[] = { "NODE", "CPUS", "STATE", USAGE_HEADERS, NULL };
	struct text_table t = text_table(headers);
	json_t *node;
	size_t i;

	json_array_foreach(nodes, i, node) {
		text_cell(&t, cli_str(node, "name"));
		text_cellf(&t, "%" PRId64, cli_int(node, "cpus"));
		text_cell(&t, cli_str(node, "state"));
		add_usage(&t, json_object_get(node, "usage"));
	}
	if (i)
		text_table_print(&t, cli->io->out);
	else
		fputs("no such node\n", cli->io->out);
	text_table_free(&t);
}

static void print_guests(struct cli *cli, const json_t *guests, size_t max)
{
	static const char *const headers[] = { "GUEST", "NODE", "STATE", USAGE_HEADERS, NULL };
	struct text_table t = text_table(headers);
	size_t n = json_array_size(guests);

	for (size_t i = 0; i < n && i < max; i++) {
		const json_t *guest = json_array_get(guests, i);

		text_cell(&t, cli_str(guest, "name"));
		text_cell(&t, cli_str(guest, "node"));
		text_cell(&t, cli_str(guest, "state"));
		add_usage(&t, json_object_get(guest, "usage"));
	}
	if (n)
		text_table_print(&t, cli->io->out);
	else
		fprintf(cli->io->out, "no %sguest runs\n", cli->n_args ? "such " : "");
	if (n > max)
		fprintf(cli->io->out, "and %zu more\n", n - max);
	text_table_free(&t);
}

static void print_tables(struct cli *cli, const struct figures *f, size_t max_guests)
{
	if (f->nodes)
		print_nodes(cli, f->nodes);
	if (f->nodes && f->guests)
		fputc('\n', cli->io->out);
	if (f->guests)
		print_guests(cli, f->guests, max_guests);
}

static void print_screen(struct cli *cli, const struct figures *f)
{
	size_t others = OTHER_LINES + json_array_size(f->nodes);
	struct winsize size = { 0 };

	ioctl(fileno(cli->io->out), TIOCGWINSZ, &size);
	fprintf(cli->io->out, "\033[H\033[J%sCtrl-C ends\n\n",
		f->reply.current ? "" : "This node is not current. ");
	print_tables(cli, f, size.ws_row ? MAX(size.ws_row, others + 1) - others : SIZE_MAX);
}

static void figures_clear(struct figures *f)
{
	reply_clear(&f->reply);
	json_decref(TAKE_PTR(f->nodes));
	json_decref(TAKE_PTR(f->guests));
}

static json_t *with_usage(void)
{
	return json_pack("{s:b}", "usage", 1);
}

static int ask_nodes(struct cli *cli, struct figures *f)
{
	int ret = cli_call_filtered(cli, METHOD_NODE_LIST, with_usage(), &f->reply);
	json_t *node;
	size_t i;

	f->nodes = json_array();
	json_array_foreach(f->reply.result, i, node)
		if (fnmatch(cli->options[OPT_NODE], cli_str(node, "name"), 0) == 0)
			json_array_append(f->nodes, node);
	return ret;
}

/* The guests are shown without the nodes if the agent is too old for these, or refuses them. */
static int ask_guests(struct cli *cli, struct figures *f)
{
	int ret = cli_call_filtered(cli, METHOD_GUEST_LIST, with_usage(), &f->reply);
	_cleanup_(reply_clear) struct reply nodes = { 0 };

	f->guests = choose(cli, f->reply.result);
	if (ret == 0 && !cli->n_args && !cli_flag(cli, OPT_JSON) &&
	    cli_try(cli, METHOD_NODE_LIST, with_usage(), &nodes) && json_array_size(nodes.result))
		f->nodes = json_incref(nodes.result);
	return ret;
}

static int ask(struct cli *cli, struct figures *f)
{
	figures_clear(f);
	return cli_flag(cli, OPT_NODE) ? ask_nodes(cli, f) : ask_guests(cli, f);
}

/* Rates are means since the question before, so the first answer is not shown. */
static int top_now(struct cli *cli)
{
	_cleanup_(figures_clear) struct figures f = { 0 };
	bool live = cli->io->out_tty && !cli_flag(cli, OPT_JSON);
	int ret = ask(cli, &f);

	while (ret == 0 && fflush(cli->io->out) == 0) {
		if (live || f.nodes || json_array_size(f.reply.result))
			sleep(INTERVAL_S);
		ret = ask(cli, &f);
		if (ret || !live)
			break;
		print_screen(cli, &f);
	}
	if (ret)
		return ret;
	cli_warn_old(cli, &f.reply);
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &f.reply, f.guests ?: f.nodes);
	else
		print_tables(cli, &f, SIZE_MAX);
	return 0;
}

int guest_top(struct cli *cli)
{
	if (cli_flag(cli, OPT_CSV) && cli_flag(cli, OPT_JSON))
		return cli_error(cli, EXIT_USAGE, "top: --csv cannot be combined with --json");
	if (cli_flag(cli, OPT_SINCE))
		return top_history(cli);
	if (cli_flag(cli, OPT_CSV) || cli_flag(cli, OPT_UNTIL) || cli_flag(cli, OPT_POOL))
		return cli_error(cli, EXIT_USAGE,
				 "top: --csv, --until and --pool need --since, such as --since 1d");
	if (cli_flag(cli, OPT_NODE) && cli->n_args)
		return cli_error(cli, EXIT_USAGE, "top: name either guests or --node");
	return top_now(cli);
}

const struct cli_verb cli_top_verbs[] = {
	{ "", "[GUEST...]", 0, -1, TOP_OPTIONS,
	  "show CPU, memory, disk and network use, live or --since a time", guest_top, 0 },
	{ 0 }
};
