/* SPDX-License-Identifier: Apache-2.0
 * domus cluster restore. */
#include "recovery.h"

#include "cli/site/site_compose.h"
#include "cli/task/task.h"

#include "base/mem.h"
#include "base/temp.h"
#include "policy/text.h"

#include <stdlib.h>

#define SOURCE "the stored configuration"

static void recovery_clear(struct recovery *r)
{
	json_decref(r->stored);
	json_decref(r->secrets);
	json_decref(r->mark);
	json_decref(r->present);
	json_decref(r->present_secrets);
	json_decref(r->volumes);
	json_decref(r->restores);
	json_decref(r->states);
	backup_view_clear(&r->view);
	site_changes_clear(&r->notes);
}

static int fetch_cluster(struct recovery *r)
{
	_cleanup_(reply_clear) struct reply present = { 0 }, volumes = { 0 }, ledger = { 0 },
					    status = { 0 };
	struct cli *cli = r->cli;
	int ret = cli_call(cli, METHOD_CONFIGURATION, NULL, &present)
			  ?: cli_call(cli, METHOD_VOLUME_LIST, NULL, &volumes);

	ret = ret ?: cli_call(cli, METHOD_LEDGER_STATUS, NULL, &ledger) ?: cli_call(cli, METHOD_STATUS, NULL, &status);
	r->present = json_incref(json_object_get(present.result, "configuration"));
	r->present_secrets = json_incref(json_object_get(present.result, "secrets"));
	r->volumes = json_incref(volumes.result);
	json_object_set(r->present, "cluster_id", json_object_get(ledger.result, "cluster_id"));
	STRCPY(r->node, cli_str(status.result, "node"));
	return ret;
}

/* The site is this command's own affair, so no line names its files. */
static void hide_files(struct site *site)
{
	struct statement **s;

	vec_each(s, &site->statements) {
		free((*s)->place);
		(*s)->cli.place = (*s)->place = mem_strdup(SOURCE);
		if ((*s)->file) {
			free((*s)->file);
			(*s)->file = mem_strdup(SOURCE);
		}
	}
}

/* The call that gives a repository its old key; NULL: it had none, or has one here. */
static json_t *key_call(const struct recovery *r, const char *name)
{
	const json_t *key = json_object_get(r->secrets, SAY("repository-", name));

	if (!*cli_str(key, "key") ||
	    *cli_str(json_object_get(r->present_secrets, SAY("repository-", name)), "key"))
		return NULL;
	return json_pack("[i, {s:s, s:s, s:s}]", METHOD_REPOSITORY_SET_KEY, "name", name, "key",
			 cli_str(key, "key"), "salt", cli_str(key, "salt"));
}

/* A repository gets its old key before it becomes writable, so no configuration is stored without one. */
static void keep_key(const struct recovery *r, struct site_change *c)
{
	const json_t *repository =
		cli_member(json_object_get(r->configuration, "repositories"), "name", c->name);

	c->calls = json_array();
	for (int read_only = 1; read_only >= (int)cli_bool(repository, "read_only"); read_only--) {
		json_array_append_new(c->calls, json_pack("[i, {s:s, s:s, s:b}]",
							  METHOD_REPOSITORY_CREATE, "name", c->name,
							  "path", cli_str(repository, "path"),
							  "read_only", read_only));
		if (read_only)
			json_array_append_new(c->calls, key_call(r, c->name));
	}
}

/* For a repository that this cluster has created without a passphrase. */
static void add_key(struct recovery *r, const char *name)
{
	json_auto_t *call = key_call(r, name);
	struct site_change *c;

	vec_each(c, &r->notes)
		if (c->calls && !strcmp(c->kind, "repository") && !strcmp(c->name, name))
			return;
	if (!call)
		return;
	c = recovery_note(r, SITE_CHANGE, "repository", name, "gets its old passphrase");
	vec_push(&c->command, mem_strdup("repository"));
	vec_push(&c->command, mem_strdup("passphrase"));
	c->calls = json_pack("[O]", call);
}

