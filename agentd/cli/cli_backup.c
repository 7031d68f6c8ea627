/* SPDX-License-Identifier: Apache-2.0
 * domus backup: the verbs that give orders. */
#include "backup.h"
#include "follow.h"
#include "made.h"

#include <string.h>

#define TIMEOUT_S (7 * 24 * 3600)

static json_t *params_of(const struct cli *cli)
{
	return json_pack("{s:s, s:s*}", "name", cli->args[0], "path", cli->options[OPT_TO]);
}

static enum verdict create_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *b = json_object_get(r->result, "backups");

	if ((uint64_t)cli_int(b, "fulfilled") >= f->since)
		return FOLLOW_DONE;
	if ((uint64_t)cli_int(b, "wanted") == f->since && !made_interrupted()) {
		buf_printf(text, "%s is being backed up", f->name);
		return FOLLOW_ON;
	}
	if (*cli_str(b, "failed") && !made_interrupted())
		buf_printf(text, "it failed %s", cli_str(b, "failed"));
	else
		buf_str(text, "it was given up");
	return FOLLOW_FAILED;
}

static int run_cancel(struct cli *cli)
{
	return cli_order(cli, METHOD_BACKUP_CANCEL, json_pack("{s:s}", "name", cli->args[0]),
			 "the backup is given up");
}

static int await(struct cli *cli, uint64_t since)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_GUEST_SHOW,
			    .key = "name",
			    .name = cli->args[0],
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 250,
			    .look = create_look,
			    .failed_code = 1,
			    .since = since };
	struct reply r;
	int ret = follow(&f, &r);
	const json_t *b = json_object_get(r.result, "backups");

	if (ret && made_interrupted())
		run_cancel(cli);
	else if (ret == 0 && cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, b);
	else if (ret == 0)
		fprintf(cli->io->out, "%s has the backup %s in %s\n", f.name, cli_str(b, "last"),
			cli_str(b, "to"));
	reply_clear(&r);
	return ret;
}

static int run_create(struct cli *cli)
{
	json_t *params = params_of(cli);
	struct reply r;
	int ret;

	json_object_set_new(params, "full", json_boolean(cli_flag(cli, OPT_FULL)));
	if (cli_flag(cli, OPT_NO_WAIT))
		return cli_order(cli, METHOD_BACKUP_CREATE, params, "the backup is ordered");
	made_hold(cli);
	ret = cli_call(cli, METHOD_BACKUP_CREATE, params, &r)
		      ?: await(cli, (uint64_t)cli_int(r.result, "index"));
	reply_clear(&r);
	made_release(cli);
	return ret;
}

static bool take_setting(const char *word, json_t *params, unsigned *kept)
{
	unsigned a, b;
	char key[8], more;

	if (sscanf(word, "at=%2u:%2u%c", &a, &b, &more) == 2)
		return a < 24 && b < 60 &&
		       json_object_set_new(params, "minute", json_integer(a * 60 + b)) == 0;
	if (sscanf(word, "%7[a-z]=%4u%c", key, &a, &more) != 2 ||
	    (strcmp(key, "daily") && strcmp(key, "weekly") && strcmp(key, "monthly")))
		return false;
	*kept += a;
	return json_object_set_new(params, key, json_integer(a)) == 0;
}

static int run_schedule(struct cli *cli)
{
	bool off = cli->n_args == 2 && !strcmp(cli->args[1], "off"), good = true;
	json_auto_t *params = params_of(cli);
	unsigned kept = 0;

	for (int i = 1; i < cli->n_args; i++)
		good = good && take_setting(cli->args[i], params, &kept);
	if (!off && (!good || !kept))
		return cli_error(cli, EXIT_USAGE,
				 "backup schedule: say off, or what to keep, such as: daily=7 "
				 "weekly=4 monthly=6 at=02:30");
	return cli_order(cli, METHOD_BACKUP_SCHEDULE, json_incref(params),
			 off ? "the schedule is off; its backups stay"
			     : "the schedule is set, and its first backup is due now");
}

const struct cli_verb cli_backup_verbs[] = {
	{ "create", "GUEST", 1, 1, OPT(TO) | OPT(FULL) | OPT(NO_WAIT),
	  "back up a guest, also while it runs", run_create, 0 },
	{ "cancel", "GUEST", 1, 1, 0, "give up a backup that is under way or has failed",
	  run_cancel, 0 },
	{ "schedule", "GUEST KEY=VALUE...", 2, 5, OPT(TO),
	  "each day: daily=7 weekly=4 monthly=6 at=02:30, or off", run_schedule, 0 },
	{ "list", "[GUEST]", 0, 1, OPT(IN), "the backups of one guest, or of all", backup_list, 0 },
	{ "show", "GUEST [ID]", 1, 2, OPT(IN), "what a backup holds", backup_show, 0 },
	{ "verify", "GUEST [ID]", 1, 2, OPT(IN), "read a backup, and compare its checksums",
	  backup_verify, 0 },
	{ "restore", "GUEST [ID]", 1, 2, OPT(IN) | OPT(AS) | OPT(ONLY) | OPT(POOL),
	  "bring a guest back, or one of its disks", backup_restore, 0 },
	{ "delete", "GUEST ID", 2, 2, OPT(IN), "delete a full backup with the changes after it",
	  backup_delete, 0 },
	{ 0 }
};
