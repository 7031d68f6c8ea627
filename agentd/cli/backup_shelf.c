/* SPDX-License-Identifier: Apache-2.0
 * domus backup: the verbs that work in the place itself. With --in they need no agent. */
#include "backup.h"
#include "text.h"

#include "hypervisor/spec.h"

#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

static int open_set(const char *place, const char *guest, struct backup_set *ret)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", place, guest);
	ret->shelf = realpath(path, ret->folder) ? open(path, O_DIRECTORY | O_CLOEXEC) : -1;
	if (ret->shelf < 0)
		return -errno;
	ret->list = shelf_list(ret->shelf);
	return 0;
}

void backup_close(struct backup_set *set)
{
	if (set->list)
		close(set->shelf);
	json_decref(set->list);
}

static const char *place_of(const json_t *guest)
{
	return cli_str(json_object_get(guest, "backups"), "place");
}

/* A backup by hand may lie beside the place of the schedule. A restore does not guess which is meant. */
static int mind_newer(struct cli *cli, const json_t *guest)
{
	const char *last_in = cli_str(json_object_get(guest, "backups"), "last_in");

	if (!*last_in || !strcmp(last_in, place_of(guest)) || cli->n_args > 1)
		return 0;
	return cli_error(
		cli, cli->verb->run == backup_restore ? EXIT_REFUSED : 0,
		"the schedule of %s writes to %s, but its newest backup is in %s: choose with --in",
		cli_str(guest, "name"), place_of(guest), last_in);
}

static int open_guest(struct cli *cli, const char *guest, struct backup_set *ret)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const char *place = cli->options[OPT_IN];
	int code = place ? 0 : cli_call(cli, METHOD_GUEST_LIST, NULL, &r);

	if (code == 0 && !place)
		cli_warn_old(cli, &r);
	if (code || (code = mind_newer(cli, shelf_find(r.result, "name", guest))))
		return code;
	place = place ?: place_of(shelf_find(r.result, "name", guest));
	if (!*place || !spec_name_ok(guest))
		return cli_error(cli, EXIT_REFUSED,
				 "backup %s: no backup of %s is known: name its place with --in",
				 cli->verb->name, guest);
	code = open_set(place, guest, ret);
	return code ? cli_error(cli, 1, "backup %s: this host cannot open %s/%s: %s",
				cli->verb->name, place, guest, strerror(-code))
		    : 0;
}

int backup_choose(struct cli *cli, struct backup_set *ret)
{
	int code = open_guest(cli, cli->args[0], ret);

	if (code)
		return code;
	ret->chosen = cli->n_args > 1 ? shelf_find(ret->list, "id", cli->args[1])
				      : json_array_get(ret->list, 0);
	if (!ret->chosen)
		return cli_error(cli, EXIT_REFUSED,
				 "backup %s: %s has no such backup: see: domus backup list",
				 cli->verb->name, ret->folder);
	if (cli_bool(ret->chosen, "damaged") && cli->verb->run != backup_delete)
		return cli_error(cli, 1,
				 "backup %s: %s/%s/" SHELF_MANIFEST
				 " is damaged, not UTF-8, or of a later version",
				 cli->verb->name, ret->folder, cli_str(ret->chosen, "id"));
	return 0;
}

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

static void print_list(struct cli *cli, const json_t *list)
{
	struct text_table t = text_table(
		(const char *const[]){ "GUEST", "ID", "KIND", "STORED", "STATE", "BY", NULL });
	const json_t *b, *disk;
	size_t i, n;

	json_array_foreach(list, i, b) {
		uint64_t bytes = 0;

		json_array_foreach(json_object_get(b, "disks"), n, disk)
			bytes += (uint64_t)cli_int(disk, "file_bytes");
		text_cell(&t, cli_str(b, "guest"));
		text_cell(&t, cli_str(b, "id"));
		text_cell(&t, cli_bool(b, "damaged")  ? "damaged"
			      : *cli_str(b, "parent") ? "changes"
						      : "full");
		bytes_cell(&t, bytes);
		text_cell(&t, cli_bool(b, "frozen") ? "frozen" : cli_str(b, "state"));
		text_cell(&t, cli_bool(b, "scheduled") ? "schedule" : "hand");
	}
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

static void gather(struct cli *cli, const char *place, const char *guest, json_t *all)
{
	_cleanup_(backup_close) struct backup_set set = { 0 };
	int code = *place && spec_name_ok(guest) ? open_set(place, guest, &set) : 0;

	if (code && code != -ENOTDIR)
		cli_error(cli, 0, "this host cannot open %s/%s: %s", place, guest, strerror(-code));
	json_array_extend(all, set.list);
}

static int gather_place(struct cli *cli, const char *place, json_t *all)
{
	struct dirent **names;
	int n = scandir(place, &names, NULL, alphasort);

	if (n < 0)
		return cli_error(cli, 1, "backup list: %s: %s", place, strerror(errno));
	for (int i = 0; i < n; free(names[i++]))
		gather(cli, place, names[i]->d_name, all);
	free(names);
	return 0;
}

static int gather_cluster(struct cli *cli, json_t *all)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_GUEST_LIST, NULL, &r);
	const json_t *guest;
	size_t i;

	if (ret == 0)
		cli_warn_old(cli, &r);
	json_array_foreach(r.result, i, guest) {
		mind_newer(cli, guest);
		gather(cli, place_of(guest), cli_str(guest, "name"), all);
	}
	return ret;
}

