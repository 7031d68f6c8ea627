/* SPDX-License-Identifier: Apache-2.0
 * A guest's runs of domus-xen, one at a time: its end before all, else its work, else a look.
 *
 * The driver keeps no state of its own but SENDING and ENDING. Each run tells what Xen shows. */
#include "xen_priv.h"

#include <stdlib.h>
#include <unistd.h>

#define LINGER_US (5 * US_PER_S)

static void advance(void *ctx);

struct domain *domain_new(struct xen *x, const struct id *uuid, struct xen_record *record)
{
	struct domain *d = mem_new(struct domain);

	*d = (struct domain){ .x = x, .files.uuid = *uuid, .record = *record, .stream = -1 };
	*record = (struct xen_record){ 0 };
	STRCPY(d->files.dir, x->guests_dir);
	d->info = (struct domain_info){ .uuid = *uuid,
					.epoch = d->record.epoch,
					.note = d->record.note,
					.total_bytes = (uint64_t)d->record.spec->memory_mib << 20 };
	STRCPY(d->info.name, d->record.spec->name);
	vec_push(&x->domains, d);
	return d;
}

static void drop_work(struct domain *d)
{
	run_cancel(TAKE_PTR(d->run));
	json_decref(d->work.order);
	d->work = (struct work){ 0 };
	d->begun = false;
	migrate_close(d);
}

void domain_free(struct domain *d)
{
	drop_work(d);
	console_free(d->console);
	env_cancel(&d->x->env, &d->timer);
	env_cancel(&d->x->env, &d->linger);
	vec_drop(&d->x->domains, d);
	vec_free(&d->kills);
	xen_record_clear(&d->record);
	xen_record_clear(&d->changed);
	free(d);
}

struct domain *domain_find(const struct xen *x, const struct id *uuid)
{
	for (size_t i = 0; i < x->domains.n; i++)
		if (id_equal(&x->domains.v[i]->info.uuid, uuid))
			return x->domains.v[i];
	return NULL;
}

void domain_tell(struct domain *d, enum domain_event event, const char *why)
{
	if (d->announced)
		d->x->events->event(d->x->ctx, d, event, why);
}

void domain_done(struct domain *d, const struct err *err)
{
	struct err named = { 0 };

	if (d->step == STEP_NONE)
		return;
	if (err->code)
		err_set(&named, err->code, "guest %s: cannot %s: %s", d->info.name,
			step_text(d->step), err->text);
	d->step = STEP_NONE;
	d->waiter.done(d->waiter.ctx, &named);
}

int domain_begin(struct domain *d, enum step step, struct waiter waiter, struct err *ret_err)
{
	int r = step_check(step, d->info.name, d->info.state, d->step, ret_err);

	if (r == 0 && step != STEP_CANCEL_SEND && (d->work.after || d->connecting))
		r = err_set(ret_err, -EALREADY, "guest %s: cannot %s: Xen is busy with it",
			    d->info.name, step_text(step));
	if (r == 0) {
		d->step = step;
		d->waiter = waiter;
	}
	return r;
}

static void advance_in(struct domain *d, int64_t us)
{
	env_timer(&d->x->env, &d->timer, us, advance, d);
}

void domain_work(struct domain *d, struct work work)
{
	if (work.verb == XEN_REBOOT && d->keeper)
		xen_keep_stop(d->keeper); /* its valves go */
	d->work = work;
	advance_in(d, 0);
}

void domain_wake(struct domain *d)
{
	d->stale = true;
	if (!d->timer)
		advance_in(d, 0);
}

static void lingers(void *ctx)
{
	domain_tell(ctx, DOMAIN_EV_LINGERS, "its last writes, or Xen, have not finished");
}

void domain_end(struct domain *d, const char *why)
{
	if (d->end_reason[0])
		return;
	STRCPY(d->end_reason, *why ? why : "its domain was destroyed");
	d->info.state = DOMAIN_ENDING;
	drop_work(d);
	env_timer(&d->x->env, &d->linger, LINGER_US, lingers, d);
	advance_in(d, 0);
}

/* The order is that of driver.h. A callback may kill the domain once more. */
static void gone(struct domain *d)
{
	struct xen *x = d->x;
	struct err err;

	err_set(&err, -ECHILD, "%s", d->end_reason);
	xen_files_remove(&d->files);
	vec_drop(&x->domains, d);
	console_free(TAKE_PTR(d->console));
	unlink(d->info.vnc);
	if (d->keeper)
		keeper_lose_domain(d->keeper, &err);
	if (d->step == STEP_CREATE || d->step == STEP_PREPARE_IN)
		domain_done(d, &err);
	domain_tell(d, DOMAIN_EV_GONE, d->end_reason);
	domain_done(d, &err);
	for (size_t i = 0; i < d->kills.n; i++)
		d->kills.v[i].done(d->kills.v[i].ctx, &(struct err){ 0 });
	domain_free(d);
}

