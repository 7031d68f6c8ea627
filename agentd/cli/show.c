/* SPDX-License-Identifier: Apache-2.0
 * How nodes, guests and volumes look to people. */
#include "show.h"

#include "base/mem.h"
#include "text.h"
#include "event_kind.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#define REASON_MAX 72 /* bytes, in a list */

static void show_going(struct buf *out, const json_t *node)
{
	const char *going = cli_str(node, "going");

	if (strcmp(going, "leaves") == 0)
		buf_str(out, ", leaving");
	else if (strcmp(going, "removed") == 0)
		buf_str(out, ", being removed");
	else if (strcmp(going, "replaced") == 0)
		buf_printf(out, ", being replaced by %s", cli_str(node, "successor"));
}

void show_node_state(struct buf *out, const json_t *node)
{
	buf_str(out, cli_str(node, "state"));
	if (cli_bool(node, "arbiter") && strcmp(cli_str(node, "state"), "arbiter") != 0)
		buf_str(out, ", arbiter");
	if (cli_bool(node, "drain") && strcmp(cli_str(node, "state"), "maintenance") != 0)
		buf_str(out, ", draining");
	if (*cli_str(node, "shutdown"))
		buf_str(out, strcmp(cli_str(node, "state"), "lost") ? ", shutting down" : ", was shut down");
	if (cli_bool(node, "silent"))
		buf_str(out, ", silent");
	if (cli_bool(node, "fence_wanted"))
		buf_str(out, ", being fenced");
	show_going(out, node);
}

const char *show_reason(const json_t *guest)
{
	const char *reason = cli_str(guest, "reason");

	return cli_event_kind(guest, "reason_kind") == EVENT_TEXT
		       ? level8_without_state(reason, cli_str(guest, "state"))
		       : reason;
}

/* One line of a list: the whole of a long reason is in `guest show` and `why`. */
static void reason_cell(struct text_table *t, const char *reason)
{
	int n = REASON_MAX - 3;

	if (strlen(reason) <= REASON_MAX) {
		text_cell(t, reason);
		return;
	}
	/* Not in the middle of a character. */
	while (n > 0 && (reason[n] & 0xc0) == 0x80)
		n--;
	text_cellf(t, "%.*s...", n, reason);
}

void show_guest_state(struct buf *out, const json_t *guest)
{
	const char *state = cli_str(guest, "state"), *desired = cli_str(guest, "desired");
	const json_t *move = json_object_get(guest, "move"), *ready = json_object_get(guest, "ready");

	buf_str(out, state);
	if (strcmp(state, "running") == 0 && json_is_boolean(ready))
		buf_str(out, json_is_true(ready) ? ", ready" : ", not ready");
	if (strcmp(state, "running") == 0 && strcmp(cli_str(json_object_get(guest, "installation"), "phase"), "running") == 0)
		buf_str(out, ", being installed");
	if (json_object_get(guest, "saved"))
		buf_str(out, ", saved");
	/* Handed over already, not yet running there: its owner is the target. */
	if (strcmp(state, "migrating") == 0 && json_is_object(move) &&
	    strcmp(cli_str(move, "from"), cli_str(move, "to")) == 0)
		buf_printf(out, " to %s", cli_str(move, "to"));
	else if (strcmp(state, "migrating") == 0 && json_is_object(move))
		buf_printf(out, " %s -> %s", cli_str(move, "from"), cli_str(move, "to"));
	/* Only where it stands still: the others are on their way. */
	else if ((strcmp(state, "stopped") == 0 || strcmp(state, "held") == 0) &&
		 strcmp(desired, "stopped") != 0)
		buf_printf(out, ", wanted: %s", desired);
	if (*cli_str(guest, "manager") && strcmp(cli_str(guest, "manager"), "domus") != 0)
		buf_printf(out, " (managed by %s)", cli_str(guest, "manager"));
}

void show_access(struct buf *out, const json_t *volume)
{
	json_t *nodes = json_object_get(volume, "nodes"), *node;
	const char *between = cli_bool(volume, "shared") ? ", " : " -> ";
	size_t i;

	buf_str(out, cli_str(volume, "access"));
	json_array_foreach(nodes, i, node) {
		const char *name = json_string_value(node);

		buf_str(out, i ? between : " (");
		buf_str(out, name ? name : "?");
	}
	if (json_array_size(nodes))
		buf_str(out, ")");
}

/* What QEMU takes beside its guests is told where it is too much. */
static void cell_memory(struct text_table *t, const json_t *node)
{
	int64_t used = cli_int(node, "memory_used_mib"), has = cli_int(node, "memory_mib"), qemu = cli_int(node, "memory_qemu_mib");

	if (used + qemu > has && qemu)
		text_cellf(t, "%" PRId64 "/%" PRId64 " MiB, QEMU +%" PRId64, used, has, qemu);
	else
		text_cellf(t, "%" PRId64 "/%" PRId64 " MiB", used, has);
}

