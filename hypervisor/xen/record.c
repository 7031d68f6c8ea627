/* SPDX-License-Identifier: Apache-2.0
 * The files of one Xen guest. */
#include "record.h"

#include "base/jsonr.h"
#include "base/line.h"
#include "hypervisor/slice.h"

#include <fcntl.h>
#include <glob.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static const char *const phases[XEN_PHASE_MAX] = {
	[XEN_UNTOUCHED] = "untouched", [XEN_MAKING] = "making", [XEN_CREATED] = "created",
	[XEN_INCOMING] = "incoming",   [XEN_LOADED] = "loaded", [XEN_STARTED] = "started",
	[XEN_SENT] = "sent",           [XEN_ENDING] = "ending", [XEN_GONE] = "gone",
};

struct xen_files xen_files_at(const char *dir, const struct id *uuid)
{
	struct xen_files f = { .uuid = *uuid };

	STRCPY(f.dir, dir);
	return f;
}

struct xen_path xen_file(const struct xen_files *f, const char *suffix)
{
	char uuid[ID_TEXT_SIZE];
	struct xen_path path;

	snprintf(path.text, sizeof(path.text), "%s/%s.%s", f->dir, id_text(&f->uuid, uuid), suffix);
	return path;
}

bool xen_file_exists(const struct xen_files *f, const char *suffix)
{
	return access(xen_file(f, suffix).text, F_OK) == 0;
}

int xen_file_touch(const struct xen_files *f, const char *suffix, struct err *ret_err)
{
	int fd = open(xen_file(f, suffix).text, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd < 0)
		return err_set(ret_err, -EIO, "cannot write to %s: %s", f->dir, strerror(errno));
	close(fd);
	return 0;
}

/* The record goes before the phase, so that no record is left that seems untouched. */
void xen_files_remove(const struct xen_files *f)
{
	static const char *const suffixes[] = { SLICE_MARK, XEN_LOG, XEN_RECORD, XEN_PHASE,
						XEN_LOCK };

	for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++)
		unlink(xen_file(f, suffixes[i]).text);
}

static bool begins_with_uuid(const char *text, struct id *ret)
{
	char uuid[ID_TEXT_SIZE];

	snprintf(uuid, sizeof(uuid), "%.*s", ID_TEXT_SIZE - 1, text);
	return id_parse(uuid, ret) == 0;
}

bool xen_valve_owner(const char *name, struct id *ret_uuid)
{
	return !strncmp(name, XEN_VALVE, strlen(XEN_VALVE)) &&
	       begins_with_uuid(name + strlen(XEN_VALVE), ret_uuid);
}

static bool names_record(const char *path, struct id *ret)
{
	return begins_with_uuid(basename(path), ret);
}

static bool names_valve(const char *path, struct id *ret)
{
	char name[160];

	return line_read(path, name, sizeof(name)) && xen_valve_owner(name, ret);
}

static int is_fatal(const char *path, int error)
{
	(void)path;
	return error != ENOENT;
}

static int collect(const char *pattern, bool (*names)(const char *, struct id *), xen_ids *ret,
		   struct err *ret_err)
{
	glob_t found = { 0 };
	int r = glob(pattern, 0, is_fatal, &found);
	struct id uuid;

	for (size_t i = 0; r == 0 && i < found.gl_pathc; i++)
		if (names(found.gl_pathv[i], &uuid))
			vec_push(ret, uuid);
	globfree(&found);
	return r && r != GLOB_NOMATCH ? err_set(ret_err, -EIO, "cannot list %s", pattern) : 0;
}

int xen_records(const char *dir, xen_ids *ret, struct err *ret_err)
{
	char pattern[PATH_MAX];

	snprintf(pattern, sizeof(pattern), "%s/*." XEN_RECORD, dir);
	return collect(pattern, names_record, ret, ret_err);
}

int xen_claims(xen_ids *ret, struct err *ret_err)
{
	return collect(XEN_VALVE_NAMES, names_valve, ret, ret_err);
}

/* Takes over @json. Readers see the old file or the new one. */
static int replace(const char *path, json_t *json, struct err *ret_err)
{
	char draft[PATH_MAX + 8];
	int r = 0;

	snprintf(draft, sizeof(draft), "%s.new", path);
	if (json_dump_file(json, draft, JSON_COMPACT) < 0 || rename(draft, path) < 0)
		r = err_set(ret_err, -EIO, "cannot write %s: %s", path, strerror(errno));
	json_decref(json);
	return r;
}

