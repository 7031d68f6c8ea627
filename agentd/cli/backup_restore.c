/* SPDX-License-Identifier: Apache-2.0
 * domus backup restore. It overwrites no volume: it makes new ones, and one last order gives them to the guest. */
#include "backup.h"
#include "definition.h"

#include "install/scratch.h"

#include <string.h>

struct restore {
	struct cli *cli;
	struct backup_set set;
	const char *name; /* of the guest, or of the one volume */
	json_t *spec;     /* owned; NULL: only a volume is made */
	json_t *replaced; /* owned: the volumes that the guest had */
	struct scratch scratch;
	made_volumes made;
};

static bool names(const json_t *drive, const char *pool, const char *volume)
{
	return !strcmp(cli_str(drive, "pool"), pool) && !strcmp(cli_str(drive, "volume"), volume);
}

/* By its slot, since the guest may have another volume there by now. */
static json_t *drive_of(const struct restore *r, const json_t *disk)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	const struct spec_disk *at;
	json_t *drive;
	size_t i;

	if (cli_int(disk, "slot") >= SPEC_SLOT_VARS)
		return json_object_get(r->spec, cli_str(disk, "name"));
	if (definition_parse(r->spec, &spec, NULL) < 0)
		return NULL;
	at = spec_disk_at(spec, (uint32_t)cli_int(disk, "slot"));
	json_array_foreach(json_object_get(r->spec, "disks"), i, drive)
		if (at && names(drive, at->pool, at->volume))
			return drive;
	return NULL;
}

static void give_identity(struct restore *r)
{
	json_t *nic;
	size_t i;

	json_object_del(r->spec, "uuid");
	json_object_del(r->spec, "hostname");
	json_array_foreach(json_object_get(r->spec, "nics"), i, nic)
		json_object_del(nic, "mac");
}

/* Asked again after the copies, which take long: a definition replaces a stopped guest. */
static int check_guest(struct restore *r, struct reply *ret)
{
	const char *uuid = cli_str(json_object_get(r->set.chosen, "definition"), "uuid");
	struct cli *cli = r->cli;

	if (client_call(&cli->client, METHOD_GUEST_SHOW, json_pack("{s:s}", "name", r->name),
			ret) != REPLY_OK)
		return cli_flag(cli, OPT_ONLY) ? cli_error(cli, EXIT_REFUSED,
							   "backup restore: there is no guest %s: "
							   "make a volume of the disk with --as",
							   r->name)
					       : 0;
	if (cli_flag(cli, OPT_AS) || strcmp(cli_str(ret->result, "uuid"), uuid))
		return cli_error(
			cli, EXIT_REFUSED,
			"backup restore: another guest is called %s: choose a free name with --as",
			r->name);
	if (*cli_str(ret->result, "node"))
		return cli_error(
			cli, EXIT_REFUSED,
			"backup restore: %s is %s: stop it first, or restore beside it with --as",
			r->name, cli_str(ret->result, "state"));
	return 0;
}

static int choose_definition(struct restore *r)
{
	_cleanup_(reply_clear) struct reply now = { 0 };
	bool only = cli_flag(r->cli, OPT_ONLY), as = cli_flag(r->cli, OPT_AS);
	int ret = only && as ? 0 : check_guest(r, &now);

	if (ret || (only && as))
		return ret;
	r->spec = json_deep_copy(only ? definition_next(now.result)
				      : json_object_get(r->set.chosen, "definition"));
	r->replaced = json_incref(json_object_get(now.result, "volumes"));
	json_object_set_new(r->spec, "name", json_string(r->name));
	if (as)
		give_identity(r);
	return 0;
}

/* The old name if that is free; else GUEST-DISK, with a number if need be. */
static int choose_volume(struct restore *r, const json_t *disk, struct volume_name *ret)
{
	STRCPY(ret->pool, r->cli->options[OPT_POOL] ?: cli_str(disk, "pool"));
	STRCPY(ret->name, r->spec ? cli_str(disk, "volume") : r->name);
	for (unsigned n = cli_flag(r->cli, OPT_AS); r->spec; n++) {
		json_auto_t *there = NULL;
		int code;

		if (n)
			snprintf(ret->name, sizeof(ret->name), "%.40s-%.10s%s%.0u", r->name,
				 cli_str(disk, "name"), n > 1 ? "-" : "", n > 1 ? n : 0);
		code = volume_fetch(r->cli, ret, &there);
		if (code || !there)
			return code;
	}
	return 0;
}

/* The manifests name the chain, whatever the files' headers say. */
static json_t *chain_of(const struct backup_set *set, const json_t *backup, const char *name)
{
	json_t *top = json_object(), *node = top;

	while (node) {
		bool changes = cli_bool(shelf_find(json_object_get(backup, "disks"), "name", name),
					"changes");
		json_t *below = changes ? json_object() : NULL;

		json_object_update_new(node, json_pack("{s:s, s:o?, s:{s:s, s:o}}", "driver",
						       "qcow2", "backing", below, "file", "driver",
						       "file", "filename",
						       json_sprintf("%s/%s/%s.qcow2", set->folder,
								    cli_str(backup, "id"), name)));
		backup = shelf_find(set->list, "id", cli_str(backup, "parent"));
		node = below;
	}
	return top;
}

