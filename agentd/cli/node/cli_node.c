/* SPDX-License-Identifier: Apache-2.0
 * domus node: the hosts. */
#include "cli/guest/facts.h"
#include "cli/follow.h"
#include "node_verbs.h"
#include "cli/show.h"

#include "base/mem.h"
#include "cli/text.h"

#include <inttypes.h>
#include <string.h>

#define FENCE_TIMEOUT_S 120

static json_t *node_params(const struct cli *cli)
{
	return json_pack("{s:s}", "node", cli->args[0]);
}

static int run_list(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_NODE_LIST, NULL, &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r)) {
		show_nodes(cli, r.result);
		show_index(cli, &r);
	}
	reply_clear(&r);
	return ret;
}

static void show_proof(struct cli *cli, const json_t *proof, int64_t now_us)
{
	_cleanup_(buf_free) struct buf when = { 0 };

	if (!json_is_object(proof))
		return;
	text_ago(&when, now_us, cli_int(proof, "time_us"));
	if (!strcmp(cli_str(proof, "kind"), "expired")) {
		show_linef(cli, "proof", "its guard had expired %s", buf_cstr(&when));
		return;
	}
	show_linef(cli, "proof", "%s by %s, %s", cli_str(proof, "kind"), cli_str(proof, "by"),
		   buf_cstr(&when));
}

static void show_guard(struct cli *cli, const json_t *guard)
{
	if (cli_bool(guard, "armed"))
		show_linef(cli, "guard", "%s; expiry is awaited for %s", cli_str(guard, "watchdog"), cli_str(guard, "wait"));
	else if (guard)
		show_linef(cli, "guard", "none: %s", cli_str(guard, "why_not"));
}

static void show_node(struct cli *cli, const struct reply *r)
{
	_cleanup_(buf_free) struct buf state = { 0 }, since = { 0 };
	const json_t *n = r->result;

	show_node_state(&state, n);
	text_ago(&since, r->now_us, cli_int(n, "since_us"));
	show_linef(cli, "node", "%s (id %" PRId64 ")%s", cli_str(n, "name"), cli_int(n, "id"),
		   cli_bool(n, "leader") ? ", leader" : "");
	show_linef(cli, "state", "%s, since %s", buf_cstr(&state), buf_cstr(&since));
	show_linef(cli, "guests", "%" PRId64, cli_int(n, "guests"));
	show_linef(cli, "memory", "%" PRId64 " of %" PRId64 " MiB promised",
		   cli_int(n, "memory_used_mib"), cli_int(n, "memory_mib"));
	if (cli_int(n, "memory_qemu_mib"))
		show_linef(cli, "for QEMU", "up to %" PRId64 " MiB beside that", cli_int(n, "memory_qemu_mib"));
	show_linef(cli, "cpus", "%" PRId64, cli_int(n, "cpus"));
	facts_show(cli, json_object_get(n, "facts"));
	show_line(cli, "fencing", cli_str(n, "fence_agent"));
	show_guard(cli, json_object_get(n, "guard"));
	show_proof(cli, json_object_get(n, "proof"), r->now_us);
	show_line(cli, "incarnation", cli_str(n, "incarnation"));
	show_index(cli, r);
}

static int run_show(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_NODE_SHOW, node_params(cli), &r);

	if (ret == 0)
		cli_warn_old(cli, &r);
	if (ret == 0 && !cli_json(cli, &r))
		show_node(cli, &r);
	reply_clear(&r);
	return ret;
}

static int run_activate(struct cli *cli)
{
	char done[128];

	snprintf(done, sizeof(done), "%s accepts guests again", cli->args[0]);
	return cli_order(cli, METHOD_NODE_ACTIVATE, node_params(cli), done);
}

int node_confirm(struct cli *cli, const char *what, const char *this)
{
	const char *node = cli->args[0];
	char line[128];

	if (cli_flag(cli, OPT_YES))
		return 0;
	if (!cli->io->in_tty)
		return cli_error(cli, EXIT_USAGE,
				 "%s %s %s: no terminal to confirm on; add --yes", cli->noun,
				 what, node);
	fprintf(cli->io->err, "%s: %s\nType the node's name to continue: ", node, this);
	fflush(cli->io->err);
	if (!cli_read_line(cli, line, sizeof(line)) || strcmp(line, node) != 0)
		return cli_error(cli, EXIT_REFUSED, "%s %s %s: not confirmed, nothing was done",
				 cli->noun, what, node);
	return 0;
}

