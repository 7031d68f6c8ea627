/* SPDX-License-Identifier: Apache-2.0
 * domus backup list, show, verify, delete and prune. */
#include "backup.h"
#include "backup/catalog.h"
#include "cli/text.h"

#include <string.h>

bool backup_json(struct cli *cli, const json_t *result)
{
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &(struct reply){ .current = true }, result);
	return cli_flag(cli, OPT_JSON);
}

static void bytes_cell(struct text_table *t, uint64_t bytes)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	text_bytes(&text, bytes);
	text_cell(t, buf_cstr(&text));
}

static void add_note(struct buf *out, const char *first, const char *second)
{
	buf_printf(out, "%s%s%s", out->len ? "; " : "", first, second);
}

static void notes_cell(struct text_table *t, const json_t *b)
{
	_cleanup_(buf_free) struct buf notes = { 0 };
	const char *owner = cli_str(b, "owner");
	bool judged = json_object_get(b, "ours") && !cli_bool(b, "damaged");

	if (*cli_str(b, "problem"))
		add_note(&notes, "DAMAGED: ", cli_str(b, "problem"));
	if (*owner && strcmp(owner, cli_str(b, "directory")) != 0)
		add_note(&notes, "renamed to ", owner);
	else if (cli_bool(b, "namesake"))
		add_note(&notes, "of another guest of this name", "");
	else if (judged && !*owner)
		add_note(&notes, "no such guest now", "");
	if (judged && !*owner && *catalog_uuid(b)) /* several guests may have had the name */
		buf_printf(&notes, " (UUID %.8s)", catalog_uuid(b));
	if (judged && !cli_bool(b, "ours") && *cli_str(b, "cluster_id"))
		add_note(&notes, "of another cluster, called ", cli_str(b, "cluster"));
	else if (judged && !cli_bool(b, "ours") && cli_bool(b, "scheduled"))
		add_note(&notes, "may be of another cluster", "");
	text_cell(t, buf_cstr(&notes));
}

static const char *made_by(const json_t *b)
{
	if (*cli_str(b, "job"))
		return cli_str(b, "job");
	return cli_bool(b, "scheduled") ? "schedule" : "hand";
}

static void add_row(struct text_table *t, const json_t *b)
{
	bool readable = !cli_bool(b, "damaged");
	const json_t *disk;
	uint64_t bytes = 0;
	size_t i;

	json_array_foreach(json_object_get(b, "disks"), i, disk)
		bytes += (uint64_t)cli_int(disk, "file_bytes");
	text_cell(t, cli_str(b, "directory"));
	text_cell(t, cli_str(b, "id"));
	text_cell(t, !readable ? "damaged" : *cli_str(b, "parent") ? "incremental" : "full");
	bytes_cell(t, bytes);
	text_cell(t, cli_bool(b, "frozen") ? "frozen" : cli_str(b, "state"));
	text_cell(t, readable ? made_by(b) : "");
	text_cell(t, cli_str(b, *cli_str(b, "repository") ? "repository" : "place"));
	notes_cell(t, b);
}

