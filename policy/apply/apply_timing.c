/* SPDX-License-Identifier: Apache-2.0
 * The cluster's timing profile, and the running ring's times. Each node then changes its own guard
 * terms (rule G8). */
#include "apply_priv.h"

#include "policy/guard.h"
#include "policy/timing.h"

/* Choosing the present profile again makes all agents look at their corosync at once. */
int apply_timing_set(struct model *m, const struct command *c, struct err *ret_err)
{
	if (guard_check_profile(m, c->timing.profile, ret_err) < 0)
		return ret_err->code;
	if (c->timing.profile != m->timing.profile)
		event_add(m, m->cluster,
			  NOTICE(CLUSTER_TIMING_SET, profile_text(c->timing.profile)));
	m->timing.profile = c->timing.profile;
	m->timing.index = m->index;
	return 0;
}

int apply_report_ring(struct model *m, const struct command *c, struct err *ret_err)
{
	if (c->timing.ring_ms > TIMING_RING_MAX_MS || c->timing.token_ms > c->timing.ring_ms)
		return err_set(ret_err, -EINVAL, "the ring's times are out of range");
	m->timing.token_ms = c->timing.token_ms;
	m->timing.ring_ms = c->timing.ring_ms;
	return 0;
}
