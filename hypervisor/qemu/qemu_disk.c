/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: disks that grow, and snapshots in their images, while the guest runs. */
#include "qemu_int.h"

#include <inttypes.h>

static void answered(void *ctx, const struct err *err, const struct json_t *data)
{
	(void)data;
	qemu_step_done(ctx, err);
}

int qemu_resize(void *drv, struct domain *d, unsigned disk, uint64_t bytes, driver_done_fn *done, void *ctx, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf args = { 0 };
	int r = qemu_step_begin(d, STEP_RESIZE, done, ctx, ret_err);

	(void)drv;
	if (r < 0)
		return r;
	buf_printf(&args, "{\"node-name\":\"disk%u\",\"size\":%" PRIu64 "}", disk, bytes);
	qmp_conn_call(d->qmp, "block_resize", buf_cstr(&args), answered, d);
	return 0;
}

static unsigned next_disk(const struct domain *d, unsigned from)
{
	while (from < 64 && !(d->snapshot.disks >> from & 1))
		from++;
	return from;
}

static void thawed(struct domain *d, const struct err *err)
{
	if (d->copies.disks)
		qemu_copies_follow(d, err);
	else
		qemu_step_done(d, err);
}

static void taken(void *ctx, const struct err *err, const struct json_t *data)
{
	(void)data;
	if (((struct domain *)ctx)->snapshot.freeze)
		qemu_quiesce_end(ctx, err, thawed);
	else
		thawed(ctx, err);
}

/*
 * Requests of the copy. With QEMU's 64 the disk is the copy's alone: a guest that got through 100 writes a second got through one or none.
 * With one it keeps half of them or more, and the copy takes twice as long.
 */
#define ONE_AT_A_TIME "\"x-perf\":{\"max-workers\":1}"

/* In one transaction: all disks are kept as they are at one moment, or none. "s-": see storage/dir_scripts.c. */
static void take(struct domain *d)
{
	_cleanup_(buf_free) struct buf args = { 0 };
	const char *comma = "";

	buf_str(&args, "{\"actions\":[");
	for (unsigned i = 0; i < SPEC_DRIVES_MAX; i++) {
		if (d->snapshot.disks >> i & 1)
			buf_printf(&args,
				   "%s{\"type\":\"blockdev-snapshot-internal-sync\",\"data\":{\"device\":\"disk%u\",\"name\":\"s-%s\"}}",
				   comma, i, d->snapshot.name);
		else if (d->copies.disks >> i & 1)
			buf_printf(&args,
				   "%s{\"type\":\"blockdev-backup\",\"data\":{\"job-id\":\"copy%u\",\"device\":\"disk%u\","
				   "\"target\":\"copy%u\",\"sync\":\"full\",\"auto-dismiss\":false," ONE_AT_A_TIME "}}",
				   comma, i, i, i);
		else
			continue;
		comma = ",";
	}
	buf_str(&args, "]}");
	qmp_conn_call_slow(d->qmp, "transaction", buf_cstr(&args), taken, d);
}

static void frozen(struct domain *d, const struct err *err)
{
	if (err->code)
		taken(d, err, NULL);
	else if (!d->qmp)
		taken(d, &(struct err){ .code = -ENOTCONN, .text = "its QEMU does not listen" }, NULL);
	else
		take(d);
}

static void forget_next(struct domain *d);

/* QEMU has no code of its own for one that is not there. */
static void forgotten(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	bool gone = err->code == -EREMOTEIO && (strstr(err->text, "does not exist") || strstr(err->text, "not found"));

	(void)data;
	if (err->code && !gone) {
		thawed(d, err);
		return;
	}
	d->snapshot_disk++;
	forget_next(d);
}

static void forget_next(struct domain *d)
{
	_cleanup_(buf_free) struct buf args = { 0 };
	struct err none = { 0 };

	d->snapshot_disk = next_disk(d, d->snapshot_disk);
	if (d->snapshot_disk < 64) {
		buf_printf(&args, "{\"device\":\"disk%u\",\"name\":\"s-%s\"}", d->snapshot_disk, d->snapshot.name);
		qmp_conn_call_slow(d->qmp, "blockdev-snapshot-delete-internal-sync", buf_cstr(&args), forgotten, d);
	} else if (d->snapshot.take && d->snapshot.freeze) {
		qemu_quiesce_begin(d, frozen);
	} else if (d->snapshot.take) {
		take(d);
	} else {
		qemu_step_done(d, &none);
	}
}

int qemu_snapshot(void *drv, struct domain *d, const struct snapshot_params *params, driver_done_fn *done, void *ctx,
		  struct err *ret_err)
{
	int r;

	(void)drv;
	if (d->copies.waiter.done)
		return err_set(ret_err, -EALREADY, "guest %s: its disks are being copied", d->info.name);
	r = qemu_step_begin(d, STEP_SNAPSHOT, done, ctx, ret_err);
	if (r < 0)
		return r;
	d->snapshot = *params;
	d->snapshot_disk = 0;
	qemu_copies_open(d, params);
	forget_next(d);
	return 0;
}
