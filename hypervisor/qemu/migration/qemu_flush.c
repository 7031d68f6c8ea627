/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: what a guest's disks still hold in caches is written before QEMU stops the guest for a migration.
 *
 * QEMU flushes all images while the guest stands still. On a slow disk with much in its cache that takes longer than the guest may
 * stand, and looks as if the target were silent. So the files are flushed from outside while the guest runs: before it is sent, and again
 * and again until it stops. */
#include "qemu/qemu_int.h"

#include <jansson.h>
#include <string.h>

#define FIRST_US (60 * US_PER_S) /* a disk that takes longer is not waited for */
#define PAUSE_US (5 * US_PER_S)

static void ended(struct domain *d)
{
	void (*then)(struct domain *) = d->flush.then;

	d->flush.then = NULL;
	if (then)
		then(d);
}

static void again(void *ctx)
{
	struct domain *d = ctx;

	if (d->info.state == DOMAIN_SENDING)
		qemu_flush(d, NULL);
}

static void synced(void *ctx, const struct child_end *end)
{
	struct domain *d = ctx;

	(void)end;
	d->flush.child = NULL;
	env_timer(&d->q->env, &d->flush.timer, PAUSE_US, again, d);
	ended(d);
}

/* The files and devices that it writes to; a server's disks have no path here. */
static bool is_written(const json_t *node)
{
	const char *driver = jsonr_str(node, "drv");

	return !json_is_true(json_object_get(node, "ro")) && jsonr_str(node, "file")[0] == '/' &&
	       (strcmp(driver, "file") == 0 || strcmp(driver, "host_device") == 0);
}

static void nodes_known(void *ctx, const struct err *err, const struct json_t *data)
{
	const char *argv[2 + SPEC_DRIVES_MAX + 1] = { "/usr/bin/sync", "--data" };
	const struct child_spec spec = { .argv = argv, .deadline_us = FIRST_US };
	struct domain *d = ctx;
	const json_t *node;
	char paths[ARRAY_SIZE(argv)][PATH_MAX];
	struct err failed;
	size_t i, n = 2;

	json_array_foreach(data, i, node)
		if (is_written(node) && n < ARRAY_SIZE(argv) - 1) {
			argv[n] = qemu_real_path(d, jsonr_str(node, "file"), paths[n]);
			n++;
		}
	if (err->code || n == 2 || d->flush.child ||
	    d->q->children.ops->spawn(d->q->children.ctx, &spec, synced, d, &d->flush.child,
				      &failed) < 0)
		ended(d);
}

void qemu_flush(struct domain *d, void (*then)(struct domain *d))
{
	if (then)
		d->flush.then = then;
	if (d->qmp)
		qmp_conn_call(d->qmp, "query-named-block-nodes", "{\"flat\":true}", nodes_known, d);
	else
		ended(d);
}

void qemu_flush_end(struct domain *d)
{
	env_cancel(&d->q->env, &d->flush.timer);
	if (d->flush.child)
		d->q->children.ops->cancel(d->q->children.ctx, TAKE_PTR(d->flush.child));
	d->flush.then = NULL;
}
