/* SPDX-License-Identifier: Apache-2.0
 * Chooses the backup that a guest's name and an optional ID stand for. */
#include "backup.h"

#include "base/mem.h"
#include "backup/catalog.h"

#include <string.h>

const char *backup_id_given(const struct cli *cli)
{
	return cli->n_args > 1 && strcmp(cli->args[1], "latest") != 0 ? cli->args[1] : NULL;
}

/* A namesake's backup is chosen only if the guest has none. */
static json_t *newest(const json_t *list)
{
	json_t *backup;
	size_t i;

	json_array_foreach(list, i, backup)
		if (!cli_bool(backup, "namesake"))
			return backup;
	return json_array_get(list, 0);
}

static bool is_of_named_guest(const struct cli *cli, const struct backup_view *view,
			      const json_t *backup)
{
	const char *uuid = catalog_uuid(newest(view->list));

	if (view->guest)
		return !strcmp(cli_str(backup, "owner"), cli->args[0]);
	return *uuid && !strcmp(catalog_uuid(backup), uuid);
}

/* Nobody knows all names of a guest that is deleted, or was restored under an old one. */
static void add_from_all_directories(struct cli *cli, struct backup_view *view)
{
	_cleanup_(backup_view_clear) struct backup_view all = { 0 };
	json_t *backup;
	size_t i;

	backup_gather(cli, NULL, cli->options[OPT_IN], &all);
	json_array_foreach(all.list, i, backup)
		if (is_of_named_guest(cli, view, backup) &&
		    !cli_member(view->list, "id", cli_str(backup, "id")))
			json_array_append(view->list, backup);
	catalog_sort(view->list);
}

/* A new array of all guests' backups, the newest first, in the repositories that @view covers. */
static json_t *list_all_names(struct cli *cli, const struct backup_view *view)
{
	struct backup_view all = { .list = json_array(),
				   .repositories = view->repositories,
				   .direct = view->direct };
	const json_t *other, *others = cli_flag(cli, OPT_IN) ? NULL : view->repositories;
	struct err err;
	bool complete = backup_add_place(cli, NULL, cli_str(view->chosen, "place"), &all, &err);
	size_t i;

	json_array_foreach(others, i, other)
		if (strcmp(cli_str(other, "name"), cli_str(view->chosen, "repository")) != 0)
			complete &= backup_add_place(cli, NULL, cli_str(other, "name"), &all, &err);
	if (!complete && !view->incomplete)
		cli_error(cli, 0, "cannot look for newer backups under other names: %s", err.text);
	catalog_sort(all.list);
	return all.list;
}

/* Warns of the chosen guest's newer backups under other names, and appends its older ones to @view. */
static void search_other_names(struct cli *cli, struct backup_view *view)
{
	json_auto_t *all = list_all_names(cli, view);
	json_t *backup, *newer = NULL;
	size_t i;

	json_array_foreach(all, i, backup) {
		if (strcmp(catalog_uuid(backup), catalog_uuid(view->chosen)) != 0)
			continue;
		if (strcmp(cli_str(backup, "id"), cli_str(view->chosen, "id")) > 0)
			newer = newer ?: backup;
		else if (!view->guest && strcmp(cli_str(backup, "directory"), cli->args[0]) != 0)
			json_array_append(view->list, backup);
	}
	if (newer)
		cli_error(cli, 0,
			  "this guest has newer backups under the name %s; the newest is %s",
			  cli_str(newer, "directory"), cli_str(newer, "id"));
}

static bool is_of_renamed_or_deleted(const struct cli *cli, const json_t *backup)
{
	return *catalog_uuid(backup) && strcmp(cli_str(backup, "owner"), cli->args[0]) != 0;
}

/* A deletion and a restore in place refuse such a backup themselves. */
static void warn_of_namesake(struct cli *cli, const json_t *backup)
{
	const char *owner = cli_str(backup, "owner");

	if (cli->verb->run == backup_delete ||
	    (cli->verb->run == backup_restore && !cli_flag(cli, OPT_AS)))
		return;
	cli_error(cli, 0, "the present %s has no backup here; %s is of %s%s", cli->args[0],
		  cli_str(backup, "id"),
		  *owner ? "the guest that is now called " : "an earlier guest of this name",
		  owner);
}

int backup_choose(struct cli *cli, const char *id, struct backup_view *view)
{
	int ret = backup_gather(cli, cli->args[0], cli->options[OPT_IN], view);
	bool is_named = id && strcmp(id, "latest") != 0;

	if (ret)
		return ret;
	if (is_named && !cli_member(view->list, "id", id))
		add_from_all_directories(cli, view);
	view->chosen = is_named ? cli_member(view->list, "id", id) : newest(view->list);
	if (!view->chosen)
		return cli_error(
			cli, EXIT_REFUSED, "backup %s: %s has no %s%s; see `domus backup list`",
			cli->verb->name, cli->args[0], id ? "backup " : "backups", id ?: "");
	if (cli_bool(view->chosen, "damaged") && cli->verb->run != backup_delete)
		return cli_error(cli, 1, "backup %s: %s/%s/%s: %s", cli->verb->name,
				 cli_str(view->chosen, "place"), cli_str(view->chosen, "directory"),
				 cli_str(view->chosen, "id"), cli_str(view->chosen, "problem"));
	if (!is_named && cli_bool(view->chosen, "namesake"))
		warn_of_namesake(cli, view->chosen);
	if (!is_named && is_of_renamed_or_deleted(cli, view->chosen))
		search_other_names(cli, view);
	return 0;
}
