/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: keys, pictures of the screen, and what a guest uses. */
#include "qemu_int.h"

#include "base/jsonw.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* In the monitors' folder, which is root's alone, and only until it has been read. */
static char *screen_path(const struct domain *d)
{
	return qemu_path(d->q->dir, &d->info.uuid, "png");
}

static void remove_screen(const struct domain *d)
{
	_cleanup_(mem_freep) char *path = screen_path(d);

	unlink(path);
}

void qemu_visit_done(struct domain *d, enum visit_kind kind, const struct visit_result *result)
{
	struct visit visit = d->visits[kind];

	d->visits[kind] = (struct visit){ 0 };
	if (visit.done)
		visit.done(visit.ctx, result);
}

static void keys_sent(void *ctx, const struct err *err, const struct json_t *data)
{
	(void)data;
	qemu_visit_done(ctx, VISIT_KEYS, &(struct visit_result){ .err = *err });
}

static void send_keys(struct domain *d)
{
	const struct chord *chord = &d->visits[VISIT_KEYS].chord;
	_cleanup_(buf_free) struct buf args = { 0 };

	buf_str(&args, "{\"keys\":[");
	for (size_t i = 0; i < chord->n; i++)
		buf_printf(&args, "%s{\"type\":\"qcode\",\"data\":\"%s\"}", i ? "," : "",
			   chord->keys[i]);
	buf_str(&args, "]}");
	qmp_conn_call(d->qmp, "send-key", args.data, keys_sent, d);
}

static int read_screen(const struct domain *d, struct buf *out, struct err *ret_err)
{
	_cleanup_(mem_freep) char *path = screen_path(d);
	FILE *f = fopen(path, "re");
	char chunk[65536];
	size_t n;

	if (!f)
		return err_set(ret_err, -EIO, "%s: %s", path, strerror(errno));
	while (out->len <= VISIT_SCREEN_MAX && (n = fread(chunk, 1, sizeof(chunk), f)) > 0)
		buf_add(out, chunk, n);
	fclose(f);
	if (out->len > VISIT_SCREEN_MAX)
		return err_set(ret_err, -EFBIG, "the picture is too large: use domus guest vnc");
	return 0;
}

static void screen_dumped(void *ctx, const struct err *err, const struct json_t *data)
{
	struct visit_result result = { .err = *err };

	(void)data;
	if (!err->code)
		read_screen(ctx, &result.png, &result.err);
	remove_screen(ctx);
	qemu_visit_done(ctx, VISIT_SCREEN, &result);
	buf_free(&result.png);
}

static void dump_screen(struct domain *d)
{
	_cleanup_(mem_freep) char *path = screen_path(d);
	_cleanup_(buf_free) struct buf args = { 0 };
	struct jsonw j = jsonw_begin(&args);

	jsonw_object(&j);
	jsonw_kv_str(&j, "filename", path);
	jsonw_kv_str(&j, "format", "png");
	jsonw_object_end(&j);
	qemu_lend(d, "screendump", args.data, screen_dumped, d);
}

static void disks_counted(void *ctx, const struct err *err, const struct json_t *data)
{
	struct visit_result result = { .err = *err, .usage = ((struct domain *)ctx)->usage };

	if (!err->code)
		qemu_usage_read(ctx, data, &result.usage, &result.err);
	qemu_visit_done(ctx, VISIT_USAGE, &result);
}

static void cpus_listed(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	if (!err->code)
		qemu_usage_read_wait(d, data, &d->usage);
}

/* QEMU answers in order. */
static void count_usage(struct domain *d)
{
	d->usage = (struct usage){ 0 };
	qmp_conn_call(d->qmp, "query-cpus-fast", NULL, cpus_listed, d);
	qmp_conn_call(d->qmp, "query-blockstats", NULL, disks_counted, d);
}

static bool is_busy(const struct domain *d, enum visit_kind kind)
{
	return !d->qmp || d->visits[kind].done ||
	       (kind == VISIT_INFO && d->visits[VISIT_PING].done);
}

int qemu_visit(void *drv, struct domain *d, const struct visit *visit, struct err *ret_err)
{
	static void (*const begin[VISIT_KIND_MAX])(struct domain *) = {
		[VISIT_KEYS] = send_keys, [VISIT_SCREEN] = dump_screen, [VISIT_USAGE] = count_usage,
		[VISIT_PING] = qemu_ping, [VISIT_INFO] = qemu_ask_info,
	};

	(void)drv;
	if (visit_check(visit->kind, &d->info, ret_err) < 0)
		return -EINVAL;
	if (is_busy(d, visit->kind))
		return err_set(ret_err, -EBUSY, "the process of %s is busy: try again",
			       d->info.name);
	d->visits[visit->kind] = *visit;
	begin[visit->kind](d);
	return 0;
}

void qemu_visits_end(struct domain *d)
{
	struct visit_result result = { 0 };

	remove_screen(d);
	err_set(&result.err, -ECHILD, "the process of %s is gone", d->info.name);
	for (enum visit_kind kind = 0; kind < VISIT_KIND_MAX; kind++)
		qemu_visit_done(d, kind, &result);
}
