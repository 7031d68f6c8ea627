/* SPDX-License-Identifier: Apache-2.0
 * Restores a disk while a node of an earlier release keeps the ledger below level 9. Such a node
 * imports no image that names other files, so a chain is joined into one file first. */
#include "restore.h"

#include "media/scratch.h"

static int join(struct restore *r, struct scratch *scratch, const char *file, const char *joined)
{
	struct err err;

	if (scratch_run(scratch,
			(const char *const[]){ "qemu-img", "convert", "-f", "qcow2", "-O", "qcow2",
					       file, joined, NULL },
			"qemu-utils", &err) < 0)
		return cli_error(r->cli, 1, "backup restore: %s: %s", joined, err.text);
	return 0;
}

static int import(struct restore *r, const struct restore_disk *d, const char *file,
		  made_volumes *made)
{
	json_t *params = volume_params(&d->made);

	json_object_update_new(
		params,
		json_pack("{s:s, s:s}", "path", file, "format",
			  cli_bool(d->disk, "medium") ? "iso" : cli_str(d->disk, "format")));
	return made_add(r->cli, made, METHOD_IMAGE_IMPORT, params);
}

int restore_import_joined(struct restore *r, const struct restore_disk *d, const char *file,
			  made_volumes *made)
{
	struct scratch scratch;
	struct err err;
	int ret;

	if (!cli_bool(d->disk, "changes"))
		return import(r, d, file, made);
	made_hold(r->cli);
	if (scratch_open(&scratch, &err) < 0)
		ret = cli_error(r->cli, 1, "backup restore: %s", err.text);
	else
		ret = join(r, &scratch, file, scratch_path(&scratch, "disk.qcow2").text)
			      ?: import(r, d, scratch_path(&scratch, "disk.qcow2").text, made);
	scratch_close(&scratch);
	made_release(r->cli);
	return ret;
}
