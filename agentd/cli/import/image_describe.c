/* SPDX-License-Identifier: Apache-2.0
 * domus image describe: from the description in an archive to a guest's specification. Asks no agent. */
#include "formats/ova.h"
#include "ovf.h"
#include "cli/volume/volume.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int read_description(struct cli *cli, const char *path, struct buf *out)
{
	if (strcasecmp(strrchr(path, '.') ?: "", ".ova") || access(path, R_OK) < 0)
		return cli_read_file(cli, path, OVF_MAX, out);
	if (!ova_read_description(path, OVF_MAX, out))
		return cli_error(cli, EXIT_USAGE, "image describe: %s: there is no description in it", path);
	return 0;
}

static json_t *specification(const struct ovf *o, const struct volume_name *v)
{
	json_t *nics = json_array();

	for (unsigned i = 0; i < o->nics; i++)
		json_array_append_new(nics, json_pack("{s:s}", "bridge", "br0"));
	return json_pack("{s:s, s:I, s:I, s:[{s:s, s:s}], s:o}", "name", o->name[0] ? o->name : v->name, "memory_mib",
			 (json_int_t)o->memory_mib, "vcpus", (json_int_t)o->vcpus, "disks", "pool", v->pool, "volume", v->name, "nics", nics);
}

int image_run_describe(struct cli *cli)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct volume_name v;
	struct err err;
	struct ovf o;
	json_t *spec;
	int ret = volume_name_in(cli, cli->args[1], &v);

	if (ret == 0)
		ret = read_description(cli, cli->args[0], &text);
	if (ret)
		return ret;
	if (ovf_parse(buf_cstr(&text), text.len, &o, &err) < 0)
		return cli_error(cli, EXIT_USAGE, "image describe: %s: %s", cli->args[0], err.text);
	spec = specification(&o, &v);
	json_dumpf(spec, cli->io->out, JSON_INDENT(2) | JSON_ENSURE_ASCII);
	fputc('\n', cli->io->out);
	json_decref(spec);
	return 0;
}
