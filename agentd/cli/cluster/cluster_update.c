/* SPDX-License-Identifier: Apache-2.0
 * domus cluster update: orders the update, and watches it over restarts of this node's agent. */
#include "cluster_update.h"

#include "policy/text.h"
#include "cli/text.h"

#include <stdlib.h>
#include <time.h>

#define LOOKS_PER_S 5
#define SILENCE_S   600 /* for so long the cluster, too, waits for an agent */

static bool is_in(const json_t *update, const char *state)
{
	return !strcmp(cli_str(update, "state"), state);
}

static void print_text(struct cli *cli, const char *before, const json_t *update)
{
	_cleanup_(buf_free) struct buf safe = { 0 };

	text_safe(&safe, cli_str(update, "text"));
	fprintf(cli->io->out, "%s%s\n", before, buf_cstr(&safe));
	fflush(cli->io->out);
}

void cluster_update_status(struct cli *cli, const json_t *update)
{
	if (is_in(update, "running"))
		print_text(cli, "UPDATE: ", update);
}

static const char *reboot_words(const json_t *host)
{
	if (cli_bool(host, "rebooted"))
		return "done";
	if (cli_bool(host, "reboots"))
		return "yes";
	return cli_bool(host, "needs_reboot") ? "needed; do it yourself" : "no";
}

/* Of an update that runs no more. */
static struct line step_words(const json_t *update, const char *step)
{
	struct line words;

	if (!strcmp(step, "done"))
		STRCPY(words.text, step);
	else if (!strcmp(step, "waiting"))
		STRCPY(words.text, "not done");
	else
		STRCPY(words.text, SAY(cli_str(update, "state"), " while ", step));
	return words;
}

static void add_host(struct text_table *t, const json_t *update, const json_t *host, bool foretells)
{
	bool known = strcmp(cli_str(host, "step"), "looking") != 0;
	const char *packages = cli_str(host, "packages");
	int64_t guests = cli_int(host, "guests");

	text_cell(t, cli_str(host, "node"));
	if (!foretells)
		text_cell(t, step_words(update, cli_str(host, "step")).text);
	else if (known && guests)
		text_cell(t, SAY(NUM(guests), cli_bool(host, "empties") ? " would leave and return"
									: " would stay"));
	else
		text_cell(t, NULL);
	text_cell(t, known ? reboot_words(host) : NULL);
	text_cell(t, known && !*packages ? "nothing new" : packages);
}

