/* SPDX-License-Identifier: Apache-2.0
 * A domain's state, from Xen's list and the guest's files. */
#include "helper.h"

#include "base/clock.h"
#include "hypervisor/slice.h"

#include <stdio.h>

static const struct {
	enum domain_state state;
	const char *why;
} after_shutdown[] = {
	[SHUT_POWEROFF] = { DOMAIN_POWERED_OFF, "the guest powered off" },
	[SHUT_REBOOT] = { DOMAIN_POWERED_OFF, "the guest asked for a reboot" },
	[SHUT_SUSPEND] = { DOMAIN_FROZEN,
			   "the guest suspended itself for a migration that has ended" },
	[SHUT_CRASH] = { DOMAIN_CRASHED, "the guest's kernel panicked" },
	[SHUT_WATCHDOG] = { DOMAIN_CRASHED, "the guest's watchdog expired" },
	[SHUT_NO_MODEL] = { DOMAIN_CRASHED, "the guest's device model (QEMU) has ended" },
};

void look_sign(const struct listed *d, char ret[static XEN_SIGN_MAX])
{
	snprintf(ret, XEN_SIGN_MAX, "%u.%d.%d", d->id, d->paused, d->shutdown);
}

/* A device model also ends after its guest's power-off, which the list may not have shown yet. */
void look_model(const struct host *host, struct listed *d)
{
	domain_list all = { 0 };
	const struct listed *now;

	if (d->dying || d->shutdown || !host->ops->lost_model(host->h, d->id))
		return;
	host->ops->list(host->h, &all, NULL);
	vec_each(now, &all)
		if (now->id == d->id)
			d->shutdown = now->shutdown ?: SHUT_NO_MODEL;
	vec_free(&all);
}

int look_find(const struct helper *h, struct listed *ret, struct err *ret_err)
{
	domain_list all = { 0 };
	const struct listed *d;
	int r = HOST(h, list, &all, ret_err);
	bool found = false;

	vec_each(d, &all)
		if (!d->dying && id_equal(&d->uuid, &h->files.uuid)) {
			*ret = *d;
			found = true;
		}
	vec_free(&all);
	return r || found ? r : err_set(ret_err, -ESRCH, "Xen no longer has its domain");
}

static enum domain_state state_of_started(struct helper *h, const struct listed *d)
{
	if (d->shutdown) {
		h->status.rebooted = d->shutdown == SHUT_REBOOT;
		STRCPY(h->status.why, after_shutdown[d->shutdown].why);
		return after_shutdown[d->shutdown].state;
	}
	if (xen_file_exists(&h->files, SLICE_MARK))
		return DOMAIN_FROZEN;
	return d->paused ? DOMAIN_PAUSED : DOMAIN_RUNNING;
}

/* @d NULL: Xen has none. */
static enum domain_state state_of(struct helper *h, const struct listed *d)
{
	static const enum domain_state by_phase[XEN_PHASE_MAX] = {
		[XEN_UNTOUCHED] = DOMAIN_BEING_CREATED,
		[XEN_MAKING] = DOMAIN_BEING_CREATED,
		[XEN_CREATED] = DOMAIN_CREATED,
		[XEN_INCOMING] = DOMAIN_INCOMING,
		[XEN_LOADED] = DOMAIN_LOADED,
		[XEN_STARTED] = DOMAIN_RUNNING,
		[XEN_SENT] = DOMAIN_SENT,
		[XEN_ENDING] = DOMAIN_ENDING,
		[XEN_GONE] = DOMAIN_ENDING,
	};
	enum domain_state state = by_phase[h->life.phase];

	if (d && borrow_is_due(h) && h->status.err.code != -ENOTSUP)
		return DOMAIN_CREATED;
	if (state == DOMAIN_BEING_CREATED || state == DOMAIN_INCOMING || state == DOMAIN_ENDING)
		return state;
	if (!d) {
		STRCPY(h->status.why, "its domain was destroyed outside Domus");
		return DOMAIN_ENDING;
	}
	if (state != DOMAIN_RUNNING && state != DOMAIN_SENT && d->shutdown == SHUT_NO_MODEL) {
		STRCPY(h->status.why, after_shutdown[d->shutdown].why);
		return DOMAIN_ENDING;
	}
	return state == DOMAIN_RUNNING ? state_of_started(h, d) : state;
}

void look_state(struct helper *h)
{
	struct xen_status *s = &h->status;
	struct listed d = { 0 };
	struct err err;
	int r = look_find(h, &d, &err);

	if (r < 0 && r != -ESRCH) {
		s->err = s->err.code ? s->err : err;
		return;
	}
	if (r == 0)
		look_model(&h->host, &d);
	s->state = state_of(h, r ? NULL : &d);
	s->gone = h->life.phase == XEN_GONE;
	s->ran = h->life.ran;
	s->borrowed = h->life.borrowed;
	s->usage.pid = d.id;
	if (r == 0)
		look_sign(&d, s->sign);
	if (r == 0 && s->state != DOMAIN_ENDING)
		HOST(h, console, d.id, s->console, sizeof(s->console));
}

int verb_usage(struct helper *h)
{
	struct usage *u = &h->status.usage;
	struct listed d = { 0 };
	int r = look_find(h, &d, &h->status.err);

	if (r < 0)
		return r;
	u->age_us = (uint64_t)mono_diff_us(clock_now(), h->life.born);
	u->resident_bytes = d.memory_bytes;
	u->counters[COUNTER_CPU_US] = d.cpu_us;
	HOST(h, usage, d.id, u);
	return 0;
}
