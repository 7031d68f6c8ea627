/* SPDX-License-Identifier: Apache-2.0
 * Keepers (hypervisor/backup_worker.h): domus-keep backs up disks, and domus-xen moves memory. */
#include "xen_priv.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct keeper {
	struct xen *x;
	struct domain *d;    /* NULL: the guest is stopped */
	struct child *child; /* NULL: it moves memory */
	int line;            /* KEEPER_LINE, or -1 */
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

static void keeper_finish(struct keeper *k, const struct err *err, const char *result)
{
	struct keeper was = *k;

	keeper_free(k);
	was.done(was.ctx, err, err->code ? "" : result);
}

void keeper_lose_domain(struct keeper *k, const struct err *why)
{
	xen_keep_stop(k);
	if (k->child)
		TAKE_PTR(k->d)->keeper = NULL;
	else
		keeper_finish(k, why, "");
}

static void backed_up(void *ctx, const struct child_end *end)
{
	struct keeper *k = ctx;
	struct err err = { 0 };

	k->child = NULL;
	if (end->status && k->d)
		domain_wake(k->d); /* it may have left the valves suspended */
	if (end->status)
		err_set(&err, k->line < 0 ? -ECANCELED : -EIO, "%s",
			end->out_len ? end->out : "domus-keep was killed");
	keeper_finish(k, &err, end->out);
}

static int back_up(struct keeper *k, const char *const *argv, const char *order,
		   struct err *ret_err)
{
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

static int back_up_running(struct keeper *k, json_t *order, struct err *ret_err)
{
	_cleanup_(mem_freep) char *text = NULL;
	char uuid[ID_TEXT_SIZE];
	const char *const argv[] = { k->x->program, xen_verb_text(XEN_BACKUP), k->x->run_dir,
				     id_text(&k->d->info.uuid, uuid), NULL };

	json_object_set_new(order, "keeper", json_string(k->x->keeper));
	text = json_dumps(order, JSON_COMPACT);
	return back_up(k, argv, text, ret_err);
}

static int keep_running(struct keeper *k, struct domain *d, const char *text, struct err *ret_err)
{
	json_auto_t *order = json_loads(text, 0, NULL);
	bool loads = json_is_true(json_object_get(order, "load"));

	if (d->work.after || d->end_reason[0] || d->keeper)
		return err_set(ret_err, -EALREADY, "guest %s: Xen is busy with it", d->info.name);
	k->d = d;
	d->keeper = k;
	if (!json_object_get(order, "memory"))
		return back_up_running(k, order, ret_err);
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
	r = d ? keep_running(k, d, order, ret_err)
	      : back_up(k, (const char *[]){ k->x->keeper, "", NULL }, order, ret_err);
	if (r < 0)
		keeper_free(k);
	else
		*ret = k;
	return r;
}