static void cell_fencing(struct text_table *t, const json_t *node)
{
	const char *agent = cli_str(node, "fence_agent");

	if (cli_bool(json_object_get(node, "guard"), "armed"))
		text_cellf(t, "%s%sguard", agent, *agent ? ", " : "");
	else
		text_cell(t, agent);
}

void show_nodes(struct cli *cli, const json_t *nodes)
{
	static const char *const headers[] = {
		"NODE", "STATE", "GUESTS", "MEMORY", "FENCING", NULL
	};
	struct text_table t = text_table(headers);
	json_t *node;
	size_t i;

	json_array_foreach(nodes, i, node) {
		_cleanup_(buf_free) struct buf state = { 0 };

		show_node_state(&state, node);
		text_cellf(&t, "%s%s", cli_str(node, "name"),
			   cli_bool(node, "leader") ? " (leader)" : "");
		text_cell(&t, buf_cstr(&state));
		text_cellf(&t, "%" PRId64, cli_int(node, "guests"));
		cell_memory(&t, node);
		cell_fencing(&t, node);
	}
	if (i)
		text_table_print(&t, cli->io->out);
	else
		fputs("no nodes\n", cli->io->out);
	text_table_free(&t);
}

const char *show_address(const json_t *guest)
{
	const json_t *all = json_object_get(json_object_get(guest, "info"), "addresses");

	return json_string_value(json_array_get(all, 0)) ?: "";
}

static bool has_addresses(const json_t *guests)
{
	for (size_t i = 0; i < json_array_size(guests); i++)
		if (*show_address(json_array_get(guests, i)))
			return true;
	return false;
}

void show_guests(struct cli *cli, const json_t *guests, int64_t now_us)
{
	static const char *const headers[2][8] = {
		{ "GUEST", "STATE", "NODE", "MEMORY", "SINCE", "REASON" },
		{ "GUEST", "STATE", "NODE", "MEMORY", "ADDRESS", "SINCE", "REASON" },
	};
	bool addresses = has_addresses(guests);
	struct text_table t = text_table(headers[addresses]);
	json_t *guest;
	size_t i;

	json_array_foreach(guests, i, guest) {
		_cleanup_(buf_free) struct buf state = { 0 }, since = { 0 };

		show_guest_state(&state, guest);
		text_ago(&since, now_us, cli_int(guest, "since_us"));
		text_cell(&t, cli_str(guest, "name"));
		text_cell(&t, buf_cstr(&state));
		text_cell(&t, cli_str(guest, "node"));
		text_cellf(&t, "%" PRId64 " MiB", cli_int(guest, "memory_mib"));
		if (addresses)
			text_cell(&t, show_address(guest));
		text_cell(&t, buf_cstr(&since));
		reason_cell(&t, show_reason(guest));
	}
	if (i)
		text_table_print(&t, cli->io->out);
	else
		fputs("no guests\n", cli->io->out);
	text_table_free(&t);
}

void show_line(struct cli *cli, const char *name, const char *value)
{
	_cleanup_(buf_free) struct buf safe = { 0 };

	text_safe(&safe, *value ? value : "-");
	fprintf(cli->io->out, "%-12s  %s\n", name, buf_cstr(&safe));
}

void show_linef(struct cli *cli, const char *name, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	show_line(cli, name, text);
}

void show_event_text(struct buf *out, const json_t *event)
{
	buf_str(out, cli_str(event, "text"));
	if (cli_int(event, "count") < 2)
		return;
	buf_printf(out, " [%" PRId64 " times since ", cli_int(event, "count"));
	text_time(out, cli_int(event, "first_us"));
	buf_char(out, ']');
}

void show_reasons(struct cli *cli, const json_t *reasons, int64_t now_us)
{
	static const char *const headers[] = { "EVENT", "WHEN", "WHAT", NULL };
	struct text_table t = text_table(headers);
	json_t *reason;
	size_t i;

	json_array_foreach(reasons, i, reason) {
		_cleanup_(buf_free) struct buf when = { 0 }, what = { 0 };

		text_ago(&when, now_us, cli_int(reason, "time_us"));
		show_event_text(&what, reason);
		if (cli_int(reason, "seq"))
			text_cellf(&t, "%" PRId64, cli_int(reason, "seq"));
		else
			text_cell(&t, "");
		text_cell(&t, buf_cstr(&when));
		text_cell(&t, buf_cstr(&what));
	}
	if (i)
		text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

void show_alarms(struct cli *cli, const json_t *list)
{
	json_t *alarm;
	size_t i;

	json_array_foreach(list, i, alarm) {
		_cleanup_(buf_free) struct buf safe = { 0 };

		text_safe(&safe, json_string_value(alarm));
		fprintf(cli->io->out, "%sALARM: %s\n", i ? "" : "\n", buf_cstr(&safe));
	}
}

void show_index(struct cli *cli, const struct reply *r)
{
	fprintf(cli->io->out, "as of index %" PRIu64 "\n", r->index);
}