static void add_manager(struct recovery *r, const json_t *guest)
{
	const char *name = cli_str(guest, "name"), *manager = cli_str(guest, "manager");
	const char *const words[] = { "guest", "manage", name, manager };

	if (!strcmp(manager, "domus") ||
	    cli_member(json_object_get(r->present, "guests"), "name", name))
		return;
	recovery_note(r, SITE_CHANGE, "guest", name, "managed by %s, which has to start it",
		      manager);
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		vec_push(&r->notes.v[r->notes.n - 1].command, mem_strdup(words[i]));
}

/* Appends the site's changes to the notes. */
static int plan_changes(struct recovery *r, const char *directory, struct reply *ret_stamp)
{
	json_auto_t *files = site_compose(r->configuration, r->secrets);
	_cleanup_(site_clear) struct site site = { .restores = r->restores };
	int ret = site_write(r->cli, directory, files) ?: site_read(r->cli, directory, &site);
	struct site_change *c;
	const json_t *item;
	size_t i;

	if (ret)
		return ret;
	hide_files(&site);
	ret = site_plan(r->cli, &site, &r->notes, ret_stamp);
	vec_each(c, &r->notes)
		if (c->command.n && !strcmp(c->kind, "repository"))
			keep_key(r, c);
	json_array_foreach(json_object_get(r->configuration, "repositories"), i, item)
		add_key(r, cli_str(item, "name"));
	json_array_foreach(json_object_get(r->configuration, "guests"), i, item)
		add_manager(r, item);
	recovery_add_marks(r);
	return ret;
}

static bool is_adopted(const struct recovery *r, const json_t *repository)
{
	return cli_int(cli_member(json_object_get(r->present, "repositories"), "name",
				  cli_str(repository, "name")),
		       "adopted_us");
}

static void name_next_steps(const struct recovery *r)
{
	const json_t *repository;
	size_t i;

	if (!r->old_is_off && r->is_own) {
		cli_say(r->cli, "no guest was started");
		return;
	}
	if (!r->old_is_off) {
		cli_say(r->cli,
			"no guest is started, and no fence device or backup is enabled; once "
			"all old hosts are off, run the command again with "
			"--old-cluster-is-off");
		return;
	}
	json_array_foreach(json_object_get(r->configuration, "repositories"), i, repository)
		if (!r->is_own && !cli_bool(repository, "read_only") && !is_adopted(r, repository))
			cli_say(r->cli,
				"retention leaves the old cluster's backups alone until you run "
				"`domus repository adopt %s`",
				cli_str(repository, "name"));
}

static size_t count_left_out(const site_changes *changes)
{
	const struct site_change *c;
	size_t n = 0;

	vec_each(c, changes)
		n += c->action == SITE_DIFFERS;
	return n;
}

static bool has_begun(const site_changes *changes)
{
	const struct site_change *c;

	vec_each(c, changes)
		if (c->done)
			return true;
	return false;
}

/* The site holds secrets, so it stays in memory. One guest that fails does not keep the others down. */
static int restore(struct recovery *r)
{
	struct reply stamp;
	struct temp temp;
	int ret = temp_open(&temp, "/run", "domus-restore");

	if (ret < 0)
		return cli_error(r->cli, 1,
				 "cluster restore: cannot create a directory in /run: %s",
				 strerror(-ret));
	ret = plan_changes(r, temp.path, &stamp) ?: site_apply(r->cli, &r->notes, &stamp, true);
	temp_close(&temp);
	if (cli_flag(r->cli, OPT_DRY_RUN) || (ret && !has_begun(&r->notes)))
		return ret;
	ret = recovery_mark_done(r) ?: ret;
	if (ret)
		return ret;
	if (count_left_out(&r->notes))
		return cli_error(r->cli, 1,
				 "cluster restore: what is marked with * is not restored%s",
				 r->old_is_off ? "" : "; no guest is started in a drill");
	name_next_steps(r);
	return 0;
}

int cluster_restore(struct cli *cli)
{
	_cleanup_(recovery_clear) struct recovery r = { .cli = cli,
							.old_is_off = cli_flag(
								cli, OPT_OLD_CLUSTER_IS_OFF),
							.restores = json_object(),
							.states = json_object() };

	return task_claim(cli, OBJECT_CLUSTER, NULL)               ?:
	       fetch_cluster(&r)                                   ?:
	       recovery_read(&r, cli_str(r.present, "cluster_id")) ?:
	       recovery_plan(&r)                                   ?: restore(&r);
}
