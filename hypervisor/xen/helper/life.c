/* SPDX-License-Identifier: Apache-2.0
 * Creates, runs, pauses and reboots a domain.
 *
 * Xen counts pauses, and shows only a flag. So nobody here pauses a paused domain, and nobody
 * unpauses twice: a pause that is left then is another tool's. */
#include "helper.h"

#include "base/clock.h"
#include "hypervisor/slice.h"

#include <unistd.h>

#define IN(phase) (1u << XEN_##phase)

/* From here on a domain with this UUID is ours, and `end` destroys it. */
static int take_uuid(struct helper *h)
{
	struct err *err = &h->status.err;
	struct listed d = { 0 };
	int r = helper_expect(h, IN(UNTOUCHED)) ?: look_find(h, &d, err);

	if (r == 0)
		return err_set(
			err, -EEXIST,
			"domain %u has its UUID, and was not started by Domus; see `xl list`",
			d.id);
	unlink(xen_file(&h->files, XEN_LENT).text);
	return r != -ESRCH ? r : helper_set_phase(h, XEN_MAKING) ?: valves_claim(h);
}

int life_create(struct helper *h, int stream)
{
	struct machine m;

	h->life.born = clock_now();
	return valves_open(h, &h->record, &m) ?: HOST(h, create, &m, stream, &h->status.err);
}

int verb_create(struct helper *h)
{
	struct listed d = { 0 };

	if (borrow_is_due(h) && look_find(h, &d, NULL) == 0)
		return borrow_check(h, d.id);
	return take_uuid(h) ?: life_create(h, -1) ?: helper_set_phase(h, XEN_CREATED);
}

int verb_prepare(struct helper *h)
{
	struct machine m;

	return take_uuid(h) ?: valves_open(h, &h->record, &m) ?: helper_set_phase(h, XEN_INCOMING);
}

static int unpause(struct helper *h, struct listed *d)
{
	struct err *err = &h->status.err;
	int r = HOST(h, unpause, d->id, err) ?: look_find(h, d, err);

	if (r == 0 && d->paused)
		r = err_set(err, -EBUSY, "another tool has paused it too; run `xl unpause %u`",
			    d->id);
	return r;
}

/* The mark stands until the last step, so whoever finds this half done finishes it. */
int verb_cont(struct helper *h)
{
	struct err *err = &h->status.err;
	struct listed d = { 0 };
	int r = borrow_is_due(h) ? borrow_domain(h) : 0;

	r = r ?: helper_expect(h, IN(CREATED) | IN(LOADED) | IN(STARTED) | IN(SENT)) ?: look_find(h, &d, err);
	r = r ?: xen_file_touch(&h->files, SLICE_MARK, err) ?: helper_set_phase(h, XEN_STARTED);
	r = r ?: valves_act(h, VALVE_RESUME, err);
	if (r == 0 && d.shutdown == SHUT_SUSPEND)
		r = HOST(h, resume, d.id, err) ?: look_find(h, &d, err);
	if (r == 0 && d.paused)
		r = unpause(h, &d);
	if (r == 0 || r == -EBUSY)
		unlink(xen_file(&h->files, SLICE_MARK).text);
	return r;
}

int verb_pause(struct helper *h)
{
	struct listed d = { 0 };
	int r = helper_expect(h, IN(STARTED)) ?: look_find(h, &d, &h->status.err);

	return r || d.paused ? r : HOST(h, pause, d.id, &h->status.err);
}

int verb_shutdown(struct helper *h)
{
	struct listed d = { 0 };

	return helper_expect(h, IN(STARTED))        ?:
	       look_find(h, &d, &h->status.err) ?: HOST(h, shutdown, d.id, &h->status.err);
}

/* The new domain waits for cont, and so for the agent's gate (rule G5). */
int verb_reboot(struct helper *h)
{
	int r = helper_expect(h, IN(STARTED));

	if (h->life.borrowed)
		return err_set(&h->status.err, -ENOTSUP,
			       "xl has started it; use `domus guest reboot --now`");
	r = r ?: helper_set_phase(h, XEN_MAKING) ?: end_domain(h, true) ?: life_create(h, -1);
	return r ?: xen_file_touch(&h->files, SLICE_MARK, &h->status.err) ?: helper_set_phase(h, XEN_STARTED);
}
