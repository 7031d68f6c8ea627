/* SPDX-License-Identifier: Apache-2.0
 * domus top: what the guests of all nodes use, the busiest first. */
#include "guest_verbs.h"
#include "cli/text.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define INTERVAL_S  1
#define OTHER_LINES 5 /* of a screen, besides the guests' */

typedef VEC(json_t *) guest_rows;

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

/* Always the nearest unit, so that a column can be read at a glance. */
static void cell_bytes(struct text_table *t, int64_t bytes)
{
	const char *unit = "BKMGT";
	double n = (double)bytes;

	for (; n >= 1000 && unit[1]; unit++)
		n /= 1024;
	text_cellf(t, "%5.*f%c", *unit != 'B', n, *unit);
}

static void add_row(struct text_table *t, const json_t *guest)
{
	static const char *const sizes[] = { "resident_bytes", "disk_read_bytes_per_s",
					     "disk_written_bytes_per_s", "net_received_bytes_per_s",
					     "net_sent_bytes_per_s" };
	const json_t *u = json_object_get(guest, "usage");

	text_cell(t, cli_str(guest, "name"));
	text_cell(t, cli_str(guest, "node"));
	text_cell(t, cli_str(guest, "state"));
	if (!json_is_object(u)) {
		while (t->cells.n % t->columns)
			text_cell(t, NULL);
		return;
	}
	text_cellf(t, "%4" PRId64, cpu_of(guest) / 10000);
	for (size_t i = 0; i < ARRAY_SIZE(sizes); i++)
		cell_bytes(t, cli_int(u, sizes[i]));
	text_cellf(t, "%4" PRId64,
		   cli_int(u, "disk_reads_per_s") + cli_int(u, "disk_writes_per_s"));
}

static void print_table(struct cli *cli, const json_t *guests, size_t max)
{
	static const char *const headers[] = { "GUEST",  "NODE",   "STATE",   "CPU%",
					       "MEMORY", "READ/s", "WRITE/s", "IN/s",
					       "OUT/s",  "IOPS",   NULL };
	struct text_table t = text_table(headers);
	size_t n = json_array_size(guests);

	for (size_t i = 0; i < n && i < max; i++)
		add_row(&t, json_array_get(guests, i));
	if (n)
		text_table_print(&t, cli->io->out);
	else
		fprintf(cli->io->out, "no %sguest runs\n", cli->n_args ? "such " : "");
	if (n > max)
		fprintf(cli->io->out, "and %zu more\n", n - max);
	text_table_free(&t);
}

static void print_screen(struct cli *cli, const struct reply *r, const json_t *guests)
{
	struct winsize size = { 0 };

	ioctl(fileno(cli->io->out), TIOCGWINSZ, &size);
	fprintf(cli->io->out, "\033[H\033[J%sCtrl-C ends\n\n",
		r->current ? "" : "This node is not current. ");
	print_table(cli, guests,
		    size.ws_row > OTHER_LINES ? (size_t)size.ws_row - OTHER_LINES : SIZE_MAX);
}

static int ask(struct cli *cli, struct reply *ret)
{
	reply_clear(ret);
	return cli_call_filtered(cli, METHOD_GUEST_LIST, json_pack("{s:b}", "usage", 1), ret);
}

/* Rates are means since the question before, so the first answer is not shown. */
int guest_top(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	bool live = cli->io->out_tty && !cli_flag(cli, OPT_JSON);
	json_auto_t *guests = NULL;
	int ret = ask(cli, &r);

	while (ret == 0 && fflush(cli->io->out) == 0) {
		if (live || json_array_size(r.result))
			sleep(INTERVAL_S);
		ret = ask(cli, &r);
		json_decref(guests);
		guests = choose(cli, r.result);
		if (ret || !live)
			break;
		print_screen(cli, &r, guests);
	}
	if (ret)
		return ret;
	cli_warn_old(cli, &r);
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, guests);
	else
		print_table(cli, guests, SIZE_MAX);
	return 0;
}

const struct cli_verb cli_top_verbs[] = {
	{ "", "[GUEST...]", 0, -1, 0, "show the guests' CPU, memory, disk and network use, live",
	  guest_top, 0 },
	{ 0 }
};
