/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: gives a guest that was started without image locks its locks while it runs.
 *
 * An open file's locking cannot be changed. So each file is opened a second time, with locking, and
 * blockdev-reopen moves all disks to the new files at once. While another process holds a lock, QEMU
 * refuses that and changes nothing. The new files then stay open for the next try. */
#include "qemu_int.h"
#include "qemu/machine/qemu_parts.h"
#include "qemu_proc.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void qemu_relock_look(struct domain *d)
{
	d->info.unlocked = !d->record.relocked && qemu_proc_has_unlocked_file(d->info.pid);
}

void qemu_relock_forget(struct domain *d)
{
	json_decref(TAKE_PTR(d->relock.drives));
	json_decref(TAKE_PTR(d->relock.nodes));
}

static const json_t *named(const json_t *nodes, const char *name)
{
	const json_t *node;
	size_t i;

	json_array_foreach(nodes, i, node)
		if (strcmp(jsonr_str(node, "node-name"), name) == 0)
			return node;
	return NULL;
}

/* Only the statistics of a device name the backing node. Filters may lie between the two. */
static const json_t *stats_of(const json_t *devices, const char *name)
{
	const json_t *device;
	size_t i;

	json_array_foreach(devices, i, device)
		for (const json_t *node = device; node;
		     node = json_object_get(node, "parent") ?: json_object_get(node, "backing"))
			if (strcmp(jsonr_str(node, "node-name"), name) == 0)
				return node;
	return NULL;
}

static const char *child_name(const json_t *stats, const char *role)
{
	return jsonr_str(json_object_get(stats, role), "node-name");
}

static json_t *cache_of(const json_t *node)
{
	return json_pack("{s:O*}", "direct",
			 json_object_get(json_object_get(node, "cache"), "direct"));
}

/* The options that open a file node's file once more, with locks. */
static json_t *file_options(const struct domain *d, const json_t *file)
{
	char path[PATH_MAX];

	return json_pack("{s:s, s:s, s:s, s:s, s:o, s:O*}", "driver", jsonr_str(file, "drv"),
			 "locking", "on", "aio", "threads", "filename",
			 qemu_real_path(d, jsonr_str(file, "file"), path), "cache", cache_of(file),
			 "read-only", json_object_get(file, "ro"));
}

/* Takes @options. Returns the node's name, which the caller owns. */
static json_t *add_once(struct domain *d, const char *drive, const char *suffix, json_t *options)
{
	json_t *name = json_sprintf("%s%s", drive, suffix);
	_cleanup_(mem_freep) char *text = NULL;

	json_object_set(options, "node-name", name);
	text = json_dumps(options, JSON_COMPACT);
	json_decref(options);
	if (text && !named(d->relock.nodes, json_string_value(name)))
		qemu_lend(d, "blockdev-add", text, qmp_ignore, NULL);
	return name;
}

/*
 * A base that stayed would be reopened with its clone. QEMU 7.2 then forgets its file's flags, opens it
 * by path at the end of a migration, and fails, since it may open nothing. NULL: there is no base.
 */
static json_t *open_base(struct domain *d, const char *drive, const json_t *stats)
{
	const json_t *base = named(d->relock.nodes, jsonr_str(stats, "node-name"));
	const json_t *file = named(d->relock.nodes, child_name(stats, "parent"));

	if (!base)
		return NULL;
	return add_once(d, drive, QEMU_DISK_BASE,
			json_pack("{s:s, s:b, s:o, s:o}", "driver", jsonr_str(base, "drv"),
				  "read-only", 1, "cache", cache_of(base), "file",
				  file_options(d, file)));
}

/* All options that are not repeated would fall back to their defaults. NULL: the drive has no image file. */
static json_t *options_for(struct domain *d, const json_t *drive, const json_t *all_stats)
{
	const char *name = jsonr_str(drive, "node-name");
	const json_t *node = named(d->relock.nodes, name), *stats = stats_of(all_stats, name);
	const json_t *file = named(d->relock.nodes, child_name(stats, "parent"));
	json_t *discard = json_object_get(drive, "discard"), *again;

	if (strcmp(jsonr_str(file, "drv"), "file") != 0)
		return NULL;
	again = file_options(d, file);
	json_object_set(again, "discard", discard);
	return json_pack("{s:s, s:s, s:o, s:o*, s:o, s:O*, s:O}", "driver", jsonr_str(node, "drv"),
			 "node-name", name, "file", add_once(d, name, QEMU_DISK_LOCKED, again),
			 "backing", open_base(d, name, json_object_get(stats, "backing")), "cache",
			 cache_of(node), "read-only", json_object_get(node, "ro"), "discard",
			 discard);
}

static void reopened(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	struct err ignored;

	(void)data;
	qemu_relock_forget(d);
	if (err->code)
		return;
	d->info.unlocked = false;
	d->record.relocked = true;
	qemu_save_record(d, &ignored); /* else the next agent repeats this, which changes nothing */
}

static bool is_at_rest(const struct domain *d)
{
	return d->qmp && d->step == STEP_NONE && !d->copies.disks && !d->loans.n &&
	       (d->info.state == DOMAIN_RUNNING || d->info.state == DOMAIN_PAUSED);
}

static void got_children(void *ctx, const struct err *err, const struct json_t *data)
{
	json_auto_t *list = json_array();
	struct domain *d = ctx;
	const json_t *drive;
	size_t i;

	if (err->code || !d->relock.nodes || !is_at_rest(d)) {
		qemu_relock_forget(d);
		return;
	}
	json_array_foreach(d->relock.drives, i, drive)
		json_array_append_new(list, options_for(d, drive, data));
	qmp_conn_callf(d->qmp, "blockdev-reopen", reopened, d, "{s:O}", "options", list);
}

static void got_nodes(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	if (!err->code && d->relock.drives)
		d->relock.nodes = json_deep_copy(data);
}

static json_t *drives_of(const struct guest_spec *spec)
{
	json_t *list = json_array();
	const struct spec_disk *drive;
	char node[32];

	for (size_t i = 0; (drive = spec_volume(spec, i)); i++)
		if (drive->at.slot != SPEC_SLOT_TPM)
			json_array_append_new(
				list, json_pack("{s:s, s:s}", "node-name",
						qemu_node_name(drive, node), "discard",
						drive->readonly || drive->no_discard ? "ignore"
										     : "unmap"));
	return list;
}

void qemu_relock(void *drv, struct domain *d, const struct guest_spec *spec, int64_t pause_us)
{
	struct mono now = env_now(&d->q->env);

	(void)drv;
	if (!d->info.unlocked || d->relock.drives || !is_at_rest(d) ||
	    (d->relock.tried.us && mono_diff_us(now, d->relock.tried) < pause_us))
		return;
	d->relock.tried = now;
	d->relock.drives = drives_of(spec);
	qmp_conn_call(d->qmp, "query-named-block-nodes", "{\"flat\":true}", got_nodes, d);
	qmp_conn_call(d->qmp, "query-blockstats", NULL, got_children, d);
}