int xen_record_of(const struct domain_args *args, struct xen_record *ret, struct err *ret_err)
{
	const struct spec_disk *drive;

	*ret = (struct xen_record){ .spec = spec_copy(args->spec), .epoch = args->epoch };
	if (args->spec->hypervisor != SPEC_XEN)
		return err_set(ret_err, -ENOTSUP, "it is a guest of QEMU, and this node runs Xen");
	for (size_t i = 0; (drive = spec_volume(args->spec, i)); i++) {
		if (args->disk_paths[i][0] != '/' ||
		    (args->disk_formats && strcmp(args->disk_formats[i], "raw") != 0))
			return err_set(
				ret_err, -ENOTSUP,
				"Xen needs a raw file or a block device, and %s/%s is neither",
				drive->pool, drive->volume);
		ret->paths[drive->at.slot] = mem_strdup(args->disk_paths[i]);
	}
	return 0;
}

json_t *xen_record_out(const struct xen_record *r)
{
	_cleanup_(buf_free) struct buf spec = { 0 };
	json_t *paths = json_array();

	spec_print(r->spec, &spec);
	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		json_array_append_new(paths, r->paths[i] ? json_string(r->paths[i]) : json_null());
	return json_pack("{s:s, s:o, s:s*, s:I, s:I}", "spec", buf_cstr(&spec), "paths", paths,
			 "cgroup", r->cgroup, "epoch", (json_int_t)r->epoch, "note",
			 (json_int_t)r->note);
}

int xen_record_in(const json_t *json, struct xen_record *ret, struct err *ret_err)
{
	const char *spec = jsonr_str(json, "spec");

	*ret = (struct xen_record){
		.cgroup = mem_strdup(json_string_value(json_object_get(json, "cgroup"))),
		.epoch = jsonr_u64(json, "epoch"),
		.note = (uint64_t)json_integer_value(json_object_get(json, "note")),
	};
	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		ret->paths[i] = mem_strdup(
			json_string_value(json_array_get(json_object_get(json, "paths"), i)));
	return spec_parse(spec, strlen(spec), &ret->spec, ret_err);
}

int xen_record_write(const struct xen_files *f, const struct xen_record *r, struct err *ret_err)
{
	return replace(xen_file(f, XEN_RECORD).text, xen_record_out(r), ret_err);
}

int xen_record_read(const struct xen_files *f, struct xen_record *ret, struct err *ret_err)
{
	struct xen_path path = xen_file(f, XEN_RECORD);
	json_auto_t *json = json_load_file(path.text, 0, NULL);

	if (xen_record_in(json, ret, NULL) < 0)
		return err_set(ret_err, -EIO, "cannot read the run record %s", path.text);
	return 0;
}

void xen_record_clear(struct xen_record *r)
{
	spec_free(r->spec);
	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		free(r->paths[i]);
	free(r->cgroup);
	*r = (struct xen_record){ 0 };
}

int xen_life_write(const struct xen_files *f, const struct xen_life *life, struct err *ret_err)
{
	return replace(xen_file(f, XEN_PHASE).text,
		       json_pack("{s:s, s:b, s:b, s:I}", "phase", phases[life->phase], "ran",
				 life->ran, "borrowed", life->borrowed, "born_us",
				 (json_int_t)life->born.us),
		       ret_err);
}

int xen_life_read(const struct xen_files *f, struct xen_life *ret, struct err *ret_err)
{
	struct xen_path path = xen_file(f, XEN_PHASE);
	json_auto_t *json = NULL;

	*ret = (struct xen_life){ 0 };
	if (access(path.text, F_OK) < 0 && errno == ENOENT)
		return 0;
	json = json_load_file(path.text, 0, NULL);
	ret->ran = json_is_true(json_object_get(json, "ran"));
	ret->borrowed = json_is_true(json_object_get(json, "borrowed"));
	ret->born.us = (int64_t)jsonr_u64(json, "born_us");
	for (ret->phase = 0; ret->phase < XEN_PHASE_MAX; ret->phase++)
		if (!strcmp(phases[ret->phase], jsonr_str(json, "phase")))
			return 0;
	return err_set(ret_err, -EIO, "cannot read %s", path.text);
}
