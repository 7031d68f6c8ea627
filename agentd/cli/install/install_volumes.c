/* SPDX-License-Identifier: Apache-2.0
 * The volumes of a new guest: its ISO, its disk, and the disc with its answers. */
#include "install.h"

#include "base/mem.h"
#include "cli/guest/definition.h"

#include <string.h>

#define COPY_S (24 * 3600)

struct awaited {
	struct volume_name volume; /* first, since it is the context of volume.h's looks */
	volume_look_fn *look;
	const struct scratch *interrupts; /* NULL: the wait is short, and is not interrupted */
};

static enum verdict look(struct follow *f, const struct reply *r, struct buf *text)
{
	const struct awaited *a = f->ctx;

	if (!a->interrupts || !scratch_signal(a->interrupts))
		return a->look(f, r, text);
	buf_str(text, "interrupted");
	return FOLLOW_FAILED;
}

static int await(struct install *in, struct awaited a)
{
	json_auto_t *filter = volume_params(&a.volume);
	struct follow f = { .cli = in->cli,
			    .method = METHOD_VOLUME_LIST,
			    .name = a.volume.name,
			    .filter = filter,
			    .timeout_s = COPY_S,
			    .wait_ms = 250,
			    .look = look,
			    .failed_code = 1,
			    .ctx = &a };
	struct reply r;
	int ret = follow(&f, &r);

	reply_clear(&r);
	return ret;
}

/* The parameters that name @v, and @more, which is taken over. */
static json_t *params_of(const struct volume_name *v, json_t *more)
{
	json_object_update_new(more, volume_params(v));
	return more;
}

int install_export(struct install *in, const struct volume_name *v, const char *path)
{
	int ret =
		install_order(in, METHOD_IMAGE_EXPORT,
			      params_of(v, json_pack("{s:s, s:s}", "path", path, "format", "raw")));

	if (ret)
		return ret;
	ret = await(in, (struct awaited){ *v, volume_change_look, &in->scratch });
	if (ret && scratch_signal(&in->scratch))
		volume_try_cancel(in->cli, v);
	return ret;
}

static int import(struct install *in, const struct volume_name *v, const char *path,
		  const char *format, const char *sha256)
{
	return made_add(in->cli, &in->made, METHOD_IMAGE_IMPORT,
			made_beside(params_of(v, json_pack("{s:s, s:s, s:s*}", "path", path,
							   "format", format, "sha256", sha256)),
				    in->spec));
}

static int make_iso(struct install *in, const struct install_source *s)
{
	json_auto_t *there = NULL;
	int ret;

	if (!s->volume.name[0] || s->is_volume)
		return 0;
	ret = volume_fetch(in->cli, &s->volume, &there);
	if (ret)
		return ret;
	install_say(in, "the ISO %s volume %s/%s", there ? "is already in" : "becomes",
		    s->volume.pool, s->volume.name);
	if (there)
		return await(in, (struct awaited){ s->volume, volume_create_look, &in->scratch });
	return import(in, &s->volume, s->place, "iso", NULL);
}

static int grow_disk(struct install *in)
{
	json_auto_t *disk = NULL;
	int ret = volume_fetch(in->cli, &in->disk, &disk);
	uint64_t size = (uint64_t)cli_int(disk, "size");

	if (ret == 0 && size > in->disk_bytes)
		install_say(in, "the image is larger, so the disk has %llu MiB",
			    (unsigned long long)size >> 20);
	if (ret || size >= in->disk_bytes)
		return ret;
	ret = install_order(
		in, METHOD_VOLUME_RESIZE,
		params_of(&in->disk, json_pack("{s:I}", "size", (json_int_t)in->disk_bytes)));
	return ret ?: await(in, (struct awaited){ in->disk, volume_change_look, NULL });
}

static int copy_image(struct install *in, const char *format)
{
	const struct install_source *s = &in->source;
	const char *pool = strcmp(s->volume.pool, in->disk.pool) ? s->volume.pool : NULL;

	install_say(in, "the image is copied to volume %s/%s", in->disk.pool, in->disk.name);
	if (!s->is_volume)
		return import(in, &in->disk, s->place, format, in->cli->options[OPT_SHA256]);
	return made_add(in->cli, &in->made, METHOD_VOLUME_CLONE,
			params_of(&in->disk, json_pack("{s:s, s:s*, s:s}", "from", s->volume.name,
						       "from_pool", pool, "format", format)));
}

static int make_disk(struct install *in)
{
	bool in_folder = install_pool_folder(in, in->disk.pool);
	const char *format = in->cli->options[OPT_FORMAT]
				     ?: in_folder && !in->xen ? "qcow2"
							      : "raw";

	if (in->source.option == OPT_IMAGE)
		return copy_image(in, format) ?: grow_disk(in);
	return made_add(
		in->cli, &in->made, METHOD_VOLUME_CREATE,
		made_beside(params_of(&in->disk, json_pack("{s:I, s:s, s:b}", "size",
							   (json_int_t)in->disk_bytes, "format",
							   format, "sparse", in_folder)),
			    in->spec));
}

static int make_disc(struct install *in)
{
	if (!in->disc.name[0])
		return 0;
	return import(in, &in->disc, scratch_path(&in->scratch, DISC_FILE).text, "iso", NULL);
}

int install_make_volumes(struct install *in)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct err err;
	int ret;

	if (definition_parse(in->spec, &spec, &err) < 0)
		return install_fail(in, NULL, &err);
	ret = make_disc(in) ?: make_disk(in) ?: make_iso(in, &in->source);
	return ret ?: make_iso(in, &in->drivers) ?: definition_make_state(in->cli, spec, &in->made);
}
