/* SPDX-License-Identifier: Apache-2.0
 * domus ledger: what it is like, its state into a file, and a cluster out of one. */
#include "cli/show.h"

#include "base/mem.h"
#include "export_file.h"
#include "ledger_verbs.h"
#include "cli/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- status ---- */

static const char *voter_state(const json_t *v)
{
	if (cli_bool(v, "regressed"))
		return "was rolled back: no vote";
	if (!cli_bool(v, "here"))
		return "away";
	return cli_bool(v, "silent") ? "silent" : "here";
}

static void show_voters(struct cli *cli, const json_t *voters)
{
	static const char *const headers[] = { "VOTER", "VOTES", "STATE", "ACKNOWLEDGED", "STORE", NULL };
	struct text_table t = text_table(headers);
	json_t *v;
	size_t i;

	json_array_foreach(voters, i, v) {
		text_cellf(&t, "%s%s", cli_str(v, "name"), cli_bool(v, "leader") ? " (leader)" : "");
		text_cellf(&t, "%" PRId64, cli_int(v, "votes"));
		text_cell(&t, voter_state(v));
		text_cellf(&t, "%" PRId64, cli_int(v, "acked"));
		text_cell(&t, cli_str(v, "store"));
	}
	fputc('\n', cli->io->out);
	if (i)
		text_table_print(&t, cli->io->out);
	else
		fputs("no voters\n", cli->io->out);
	text_table_free(&t);
}

static void show_bytes(struct cli *cli, const char *name, const char *what, int64_t bytes)
{
	_cleanup_(buf_free) struct buf size = { 0 };

	text_bytes(&size, bytes < 0 ? 0 : (uint64_t)bytes);
	show_linef(cli, name, "%s%s", what, buf_cstr(&size));
}

static void show_writes(struct cli *cli, const json_t *w)
{
	if (cli_int(w, "count") == 0)
		show_line(cli, "writes", "none yet");
	else
		show_linef(cli, "writes", "p50 %.1f ms, p99 %.1f ms, longest %.1f ms (the last %" PRId64 ")",
			   (double)cli_int(w, "p50_us") / 1000, (double)cli_int(w, "p99_us") / 1000,
			   (double)cli_int(w, "max_us") / 1000, cli_int(w, "count"));
}

static void show_ledger(struct cli *cli, const json_t *s)
{
	const json_t *log = json_object_get(s, "log"), *snapshot = json_object_get(s, "snapshot");
	char text[128];

	show_linef(cli, "node", "%s (%s%s)", cli_str(s, "node"), cli_str(s, "role"), cli_bool(s, "open") ? "" : ", not open");
	show_linef(cli, "term", "%" PRId64 ", promised %" PRId64, cli_int(s, "term"), cli_int(s, "promised"));
	show_linef(cli, "committed", "%" PRId64 ", applied %" PRId64, cli_int(s, "committed"), cli_int(s, "applied"));
	snprintf(text, sizeof(text), "%" PRId64 " to %" PRId64 " (durable to %" PRId64 "), %" PRId64 " entries, ", cli_int(log, "first"),
		 cli_int(log, "last"), cli_int(log, "durable"), cli_int(log, "entries"));
	show_bytes(cli, "log", text, cli_int(log, "bytes"));
	snprintf(text, sizeof(text), "up to %" PRId64 ", ", cli_int(snapshot, "index"));
	if (cli_int(snapshot, "index"))
		show_bytes(cli, "snapshot", text, cli_int(snapshot, "bytes"));
	else
		show_line(cli, "snapshot", "none yet");
	show_bytes(cli, "database", "", cli_int(s, "database_bytes"));
	show_writes(cli, json_object_get(s, "writes"));
	show_line(cli, "digest", cli_str(s, "digest"));
	show_line(cli, "store", cli_str(s, "store"));
	show_line(cli, "cluster id", cli_str(s, "cluster_id"));
}

static int run_status(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_LEDGER_STATUS, NULL, &r);

	if (ret == 0 && !cli_json(cli, &r)) {
		if (*cli_str(r.result, "why_not"))
			cli_error(cli, 0, "%s: %s", cli_str(r.result, "node"), cli_str(r.result, "why_not"));
		show_ledger(cli, r.result);
		show_voters(cli, json_object_get(r.result, "voters"));
		if (cli_bool(r.result, "pair"))
			fputs("\neither of these two continues alone once the other is proven off\n", cli->io->out);
		show_alarms(cli, json_object_get(r.result, "alarms"));
	}
	reply_clear(&r);
	return ret;
}