int backup_list(struct cli *cli)
{
	_cleanup_(backup_close) struct backup_set set = { 0 };
	const char *place = cli->options[OPT_IN];
	json_auto_t *all = json_array();
	int ret = cli->n_args ? open_guest(cli, cli->args[0], &set)
		  : place     ? gather_place(cli, place, all)
			      : gather_cluster(cli, all);

	if (ret == 0 && !backup_json(cli, set.list ?: all))
		print_list(cli, set.list ?: all);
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
	struct text_table t = text_table(
		(const char *const[]){ "DISK", "VOLUME", "SIZE", "STORED", "CHANGES SINCE", NULL });
	const json_t *disk;
	size_t i;

	json_array_foreach(json_object_get(backup, "disks"), i, disk) {
		text_cell(&t, cli_str(disk, "name"));
		text_cellf(&t, "%s/%s", cli_str(disk, "pool"), cli_str(disk, "volume"));
		bytes_cell(&t, (uint64_t)cli_int(disk, "size"));
		bytes_cell(&t, (uint64_t)cli_int(disk, "file_bytes"));
		text_cell(&t, cli_bool(disk, "changes") ? cli_str(backup, "parent") : NULL);
	}
	text_table_print(&t, cli->io->out);
	text_table_free(&t);
}

int backup_show(struct cli *cli)
{
	_cleanup_(backup_close) struct backup_set set = { 0 };
	int ret = backup_choose(cli, &set);
	json_auto_t *one = json_pack("[O]", set.chosen);

	if (ret || backup_json(cli, set.chosen))
		return ret;
	print_list(cli, one);
	fputc('\n', cli->io->out);
	print_disks(cli, set.chosen);
	backup_print_rules(cli, set.chosen);
	return 0;
}

bool backup_disk_is_meant(const struct cli *cli, const json_t *disk)
{
	const char *only = cli->options[OPT_ONLY];

	return !only || !strcmp(only, cli_str(disk, "name"));
}

int backup_check(struct cli *cli, const struct backup_set *set)
{
	const json_t *disks = json_object_get(set->chosen, "disks"), *disk;
	const char *only = cli->options[OPT_ONLY];
	struct err err;
	size_t i;

	if (only && !shelf_find(disks, "name", only))
		return cli_error(cli, EXIT_REFUSED,
				 "backup restore: the backup has no disk %s: see the column DISK "
				 "of: domus backup show",
				 only);
	json_array_foreach(disks, i, disk)
		if (backup_disk_is_meant(cli, disk) &&
		    shelf_check(set->shelf, set->list, set->chosen, cli_str(disk, "name"), true,
				&err) < 0)
			return cli_error(cli, 1, "backup %s: %s: %s", cli->verb->name, set->folder,
					 err.text);
	return 0;
}

int backup_verify(struct cli *cli)
{
	_cleanup_(backup_close) struct backup_set set = { 0 };
	int ret = backup_choose(cli, &set) ?: backup_check(cli, &set);

	if (ret == 0 && !backup_json(cli, set.chosen))
		fprintf(cli->io->out, "all disk files that %s needs are as they were written\n",
			cli_str(set.chosen, "id"));
	return ret;
}

int backup_delete(struct cli *cli)
{
	_cleanup_(backup_close) struct backup_set set = { 0 };
	int ret = backup_choose(cli, &set);
	const char *full = cli_str(set.chosen, "full");
	struct err err;

	if (ret)
		return ret;
	if (strcmp(full, cli->args[1]) && shelf_find(set.list, "id", full))
		return cli_error(cli, EXIT_REFUSED,
				 "backup delete: %s holds changes, which are deleted together with "
				 "their full backup %s",
				 cli->args[1], full);
	if (shelf_delete(set.shelf, set.list, full, &err) < 0)
		return cli_error(cli, 1, "backup delete: %s", err.text);
	if (!backup_json(cli, set.chosen))
		fprintf(cli->io->out, "%s is deleted, with the changes after it\n", full);
	return 0;
}