static void ended(void *ctx, const struct xen_status *s)
{
	struct domain *d = ctx;

	d->run = NULL;
	if (s->gone)
		gone(d);
	else
		advance_in(d, XEN_RETRY_US);
}

/* A domain that is half made, and that nobody goes on with, can only be destroyed. */
static const char *why_doomed(const struct domain *d, const struct xen_status *s)
{
	bool awaited = d->listening || d->expects_memory || d->stream >= 0;

	if (s->state == DOMAIN_ENDING)
		return s->why;
	if (s->state == DOMAIN_BEING_CREATED || (s->state == DOMAIN_INCOMING && !awaited))
		return s->err.code ? s->err.text : "its creation was interrupted";
	return NULL;
}

static bool reboots_in_place(const struct domain *d, const struct xen_status *s)
{
	return s->rebooted && !s->borrowed && d->record.spec->on_reboot == SPEC_AFTER_RESTART;
}

static void take_state(struct domain *d, const struct xen_status *s)
{
	if (s->state != DOMAIN_FROZEN)
		d->info.rebooted = s->rebooted;
	d->info.state = reboots_in_place(d, s) ? DOMAIN_BEING_CREATED : s->state;
	if (s->state == DOMAIN_SENT && s->bytes) { /* the caller reports these with the state */
		d->info.sent_bytes = s->bytes;
		d->info.resent_bytes = d->info.total_bytes && s->bytes > d->info.total_bytes
					       ? s->bytes - d->info.total_bytes
					       : 0;
		d->info.remaining_bytes = 0;
		d->info.total_ms = s->total_ms;
		d->info.downtime_ms = s->downtime_ms;
	}
	d->borrowed = s->borrowed;
	d->info.was_running = s->ran;
	d->info.pid = (int)s->usage.pid;
	STRCPY(d->sign, s->sign);
	console_follow(d, s->console);
}

/* Each callback may begin a step or kill the domain. */
static void settle(struct domain *d, const struct xen_status *s, after_fn *after)
{
	enum domain_state before = d->info.state;
	const char *doom = why_doomed(d, s);

	take_state(d, s);
	if (doom)
		domain_end(d, doom);
	else if (reboots_in_place(d, s) && !d->work.after)
		domain_work(d, (struct work){ XEN_REBOOT, NULL, after_reboot });
	if (d->info.state != before)
		domain_tell(d, DOMAIN_EV_STATE, s->err.code ? s->err.text : s->why);
	if (after)
		after(d, s);
}

static void finish_work(struct domain *d, const struct xen_status *told)
{
	after_fn *after = d->work.after;
	struct xen_status s = *told;

	if (d->failure.code)
		s.err = d->failure;
	d->failure.code = 0;
	if (d->cancelled && s.err.code)
		err_set(&s.err, -ECANCELED, "the migration was cancelled");
	if (d->work.verb != XEN_PREPARE)
		migrate_close(d);
	json_decref(d->work.order);
	d->work = (struct work){ 0 };
	d->begun = false;
	settle(d, &s, after);
}

static void ran(void *ctx, const struct xen_status *s)
{
	struct domain *d = ctx;
	bool known = s->state != DOMAIN_STATE_INVALID, first = d->begun && !d->failure.code;

	d->run = NULL;
	d->stale |= !known;
	advance_in(d, known || first ? 0 : XEN_RETRY_US);
	if (!known && first)
		d->failure = s->err;
	else if (known && d->begun)
		finish_work(d, s);
	else if (known && !d->work.after && !d->connecting)
		settle(d, s, NULL);
	if (!d->announced) {
		d->stale = !known;
		xen_adoption_goes_on(d->x, &s->err);
	}
}

static void advance(void *ctx)
{
	struct domain *d = ctx;
	struct run_spec spec = { .verb = XEN_LOOK, .stream = -1, .done = ran, .ctx = d };

	if (d->run)
		return;
	if (d->end_reason[0]) {
		spec.verb = XEN_END;
		spec.done = ended;
	} else if (d->work.after && !d->begun) {
		spec.verb = d->work.verb;
		spec.order = d->work.order;
		spec.stream = d->stream;
		spec.progress = migrate_progress;
		d->begun = true;
	} else if (!d->stale) {
		return;
	}
	d->stale = false;
	d->run = run_start(d->x, &d->info.uuid, &spec);
}

void after_step(struct domain *d, const struct xen_status *s)
{
	domain_done(d, &s->err);
}

void after_reboot(struct domain *d, const struct xen_status *s)
{
	if (!s->err.code) {
		d->info.rebooted = true;
		domain_tell(d, DOMAIN_EV_RESET, "the guest rebooted");
	}
	domain_done(d, &s->err);
}
