/* SPDX-License-Identifier: Apache-2.0
 * Shows what guests say about themselves. show_line and the tables make it safe for a terminal. */
#include "info_show.h"

#include "cli/show.h"
#include "cli/text.h"

static const json_t *info_list(const json_t *guest, const char *key)
{
	return json_object_get(json_object_get(guest, "info"), key);
}

static void put_addresses(struct buf *out, const json_t *guest)
{
	json_t *address;
	size_t i;

	json_array_foreach(info_list(guest, "addresses"), i, address)
		buf_printf(out, "%s%s", i ? ", " : "", json_string_value(address) ?: "");
}

static double percent_used(const json_t *fs)
{
	return 100 * (double)cli_int(fs, "used_bytes") / (double)(cli_int(fs, "total_bytes") ?: 1);
}

static void show_filesystem(struct cli *cli, const char *title, const json_t *fs)
{
	_cleanup_(buf_free) struct buf size = { 0 };

	text_bytes(&size, (uint64_t)cli_int(fs, "total_bytes"));
	show_linef(cli, title, "%s (%s): %.0f %% of %s used", cli_str(fs, "mountpoint"),
		   cli_str(fs, "type"), percent_used(fs), buf_cstr(&size));
}

void info_show(struct cli *cli, const json_t *guest, int64_t now_us)
{
	_cleanup_(buf_free) struct buf addresses = { 0 }, when = { 0 };
	const json_t *info = json_object_get(guest, "info");
	const char *kernel = cli_str(info, "kernel");
	json_t *fs;
	size_t i;

	put_addresses(&addresses, guest);
	if (addresses.len)
		show_linef(cli, "addresses", "%s%s", addresses.data,
			   strcmp(cli_str(info, "addresses_from"), "agent")
				   ? " (seen on the network)"
				   : "");
	if (*cli_str(info, "hostname"))
		show_line(cli, "host name", cli_str(info, "hostname"));
	if (*cli_str(info, "os"))
		show_linef(cli, "system", "%s%s%s", cli_str(info, "os"), *kernel ? ", kernel " : "",
			   kernel);
	json_array_foreach(info_list(guest, "filesystems"), i, fs)
		show_filesystem(cli, i ? "" : "file systems", fs);
	text_ago(&when, now_us, cli_int(info, "reported_us"));
	if (when.len)
		show_linef(cli, "guest agent", "answered %s", when.data);
}

static void cell_fullest(struct text_table *t, const json_t *guest)
{
	const json_t *fullest = NULL;
	json_t *fs;
	size_t i;

	json_array_foreach(info_list(guest, "filesystems"), i, fs)
		if (!fullest || percent_used(fs) > percent_used(fullest))
			fullest = fs;
	if (fullest)
		text_cellf(t, "%.0f %% %s", percent_used(fullest), cli_str(fullest, "mountpoint"));
	else
		text_cell(t, NULL);
}

void info_show_list(struct cli *cli, const json_t *guests)
{
	static const char *const headers[] = { "GUEST",  "STATE",   "NODE",      "HOSTNAME",
					       "SYSTEM", "FULLEST", "ADDRESSES", NULL };
	struct text_table t = text_table(headers);
	json_t *guest;
	size_t i;

	json_array_foreach(guests, i, guest) {
		_cleanup_(buf_free) struct buf addresses = { 0 };

		put_addresses(&addresses, guest);
		text_cell(&t, cli_str(guest, "name"));
		text_cell(&t, cli_str(guest, "state"));
		text_cell(&t, cli_str(guest, "node"));
		text_cell(&t, cli_str(json_object_get(guest, "info"), "hostname"));
		text_cell(&t, cli_str(json_object_get(guest, "info"), "os"));
		cell_fullest(&t, guest);
		text_cell(&t, buf_cstr(&addresses));
	}
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}
