/* SPDX-License-Identifier: Apache-2.0
 * domus image describe: an appliance's definition, with a given volume as its disk. Asks no agent. */
#include "foreign_file.h"

#include "base/mem.h"
#include "cli/volume/volume.h"

/* Only that volume is known to exist. */
static void keep_one_disk(struct cli *cli, json_t *definition, const struct volume_name *v)
{
	const json_t *disks = json_object_get(definition, "disks");
	json_t *disk = json_pack("{s:s, s:s}", "pool", v->pool, "volume", v->name), *cdrom;
	size_t i;

	if (json_array_size(disks) > 1) {
		cli_error(cli, 0,
			  "only the first of %zu disks is described; `domus guest define --import` "
			  "takes all",
			  json_array_size(disks));
		json_object_del(definition, "boot");
	}
	json_object_update_missing(disk, json_array_get(disks, 0));
	json_object_set_new(definition, "disks", json_pack("[o]", disk));
	json_array_foreach(json_object_get(definition, "cdroms"), i, cdrom)
		json_object_clear(cdrom);
}

int image_run_describe(struct cli *cli)
{
	_cleanup_(foreign_file_clear) struct foreign_file f = { 0 };
	json_auto_t *read = NULL;
	struct volume_name v;
	struct err err;
	int ret = volume_name_in(cli, cli->args[1], &v) ?: foreign_file_load(cli, &f);

	if (ret)
		return ret;
	if (!f.format)
		return foreign_file_refuse(cli, "it is neither an .ovf nor an .ova");
	if (foreign_read(f.format, &f.text,
			 &(struct foreign_wishes){ .file = v.name,
						   .machine = cli->options[OPT_MACHINE] },
			 &read, &err) < 0)
		return foreign_file_refuse(cli, err.text);
	foreign_file_print_notes(cli, json_object_get(read, "notes"));
	keep_one_disk(cli, json_object_get(read, "definition"), &v);
	json_dumpf(json_object_get(read, "definition"), cli->io->out,
		   JSON_INDENT(2) | JSON_ENSURE_ASCII);
	fputc('\n', cli->io->out);
	return 0;
}
