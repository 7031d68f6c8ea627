/* SPDX-License-Identifier: Apache-2.0
 * Chooses for each disk of a foreign file how it becomes a volume. */
#include "disk_import.h"

#include "cli/upload.h"

#include "cli/guest/definition.h"
#include "spec/spec.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

const json_t *bring_pool(const json_t *pools, const char *name)
{
	json_t *pool;
	size_t i;

	json_array_foreach(pools, i, pool)
		if (!strcmp(cli_str(pool, "name"), name))
			return pool;
	return NULL;
}

static bool is_kind(const json_t *pool, const char *backend)
{
	return !strncmp(cli_str(pool, "backend"), backend, strlen(backend));
}

static bool is_medium(const struct brought *one)
{
	return !strcmp(cli_str(one->source, "list"), "cdroms");
}

/* What the disk is called in @pool, on the heap; NULL if it does not lie there under a volume's name. */
static char *name_in(const json_t *pool, const struct brought *one)
{
	const char *path = *one->path ? one->path : cli_str(one->source, "path");
	const char *base = basename(path), *dot = strrchr(base, '.');
	_cleanup_(buf_free) struct buf expected = { 0 };
	char folder[PATH_MAX];

	if (!*one->path && !strcmp(cli_str(one->source, "pool"), cli_str(pool, "name")))
		return mem_strdup(cli_str(one->source, "volume"));
	if (is_kind(pool, "lvm")) {
		buf_printf(&expected, "/dev/%s/%s", cli_str(pool, "path"), base);
		return strcmp(expected.data, path) ? NULL : mem_strdup(base);
	}
	if (!is_kind(pool, "dir") || !dot || (strcmp(dot, ".raw") && strcmp(dot, ".qcow2")) ||
	    !realpath(cli_str(pool, "path"), folder))
		return NULL;
	buf_printf(&expected, "%s/%s", folder, base);
	return strcmp(expected.data, path) ? NULL : mem_strndup(base, (size_t)(dot - base));
}

static bool lies_in_pool(const struct bring *b, const struct brought *one, struct volume_name *ret)
{
	json_t *pool;
	size_t i;

	json_array_foreach(b->pools, i, pool) {
		_cleanup_(mem_freep) char *name = name_in(pool, one);

		if (name && spec_name_ok(name))
			return STRCPY(ret->pool, cli_str(pool, "name")) == 0 &&
			       STRCPY(ret->name, name) == 0;
	}
	return false;
}

bool bring_is_in_pool(const struct bring *b, const json_t *source)
{
	return lies_in_pool(b, &(struct brought){ .source = source }, &(struct volume_name){ 0 });
}

/* Fills in the link, or returns why there can be none. */
static const char *plan_link(const struct bring *b, struct brought *one)
{
	const json_t *pool = bring_pool(b->pools, one->volume.pool);
	const char *format = one->member ? NULL : bring_format(one);
	struct stat file, folder;

	if (!format)
		return "it is neither raw nor a standalone qcow2, or is not declared as such";
	if (strcmp(format, "raw") != 0 && definition_is_xen(json_object_get(b->read, "definition")))
		return "Xen needs a raw disk";
	if (!is_kind(pool, "dir") || stat(cli_str(pool, "path"), &folder) < 0 ||
	    stat(one->path, &file) < 0 || !S_ISREG(file.st_mode) || file.st_dev != folder.st_dev)
		return "it is in no pool, and not on the file system of the pool's directory";
	if (!strcmp(format, "raw") && file.st_size % 512)
		return "its size is no multiple of 512 bytes";
	if (file.st_nlink > 1)
		return "it has a second name (hard link), and may be a volume already";
	snprintf(one->link, sizeof(one->link), "%s/%s.%s", cli_str(pool, "path"), one->volume.name,
		 format);
	return NULL;
}

/* For a disk that is on this node. An ISO is small and only read, so --adopt copies it. */
static enum bring_way way_of_file(const struct bring *b, struct brought *one, struct err *ret_why)
{
	bool adopt = cli_flag(b->cli, OPT_ADOPT), import = cli_flag(b->cli, OPT_IMPORT);
	const char *format = cli_str(one->source, "format"), *obstacle = plan_link(b, one);
	struct stat st;

	if (!strcmp(format, "qed") || !strcmp(format, "qcow"))
		err_set(ret_why, -EINVAL, "Domus cannot read %s; convert %s with qemu-img", format,
			one->path);
	else if (bring_needs_base(one))
		err_set(ret_why, -EINVAL,
			"%s has a backing file; flatten it with `qemu-img convert`", one->path);
	else if (adopt && !obstacle && !is_medium(one))
		return BRING_LINK;
	else if (import || (adopt && is_medium(one)))
		return one->member || (stat(one->path, &st) == 0 && S_ISBLK(st.st_mode))
			       ? BRING_STAGE
			       : BRING_COPY;
	else if (adopt)
		err_set(ret_why, -EINVAL, "only --import can take %s: %s", one->path, obstacle);
	else
		err_set(ret_why, -EINVAL,
			"disk %s: specify --adopt (use in place) or --import (copy)", one->path);
	return BRING_NOT;
}