static enum verdict fence_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *proof = json_object_get(r->result, "proof");

	if ((uint64_t)cli_int(proof, "index") > f->since)
		return FOLLOW_DONE;
	if (!cli_bool(r->result, "fence_wanted")) {
		buf_printf(text, "%s was not proven off; see `domus events`", f->name);
		return FOLLOW_FAILED;
	}
	buf_printf(text, "%s: %s, being fenced", f->name, cli_str(r->result, "state"));
	return FOLLOW_ON;
}

static int run_fence(struct cli *cli)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_NODE_SHOW,
			    .key = "node",
			    .name = cli->args[0],
			    .timeout_s = FENCE_TIMEOUT_S,
			    .wait_ms = 1000,
			    .look = fence_look,
			    .failed_code = 1 };
	struct reply r = { 0 };
	int ret = node_confirm(cli, "fence",
			  "this cuts its power; its guests stop at once and restart elsewhere.");

	if (ret)
		return ret;
	ret = cli_call(cli, METHOD_NODE_FENCE, node_params(cli), &r);
	if (ret == 0 && cli_flag(cli, OPT_NO_WAIT)) {
		if (!cli_json(cli, &r))
			fprintf(cli->io->out, "%s is being fenced\n", cli->args[0]);
	} else if (ret == 0) {
		f.since = (uint64_t)cli_int(r.result, "index");
		reply_clear(&r);
		ret = follow(&f, &r);
		if (ret == 0 && !cli_json(cli, &r))
			fprintf(cli->io->out, "%s is proven off\n", cli->args[0]);
	}
	reply_clear(&r);
	return ret;
}

static int run_confirm_off(struct cli *cli)
{
	char done[160];
	int ret = node_confirm(cli, "confirm-off",
			  "are you sure that it is powered off? Its guests restart elsewhere; if it still runs, they run twice and destroy their disks.");

	if (ret)
		return ret;
	snprintf(done, sizeof(done), "confirmed that %s is off; its guests can restart elsewhere",
		 cli->args[0]);
	ret = cli_order(cli, METHOD_NODE_CONFIRM_OFF, node_params(cli), done);
	if (ret == reply_exit_code(REPLY_NOT_QUORATE) && !cli_flag(cli, OPT_JSON))
		cli_error(cli, 0,
			  "run this on a node of the majority; if none is left, as with two nodes, "
			  "see `domus ledger force --help`");
	return ret;
}

static int run_remove(struct cli *cli)
{
	int ret = node_confirm(cli, "remove",
			  "this removes the node and its fence device; to return, it has to join again.");

	return ret ? ret : show_gone(cli, METHOD_NODE_REMOVE, cli_forced(cli, node_params(cli)), cli->args[0],
				    "is removed from the cluster");
}

static int run_replace(struct cli *cli)
{
	char done[128];
	int ret = node_confirm(cli, "replace",
			  "this removes the node and its fence device; another node votes in its place.");

	if (ret)
		return ret;
	snprintf(done, sizeof(done), "has been replaced by %s", cli->args[1]);
	return show_gone(cli, METHOD_NODE_REPLACE,
			cli_forced(cli, json_pack("{s:s,s:s}", "node", cli->args[0], "successor", cli->args[1])),
			cli->args[0], done);
}

static int run_set(struct cli *cli)
{
	return facts_set(cli, "node");
}

const struct cli_verb cli_node_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT), "list all nodes", run_list, 0 },
	{ "show", "NODE", 1, 1, OPT(CURRENT), "show one node", run_show, 0 },
	{ "set", "NODE NAME=VALUE...", 2, -1, 0, "set facts (tags) that rules can select by; NAME= removes one", run_set, 0 },
	{ "drain", "NODE", 1, 1, OPT(NO_WAIT) | OPT(WITH_DISKS), "enter maintenance mode: migrate its guests away",
	  node_drain, 0 },
	{ "shutdown", "[NODE]", 0, 1, OPT(STOP) | OPT(NO_WAIT),
	  "evacuate a node (default: this one) before it powers off", node_shutdown, 0 },
	{ "activate", "NODE", 1, 1, 0, "leave maintenance mode", run_activate, 0 },
	{ "fence", "NODE", 1, 1, OPT(YES) | OPT(NO_WAIT), "power it off with its fence device (asks first)", run_fence,
	  0 },
	{ "confirm-off", "NODE", 1, 1, OPT(YES),
	  "confirm that a lost node is powered off (asks first)", run_confirm_off, 0 },
	{ "remove", "NODE", 1, 1, OPT(FORCE) | OPT(YES) | OPT(NO_WAIT),
	  "remove a node that is permanently gone (asks first)", run_remove, 0 },
	{ "replace", "OLD NEW", 2, 2, OPT(FORCE) | OPT(YES) | OPT(NO_WAIT),
	  "replace the permanently gone voter OLD with NEW (asks first)", run_replace, 0 },
	{ 0 }
};
