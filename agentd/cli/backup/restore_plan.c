/* SPDX-License-Identifier: Apache-2.0
 * Plans a restore: which backup, which definition, and what becomes of each volume. */
#include "cli/guest/change.h"
#include "cli/guest/facts.h"
#include "restore.h"

#include "policy/text.h"
#include "backup/catalog.h"

#include <stdarg.h>

#define LEVEL_OF_SWAPS 9

void restore_note(struct restore *r, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	buf_printf(&r->plan, "%s\n", text);
}

static const char *id_of(const json_t *backup)
{
	return cli_str(backup, "id");
}

static const json_t *newest_sound(const struct restore *r)
{
	const json_t *backup, *newest = NULL;
	size_t i;

	json_array_foreach(r->view.list, i, backup)
		if (!*cli_str(backup, "problem") && !cli_bool(backup, "namesake") &&
		    !strcmp(catalog_uuid(backup), catalog_uuid(r->view.chosen)) &&
		    strcmp(id_of(backup), id_of(newest)) > 0)
			newest = backup;
	return newest;
}

static int stop_at_newer(const struct restore *r, int code, const char *why)
{
	const json_t *sound = newest_sound(r);

	return cli_error(r->cli, code, "backup restore: %s; %s%s%s", why,
			 sound ? "to restore the older " : "see `domus backup list`", id_of(sound),
			 sound ? ", name that ID" : "");
}

/* Without an ID the newest backup is meant, and nothing else. */
static int check_newest(const struct restore *r)
{
	const json_t *known = json_object_get(r->view.guest, "backups"), *chosen = r->view.chosen,
		     *first = json_array_get(r->view.list, 0);

	if (backup_id_given(r->cli) && cli_flag(r->cli, OPT_DRY_RUN) && *cli_str(chosen, "problem"))
		cli_error(r->cli, 0, "backup %s is damaged: %s", id_of(chosen),
			  cli_str(chosen, "problem"));
	if (backup_id_given(r->cli))
		return 0;
	if (strcmp(cli_str(known, "last"), id_of(chosen)) > 0)
		return stop_at_newer(r, EXIT_REFUSED,
				     SAY("the newest backup, ", cli_str(known, "last"), " in ",
					 cli_str(known, "last_in"), ", is not found here"));
	if (r->view.incomplete && !*cli_str(known, "last"))
		return stop_at_newer(r, EXIT_REFUSED,
				     "a repository that cannot be read may have a newer backup");
	if (first != chosen)
		return stop_at_newer(r, EXIT_REFUSED,
				     SAY("the newest backup, ", id_of(first),
					 ", is of another guest of this name"));
	if (*cli_str(chosen, "problem"))
		return stop_at_newer(r, 1,
				     SAY("the newest backup, ", id_of(chosen),
					 ", is damaged: ", cli_str(chosen, "problem")));
	return 0;
}

/* The chosen backup may be of an empty guest that was created in place of a lost one. */
static void name_others(const struct restore *r)
{
	const json_t *chosen = r->view.chosen, *other;
	size_t i;

	json_array_foreach(r->view.list, i, other) {
		bool same_guest = !strcmp(catalog_uuid(other), catalog_uuid(chosen));

		if (backup_id_given(r->cli) || cli_bool(other, "damaged") ||
		    (same_guest && (cli_bool(other, "ours") || !cli_bool(chosen, "ours") ||
				    !*cli_str(other, "cluster_id"))))
			continue;
		cli_error(r->cli, 0, "%s has older backups; the newest of them is %s",
			  same_guest ? "another cluster" : "another guest of this name",
			  id_of(other));
		return;
	}
}

static int check_owner(const struct restore *r)
{
	const char *owner = cli_str(r->view.chosen, "owner");
	const json_t *old = r->old.result;
	struct cli *cli = r->cli;

	if (old && cli_flag(cli, OPT_AS))
		return cli_error(cli, EXIT_REFUSED,
				 "backup restore: another guest is called %s; choose a free name "
				 "with --as",
				 r->name);
	if (*owner && strcmp(owner, r->name) != 0 && !cli_flag(cli, OPT_AS))
		return cli_error(cli, EXIT_REFUSED,
				 "backup restore: that guest is called %s now; run `domus backup "
				 "restore %s %s`, or restore beside it with --as",
				 owner, owner, backup_id_given(cli) ?: "latest");
	if (old && strcmp(cli_str(old, "uuid"), catalog_uuid(r->view.chosen)) != 0)
		return cli_error(
			cli, EXIT_REFUSED,
			"backup restore: another guest is called %s; restore beside it with "
			"--as, or run `domus guest undefine %s` first, which keeps its volumes",
			r->name, r->name);
	if (!old && cli_flag(cli, OPT_ONLY))
		return cli_error(cli, EXIT_REFUSED,
				 "backup restore: there is no guest %s; make a volume of the disk "
				 "with --as",
				 r->name);
	return 0;
}

