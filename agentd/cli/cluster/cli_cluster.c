/* SPDX-License-Identifier: Apache-2.0
 * domus cluster: birth and admission; domus why, request. */
#include "cli/show.h"

#include "base/mem.h"
#include "cluster_timing.h"
#include "cluster_update.h"
#include "cli/backup/recovery.h"
#include "cli/text.h"

#include <inttypes.h>
#include <string.h>

static int run_init(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_CLUSTER_INIT, json_pack("{s:s}", "name", cli->args[0]), &r);

	if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out,
			"created cluster %s; run `domus cluster join` on each other node\n",
			cli->args[0]);
	reply_clear(&r);
	return ret;
}

static int run_join(struct cli *cli)
{
	_cleanup_(buf_free) struct buf line = { 0 }, safe = { 0 };
	struct reply r;
	bool arbiter = cli_flag(cli, OPT_ARBITER);
	json_t *params = arbiter ? json_pack("{s:b}", "arbiter", 1) : NULL;
	int ret = cli_call(cli, METHOD_CLUSTER_JOIN, params, &r);

	if (ret == 0 && !cli_json(cli, &r)) {
		buf_printf(&line, "%s is %s of cluster %s", cli_str(r.result, "node"),
			   arbiter ? "an arbiter" : "a member", cli_str(r.result, "cluster"));
		text_safe(&safe, buf_cstr(&line));
		fprintf(cli->io->out, "%s\n", buf_cstr(&safe));
	}
	reply_clear(&r);
	return ret;
}

/* Without a name it is the node that is asked: what its name is must be known to see it go. */
static int run_leave(struct cli *cli)
{
	_cleanup_(buf_free) struct buf name = { 0 };
	json_t *params = cli_forced(cli, json_object());
	struct reply r = { 0 };
	int ret = 0;

	if (cli->n_args) {
		json_object_set_new(params, "node", json_string(cli->args[0]));
		buf_str(&name, cli->args[0]);
	} else {
		ret = cli_call(cli, METHOD_STATUS, NULL, &r);
		text_safe(&name, ret == 0 ? cli_str(r.result, "node") : "");
	}
	reply_clear(&r);
	cli->leaves = cli->n_args == 0;
	if (ret)
		json_decref(params);
	return ret ? ret : show_gone(cli, METHOD_CLUSTER_LEAVE, params, buf_cstr(&name),
				     "has left the cluster");
}

const struct cli_verb cli_cluster_verbs[] = {
	{ "init", "NAME", 1, 1, 0, "create a cluster with this node as its first member", run_init, 0 },
	{ "join", "", 0, 0, OPT(ARBITER), "join the cluster of this node's corosync ring", run_join,
	  0 },
	{ "leave", "[NODE]", 0, 1, OPT(NO_WAIT) | OPT(FORCE),
	  "remove an empty node (default: this one) from the cluster", run_leave, 0 },
	{ "restore", "DIRECTORY", 1, 1, OPT(CONFIGURATION) | OPT(PASSPHRASE_FILE) | OPT(OLD_CLUSTER_IS_OFF) | OPT(FORCE) | OPT(DRY_RUN) | OPT(YES) | TASK_OPTIONS,
	  "restore a lost cluster from its repository (man 7 domus-backup)", cluster_restore, 0 },
	{ "timing", "[steady|fast]", 0, 1, OPT(KEEP_TOKEN),
	  "show or change how long a network outage the cluster tolerates", cluster_timing, 0 },
	{ "update", "[NODE...]", 0, -1, OPT(DRY_RUN) | OPT(ONLY_DOMUS) | OPT(REBOOT) | OPT(NO_WAIT) | OPT(FOLLOW) | OPT(CANCEL),
	  "run a rolling update of the hosts' packages", cluster_update, 0 },
	{ 0 }
};

static int run_arm(struct cli *cli)
{
	return cli_order(cli, METHOD_ARM, NULL, "the cluster is armed: it fences lost nodes and recovers their guests");
}

const struct cli_verb cli_arm_verbs[] = {
	{ "", "", 0, 0, 0, "resume automatic fencing, recovery and migration", run_arm, 0 },
	{ 0 }
};

static int run_disarm(struct cli *cli)
{
	return cli_order(cli, METHOD_DISARM, NULL,
			 "the cluster is disarmed: no automatic fencing, recovery or migration until you run `domus arm`");
}

const struct cli_verb cli_disarm_verbs[] = {
	{ "", "", 0, 0, 0, "suspend automatic fencing, recovery and migration", run_disarm, 0 },
	{ 0 }
};

static int run_request(struct cli *cli)
{
	struct reply r;
	int ret = cli_call(cli, METHOD_REQUEST, json_pack("{s:s}", "id", cli->args[0]), &r);

	if (ret == 0 && strcmp(cli_str(r.result, "outcome"), "applied") != 0)
		ret = cli_error(cli, EXIT_UNKNOWN,
				"request: not applied on this node yet; it may still complete, so try again later");
	else if (ret == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "applied at index %" PRId64 "\n", cli_int(r.result, "index"));
	reply_clear(&r);
	return ret;
}

const struct cli_verb cli_request_verbs[] = {
	{ "", "ID", 1, 1, OPT(CURRENT), "look up a request whose outcome was unknown", run_request,
	  0 },
	{ 0 }
};
