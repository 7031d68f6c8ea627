/* SPDX-License-Identifier: Apache-2.0
 * Keepers (hypervisor/backup_worker.h): domus-keep backs up a stopped guest, and domus-xen moves memory. */
#include "xen_priv.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct keeper {
	struct xen *x;
	struct domain *d; /* for memory; else there is @child */
	struct child *child;
	int line; /* KEEPER_LINE, or -1 */
	keeper_done_fn *done;
	void *ctx;
};

/* Xen cannot be interrupted while it moves memory to or from a volume. */
void xen_keep_stop(struct keeper *k)
{
	if (k->line >= 0)
		close(k->line);
	k->line = -1;
}

void keeper_free(struct keeper *k)
{
	xen_keep_stop(k);
	if (k->child)
		k->x->children.ops->cancel(k->x->children.ctx, k->child);
	if (k->d)
		k->d->keeper = NULL;
	vec_drop(&k->x->keepers, k);
	free(k);
}

void keeper_finish(struct keeper *k, const struct err *err, const char *result)
{
	struct keeper was = *k;

	keeper_free(k);
	was.done(was.ctx, err, err->code ? "" : result);
}

static void backed_up(void *ctx, const struct child_end *end)
{
	struct keeper *k = ctx;
	struct err err = { 0 };

	k->child = NULL;
	if (end->status)
		err_set(&err, k->line < 0 ? -ECANCELED : -EIO, "%s",
			end->out_len ? end->out : "domus-keep was killed");
	keeper_finish(k, &err, end->out);
}

static int back_up(struct keeper *k, const char *order, struct err *ret_err)
{
	const char *const argv[] = { k->x->keeper, "", NULL };
	int line[2], r;
	const struct child_spec spec = {
		.argv = argv, .input = order, .fds = &line[0], .n_fds = 1, .writes = true
	};

	if (pipe2(line, O_CLOEXEC) < 0)
		return err_set(ret_err, -EIO, "pipe: %s", strerror(errno));
	k->line = line[1];
	r = k->x->children.ops->spawn(k->x->children.ctx, &spec, backed_up, k, &k->child, ret_err);
	close(line[0]);
	return r;
}

static void after_memory(struct domain *d, const struct xen_status *s)
{
	char bytes[24];

	snprintf(bytes, sizeof(bytes), "%llu", (unsigned long long)s->bytes);
	keeper_finish(d->keeper, &s->err, bytes);
}

static int move_memory(struct keeper *k, struct domain *d, const char *text, struct err *ret_err)
{
	json_auto_t *order = json_loads(text, 0, NULL);
	bool loads = json_is_true(json_object_get(order, "load"));

	if (!json_object_get(order, "memory"))
		return err_set(ret_err, -ENOTSUP,
			       "a running Xen guest cannot be backed up; stop it first");
	if (d->work.after || d->end_reason[0])
		return err_set(ret_err, -EALREADY, "guest %s: Xen is busy with it", d->info.name);
	k->d = d;
	d->keeper = k;
	if (!loads)
		d->info.state = DOMAIN_SENDING;
	domain_work(d,
		    (struct work){ loads ? XEN_LOAD : XEN_SAVE, json_incref(order), after_memory });
	return 0;
}

int xen_keep(void *drv, struct domain *d, const char *order, keeper_done_fn *done, void *ctx,
	     struct keeper **ret, struct err *ret_err)
{
	struct keeper *k = mem_new(struct keeper);
	int r;

	*k = (struct keeper){ .x = drv, .line = -1, .done = done, .ctx = ctx };
	vec_push(&k->x->keepers, k);
	r = d ? move_memory(k, d, order, ret_err) : back_up(k, order, ret_err);
	if (r < 0)
		keeper_free(k);
	else
		*ret = k;
	return r;
}