static int check_state(const struct restore *r)
{
	const json_t *old = r->old.result;
	const char *state = cli_str(old, "state");

	if (!strcmp(cli_str(old, "manager"), "pacemaker") && !cli_flag(r->cli, OPT_FORCE))
		return cli_error(r->cli, EXIT_REFUSED,
				 "backup restore: Pacemaker manages %s; disable its resource, and "
				 "add --force",
				 r->name);
	if (old && strcmp(state, "held") != 0 &&
	    (strcmp(state, "stopped") != 0 || strcmp(cli_str(old, "desired"), "stopped") != 0))
		return cli_error(
			r->cli, EXIT_REFUSED,
			"backup restore: %s is %s; stop it first, or restore beside it with "
			"--as",
			r->name, strcmp(state, "stopped") ? state : "about to start");
	return 0;
}

static json_t *spec_of(const struct restore *r)
{
	return json_object_get(r->request, "spec");
}

static void give_identity(struct cli *cli, json_t *spec)
{
	json_t *nic;
	size_t i;

	json_object_del(spec, "uuid");
	json_object_del(spec, "hostname");
	json_array_foreach(json_object_get(spec, "nics"), i, nic)
		json_object_del(nic, "mac");
	clone_warn_of_addresses(cli, spec, cli->options[OPT_AS]);
}

static void take_from_backup(struct restore *r)
{
	const json_t *backup = r->view.chosen, *origin = json_object_get(backup, "template");

	json_object_set_new(r->request, "facts", facts_as_texts(json_object_get(backup, "facts")));
	json_object_set(r->request, "cpu", json_object_get(backup, "default_cpu"));
	json_object_set(r->request, "template", json_object_get(origin, "name"));
	json_object_set(r->request, "version", json_object_get(origin, "version"));
	if (cli_flag(r->cli, OPT_AS))
		give_identity(r->cli, spec_of(r));
	else if (!r->old.result)
		json_object_set(r->request, "schedule", json_object_get(backup, "schedule"));
}

static void begin_request(struct restore *r)
{
	bool only = cli_flag(r->cli, OPT_ONLY);
	json_t *spec = json_deep_copy(only ? definition_next(r->old.result)
					   : json_object_get(r->view.chosen, "definition"));

	json_object_set_new(spec, "name", json_string(r->name));
	r->request = cli_forced(r->cli,
				json_pack("{s:o, s:s, s:I, s:{}}", "spec", spec, "id",
					  id_of(r->view.chosen), "revision",
					  (json_int_t)cli_int(r->old.result, "revision"), "swaps"));
	if (!only)
		take_from_backup(r);
}

static bool names(const json_t *drive, const char *pool, const char *volume)
{
	return !strcmp(cli_str(drive, "pool"), pool) && !strcmp(cli_str(drive, "volume"), volume);
}

/* By its slot, since the guest may have another volume there by now. */
static json_t *drive_of(const json_t *json, const json_t *disk)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	int64_t slot = cli_int(disk, "slot");
	const struct spec_disk *at;
	json_t *drive;
	size_t i;

	if (slot >= SPEC_SLOT_VARS)
		return json_object_get(json, cli_str(disk, "name"));
	if (slot >= SPEC_SLOT_CDROM) {
		drive = json_array_get(json_object_get(json, "cdroms"),
				       (size_t)(slot - SPEC_SLOT_CDROM));
		return names(drive, cli_str(disk, "pool"), cli_str(disk, "volume")) ? drive : NULL;
	}
	if (definition_parse(json, &spec, NULL) < 0)
		return NULL;
	at = spec_disk_at(spec, (uint32_t)slot);
	json_array_foreach(json_object_get(json, "disks"), i, drive)
		if (at && names(drive, at->pool, at->volume))
			return drive;
	return NULL;
}

/* @restored gets the key POOL/NAME of each. */
static int plan_disks(struct restore *r, json_t *restored)
{
	const char *only = r->cli->options[OPT_ONLY];
	const json_t *disks = json_object_get(r->view.chosen, "disks"), *disk;
	int ret = 0;
	size_t i;

	if (only && !cli_member(disks, "name", only))
		return cli_error(
			r->cli, EXIT_REFUSED,
			"backup restore: the backup has no disk %s; see the column DISK of "
			"`domus backup show`",
			only);
	json_array_foreach(disks, i, disk) {
		json_t *drive = drive_of(spec_of(r), disk);

		if (ret || (only && strcmp(only, cli_str(disk, "name")) != 0))
			continue;
		if (r->request && !drive)
			return cli_error(
				r->cli, EXIT_REFUSED,
				"backup restore: the definition has no %s; make a volume of "
				"it with --only and --as",
				cli_str(disk, "name"));
		ret = restore_plan_disk(r, disk, drive);
		json_object_set(restored,
				SAY(cli_str(drive, "pool"), "/", cli_str(drive, "volume")),
				json_true());
	}
	return ret;
}

