/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: images on devices that grow. QEMU tells when one is about to fill its device, and whether a guest stands
 * for want of space. */
#include "qemu_int.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#define MIB (UINT64_C(1) << 20)
/* A quarter of the device, and no more than this, is left when QEMU tells: what a guest writes while lvm is at it has to fit in. */
#define LEFT_MAX (512 * MIB)

/* The number in "disk3-file", between these two; -1: it is none of ours. */
static int disk_in(const char *text, const char *before, const char *after)
{
	size_t len = strlen(before);
	char *end;
	unsigned long n;

	if (strncmp(text, before, len) != 0 || text[len] < '0' || text[len] > '9')
		return -1;
	n = strtoul(text + len, &end, 10);
	return strncmp(end, after, strlen(after)) == 0 && n < SPEC_DRIVES_MAX ? (int)n : -1;
}

/*
 * QEMU itself remembers how large it was. The kernel's own file systems answer at once, and no others are asked, whatever QEMU says; 0: not
 * known.
 */
static uint64_t size_of(const char *path)
{
	char file[64], text[32] = "";
	struct stat st;
	FILE *size;

	if (strncmp(path, "/dev/", 5) != 0 || strstr(path, "/../") || stat(path, &st) < 0 || !S_ISBLK(st.st_mode))
		return 0;
	snprintf(file, sizeof(file), "/sys/dev/block/%u:%u/size", major(st.st_rdev), minor(st.st_rdev));
	size = fopen(file, "re");
	if (!size)
		return 0;
	if (!fgets(text, sizeof(text), size))
		text[0] = '\0';
	fclose(size);
	return strtoull(text, NULL, 10) * 512;
}

static void set(void *ctx, const struct err *err, const struct json_t *data)
{
	(void)ctx;
	(void)err;
	(void)data;
}

static void watch(struct domain *d, const char *node, uint64_t size)
{
	_cleanup_(buf_free) struct buf args = { 0 };
	uint64_t left = size / 4 < LEFT_MAX ? size / 4 : LEFT_MAX;

	buf_printf(&args, "{\"node-name\":\"%s\",\"write-threshold\":%" PRIu64 "}", node, size - left);
	qmp_conn_call(d->qmp, "block-set-write-threshold", buf_cstr(&args), set, d);
}

static void nodes_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	json_t *node;
	size_t i;

	if (err->code || d->info.state == DOMAIN_ENDING)
		return;
	json_array_foreach (data, i, node) {
		int disk = disk_in(jsonr_str(node, "node-name"), "disk", QEMU_DISK_FILE);
		char name[32], path[PATH_MAX];
		uint64_t size = disk < 0 ? 0 : size_of(qemu_real_path(d, jsonr_str(node, "file"), path));

		if (!size)
			continue;
		snprintf(name, sizeof(name), "disk%d" QEMU_DISK_FILE, disk);
		d->device_size[disk] = size;
		d->info.fills[disk] = 0;
		watch(d, name, size);
	}
}

static void room_watch(struct domain *d)
{
	if (d->qmp)
		qmp_conn_call(d->qmp, "query-named-block-nodes", "{\"flat\":true}", nodes_known, d);
}

void qemu_grown(void *drv, struct domain *d)
{
	(void)drv;
	room_watch(d);
}

void qemu_room_event(struct domain *d, const struct json_t *data)
{
	int disk = disk_in(jsonr_str(data, "node-name"), "disk", QEMU_DISK_FILE);

	if (disk < 0 || !d->device_size[disk])
		return;
	d->info.fills[disk] = d->device_size[disk];
	qemu_event(d, DOMAIN_EV_FILLS, "an image has nearly filled its device");
}

/* QEMU names a node with options by all of them, in JSON. */
static bool is_device(const char *file)
{
	return !strncmp(file, "/dev/", 5) || strstr(file, "\"host_device\"");
}

bool qemu_room_may_heal(const char *status, const char *file)
{
	return !strcmp(status, "nospace") || (!strcmp(status, "failed") && !is_device(file));
}

/* Of a disk in a file, or a server's, only this is known: that it took no more. */
static void status_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	json_t *block;
	size_t i;

	if (err->code || d->info.state != DOMAIN_IO_ERROR)
		return;
	json_array_foreach (data, i, block) {
		int disk = disk_in(strstr(jsonr_str(block, "qdev"), "vdisk") ?: "", "vdisk", "");
		const char *file = jsonr_str(json_object_get(block, "inserted"), "file");
		char path[PATH_MAX];

		if (disk < 0 || !qemu_room_may_heal(jsonr_str(block, "io-status"), qemu_real_path(d, file, path)))
			continue;
		if (d->copies.disks >> disk & 1 && strcmp(jsonr_str(block, "io-status"), "nospace") != 0)
			continue; /* it may be the copy's error: see qemu_copies_ended */
		d->info.fills[disk] = d->device_size[disk] ? d->device_size[disk] : 1;
		d->info.may_heal = true;
	}
	if (d->info.may_heal)
		qemu_event(d, DOMAIN_EV_FILLS, "it waits for its disk");
}

void qemu_room_begin(struct domain *d)
{
	if (d->info.state == DOMAIN_RUNNING) {
		d->info.may_heal = false;
		/* Of a file nothing more is known than that it took no more once. */
		for (unsigned i = 0; i < SPEC_DRIVES_MAX; i++)
			if (!d->device_size[i])
				d->info.fills[i] = 0;
		room_watch(d);
	} else if (d->info.state == DOMAIN_IO_ERROR && d->qmp) {
		qmp_conn_call(d->qmp, "query-block", NULL, status_known, d);
	}
}