/* An import takes no image that names other files, so a chain becomes one file first. */
static int find_image(struct restore *r, const json_t *disk, struct buf *path)
{
	json_auto_t *chain = chain_of(&r->set, r->set.chosen, cli_str(disk, "name"));
	_cleanup_(mem_freep) char *text = json_dumps(chain, 0);
	_cleanup_(buf_free) struct buf source = { 0 };
	struct err err;

	if (!cli_bool(disk, "changes")) {
		buf_str(path, cli_str(json_object_get(chain, "file"), "filename"));
		return 0;
	}
	buf_printf(&source, "json:%s", text);
	buf_str(path, scratch_path(&r->scratch, "disk.qcow2").text);
	if (scratch_run(&r->scratch,
			(const char *const[]){ "qemu-img", "convert", "-O", "qcow2",
					       buf_cstr(&source), buf_cstr(path), NULL },
			"qemu-utils", &err) < 0)
		return cli_error(r->cli, 1, "backup restore: %s: %s", buf_cstr(path), err.text);
	return 0;
}

static int restore_disk(struct restore *r, const json_t *disk)
{
	_cleanup_(buf_free) struct buf path = { 0 };
	json_t *drive = drive_of(r, disk);
	struct volume_name v = { 0 };
	int ret;

	if (r->spec && !drive)
		return cli_error(r->cli, EXIT_REFUSED,
				 "backup restore: the definition has no %s: make a volume of it "
				 "with --only and --as",
				 cli_str(disk, "name"));
	ret = choose_volume(r, disk, &v) ?: find_image(r, disk, &path);
	json_object_update_new(drive, json_pack("{s:s, s:s}", "pool", v.pool, "volume", v.name));
	return ret
		       ?: made_add(r->cli, &r->made, METHOD_IMAGE_IMPORT,
				   json_pack("{s:s, s:s, s:s, s:s}", "pool", v.pool, "name", v.name,
					     "path", buf_cstr(&path), "format",
					     cli_str(disk, "format")));
}

/* A backup holds no ISOs and no shared disks. The guest does without those that this cluster lacks. */
static int drop_missing(struct restore *r, const char *key)
{
	json_t *list = json_object_get(r->spec, key);
	int ret = 0;

	for (size_t i = json_array_size(list); ret == 0 && i-- > 0;) {
		json_auto_t *there = NULL;
		struct volume_name v = { 0 };

		STRCPY(v.pool, cli_str(json_array_get(list, i), "pool"));
		STRCPY(v.name, cli_str(json_array_get(list, i), "volume"));
		if (!v.name[0] || (ret = volume_fetch(r->cli, &v, &there)) ||
		    (there && (!*cli_str(there, "guest") || cli_bool(there, "shared") ||
			       volume_is_of(there, r->name))))
			continue;
		cli_error(r->cli, 0, "%s/%s is no part of the backup, and %s does without it",
			  v.pool, v.name, r->name);
		if (strcmp(key, "cdroms"))
			json_array_remove(list, i);
		else
			json_array_set_new(list, i, json_object());
	}
	return ret;
}

static int define(struct restore *r)
{
	_cleanup_(reply_clear) struct reply now = { 0 }, defined = { 0 };
	int ret = drop_missing(r, "disks") ?: drop_missing(r, "cdroms");

	if (ret == 0)
		ret = check_guest(r, &now);
	if (ret == 0 && json_object_get(now.result, "saved"))
		cli_error(r->cli, 0,
			  "the saved memory of %s does not fit these disks, and is deleted",
			  r->name);
	return ret
		       ?: cli_call(r->cli, METHOD_GUEST_DEFINE, json_pack("{s:O}", "spec", r->spec),
				   &defined);
}

static void tell(struct restore *r)
{
	json_t *volumes = json_array();
	json_auto_t *result = json_pack("{s:s, s:s?, s:o}", "id", cli_str(r->set.chosen, "id"),
					"guest", r->spec ? r->name : NULL, "volumes", volumes);
	FILE *out = r->cli->io->out;
	struct volume_name *v;

	vec_each(v, &r->made)
		json_array_append_new(volumes, volume_params(v));
	if (backup_json(r->cli, result))
		return;
	vec_each(v, &r->made)
		fprintf(out, "%s/%s is restored from %s\n", v->pool, v->name,
			cli_str(result, "id"));
	if (r->replaced)
		fputs("the volumes that the guest had before are kept: see: domus volume list\n",
		      out);
	if (r->spec)
		fprintf(out, "start the guest with: domus guest start %s\n", r->name);
	if (r->spec && !r->replaced)
		backup_print_rules(r->cli, r->set.chosen);
}

static int restore(struct restore *r)
{
	const json_t *disk;
	struct err err;
	int ret = 0;
	size_t i;

	if (scratch_open(&r->scratch, &err) < 0)
		return cli_error(r->cli, 1, "backup restore: %s", err.text);
	json_array_foreach(json_object_get(r->set.chosen, "disks"), i, disk)
		if (ret == 0 && backup_disk_is_meant(r->cli, disk))
			ret = restore_disk(r, disk);
	if (ret == 0 && r->spec)
		ret = define(r);
	if (ret == 0)
		tell(r);
	scratch_remove(&r->scratch);
	ret = made_end(r->cli, &r->made, ret);
	scratch_close(&r->scratch);
	return ret;
}

int backup_restore(struct cli *cli)
{
	struct restore r = { .cli = cli, .name = cli->options[OPT_AS] ?: cli->args[0] };
	int ret;

	if (!spec_name_ok(r.name))
		return cli_error(cli, EXIT_USAGE,
				 "backup restore: a name is of letters, digits, '.', '-' and '_'");
	ret = cli_connect(cli) ?: backup_choose(cli, &r.set);
	if (ret == 0)
		ret = choose_definition(&r) ?: backup_check(cli, &r.set);
	if (ret == 0)
		ret = restore(&r);
	json_decref(r.spec);
	json_decref(r.replaced);
	backup_close(&r.set);
	return ret;
}
