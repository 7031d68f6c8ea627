/* SPDX-License-Identifier: Apache-2.0
 * domus backup create, cancel and schedule, and the table of subcommands. */
#include "backup.h"
#include "cli/follow.h"
#include "cli/rollback.h"
#include "cli/show.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TIMEOUT_S (7 * 24 * 3600)

static json_t *params_of(const struct cli *cli)
{
	return json_pack("{s:s, s:s*}", "name", cli->args[0], "path", cli->options[OPT_TO]);
}

static void warn_if_lost(struct follow *f, const json_t *guest)
{
	bool *was_lost = f->ctx, is_lost = !strcmp(cli_str(guest, "state"), "lost");

	if (is_lost && !*was_lost)
		cli_error(f->cli, 0,
			  "the backup waits, since the node of %s is lost; see `domus why %s`",
			  f->name, f->name);
	*was_lost = is_lost;
}

static enum verdict create_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *b = json_object_get(r->result, "backups");

	if ((uint64_t)cli_int(b, "fulfilled") >= f->since)
		return FOLLOW_DONE;
	if ((uint64_t)cli_int(b, "wanted") == f->since && !made_interrupted()) {
		warn_if_lost(f, r->result);
		buf_printf(text, "%s is being backed up", f->name);
		return FOLLOW_ON;
	}
	if (*cli_str(b, "failed") && !made_interrupted())
		buf_printf(text, "it failed %s", cli_str(b, "failed"));
	else
		buf_str(text, "it was cancelled");
	return FOLLOW_FAILED;
}

static int run_cancel(struct cli *cli)
{
	return cli_order(cli, METHOD_BACKUP_CANCEL, json_pack("{s:s}", "name", cli->args[0]),
			 "cancelled the backup");
}

/* With --json the command's output is its error, and not the result of this request. */
static void cancel_interrupted(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (cli_call(cli, METHOD_BACKUP_CANCEL, json_pack("{s:s}", "name", cli->args[0]), &r) == 0)
		cli_say(cli, "cancelled the backup");
}

static int await(struct cli *cli, uint64_t since)
{
	bool was_lost = false;
	struct follow f = { .cli = cli,
			    .method = METHOD_GUEST_SHOW,
			    .key = "name",
			    .name = cli->args[0],
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 250,
			    .look = create_look,
			    .failed_code = 1,
			    .since = since,
			    .ctx = &was_lost };
	struct reply r;
	int ret = follow(&f, &r);
	const json_t *b = json_object_get(r.result, "backups");

	if (ret && made_interrupted())
		cancel_interrupted(cli);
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
	if (cli_flag(cli, OPT_COMPRESS))
		json_object_set(params, "compress", json_true());
	if (cli_flag(cli, OPT_NO_WAIT))
		return cli_order(cli, METHOD_BACKUP_CREATE, params, "requested the backup");
	made_hold_for_cancel(cli);
	ret = cli_call(cli, METHOD_BACKUP_CREATE, params, &r)
		      ?: await(cli, (uint64_t)cli_int(r.result, "index"));
	reply_clear(&r);
	made_release(cli);
	return ret;
}

static const struct {
	const char *word, *key;
	bool always; /* it is shown and sent also when it is 0 */
} counts[] = {
	{ "last", "keep_last", false }, { "hourly", "hourly", false },  { "daily", "daily", true },
	{ "weekly", "weekly", true },   { "monthly", "monthly", true },
};

bool backup_take_count(const char *word, json_t *params)
{
	char key[8], digits[5], more;

	if (sscanf(word, "%7[a-z]=%4[0-9]%c", key, digits, &more) != 2)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(counts); i++)
		if (!strcmp(key, counts[i].word))
			return !json_object_set_new(params, counts[i].key,
						    json_integer(strtol(digits, NULL, 10)));
	return false;
}

bool backup_take_setting(const char *word, json_t *params)
{
	unsigned a, b;
	char more;

	if (sscanf(word, "at=%2u:%2u%c", &a, &b, &more) != 2)
		return backup_take_count(word, params);
	return a < 24 && b < 60 &&
	       json_object_set_new(params, "minute", json_integer(a * 60 + b)) == 0;
}

bool backup_has_counts(const json_t *b)
{
	for (size_t i = 0; i < ARRAY_SIZE(counts); i++)
		if (cli_int(b, counts[i].key))
			return true;
	return false;
}