/* A backup holds no ISOs and no shared disks. The guest does without those that this cluster lacks. */
static void plan_other_drives(struct restore *r, const char *key, const json_t *restored)
{
	json_t *list = json_object_get(spec_of(r), key);

	for (size_t i = json_array_size(list); i-- > 0;) {
		struct volume_name v = { 0 };
		const json_t *there;

		STRCPY(v.pool, cli_str(json_array_get(list, i), "pool"));
		STRCPY(v.name, cli_str(json_array_get(list, i), "volume"));
		if (!v.name[0] || json_object_get(restored, SAY(v.pool, "/", v.name)))
			continue;
		there = volume_find(r->volumes, &v);
		if (!strcmp(cli_str(there, "state"), "ready") &&
		    (cli_bool(there, "shared") || volume_is_of(there, r->name))) {
			restore_note(r, "%s/%s is kept as it is%s", v.pool, v.name,
				     cli_flag(r->cli, OPT_ONLY) ? "" : "; it is in no backup");
			continue;
		}
		restore_note(r, "%s/%s is in no backup, and %s does without it", v.pool, v.name,
			     r->name);
		if (strcmp(key, "cdroms") != 0)
			json_array_remove(list, i);
		else
			json_array_set_new(list, i, json_object());
	}
}

static void name_detached(struct restore *r, const struct guest_spec *spec)
{
	const json_t *used;
	size_t i;

	json_array_foreach(json_object_get(r->old.result, "volumes"), i, used)
		if (!spec_drive_with(spec, cli_str(used, "pool"), cli_str(used, "name")))
			restore_note(r, "%s/%s is detached, and keeps its data%s",
				     cli_str(used, "pool"), cli_str(used, "name"),
				     cli_member(json_object_get(r->view.chosen, "disks"), "volume",
						cli_str(used, "name"))
					     ? ""
					     : "; it is not in this backup");
}

static void name_facts(struct restore *r, json_t *now, json_t *then)
{
	const char *name;
	json_t *value;

	json_object_foreach(now, name, value)
		if (!json_equal(value, json_object_get(then, name)))
			restore_note(r, "fact %s %s -> %s", name, json_string_value(value) ?: "?",
				     json_string_value(json_object_get(then, name)) ?: "(none)");
	json_object_foreach(then, name, value)
		if (!json_object_get(now, name))
			restore_note(r, "fact %s (none) -> %s", name,
				     json_string_value(value) ?: "?");
}

static void name_changes(struct restore *r, const struct guest_spec *spec)
{
	const json_t *old = r->old.result, *schedule = json_object_get(r->request, "schedule");
	_cleanup_(buf_free) struct buf counts = { 0 };

	name_detached(r, spec);
	machine_diff(definition_next(old), spec_of(r), &r->plan);
	if (json_object_get(r->request, "facts") && !r->before_swaps)
		name_facts(r, json_object_get(old, "facts"), json_object_get(r->request, "facts"));
	if (json_object_get(old, "saved"))
		restore_note(r,
			     "the saved memory of %s is deleted, since it does not fit these disks",
			     r->name);
	if (!old && spec->kernel)
		restore_note(r, "%s boots this host's file %s%s%s", r->name, spec->kernel,
			     spec->initrd ? " with " : "", spec->initrd ?: "");
	backup_schedule_out(schedule, &counts);
	if (schedule && !r->before_swaps)
		restore_note(r, "its schedule is %s to %s, unless that is read-only here",
			     counts.data, cli_str(schedule, "place"));
}

static int plan_definition(struct restore *r, const json_t *restored)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	_cleanup_(reply_clear) struct reply checked = { 0 };
	json_t *trial;
	struct err err;

	plan_other_drives(r, "disks", restored);
	plan_other_drives(r, "cdroms", restored);
	if (definition_parse(spec_of(r), &spec, &err) < 0)
		return cli_error(r->cli, EXIT_REFUSED, "backup restore: the definition: %s",
				 err.text);
	name_changes(r, spec);
	if (r->before_swaps)
		return 0;
	trial = json_copy(r->request);
	json_object_set(trial, "dry_run", json_true());
	return cli_call(r->cli, METHOD_GUEST_RESTORE, trial, &checked);
}

static int fetch_cluster(struct restore *r)
{
	_cleanup_(reply_clear) struct reply status = { 0 }, volumes = { 0 }, pools = { 0 };
	int ret = cli_call_filtered(r->cli, METHOD_STATUS, json_pack("{s:b}", "brief", 1), &status)
			  ?: cli_call(r->cli, METHOD_POOL_LIST, NULL, &pools);

	ret = ret ?: cli_call(r->cli, METHOD_VOLUME_LIST, NULL, &volumes);

	r->before_swaps = cli_int(status.result, "level") < LEVEL_OF_SWAPS;
	r->pools = json_incref(pools.result);
	r->volumes = json_incref(volumes.result);
	return ret;
}

int restore_plan(struct restore *r)
{
	bool only_volume = cli_flag(r->cli, OPT_ONLY) && cli_flag(r->cli, OPT_AS);
	json_auto_t *restored = json_object();
	int ret = check_newest(r) ?: fetch_cluster(r);

	if (ret)
		return ret;
	name_others(r);
	if (only_volume)
		return plan_disks(r, restored);
	cli_try(r->cli, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", r->name), &r->old);
	ret = check_owner(r) ?: check_state(r);
	if (ret)
		return ret;
	begin_request(r);
	return plan_disks(r, restored) ?: plan_definition(r, restored);
}
