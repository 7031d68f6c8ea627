/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: what is done about a guest that writes its memory faster than that is sent.
 *
 * First it may stand still for longer. QEMU takes more streams and a brake only before it begins, so then the
 * migration is given up, and policy orders the next one with both. There the brake is pulled last. */
#include "qemu/qemu_int.h"

#define PASSES_PER_RUNG 3
/* QEMU brakes harder by 25 % every second pass, but at most every 2 s: after these the guest nearly stands. */
#define BRAKED_RUNGS    5
#define BRAKED_RUNG_MS  6000

/* A rung on which the rest has shrunk by a quarter is good enough. */
static bool has_shrunk(struct qemu_send *s)
{
	bool shrunk = s->least_start / 3 < s->rung_start / 4;

	s->rung_start = s->least_start;
	return shrunk;
}

/* QEMU ends a pass early, when the rest would fit into the downtime. */
void qemu_ladder_progress(struct domain *d, uint64_t covered_bytes)
{
	struct qemu_send *s = &d->send;

	s->covered = covered_bytes;
	if (!s->pass_end)
		s->pass_end = covered_bytes + d->info.remaining_bytes / 4 * 3;
}

/* With the brake, QEMU 10 also announces a pass every 5 s in the middle of one. */
static bool pass_is_over(struct domain *d)
{
	struct qemu_send *s = &d->send;

	if (d->way.brakes && (!s->pass_end || s->covered < s->pass_end))
		return false;
	s->pass_end = 0;
	return true;
}

void qemu_ladder_pass(struct domain *d)
{
	struct qemu_send *s = &d->send;
	bool shrunk;

	if (!pass_is_over(d) || ++s->passes % PASSES_PER_RUNG ||
	    (s->braked && d->info.total_ms - s->rung_ms < BRAKED_RUNG_MS))
		return;
	s->rung_ms = d->info.total_ms;
	shrunk = has_shrunk(s);
	if (s->downtime_ms < QEMU_DOWNTIME_MAX_MS) {
		s->downtime_ms = s->downtime_ms * 2 > QEMU_DOWNTIME_MAX_MS ? QEMU_DOWNTIME_MAX_MS
									   : s->downtime_ms * 2;
		qmp_conn_callf(d->qmp, "migrate-set-parameters", qmp_ignore, NULL, "{s:i}",
			       "downtime-limit", (int)s->downtime_ms);
	} else if (shrunk || !d->way.epoch) {
		return;
	} else if (!d->way.brakes || s->braked++ == BRAKED_RUNGS) {
		qemu_send_too_busy(d);
	} else {
		qmp_conn_callf(d->qmp, "migrate-set-parameters", qmp_ignore, NULL, "{s:i, s:i}",
			       "max-cpu-throttle", 99, "cpu-throttle-increment", 25);
	}
}

/*
 * The rest shrinks when a pass over memory begins with less than each one before it, and for as long as it goes on. A guest that writes as
 * fast as we send begins each pass with as much as the last one: then the deadline runs.
 */
bool qemu_ladder_advance(struct domain *d)
{
	struct qemu_send *s = &d->send;
	uint64_t rest = d->info.remaining_bytes;

	if (!rest) /* QEMU is still setting up; no later pass could begin with less */
		return false;
	if (s->pass_begins) {
		s->pass_counts = rest < s->least_start;
		s->least_start = s->pass_counts ? rest : s->least_start;
		s->least = UINT64_MAX;
		s->pass_begins = false;
	}
	if (!s->pass_counts || rest >= s->least)
		return false;
	s->least = rest;
	d->info.strides++;
	return true;
}
