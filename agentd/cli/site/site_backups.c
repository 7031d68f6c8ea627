/* SPDX-License-Identifier: Apache-2.0
 * A site's repositories, backup jobs and schedules. */
#include "site_plan.h"

#include "cli/backup/backup.h"
#include "cli/backup/passphrase.h"

#include "policy/repository.h"
#include "policy/text.h"
#include "backup/seal.h"

#include <errno.h>
#include <unistd.h>

static void need_directory(struct site_plan *p, const struct statement *s, const char *path)
{
	if (access(path, F_OK) < 0 && errno == ENOENT)
		site_add(p, SITE_OBSTACLE, s->kind, s->cli.args[0],
			 "this node has no directory %s; create or mount it on each node", path);
}

/* Reads the statement's passphrase, if it has one, and compares it with the repository's key. */
static int read_passphrase(struct site_plan *p, struct statement *s,
			   char ret[static PASSPHRASE_MAX])
{
	const char *file = s->cli.options[OPT_PASSPHRASE_FILE];
	char key[SEAL_KEY_SIZE];
	struct cli cli = s->cli;
	const json_t *stored;
	int rc;

	*ret = '\0';
	if (!file || !p->is_root)
		return 0;
	_cleanup_(mem_freep) char *path = site_path(p->site, file);

	cli.options[OPT_PASSPHRASE_FILE] = path;
	rc = passphrase_read(&cli, true, ret) ?: site_fetch_configuration(p);
	stored = json_object_get(json_object_get(p->configuration, "secrets"),
				 SAY("repository-", s->cli.args[0]));
	if (rc == 0 && seal_derive(ret, cli_str(stored, "salt"), key) &&
	    !strcmp(key, cli_str(stored, "key")))
		*ret = '\0';
	return rc;
}

static void pass_passphrase(struct site_change *c, const char *passphrase)
{
	if (!*passphrase)
		return;
	site_say(c, "--passphrase-file", "-", NULL);
	c->input = mem_strdup(passphrase);
}

static void compare_repository(struct site_plan *p, struct statement *s, json_t *repository,
			       const char *passphrase)
{
	bool read_only = cli_flag(&s->cli, OPT_READ_ONLY);
	const char *name = s->cli.args[0];
	struct site_change *c;

	if (*passphrase) {
		c = site_add(p, SITE_CHANGE, s->kind, name, "a new passphrase");
		site_say(c, "repository", "passphrase", name, NULL);
		pass_passphrase(c, passphrase);
	}
	if (!read_only && cli_bool(repository, "read_only"))
		site_mind_drill(p, repository);
	if (read_only != cli_bool(repository, "read_only")) {
		c = site_add(p, SITE_CHANGE, s->kind, name, "%s",
			     read_only ? "writable -> read-only" : "read-only -> writable");
		site_say(c, "repository", "create", NULL);
		site_pass(c, s, 0, OPT(READ_ONLY));
	}
}

int site_plan_repository(struct site_plan *p, struct statement *s)
{
	const char *name = s->cli.args[0], *path = s->cli.args[1];
	json_t *repository = cli_member(p->repositories, "name", name);
	char passphrase[PASSPHRASE_MAX];
	struct site_change *c;
	int ret = read_passphrase(p, s, passphrase);

	if (ret)
		return ret;
	if (path[0] != '/')
		return cli_error(&s->cli, EXIT_USAGE, "a repository's path is absolute");
	if (repository && !repository_same_path(cli_str(repository, "path"), path)) {
		site_add(p, SITE_OBSTACLE, s->kind, name, "it is in %s, not in %s; correct %s",
			 cli_str(repository, "path"), path, s->place);
	} else if (repository) {
		compare_repository(p, s, repository, passphrase);
	} else {
		need_directory(p, s, path);
		c = site_add(p, SITE_ADD, s->kind, name, "%s%s", path,
			     cli_flag(&s->cli, OPT_READ_ONLY) ? ", read-only" : "");
		site_say(c, "repository", "create", NULL);
		site_pass(c, s, 0, OPT(READ_ONLY));
		pass_passphrase(c, passphrase);
		json_array_append_new(p->repositories,
				      json_pack("{s:s, s:s}", "name", name, "path", path));
	}
	return 0;
}

static void say_job(const json_t *job, struct buf *out)
{
	json_auto_t *words = backup_job_words(job);
	const json_t *word;
	size_t i;

	json_array_foreach(words, i, word)
		buf_printf(out, "%s ", json_string_value(word));
	buf_printf(out, "to %s", cli_str(job, "repository"));
}

/* Says what @old, or a new job, is with the statement's settings. */
static int say_with_settings(struct statement *s, const json_t *old, struct buf *out)
{
	json_auto_t *job =
		old ? json_deep_copy(old) : json_pack("{s:s, s:s}", "at", "00:00", "zone", "UTC");
	int ret = 0;

	for (int i = 1; ret == 0 && i < s->cli.n_args; i++)
		ret = backup_job_take(&s->cli, s->cli.args[i], job);
	if (ret == 0 &&
	    (!*cli_str(job, "guests") || !backup_has_counts(job) || !cli_flag(&s->cli, OPT_TO)))
		return cli_error(&s->cli, EXIT_USAGE,
				 "a job needs guests, a count and a repository, as in: backup-job "
				 "nightly guests='*' daily=7 --to nas");
	json_object_set_new(job, "repository", json_string(s->cli.options[OPT_TO]));
	say_job(job, out);
	return ret;
}