/* ---- export ---- */

static int digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* The agent is trusted no further than this: what is no hex ends the state early, and the digest shows it. */
static void put_state(struct export_file *x, const char *hex)
{
	struct buf b = { 0 };

	for (; digit(hex[0]) >= 0 && digit(hex[1]) >= 0; hex += 2)
		buf_char(&b, (char)(digit(hex[0]) << 4 | digit(hex[1])));
	export_state(x, buf_cstr(&b), b.len);
	buf_free(&b);
}

/* Fetches @total bytes of one of the two forms. */
static int fetch(struct cli *cli, struct export_file *x, bool state, int64_t total)
{
	int64_t at = 0;
	int ret = 0;

	while (ret == 0 && at < total) {
		struct reply r;

		ret = cli_call(cli, METHOD_LEDGER_EXPORT_PART, json_pack("{s:I, s:b}", "at", (json_int_t)at, "state", (int)state), &r);
		if (ret == 0) {
			const char *hex = cli_str(r.result, "data");
			int64_t got = (int64_t)strlen(hex) / 2;

			if (state)
				put_state(x, hex);
			else
				export_hex(x, hex);
			if (got == 0)
				ret = cli_error(cli, reply_exit_code(REPLY_FAILED), "ledger export: the agent sent an incomplete state");
			at += got;
		}
		reply_clear(&r);
	}
	return ret;
}

static int write_export(struct cli *cli, const struct reply *r, const char *path)
{
	const json_t *s = r->result;
	const struct export_head head = { .cluster = cli_str(s, "cluster"), .cluster_id = cli_str(s, "cluster_id"),
					  .node = cli_str(s, "node"), .current = cli_bool(s, "current"), .time_us = r->now_us,
					  .index = (uint64_t)cli_int(s, "index"), .term = (uint64_t)cli_int(s, "term"),
					  .digest = cli_str(s, "digest") };
	struct export_file *x;
	struct err err = { 0 };
	int ret;

	if (export_create(path, &head, &x, &err) < 0)
		return cli_error(cli, reply_exit_code(REPLY_FAILED), "ledger export: %s", err.text);
	ret = fetch(cli, x, false, cli_int(s, "snapshot_bytes"));
	if (ret == 0)
		ret = fetch(cli, x, true, cli_int(s, "state_bytes"));
	if (ret) {
		export_abandon(x);
		return ret;
	}
	if (export_finish(x, &err) < 0)
		return cli_error(cli, reply_exit_code(REPLY_FAILED), "ledger export: %s", err.text);
	return 0;
}

static int run_export(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_LEDGER_EXPORT, NULL, &r);

	if (ret == 0)
		ret = write_export(cli, &r, cli->args[0]);
	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "the state as of index %" PRId64 " is in %s; it contains the passwords of fence devices, so keep it safe\n",
			cli_int(r.result, "index"), cli->args[0]);
	reply_clear(&r);
	return ret;
}

/* ---- import, force ---- */

static const char import_warning[] =
	"A guest that was started, moved or recovered after the export, and still runs, will run twice. Check all hosts first.";
static const char force_warning[] =
	"Are you sure that they are all powered off? If not, their guests will run twice. Changes that only they know are lost, even acknowledged ones.";

static int send_snapshot(struct cli *cli, const char *hex)
{
	char *part = mem_alloc0(2 * PROTO_IMPORT_PART + 1);
	size_t len = strlen(hex), at = 0;
	int ret = 0;

	do {
		size_t n = len - at < 2 * PROTO_IMPORT_PART ? len - at : 2 * PROTO_IMPORT_PART;
		struct reply r;

		memcpy(part, hex + at, n);
		part[n] = '\0';
		ret = cli_call(cli, METHOD_LEDGER_IMPORT_PART, json_pack("{s:I, s:s}", "at", (json_int_t)(at / 2), "data", part), &r);
		reply_clear(&r);
		at += n;
		cli_breathe();
	} while (ret == 0 && at < len);
	free(part);
	return ret;
}

static int ask_import(struct cli *cli, const struct export_head *h, bool dry_run, struct reply *ret)
{
	return cli_call(cli, METHOD_LEDGER_IMPORT, json_pack("{s:s, s:b}", "digest", h->digest, "dry_run", (int)dry_run), ret);
}