static int choose_new(struct bring *b, struct brought *one, struct err *why)
{
	const char *guest = cli_str(json_object_get(b->read, "definition"), "name");
	json_auto_t *there = NULL;
	int ret = b->pools ? volume_fetch(b->cli, &one->volume, &there) : 0;

	if (volume_is_of(there, guest) && !cli_flag(b->cli, OPT_IMPORT))
		one->way = BRING_USE; /* an earlier define has brought it */
	else if (is_medium(one) && (!*one->path || !strncmp(one->path, "/dev/", 5)))
		one->way = BRING_NO_MEDIUM;
	else if (there)
		err_set(why, -EEXIST, "volume %s/%s already exists; %s", one->volume.pool,
			one->volume.name,
			volume_is_of(there, guest)
				? "without --import the guest keeps it"
				: "choose another --name or --pool, or rename that volume");
	else if (b->pools && !bring_pool(b->pools, one->volume.pool))
		err_set(why, -ENOENT, "there is no pool %s; choose one with --pool",
			one->volume.pool);
	else if (cli_int(one->source, "size"))
		one->way = BRING_BLANK;
	else if (*one->path)
		one->way = way_of_file(b, one, why);
	return ret;
}

static int choose(struct bring *b, struct brought *one, struct err *why)
{
	bool adopt = cli_flag(b->cli, OPT_ADOPT), found = bring_locate(b->cli->args[0], one, why);
	json_auto_t *there = NULL;
	struct volume_name v;
	int ret;

	if (!lies_in_pool(b, one, &v) || (found && !adopt && cli_flag(b->cli, OPT_IMPORT)))
		return choose_new(b, one, why);
	ret = volume_fetch(b->cli, &v, &there);
	if (!there && !found)
		err_set(why, -ENOENT, "%s/%s is not a volume yet; add --adopt", v.pool, v.name);
	if (ret || (!there && (!adopt || is_medium(one))))
		return ret ?: choose_new(b, one, why);
	one->volume = v;
	one->way = there ? BRING_USE : BRING_ADOPT;
	return 0;
}

static json_t *sentence(const struct brought *one, const struct err *why)
{
	static const char *const verbs[BRING_WAY_MAX] = {
		[BRING_USE] = "is the volume",
		[BRING_ADOPT] = "is adopted as",
		[BRING_LINK] = "is adopted, by a hard link, as",
		[BRING_COPY] = "is copied to",
		[BRING_STAGE] = "is copied to",
		[BRING_BLANK] = "is created empty as",
	};
	const char *path = *one->path && !one->member ? one->path : cli_str(one->source, "path");

	if (one->way == BRING_NOT)
		return json_string(why->text);
	if (one->way == BRING_NO_MEDIUM)
		return json_sprintf("the drive is empty: %s",
				    why->code ? why->text : "a guest cannot use the host's drive");
	return json_sprintf("%s %s %s/%s", *path ? path : "the disk", verbs[one->way],
			    one->volume.pool, one->volume.name);
}

static int plan_one(struct bring *b, struct brought *one)
{
	json_t *list = json_object_get(json_object_get(b->read, "definition"),
				       cli_str(one->source, "list"));
	json_t *drive = json_array_get(list, (size_t)cli_int(one->source, "index"));
	int line = (int)cli_int(one->source, "line"), ret;
	struct err why = { 0 };

	STRCPY(one->volume.pool, cli_str(drive, "pool"));
	STRCPY(one->volume.name, cli_str(drive, "volume"));
	ret = choose(b, one, &why);
	if (ret)
		return ret;
	if (one->way == BRING_NOT && !cli_flag(b->cli, OPT_DRY_RUN))
		return cli_error(b->cli, EXIT_REFUSED, "guest %s: %s: line %d: %s",
				 b->cli->verb->name, b->cli->args[0], line, why.text);
	json_object_update_new(drive, json_pack("{s:s, s:s}", "pool", one->volume.pool, "volume",
						one->volume.name));
	if (one->way == BRING_NO_MEDIUM)
		json_object_clear(drive);
	json_array_append_new(json_object_get(b->read, "notes"),
			      json_pack("{s:i, s:o, s:o*}", "line", line, "text",
					sentence(one, &why), "warning",
					one->way == BRING_NOT ? json_true() : NULL));
	return 0;
}

int bring_plan(struct bring *b)
{
	const json_t *sources = json_object_get(b->read, "sources");
	int ret = 0;

	if (!cli_flag(b->cli, OPT_DRY_RUN) && cli_flag(b->cli, OPT_ADOPT) && !cli_is_root(b->cli))
		return cli_error(b->cli, reply_exit_code(REPLY_DENIED),
				 "guest %s: only root may adopt files", b->cli->verb->name);
	for (size_t i = 0; ret == 0 && i < json_array_size(sources); i++) {
		struct brought *one = vec_add(&b->all);

		one->source = json_array_get(sources, i);
		ret = plan_one(b, one);
	}
	return ret;
}
