/* SPDX-License-Identifier: Apache-2.0
 * The commands for a mirror. QEMU's own switch is not used: it would come before the ledger's commit,
 * and would leave the drive with another node name than a fresh start gives it. */
#include "qemu_mirror_plan.h"

#include "qemu/machine/qemu_parts.h"
#include "qemu_int.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define PARKED     "parked"
#define BUFFER_MAX (UINT64_C(64) << 20) /* QEMU makes 16 requests of it */

static json_t *name_of(const struct mirror_target *t)
{
	return json_sprintf(QEMU_MIRROR "%u", t->drive->at.slot);
}

/*
 * swtpm writes past QEMU, and the variables lie below another node, which blockdev-mirror refuses.
 * Both are small, and are copied while the guest stands still.
 */
static bool is_copied_last(const struct mirror_target *t)
{
	return t->drive->at.slot >= SPEC_SLOT_VARS;
}

/* aio=threads: see docs/safety.md. */
static void open_target(const struct mirror_target *t, bool cached, qemu_plan *out)
{
	json_t *size = strcmp(t->format, "raw") ? NULL : json_integer((json_int_t)t->size);

	qemu_plan_add(out, ACT_CALL, "blockdev-add",
		      "{s:s, s:o, s:o*, s:s, s:{s:b}, s:{s:s, s:s, s:s}}", "driver", t->format,
		      "node-name", name_of(t), "size", size, "discard",
		      t->sparse ? "unmap" : "ignore", "cache", "direct", !cached, "file", "driver",
		      qemu_is_device(t->path) ? "host_device" : "file", "aio", "threads",
		      "filename", t->path);
}

/* Takes @more. A job stays until it is dismissed, so that nothing depends on an event. */
static void begin_job(const char *command, const struct mirror_target *t, json_t *more,
		      qemu_plan *out)
{
	char node[32];
	json_t *job = json_pack("{s:o, s:s, s:o, s:s, s:b}", "job-id", name_of(t), "device",
				qemu_node_name(t->drive, node), "target", name_of(t), "sync",
				"full", "auto-dismiss", 0);

	json_object_update_new(job, more);
	qemu_plan_add(out, ACT_CALL, command, "o", job);
}

/* QEMU sends a whole buffer before it looks at the limit. For "stop" see qemu_mirror_error. */
static json_t *mirror_options(uint64_t bytes_per_s)
{
	uint64_t buffer =
		bytes_per_s && bytes_per_s / 4 < BUFFER_MAX ? bytes_per_s / 4 : BUFFER_MAX;

	return json_pack("{s:s, s:I, s:I}", "on-target-error", "stop", "speed",
			 (json_int_t)bytes_per_s, "buf-size", (json_int_t)buffer);
}

size_t qemu_mirror_plan_begin(const struct mirror_params *p, bool cached, qemu_plan *out)
{
	size_t jobs = 0;

	for (const struct mirror_target *t = p->targets; t < p->targets + p->n_targets; t++) {
		open_target(t,
			    cached || t->drive->cache == SPEC_WRITEBACK ||
				    t->drive->cache == SPEC_WRITETHROUGH,
			    out);
		if (is_copied_last(t))
			continue;
		begin_job("blockdev-mirror", t, mirror_options(p->bytes_per_s), out);
		jobs++;
	}
	return jobs;
}

void qemu_mirror_plan_finish(const struct mirror_params *p, qemu_plan *out)
{
	for (const struct mirror_target *t = p->targets; t < p->targets + p->n_targets; t++)
		if (is_copied_last(t))
			begin_job("blockdev-backup", t, NULL, out);
		else
			qemu_plan_add(out, ACT_TRY, "block-job-set-speed", "{s:o, s:i}", "device",
				      name_of(t), "speed", 0);
}

static json_int_t vars_bytes(void)
{
	return strtol(QEMU_VARS_BYTES, NULL, 10);
}

static json_t *device_path(const struct spec_disk *drive)
{
	return json_sprintf("/machine/peripheral/vdisk%u", drive->at.slot);
}

static void attach(const struct spec_disk *drive, const char *node, qemu_plan *out)
{
	if (drive->at.slot == SPEC_SLOT_VARS)
		qemu_plan_add(out, ACT_CALL, "blockdev-reopen", "{s:[{s:s, s:s, s:s, s:I}]}",
			      "options", "driver", "raw", "node-name", "uefi-vars", "file", node,
			      "size", vars_bytes());
	else
		qemu_plan_add(out, ACT_CALL, "qom-set", "{s:o, s:s, s:s}", "path",
			      device_path(drive), "property", "drive", "value", node);
}

/*
 * A disk that is parked has no sectors, so it could acknowledge no write. An earlier try may have
 * left it parked, and QEMU aborts if a device is given the node that it has.
 */
static void park(const struct spec_disk *drive, qemu_plan *out)
{
	bool is_vars = drive->at.slot == SPEC_SLOT_VARS;

	if (!is_vars)
		qemu_plan_add(out, ACT_LOOK, "qom-get", "{s:o, s:s}", "path", device_path(drive),
			      "property", "drive");
	qemu_plan_add(out, ACT_TRY, "blockdev-add", "{s:s, s:s, s:I}", "driver", "null-co",
		      "node-name", PARKED, "size", is_vars ? vars_bytes() : 0);
	attach(drive, PARKED, out);
	STRCPY(out->v[out->n - 1].without, PARKED);
}

void qemu_mirror_plan_switch(const struct qemu_argv_args *a, const struct spec_disk *drive,
			     qemu_plan *out)
{
	_cleanup_(qemu_parts_free) qemu_parts parts = { 0 };
	struct qemu_action *action;
	char node[32];

	park(drive, out);
	qemu_plan_add(out, ACT_LOOK, "query-named-block-nodes", "{s:b}", "flat", 1);
	qemu_plan_close(drive, out);
	qemu_volume_parts(a, drive, &parts);
	action = qemu_plan_add(out, ACT_CALL, "blockdev-add", NULL);
	action->arguments = qemu_part_json(&parts.v[parts.n - 1]);
	attach(drive, qemu_node_name(drive, node), out);
	qemu_plan_add(out, ACT_CALL, "blockdev-del", "{s:s}", "node-name", PARKED);
}
