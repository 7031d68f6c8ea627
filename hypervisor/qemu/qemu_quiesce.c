/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: freezes a guest's file systems for the moment of a snapshot or a clone.
 *
 * A keeper does it (backup/freeze.c), since it outlives this agent, and thaws when its line closes. */
#include "qemu_int.h"

static void go_on(struct domain *d, const struct err *err)
{
	qemu_then_fn *then = TAKE_PTR(d->quiesce.then);

	/* The end of the process answers the step. */
	if (then && d->info.state != DOMAIN_ENDING)
		then(d, err);
}

static void report_end(void *domain)
{
	struct domain *d = domain;
	struct err result = d->quiesce.result;

	d->quiesce.result = (struct err){ 0 };
	go_on(d, &result);
}

static void keeper_spoke(void *domain)
{
	struct domain *d = domain;

	if (!d->quiesce.ends)
		go_on(d, &(struct err){ 0 });
}

static void keeper_ended(void *domain, const struct err *err, const char *result)
{
	const char *last = strrchr(err->text, '\n'); /* behind the line that told of the freeze */
	struct domain *d = domain;

	(void)result;
	d->quiesce.keeper = NULL;
	if (err->code && !d->quiesce.result.code)
		err_set(&d->quiesce.result, -EIO, "%s", last ? last + 1 : err->text);
	if (d->quiesce.ends)
		report_end(d);
	else
		go_on(d, &(struct err){ 0 });
}

void qemu_quiesce_begin(struct domain *d, qemu_then_fn *then)
{
	struct qemu_quiesce *f = &d->quiesce;

	qemu_quiesce_forget(d);
	f->then = then;
	if (qemu_keep(d->q, d, KEEPER_HOLD, keeper_ended, d, &f->keeper, &f->result) < 0)
		env_defer(&d->q->env, &f->timer, report_end, d);
	else
		qemu_keep_listen(f->keeper, keeper_spoke);
}

void qemu_quiesce_release(struct domain *d)
{
	if (d->quiesce.keeper)
		qemu_keep_stop(d->quiesce.keeper);
}

void qemu_quiesce_end(struct domain *d, const struct err *err, qemu_then_fn *then)
{
	if (err->code)
		d->quiesce.result = *err;
	d->quiesce.ends = true;
	d->quiesce.then = then;
	qemu_quiesce_release(d);
	if (!d->quiesce.keeper)
		report_end(d);
}

void qemu_quiesce_forget(struct domain *d)
{
	if (d->quiesce.keeper)
		qemu_keep_abandon(d->quiesce.keeper);
	env_cancel(&d->q->env, &d->quiesce.timer);
	d->quiesce = (struct qemu_quiesce){ 0 };
}
