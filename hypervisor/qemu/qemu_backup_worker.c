/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: starts and ends keepers. Their program lies beside the launcher. */
#include "qemu_int.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define THAW_LOOK_US (200 * US_PER_MS)

struct keeper {
	struct qemu *q;
	struct child *child; /* NULL while @timer waits for the thaw */
	struct env_timer *timer;
	char *stem;
	bool sweeps;
	int line, far_end;
	keeper_done_fn *done; /* NULL: it is abandoned */
	void (*spoke)(void *ctx);
	void *ctx;
};

void qemu_keep_stop(struct keeper *k)
{
	if (k->line >= 0)
		close(k->line);
	k->line = -1;
}

void qemu_keep_listen(struct keeper *k, void (*spoke)(void *ctx))
{
	k->spoke = spoke;
}

void qemu_keep_abandon(struct keeper *k)
{
	k->done = NULL;
	k->spoke = NULL;
	qemu_keep_stop(k);
}

static void keeper_free(struct keeper *k)
{
	qemu_keep_stop(k);
	vec_drop(&k->q->keepers, k);
	env_cancel(&k->q->env, &k->timer);
	close(k->far_end);
	free(k->stem);
	free(k);
}

static void sweep(void *keeper);

static void ended(void *ctx, const struct child_end *end)
{
	struct keeper *k = ctx, was = *k;
	struct err err = { 0 };

	k->child = NULL;
	if (end->signo && k->stem && qemu_slice_freezes(k->q)) {
		k->sweeps = true;
		sweep(k);
		return;
	}
	keeper_free(k);
	if (end->status)
		err_set(&err, was.line < 0 ? -ECANCELED : -EIO, "%s",
			was.sweeps     ? "its node was frozen meanwhile"
			: end->out_len ? end->out
				       : "domus-keep was killed");
	if (was.done)
		was.done(was.ctx, &err, err.code ? "" : end->out);
}

static void said(void *keeper, const char *text, size_t len)
{
	const struct keeper *k = keeper;

	(void)text, (void)len;
	if (k->spoke)
		k->spoke(k->ctx);
}

static int spawn(struct keeper *k, const char *order, struct err *ret_err)
{
	const struct qemu *q = k->q;
	_cleanup_(buf_free) struct buf program = { 0 };
	const char *argv[] = { NULL, k->stem ?: "", NULL };
	const struct child_spec spec = { .argv = argv,
					 .input = order,
					 .fds = &k->far_end,
					 .n_fds = 1,
					 .writes = true,
					 .said = said };

	buf_printf(&program, "%.*s/domus-keep", (int)(strrchr(q->launcher, '/') - q->launcher),
		   q->launcher);
	argv[0] = buf_cstr(&program);
	return q->children.ops->spawn(q->children.ctx, &spec, ended, k, &k->child, ret_err);
}

/* A freeze kills all of a keeper's processes, and the guest's file systems may still wait for their thaw. */
static void sweep(void *keeper)
{
	struct keeper *k = keeper;

	if (qemu_slice_freezes(k->q))
		env_timer(&k->q->env, &k->timer, THAW_LOOK_US, sweep, k);
	else if (spawn(k, "{\"sweep\":true}", NULL) < 0)
		ended(k, &(struct child_end){ .status = 1 });
}

int qemu_keep(void *drv, struct domain *d, const char *order, keeper_done_fn *done, void *ctx,
	      struct keeper **ret, struct err *ret_err)
{
	struct qemu *q = drv;
	struct keeper *k;
	int line[2], r;

	if (pipe2(line, O_CLOEXEC) < 0)
		return err_set(ret_err, -EIO, "pipe: %s", strerror(errno));
	k = mem_new(struct keeper);
	*k = (struct keeper){
		.q = q, .line = line[1], .far_end = line[0], .done = done, .ctx = ctx
	};
	k->stem = d ? qemu_path(q->dir, &d->info.uuid, "") : NULL;
	vec_push(&q->keepers, k);
	r = spawn(k, order, ret_err);
	if (r < 0)
		keeper_free(k);
	else
		*ret = k;
	return r;
}

void qemu_keepers_forget(struct qemu *q)
{
	while (q->keepers.n) {
		if (q->keepers.v[0]->child)
			q->children.ops->cancel(q->children.ctx, q->keepers.v[0]->child);
		keeper_free(q->keepers.v[0]);
	}
	vec_free(&q->keepers);
}