void backup_counts_out(const json_t *b, struct buf *out)
{
	for (size_t i = 0; i < ARRAY_SIZE(counts); i++)
		if (counts[i].always || cli_int(b, counts[i].key))
			buf_printf(out, "%s=%d ", counts[i].word, (int)cli_int(b, counts[i].key));
}

void backup_schedule_out(const json_t *b, struct buf *out)
{
	int minute = (int)cli_int(b, "minute");

	backup_counts_out(b, out);
	buf_printf(out, "at=%02d:%02d (UTC)", minute / 60, minute % 60);
}

void backup_show_state(struct cli *cli, const json_t *b)
{
	_cleanup_(buf_free) struct buf schedule = { 0 };
	const json_t *turn;
	size_t i;

	json_array_foreach(json_object_get(b, "turns"), i, turn)
		show_line(cli, "backup job", cli_str(turn, "job"));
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
	_cleanup_(buf_free) struct buf done = { 0 };
	json_auto_t *params = params_of(cli);

	json_object_set(params, "minute", json_object_get(old, "minute"));
	for (size_t i = 0; i < ARRAY_SIZE(counts); i++)
		json_object_set(params, counts[i].key, json_object_get(old, counts[i].key));
	for (int i = 1; i < cli->n_args; i++)
		if (!backup_take_setting(cli->args[i], params))
			return cli_error(cli, EXIT_USAGE,
					 "backup schedule: cannot read %s: " BACKUP_SCHEDULE_HINT,
					 cli->args[i]);
	if (!backup_has_counts(params))
		return cli_error(cli, EXIT_USAGE, "backup schedule: " BACKUP_SCHEDULE_HINT);
	if (cli_flag(cli, OPT_TO) && cli->options[OPT_TO][0] == '/' &&
	    access(cli->options[OPT_TO], F_OK) < 0 && errno == ENOENT)
		cli_error(cli, 0,
			  "this node has no directory %s: backups fail while the guest's node "
			  "lacks it",
			  cli->options[OPT_TO]);
	buf_str(&done, "the schedule is ");
	backup_schedule_out(params, &done);
	buf_str(&done, cli_int(old, "due_us") ? "" : "; a backup is due now");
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
	{ "create", "GUEST", 1, 1, OPT(TO) | OPT(FULL) | OPT(COMPRESS) | OPT(NO_WAIT),
	  "back up a guest, also while it runs", run_create, 0 },
	{ "cancel", "GUEST", 1, 1, 0, "cancel a running or failed backup", run_cancel, 0 },
	{ "schedule", "GUEST [KEY=VALUE...]", 1, 7, OPT(TO),
	  "schedule one guest's backups: daily=7 weekly=4 monthly=6 at=02:30, or off", run_schedule,
	  0 },
	{ "job", "list|show|set|run|verify|delete [JOB] [KEY=VALUE...]", 1, -1,
	  OPT(TO) | OPT(NO_WAIT),
	  "schedule backups of many guests: set nightly guests='*' daily=7 --to nas", backup_job,
	  0 },
	{ "list", "[GUEST]", 0, 1, OPT(IN), "list the backups of one guest, or of all", backup_list,
	  0 },
	{ "show", "GUEST [ID]", 1, 2, OPT(IN), "show the contents of a backup", backup_show, 0 },
	{ "verify", "GUEST [ID]", 1, 2, OPT(IN), "verify the checksums of a backup", backup_verify,
	  0 },
	{ "restore", "GUEST [ID]", 1, 2,
	  TASK_OPTIONS | OPT(IN) | OPT(AS) | OPT(ONLY) | OPT(POOL) | OPT(DRY_RUN) | OPT(YES) |
		  OPT(FORCE),
	  "restore a guest, or one of its disks", backup_restore, 0 },
	{ "files", "GUEST [ID] PATH", 2, 3, OPT(IN) | OPT(FILESYSTEM),
	  "list a directory inside a backup", backup_files, 0 },
	{ "extract", "GUEST [ID] PATH TARGET", 3, 4, OPT(IN) | OPT(FILESYSTEM),
	  "copy a file or a directory out of a backup, into the directory TARGET", backup_extract,
	  0 },
	{ "prune", "[GUEST]", 0, 1, OPT(IN) | OPT(DRY_RUN), "delete what retention no longer keeps",
	  backup_prune, 0 },
	{ "delete", "GUEST ID", 2, 2, OPT(IN) | OPT(DRY_RUN),
	  "delete a backup, with the incremental ones up to the guest's next stop", backup_delete,
	  0 },
	{ 0 }
};