void backup_print_list(struct cli *cli, const json_t *list)
{
	struct text_table t = text_table((const char *const[]){
		"GUEST", "ID", "KIND", "STORED", "STATE", "BY", "IN", "NOTE", NULL });
	const json_t *b;
	size_t i;

	json_array_foreach(list, i, b)
		add_row(&t, b);
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

int backup_list(struct cli *cli)
{
	_cleanup_(backup_view_clear) struct backup_view view = { 0 };
	int ret =
		backup_gather(cli, cli->n_args ? cli->args[0] : NULL, cli->options[OPT_IN], &view);

	if (ret == 0 && !backup_json(cli, view.list))
		backup_print_list(cli, view.list);
	return ret;
}

void backup_print_rules(struct cli *cli, const json_t *backup)
{
	_cleanup_(mem_freep) char *rules = mem_strdup(cli_str(backup, "rules"));

	if (*rules)
		fputs("\nThese rules were about the guest (domus policy show has the present "
		      "ones):\n",
		      cli->io->out);
	for (char *rest = rules, *line; (line = strsep(&rest, "\n")) && *line;) {
		_cleanup_(buf_free) struct buf safe = { 0 };

		text_safe(&safe, line);
		fprintf(cli->io->out, "  %s\n", buf_cstr(&safe));
	}
}

static void print_disks(struct cli *cli, const json_t *backup)
{
	struct text_table t = text_table((const char *const[]){
		"DISK", "VOLUME", "SIZE", "STORED", "COMPRESSION", "INCREMENTAL TO", NULL });
	const json_t *disk;
	size_t i;

	json_array_foreach(json_object_get(backup, "disks"), i, disk) {
		text_cell(&t, cli_str(disk, "name"));
		text_cellf(&t, "%s/%s", cli_str(disk, "pool"), cli_str(disk, "volume"));
		bytes_cell(&t, (uint64_t)cli_int(disk, "size"));
		bytes_cell(&t, (uint64_t)cli_int(disk, "file_bytes"));
		text_cell(&t, cli_bool(backup, "compressed") ? "zstd" : NULL);
		text_cell(&t, cli_bool(disk, "changes") ? cli_str(backup, "parent") : NULL);
	}
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

int backup_show(struct cli *cli)
{
	_cleanup_(backup_view_clear) struct backup_view view = { 0 };
	int ret = backup_choose(cli, backup_id_given(cli), &view);
	json_auto_t *one = json_pack("[O]", view.chosen);

	if (ret || backup_json(cli, view.chosen))
		return ret;
	backup_print_list(cli, one);
	fputc('\n', cli->io->out);
	print_disks(cli, view.chosen);
	backup_print_rules(cli, view.chosen);
	return 0;
}

int backup_verify(struct cli *cli)
{
	_cleanup_(backup_view_clear) struct backup_view view = { 0 };
	int ret = backup_choose(cli, backup_id_given(cli), &view)
			  ?: backup_check(cli, &view, cli->options[OPT_ONLY]);

	json_object_del(view.chosen, "problem");
	if (ret == 0 && !backup_json(cli, view.chosen))
		cli_say(cli, "verified %s: all checksums match", cli_str(view.chosen, "id"));
	return ret;
}

static bool is_beside(const json_t *a, const json_t *b)
{
	return !strcmp(cli_str(a, "place"), cli_str(b, "place")) &&
	       !strcmp(cli_str(a, "directory"), cli_str(b, "directory"));
}

static bool has_full(const struct backup_view *view)
{
	const json_t *full = cli_member(view->list, "id", cli_str(view->chosen, "full"));

	return full && full != view->chosen && is_beside(full, view->chosen);
}

static bool is_of_earlier_guest(const json_t *backup)
{
	return cli_bool(backup, "namesake") && !*cli_str(backup, "owner");
}

static void say_deleted(struct cli *cli, const struct backup_view *view)
{
	const char *full = cli_str(view->chosen, "full"), *dependent = NULL;
	bool dry_run = cli_flag(cli, OPT_DRY_RUN);
	const json_t *other;
	size_t i;

	json_array_foreach(view->list, i, other) {
		const json_t *parent = cli_member(view->list, "id", cli_str(other, "parent"));

		if (!is_beside(other, view->chosen))
			continue;
		if (!strcmp(cli_str(other, "full"), full))
			cli_say(cli, "%s backup %s of %s%s", dry_run ? "would delete" : "deleted",
				cli_str(other, "id"),
				is_of_earlier_guest(other) ? "an earlier guest called " : "",
				cli_str(other, *cli_str(other, "owner") ? "owner" : "directory"));
		else if (!strcmp(cli_str(parent, "full"), full))
			dependent = cli_str(other, "id");
	}
	if (dependent && !cli_bool(view->chosen, "damaged"))
		cli_say(cli, "no space %s freed yet, because backup %s needs the files",
			dry_run ? "would be" : "is", dependent);
}

int backup_delete(struct cli *cli)
{
	_cleanup_(backup_view_clear) struct backup_view view = { 0 };
	_cleanup_(buf_free) struct buf outcome = { 0 };
	int ret = backup_choose(cli, backup_id_given(cli), &view);
	const json_t *backup = view.chosen;

	if (ret)
		return ret;
	if (!backup_id_given(cli) && cli_bool(backup, "namesake"))
		return cli_error(cli, EXIT_REFUSED,
				 "backup delete: %s belongs to another guest that was called %s; "
				 "to delete it anyway, name that ID",
				 cli_str(backup, "id"), cli->args[0]);
	if (has_full(&view))
		return cli_error(
			cli, EXIT_REFUSED,
			"backup delete: %s is incremental, and can be deleted only with backup %s",
			cli_str(backup, "id"), cli_str(backup, "full"));
	if (!cli_flag(cli, OPT_DRY_RUN))
		ret = backup_act(cli, &view, backup, "delete",
				 json_pack("{s:s, s:s}", "guest", cli_str(backup, "directory"),
					   "backup", cli_str(backup, "id")),
				 &outcome);
	if (ret == 0 && !backup_json(cli, backup))
		say_deleted(cli, &view);
	return ret;
}

static json_t *expired_in(const json_t *list, const char *guest)
{
	json_t *expired = json_array(), *backup;
	size_t i;

	json_array_foreach(list, i, backup)
		if (cli_bool(backup, "expired") &&
		    (!guest || !strcmp(cli_str(backup, "owner"), guest)))
			json_array_append(expired, backup);
	return expired;
}

/* A new array of those of @expired that are gone. Each place judges again before it deletes. */
static json_t *prune_places(struct cli *cli, const struct backup_view *view, const json_t *expired,
			    int *ret_code)
{
	_cleanup_(backup_view_clear) struct backup_view after = { .direct = view->direct };
	const char *guest = cli->n_args ? cli->args[0] : NULL;
	_cleanup_(buf_free) struct buf outcome = { 0 };
	json_t *gone = json_array(), *backup;
	json_auto_t *listed = json_object();
	struct err err;
	size_t i;

	backup_view_begin(cli, &after);
	json_array_foreach(expired, i, backup) {
		const char *place = cli_str(backup, "place");

		if (!json_object_get(listed, place)) {
			*ret_code = backup_act(cli, view, backup, "prune",
					       json_pack("{s:s*}", "guest", guest), &outcome)
					    ?: *ret_code;
			json_object_set(
				listed, place,
				json_boolean(backup_add_place(cli, guest, place, &after, &err)));
		}
		if (cli_bool(listed, place) && !cli_member(after.list, "id", cli_str(backup, "id")))
			json_array_append(gone, backup);
	}
	return gone;
}

int backup_prune(struct cli *cli)
{
	_cleanup_(backup_view_clear) struct backup_view view = { 0 };
	const char *guest = cli->n_args ? cli->args[0] : NULL;
	bool dry = cli_flag(cli, OPT_DRY_RUN);
	int ret = cli_connect(cli) ?: backup_gather(cli, guest, cli->options[OPT_IN], &view);
	json_auto_t *expired = expired_in(view.list, guest), *gone = NULL;

	if (ret)
		return ret;
	if (!view.current && !dry)
		return cli_error(
			cli, reply_exit_code(REPLY_NOT_QUORATE),
			"backup prune: this node has no majority, and may know old counts");
	gone = dry ? json_incref(expired) : prune_places(cli, &view, expired, &ret);
	if (backup_json(cli, gone))
		return ret ?: view.incomplete;
	if (json_array_size(gone)) {
		cli_say(cli,
			dry ? "retention would delete these backups:" : "deleted these backups:");
		backup_print_list(cli, gone);
	} else if (ret == 0) {
		cli_say(cli, "retention deletes nothing");
	}
	return ret ?: view.incomplete;
}
