/* SPDX-License-Identifier: Apache-2.0
 * Ends a domain. Neither a pause nor Xen's destroy ends its writes: only the valves do. */
#include "helper.h"

#include "base/clock.h"

#include <unistd.h>

#define LOOK_US   20000
#define ZOMBIE_US (30 * US_PER_S)

/* Pauses or destroys each domain with the guest's UUID that is not dying yet. */
static int stop_all(struct helper *h, bool destroys)
{
	domain_list all = { 0 };
	const struct listed *d;
	struct err *err = &h->status.err;
	int r = HOST(h, list, &all, err);

	vec_each(d, &all) {
		if (r < 0 || d->dying || !id_equal(&d->uuid, &h->files.uuid))
			continue;
		if (destroys)
			r = HOST(h, destroy, d->id, h->record.cgroup, err);
		else if (!d->paused)
			HOST(h, pause, d->id,
			     NULL); /* only so that it does not see its disks fail */
	}
	vec_free(&all);
	return r;
}

/* 1: Xen lists it still. */
static int is_listed(struct helper *h, bool dying_counts)
{
	domain_list all = { 0 };
	const struct listed *d;
	int r = HOST(h, list, &all, &h->status.err);

	vec_each(d, &all)
		if (r == 0 && (dying_counts || !d->dying) && id_equal(&d->uuid, &h->files.uuid))
			r = 1;
	vec_free(&all);
	return r;
}

/* A dying domain stays listed while dom0 maps any page of it. It runs no more, and its valves are cut. */
static int await_unlisted(struct helper *h)
{
	struct mono until = mono_add(clock_now(), ZOMBIE_US);
	int r;

	while ((r = is_listed(h, true)) > 0 && mono_diff_us(until, clock_now()) > 0)
		usleep(LOOK_US);
	r = r > 0 ? is_listed(h, false) : r;
	return r > 0 ? err_set(&h->status.err, -EBUSY, "Xen does not destroy its domain") : r;
}

int end_domain(struct helper *h, bool keeps_claim)
{
	struct valve_name claim = valve_name(&h->files.uuid, XEN_CLAIM);
	struct err *err = &h->status.err;
	int r = stop_all(h, false) ?: valves_act(h, VALVE_CUT, err) ?: stop_all(h, true);

	r = r ?: await_unlisted(h) ?: valves_act(h, VALVE_REMOVE, err);
	return r || keeps_claim ? r : HOST(h, valve_act, claim.text, VALVE_REMOVE, err);
}

int verb_end(struct helper *h)
{
	if (h->life.phase == XEN_UNTOUCHED)
		return borrow_give_back(h) ?: helper_set_phase(h, XEN_GONE);
	if (h->life.phase == XEN_GONE)
		return 0;
	return helper_set_phase(h, XEN_ENDING) ?: end_domain(h, false) ?: helper_set_phase(h, XEN_GONE);
}
