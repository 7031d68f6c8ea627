/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: copies of disks as they were at one moment, made while the guest goes on. Each is a job of QEMU, "copy3" of disk3,
 * and writes to a node of that name. Jobs stay until they are dismissed, so that nothing depends on an event. */
#include "qemu_int.h"

#include "base/jsonw.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COPY	"copy"
#define LOOK_US (500 * US_PER_MS)
#define END_US	(20 * US_PER_MS) /* a job that is told to end does so at once, or with its last request */

static void call_named(struct domain *d, const char *command, const char *key, const char *name)
{
	_cleanup_(buf_free) struct buf args = { 0 };

	buf_printf(&args, "{\"%s\":\"%s\"}", key, name);
	qmp_conn_call(d->qmp, command, buf_cstr(&args), qmp_ignore, d);
}

/* The first that went wrong tells more than what follows from it. */
static void fails(struct domain *d, int code, const char *text)
{
	if (!d->copies.result.code)
		err_set(&d->copies.result, code, "%s", text);
}

static void opened(void *ctx, const struct err *err, const struct json_t *data)
{
	(void)data;
	if (err->code)
		fails(ctx, err->code, err->text);
}

/* Past the host's cache, as the disk itself: so the copy cannot push out what others need. */
static void open_target(struct domain *d, unsigned disk, const char *path)
{
	_cleanup_(buf_free) struct buf args = { 0 };
	struct jsonw w = jsonw_begin(&args);
	char name[16];

	snprintf(name, sizeof(name), COPY "%u", disk);
	jsonw_object(&w);
	jsonw_kv_str(&w, "driver", qemu_is_device(path) ? "host_device" : "file");
	jsonw_kv_str(&w, "node-name", name);
	jsonw_kv_str(&w, "filename", path);
	jsonw_key(&w, "cache");
	jsonw_object(&w);
	jsonw_kv_bool(&w, "direct", !d->q->cache_writeback);
	jsonw_object_end(&w);
	jsonw_object_end(&w);
	qemu_lend(d, "blockdev-add", buf_cstr(&args), opened, d);
}

void qemu_copies_open(struct domain *d, const struct snapshot_params *params)
{
	env_cancel(&d->q->env, &d->copies.timer);
	d->copies = (struct qemu_copies){ .progress = params->progress };
	for (unsigned i = 0; params->copies && i < SPEC_DRIVES_MAX; i++)
		if (params->copies[i]) {
			d->copies.disks |= UINT64_C(1) << i;
			open_target(d, i, params->copies[i]);
		}
}

static void look(void *ctx);

static void look_after(struct domain *d, int64_t us)
{
	env_timer(&d->q->env, &d->copies.timer, us, look, d);
}

static bool is_copy(const json_t *thing, const char *key)
{
	return strncmp(jsonr_str(thing, key), COPY, strlen(COPY)) == 0;
}

static unsigned disk_of(const json_t *job)
{
	return (unsigned)strtoul(jsonr_str(job, "id") + strlen(COPY), NULL, 10) % SPEC_DRIVES_MAX;
}

static bool has_ended(const json_t *job)
{
	return strcmp(jsonr_str(job, "status"), "concluded") == 0;
}

static void nodes_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	json_t *node;
	size_t i;

	json_array_foreach (data, i, node)
		if (is_copy(node, "node-name"))
			call_named(d, "blockdev-del", "node-name", jsonr_str(node, "node-name"));
	/* QEMU does one thing after the other: when this is answered, they are closed. */
	if (!err->code)
		qmp_conn_call(d->qmp, "query-status", NULL, d->copies.closed, d);
	else if (d->copies.waiter.done)
		look_after(d, LOOK_US);
}

