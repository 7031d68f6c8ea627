/* SPDX-License-Identifier: Apache-2.0
 * domus backup: the verbs that give orders. */
#include "backup.h"
#include "follow.h"
#include "made.h"
#include "show.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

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

bool backup_take_setting(const char *word, json_t *params)
{
	unsigned a, b;
	char key[8], more;

	if (sscanf(word, "at=%2u:%2u%c", &a, &b, &more) == 2)
		return a < 24 && b < 60 &&
		       json_object_set_new(params, "minute", json_integer(a * 60 + b)) == 0;
	if (sscanf(word, "%7[a-z]=%4u%c", key, &a, &more) != 2 ||
	    (strcmp(key, "daily") && strcmp(key, "weekly") && strcmp(key, "monthly")))
		return false;
	return json_object_set_new(params, key, json_integer(a)) == 0;
}

void backup_schedule_out(const json_t *b, struct buf *out)
{
	int minute = (int)cli_int(b, "minute");

	buf_printf(out, "daily=%d weekly=%d monthly=%d at=%02d:%02d (UTC)",
		   (int)cli_int(b, "daily"), (int)cli_int(b, "weekly"), (int)cli_int(b, "monthly"),
		   minute / 60, minute % 60);
}

void backup_show_state(struct cli *cli, const json_t *b)
{
	_cleanup_(buf_free) struct buf schedule = { 0 };

	backup_schedule_out(b, &schedule);
	if (cli_int(b, "due_us"))
		show_linef(cli, "schedule", "%s to %s", buf_cstr(&schedule), cli_str(b, "place"));
	if (*cli_str(b, "last"))
		show_linef(cli, "backup", "%s in %s", cli_str(b, "last"), cli_str(b, "last_in"));
	if (*cli_str(b, "failed"))
		show_linef(cli, "backup", "failed %s", cli_str(b, "failed"));
}

/* What is not named stays: a count that fell to zero unasked would delete backups. */
static int change_schedule(struct cli *cli, const json_t *old)
{
	static const char *const keys[] = { "daily", "weekly", "monthly", "minute" };
	_cleanup_(buf_free) struct buf done = { 0 };
	json_auto_t *params = params_of(cli);

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		json_object_set_new(params, keys[i], json_integer(cli_int(old, keys[i])));
	for (int i = 1; i < cli->n_args; i++)
		if (!backup_take_setting(cli->args[i], params))
			return cli_error(cli, EXIT_USAGE,
					 "backup schedule: cannot read %s: " BACKUP_SCHEDULE_HINT,
					 cli->args[i]);
	if (!cli_int(params, "daily") && !cli_int(params, "weekly") && !cli_int(params, "monthly"))
		return cli_error(cli, EXIT_USAGE, "backup schedule: " BACKUP_SCHEDULE_HINT);
	if (cli_flag(cli, OPT_TO) && access(cli->options[OPT_TO], F_OK) < 0 && errno == ENOENT)
		cli_error(
			cli, 0,
			"this node has no folder %s: backups fail while the guest's node lacks it",
			cli->options[OPT_TO]);
	buf_str(&done, "the schedule is ");
	backup_schedule_out(params, &done);
	buf_str(&done, "; a backup is due now");
	return cli_order(cli, METHOD_BACKUP_SCHEDULE, json_incref(params), buf_cstr(&done));
}

static int run_schedule(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", cli->args[0]), &r);
	const json_t *b = json_object_get(r.result, "backups");

	if (ret)
		return ret;
	if (cli->n_args == 2 && !strcmp(cli->args[1], "off"))
		return cli_order(cli, METHOD_BACKUP_SCHEDULE, params_of(cli),
				 "the schedule is off; its backups stay");
	if (cli->n_args > 1 || cli_flag(cli, OPT_TO))
		return change_schedule(cli, b);
	if (backup_json(cli, b ?: json_null()))
		return 0;
	if (!cli_int(b, "due_us"))
		show_line(cli, "schedule", "none");
	backup_show_state(cli, b);
	return 0;
}

const struct cli_verb cli_backup_verbs[] = {
	{ "create", "GUEST", 1, 1, OPT(TO) | OPT(FULL) | OPT(NO_WAIT),
	  "back up a guest, also while it runs", run_create, 0 },
	{ "cancel", "GUEST", 1, 1, 0, "give up a backup that is under way or has failed",
	  run_cancel, 0 },
	{ "schedule", "GUEST [KEY=VALUE...]", 1, 5, OPT(TO),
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
