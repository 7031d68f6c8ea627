/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: starts and ends keepers. Their program lies beside the launcher. */
#include "qemu_int.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct keeper {
	struct qemu *q;
	struct child *child;
	int line;
	keeper_done_fn *done;
	void *ctx;
};

void qemu_keep_stop(struct keeper *k)
{
	if (k->line >= 0)
		close(k->line);
	k->line = -1;
}

static void keeper_free(struct keeper *k)
{
	qemu_keep_stop(k);
	vec_drop(&k->q->keepers, k);
	free(k);
}

static void ended(void *ctx, const struct child_end *end)
{
	struct keeper was = *(struct keeper *)ctx;
	struct err err = { 0 };

	keeper_free(ctx);
	if (end->status)
		err_set(&err, was.line < 0 ? -ECANCELED : -EIO, "%s",
			end->out_len ? end->out : "domus-keep was killed");
	was.done(was.ctx, &err, err.code ? "" : end->out);
}

int qemu_keep(void *drv, struct domain *d, const char *order, keeper_done_fn *done, void *ctx,
	      struct keeper **ret, struct err *ret_err)
{
	struct qemu *q = drv;
	_cleanup_(mem_freep) char *stem = d ? qemu_path(q->dir, &d->info.uuid, "") : NULL;
	_cleanup_(buf_free) struct buf program = { 0 };
	const char *argv[] = { NULL, stem ?: "", NULL };
	struct keeper *k;
	int line[2], r;

	if (pipe2(line, O_CLOEXEC) < 0)
		return err_set(ret_err, -EIO, "pipe: %s", strerror(errno));
	buf_printf(&program, "%.*s/domus-keep", (int)(strrchr(q->launcher, '/') - q->launcher),
		   q->launcher);
	argv[0] = buf_cstr(&program);
	k = mem_new(struct keeper);
	*k = (struct keeper){ .q = q, .line = line[1], .done = done, .ctx = ctx };
	vec_push(&q->keepers, k);
	r = q->children.ops->spawn(
		q->children.ctx,
		&(struct child_spec){
			.argv = argv, .input = order, .fds = line, .n_fds = 1, .writes = true },
		ended, k, &k->child, ret_err);
	close(line[0]);
	if (r < 0)
		keeper_free(k);
	else
		*ret = k;
	return r;
}

void qemu_keepers_forget(struct qemu *q)
{
	while (q->keepers.n) {
		q->children.ops->cancel(q->children.ctx, q->keepers.v[0]->child);
		keeper_free(q->keepers.v[0]);
	}
	vec_free(&q->keepers);
}