/* True while they go on, and nothing speaks against that. */
static bool go_on(struct domain *d, const json_t *jobs)
{
	uint64_t done = 0, all = 0;
	bool runs = false;
	json_t *job;
	size_t i;

	json_array_foreach (jobs, i, job) {
		if (!is_copy(job, "id"))
			continue;
		d->copies.disks |= UINT64_C(1) << disk_of(job);
		if (*jsonr_str(job, "error"))
			fails(d, -EIO, jsonr_str(job, "error"));
		if (has_ended(job))
			d->copies.ended |= UINT64_C(1) << disk_of(job);
		else
			runs = true;
		done += (uint64_t)json_integer_value(json_object_get(job, "current-progress"));
		all += (uint64_t)json_integer_value(json_object_get(job, "total-progress"));
	}
	if (!runs || d->copies.result.code || !d->copies.waiter.done)
		return false;
	if (d->copies.progress && all)
		d->copies.progress(d->copies.waiter.ctx, (unsigned)(done * 100 / all));
	return true;
}

/* Those that have ended go; those that are not wanted any more are ended first. */
static bool end_all(struct domain *d, const json_t *jobs)
{
	bool any = false;
	json_t *job;
	size_t i;

	json_array_foreach (jobs, i, job) {
		if (!is_copy(job, "id"))
			continue;
		any = true;
		call_named(d, has_ended(job) ? "job-dismiss" : "job-cancel", "id", jsonr_str(job, "id"));
	}
	return any;
}

static void jobs_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	if (err->code) {
		/* An adoption asks anew by itself, when it is connected again. */
		if (d->copies.waiter.done)
			look_after(d, LOOK_US);
	} else if (go_on(d, data)) {
		look_after(d, LOOK_US);
	} else if (end_all(d, data)) {
		look_after(d, END_US);
	} else {
		qmp_conn_call(d->qmp, "query-named-block-nodes", "{\"flat\":true}", nodes_known, d);
	}
}

static void look(void *ctx)
{
	struct domain *d = ctx;

	if (d->qmp)
		qmp_conn_call(d->qmp, "query-jobs", NULL, jobs_known, d);
	else
		look_after(d, LOOK_US);
}

void qemu_copies_end(struct domain *d, qmp_done_fn *closed)
{
	d->copies.closed = closed;
	env_cancel(&d->q->env, &d->copies.timer);
	look(d);
}

/* Whoever looks at them next ends them. */
void qemu_snapshot_stop(void *drv, struct domain *d)
{
	(void)drv;
	qemu_quiesce_release(d);
	if (d->copies.waiter.done || (d->step == STEP_SNAPSHOT && d->copies.disks))
		fails(d, -ECANCELED, "cancelled");
}

void qemu_copies_ended(struct domain *d)
{
	if (d->info.state != DOMAIN_IO_ERROR)
		return;
	for (unsigned i = 0; i < SPEC_DRIVES_MAX; i++)
		if (d->copies.disks >> i & 1 && !d->info.fills[i])
			d->info.fills[i] = 1;
	d->info.may_heal = true;
	qemu_event(d, DOMAIN_EV_FILLS, "it stands since its disk could not be copied");
}

static void all_closed(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	struct qemu_waiter waiter = d->copies.waiter;
	struct err result;

	(void)data;
	if (err->code) {
		look_after(d, LOOK_US);
		return;
	}
	if (d->copies.ended != d->copies.disks)
		fails(d, -EIO, "QEMU does not know of all copies any more");
	result = d->copies.result;
	if (result.code)
		err_set(&result, d->copies.result.code, "guest %s: cannot copy its disks: %s", d->info.name, d->copies.result.text);
	d->copies.waiter = (struct qemu_waiter){ 0 };
	qemu_copies_ended(d);
	waiter.done(waiter.ctx, &result);
}

void qemu_copies_follow(struct domain *d, const struct err *begun)
{
	if (begun->code)
		fails(d, begun->code, begun->text);
	d->copies.waiter = d->waiter;
	d->waiter = (struct qemu_waiter){ 0 };
	d->step = STEP_NONE;
	qemu_copies_end(d, all_closed);
}