static int compare_job(struct site_plan *p, struct statement *s, const json_t *old)
{
	_cleanup_(buf_free) struct buf has = { 0 }, wanted = { 0 }, named = { 0 };
	int ret = say_with_settings(s, NULL, &named) ?: say_with_settings(s, old, &wanted);
	const char *name = s->cli.args[0];
	struct site_change *c;

	if (ret)
		return ret;
	if (!cli_member(p->repositories, "name", s->cli.options[OPT_TO]))
		site_add(p, SITE_OBSTACLE, s->kind, name,
			 "there is no repository %s; add the line `repository NAME PATH`",
			 s->cli.options[OPT_TO]);
	if (strcmp(buf_cstr(&named), buf_cstr(&wanted)) != 0)
		site_add(p, SITE_DIFFERS, s->kind, name,
			 "it is %s, and keeps what %s does not name", wanted.data, s->place);
	say_job(old, &has);
	if (!strcmp(buf_cstr(&has), buf_cstr(&wanted)))
		return 0;
	c = site_add(p, old ? SITE_CHANGE : SITE_ADD, s->kind, name, "%s%s%s", old ? has.data : "",
		     old ? " -> " : "", wanted.data);
	site_say(c, "backup", "job", "set", NULL);
	site_pass(c, s, 0, OPT(TO));
	return 0;
}

int site_plan_backup_job(struct site_plan *p, struct statement *s)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(p->cli, METHOD_BACKUP_JOB_LIST, NULL, &r);
	const char *name = s->cli.args[0];
	const json_t *old = cli_member(r.result, "name", name);

	if (ret || s->cli.n_args > 2 || strcmp(s->cli.args[1], "absent") != 0)
		return ret ?: compare_job(p, s, old);
	if (old)
		site_say(site_add(p, SITE_REMOVE, s->kind, name, "its backups stay"), "backup",
			 "job", "delete", name, NULL);
	return 0;
}

const char *site_backup_place(const struct site_plan *p, const struct statement *s)
{
	const char *to = s->cli.options[OPT_TO] ?: "";
	const json_t *repository = cli_member(p->repositories, "name", to);

	return repository ? cli_str(repository, "path") : to;
}

static void say_schedule(const json_t *b, struct buf *out)
{
	if (!backup_has_counts(b)) {
		buf_str(out, "off");
		return;
	}
	backup_schedule_out(b, out);
	buf_printf(out, " to %s", cli_str(b, "place"));
}

/* As `backup schedule` does, it keeps what the statement does not name. */
static int read_schedule(struct site_plan *p, struct statement *s, json_t *b)
{
	const char *place = site_backup_place(p, s);

	if (s->cli.n_args == 2 && !strcmp(s->cli.args[1], "off"))
		return json_object_clear(b);
	for (int i = 1; i < s->cli.n_args; i++)
		if (!backup_take_setting(s->cli.args[i], b))
			return cli_error(&s->cli, EXIT_USAGE,
					 "cannot read %s: " BACKUP_SCHEDULE_HINT, s->cli.args[i]);
	if (!backup_has_counts(b))
		return cli_error(&s->cli, EXIT_USAGE, BACKUP_SCHEDULE_HINT);
	if (place[0] != '/')
		return cli_error(&s->cli, EXIT_USAGE,
				 "name a repository or a directory, as in: --to /mnt/backup");
	return json_object_set_new(b, "place", json_string(place));
}

/* A count that fell to zero unasked would delete backups, so a person has to decide. */
static void name_unnamed(struct site_plan *p, struct statement *s, const struct buf *wanted)
{
	_cleanup_(buf_free) struct buf named = { 0 };
	json_auto_t *alone = json_object();

	for (int i = 1; i < s->cli.n_args; i++)
		backup_take_setting(s->cli.args[i], alone);
	json_object_set_new(alone, "place", json_string(site_backup_place(p, s)));
	say_schedule(alone, &named);
	if (strcmp(named.data, wanted->data) != 0)
		site_add(p, SITE_DIFFERS, "backup", s->cli.args[0],
			 "it is %s, and keeps what %s does not name", wanted->data, s->place);
}

int site_plan_backup(struct site_plan *p, struct statement *s)
{
	_cleanup_(buf_free) struct buf has = { 0 }, wanted = { 0 };
	_cleanup_(reply_clear) struct reply r = { 0 };
	const char *name = s->cli.args[0];
	json_auto_t *b = json_object();
	struct site_change *c;
	int ret;

	if (!model_guest(p->model, name))
		return site_lacks(p, s, "guest");
	if (!json_object_get(p->guests, name))
		cli_try(p->cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", name), &r);
	json_object_update(
		b, json_object_get(json_object_get(p->guests, name) ?: r.result, "backups"));
	say_schedule(b, &has);
	ret = read_schedule(p, s, b);
	say_schedule(b, &wanted);
	if (ret == 0)
		name_unnamed(p, s, &wanted);
	if (ret || !strcmp(has.data, wanted.data))
		return ret;
	if (cli_flag(&s->cli, OPT_TO) && s->cli.options[OPT_TO][0] == '/')
		need_directory(p, s, s->cli.options[OPT_TO]);
	c = site_add(p, SITE_CHANGE, "backup", name, "%s -> %s", has.data, wanted.data);
	site_say(c, "backup", "schedule", NULL);
	site_pass(c, s, 0, OPT(TO));
	return 0;
}