static void show_summary(struct cli *cli, const struct export_head *h, const json_t *s)
{
	_cleanup_(buf_free) struct buf when = { 0 };

	text_time(&when, h->time_us);
	show_linef(cli, "cluster", "%s", cli_str(s, "cluster"));
	show_linef(cli, "exported", "on %s at %s%s", h->node, buf_cstr(&when), h->current ? "" : ", which may have been behind the others");
	show_linef(cli, "as of index", "%" PRId64 ", term %" PRId64, cli_int(s, "index"), cli_int(s, "term"));
	show_linef(cli, "holds", "%" PRId64 " nodes, %" PRId64 " guests, %" PRId64 " volumes, %" PRId64 " pools", cli_int(s, "nodes"),
		   cli_int(s, "guests"), cli_int(s, "volumes"), cli_int(s, "pools"));
	show_linef(cli, "guests", "%" PRId64 " were on this node, %" PRId64 " on others: they stay there, and start elsewhere when their node is proven off",
		   cli_int(s, "guests_here"), cli_int(s, "guests_away"));
}

/* Whether the person means it: types @word. */
static int confirm(struct cli *cli, const char *warning, const char *what, const char *word)
{
	char line[128];

	if (cli_flag(cli, OPT_YES))
		return 0;
	if (!cli->io->in_tty)
		return cli_error(cli, EXIT_USAGE, "ledger %s: no terminal to confirm on; add --yes", cli->verb->name);
	fprintf(cli->io->err, "%s\nType %s to continue: ", warning, what);
	fflush(cli->io->err);
	if (!cli_read_line(cli, line, sizeof(line)) || strcmp(line, word) != 0)
		return cli_error(cli, EXIT_REFUSED, "ledger %s: not confirmed, nothing was done", cli->verb->name);
	return 0;
}

static int birth(struct cli *cli, const struct export_head *h)
{
	struct reply r;
	int ret = ask_import(cli, h, false, &r);

	if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "recreated the cluster; run `domus cluster join` on each other node\n");
	reply_clear(&r);
	return ret;
}

static int import(struct cli *cli, const struct export_content *c)
{
	bool dry = cli_flag(cli, OPT_DRY_RUN);
	struct reply r;
	int ret = send_snapshot(cli, c->snapshot);

	if (ret)
		return ret;
	ret = ask_import(cli, &c->head, true, &r);
	if (ret == 0 && !cli_flag(cli, OPT_JSON))
		show_summary(cli, &c->head, r.result);
	else if (ret == 0 && dry)
		cli_json(cli, &r);
	if (ret == 0 && !dry && (ret = confirm(cli, import_warning, "the cluster's name", cli_str(r.result, "cluster"))) == 0)
		ret = birth(cli, &c->head);
	reply_clear(&r);
	return ret;
}

static int run_import(struct cli *cli)
{
	struct export_content content;
	struct err err = { 0 };
	int ret = export_read(cli->args[0], &content, &err);

	if (ret < 0)
		ret = cli_error(cli, ret == -EBADMSG || ret == -EPROTO || ret == -EFBIG ? EXIT_REFUSED : reply_exit_code(REPLY_FAILED),
				"ledger import: %s", err.text);
	else
		ret = import(cli, &content);
	export_content_free(&content);
	return ret;
}

static int run_force(struct cli *cli)
{
	const char *off = cli->options[OPT_VERIFIED_OFF];
	struct reply r = { 0 };
	int ret;

	if (!off)
		return cli_error(cli, EXIT_USAGE, "ledger force: add --verified-off NODES with the nodes that you have verified to be off");
	ret = confirm(cli, force_warning, "their names as above", off);
	if (ret == 0)
		ret = cli_call(cli, METHOD_LEDGER_FORCE, json_pack("{s:s}", "verified_off", off), &r);
	if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "forced quorum without %s; `domus status` will always mention it\n", off);
	reply_clear(&r);
	return ret;
}

const struct cli_verb cli_ledger_verbs[] = {
	{ "status", "", 0, 0, 0, "show this node's ledger: log, snapshot, disk, voters", run_status, 0 },
	{ "verify", "", 0, 0, 0, "compare the state of all nodes", run_ledger_verify, 0 },
	{ "export", "FILE", 1, 1, 0, "write the whole state to a file, for disaster recovery", run_export, 0 },
	{ "import", "FILE", 1, 1, OPT(DRY_RUN) | OPT(YES), "create a cluster from an exported state", run_import, 0 },
	{ "force", "", 0, 0, OPT(VERIFIED_OFF) | OPT(YES), "force quorum with the remaining nodes", run_force, 0 },
	{ 0 }
};