static void print_hosts(struct cli *cli, const json_t *update)
{
	bool foretells = cli_bool(update, "dry_run") || is_in(update, "refused");
	const char *const headers[] = { "NODE", foretells ? "GUESTS" : "STEP", "REBOOT", "PACKAGES",
					NULL };
	struct text_table t = text_table(headers);
	json_t *host;
	size_t i;

	json_array_foreach(json_object_get(update, "hosts"), i, host)
		add_host(&t, update, host, foretells);
	if (i)
		text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

static int tell_outcome(struct cli *cli, const struct reply *r)
{
	const char *text = cli_str(r->result, "text");
	bool json = cli_json(cli, r);

	if (!json && !is_in(r->result, "running"))
		print_hosts(cli, r->result);
	if (is_in(r->result, "stopped"))
		return cli_error(cli, EXIT_FAILURE,
				 "%s; `domus cluster update` resumes it, and --cancel ends it",
				 text);
	if (is_in(r->result, "refused"))
		return cli_error(cli, EXIT_REFUSED, "%s", text);
	if (is_in(r->result, "cancelled") && !cli_flag(cli, OPT_CANCEL))
		return cli_error(cli, EXIT_FAILURE, "%s", text);
	if (!json)
		print_text(cli, "", r->result);
	return 0;
}

/* False: the agent is away, or does not know what the cluster knows. */
static bool ask_quietly(struct cli *cli, struct reply *r)
{
	const char *suffix = cli->options[OPT_SOCKET] ?: cli->io->socket;
	struct err err = { 0 };

	reply_clear(r);
	if (!cli->connected &&
	    cli->io->connect(cli->io->connect_ctx, suffix, &cli->client, &err) != REPLY_OK)
		return false;
	cli->connected = client_call(&cli->client, METHOD_UPDATE_SHOW, NULL, r) == REPLY_OK;
	if (!cli->connected)
		client_close(&cli->client);
	return cli->connected && r->current;
}

static int ask_again(struct cli *cli, struct reply *r)
{
	const struct timespec pause = { .tv_nsec = 1000000000 / LOOKS_PER_S };

	for (int i = 0; i < SILENCE_S * LOOKS_PER_S; i++) {
		nanosleep(&pause, NULL);
		if (ask_quietly(cli, r))
			return 0;
		if (i == 10 * LOOKS_PER_S)
			cli_error(cli, 0, "waiting for this node's agent");
	}
	return cli_error(cli, EXIT_UNKNOWN,
			 "the outcome is not known on this node; run `domus cluster update "
			 "--follow` on another one");
}

static int watch(struct cli *cli, struct reply *r)
{
	int rc = r->current || is_in(r->result, "none") ? 0 : ask_again(cli, r);
	struct line last = { "" };

	if (rc == 0 && is_in(r->result, "running") && !cli_flag(cli, OPT_JSON) &&
	    !cli_bool(r->result, "dry_run"))
		fputs("the update continues after Ctrl-C; `domus cluster update --cancel` ends "
		      "it\n",
		      cli->io->out);
	while (rc == 0 && is_in(r->result, "running")) {
		if (!cli_flag(cli, OPT_JSON) && strcmp(last.text, cli_str(r->result, "text")))
			print_text(cli, "", r->result);
		STRCPY(last.text, cli_str(r->result, "text"));
		rc = ask_again(cli, r);
	}
	return rc;
}

/* As cli_call. After an update by hand this program is newer than the agent that still runs. */
static int call(struct cli *cli, enum method method, json_t *params, struct reply *ret)
{
	json_auto_t *owned = params;
	int rc = cli_connect(cli);

	if (rc || client_call(&cli->client, method, json_incref(owned), ret) == REPLY_OK)
		return rc;
	if (strstr(ret->error, "unknown method"))
		return cli_error(cli, EXIT_REFUSED,
				 "cluster update: this node's agent is too old; update all agents "
				 "manually first");
	return cli_error(cli, reply_exit_code(ret->code), "cluster update: %s", ret->error);
}

static int begin(struct cli *cli, struct reply *ret)
{
	_cleanup_(buf_free) struct buf nodes = { 0 };
	const char *reboot = cli->options[OPT_REBOOT] ?: "auto";
	json_t *params;

	if (reboots_parse(reboot) == REBOOTS_INVALID)
		return cli_error(cli, EXIT_USAGE,
				 "cluster update: --reboot is auto, always or never");
	for (int i = 0; i < cli->n_args; i++)
		buf_printf(&nodes, "%s%s", i ? "," : "", cli->args[i]);
	params = json_pack("{s:s, s:s, s:b, s:b}", "nodes", buf_cstr(&nodes), "reboot", reboot,
			   "dry_run", (int)cli_flag(cli, OPT_DRY_RUN), "only_domus",
			   (int)cli_flag(cli, OPT_ONLY_DOMUS));
	/* Either mistake would order an update of all nodes. */
	if (!params || (cli->n_args && !nodes.len)) {
		json_decref(params);
		return cli_error(cli, EXIT_USAGE,
				 "cluster update: a node's name is empty or invalid");
	}
	return call(cli, METHOD_UPDATE_BEGIN, params, ret);
}

static int order(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	bool wishes = cli->n_args || cli_flag(cli, OPT_DRY_RUN) || cli_flag(cli, OPT_ONLY_DOMUS) ||
		      cli_flag(cli, OPT_REBOOT);

	if (wishes + cli_flag(cli, OPT_CANCEL) + cli_flag(cli, OPT_FOLLOW) > 1)
		return cli_error(
			cli, EXIT_USAGE,
			"cluster update: --cancel and --follow take no nodes and no other options");
	if (cli_flag(cli, OPT_CANCEL))
		return call(cli, METHOD_UPDATE_CANCEL, NULL, &r);
	return cli_flag(cli, OPT_FOLLOW) ? 0 : begin(cli, &r);
}

int cluster_update(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int rc = order(cli) ?: call(cli, METHOD_UPDATE_SHOW, NULL, &r);

	if (rc == 0 && !cli_flag(cli, OPT_NO_WAIT))
		rc = watch(cli, &r);
	if (rc)
		return rc;
	cli_warn_old(cli, &r);
	return tell_outcome(cli, &r);
}
