/* SPDX-License-Identifier: Apache-2.0
 * The arithmetic of leases and waits. */
#include "policy/guard.h"

#include "base/mono.h"
#include "policy/apply/lost_node.h"
#include "policy/apply/node_states.h"
#include "policy/majority.h"
#include "policy/timing.h"
#include "policy/watchdog.h"

#include <errno.h>

#define MARGIN_MS 500 /* a watchdog's timer is coarse */

static const char *const guardd_kind_names[GUARDD_KIND_MAX] = {
	[GUARDD_UNKNOWN] = "unknown",
	[GUARDD_FIXED] = "fixed",
	[GUARDD_ADJUSTABLE] = "adjustable",
};
TABLE_DEFINE(guardd_kind, enum guardd_kind, GUARDD_KIND_MAX)

uint32_t guard_ttl_ms(const struct guard_terms *t)
{
	uint32_t needed_ms = t->ring_ms + t->disk_ms + GUARD_SLACK_MS;

	return needed_ms > t->least_ms ? needed_ms : t->least_ms;
}

/* One node of two has no majority: each crash would freeze the other node's guests, and prove nothing. */
const char *guard_why_rests(const struct model *m)
{
	if (!m->guard.on)
		return "the guard is off";
	if (m->disarmed.index)
		return "the cluster is disarmed";
	if (majority_without(m, NULL, 0).voters < 3)
		return "the guard needs three voters: add a node, or an arbiter";
	return NULL;
}

bool guard_majority_leaves(const struct model *m)
{
	struct majority votes = majority_without(m, NULL, 0);
	struct map_iter it = { 0 };
	const struct node *n;
	uint32_t leave = 0;

	while ((n = map_next(m->nodes, &it)))
		leave +=
			node_online(n) && !n->leaving && n->terms.leaves && !watchdog_is_in_test(n);
	return leave && votes.left - leave < votes.needed;
}

uint32_t guard_lease_ms(const struct model *m, const struct guard_terms *t)
{
	uint32_t planned_s = t->updates && t->away_s < GUARD_UPDATE_S ? GUARD_UPDATE_S : t->away_s;

	return guard_ttl_ms(t) + 1000 * (guard_majority_leaves(m) ? GUARD_ALONE_S : planned_s);
}

bool guard_proves(const struct node *n)
{
	return n->guard.bound_ms != 0;
}

uint32_t guard_bite_ms(const struct node *n)
{
	return n->guard.bite_ms ?: n->terms.watchdog_s * 1000;
}

/* The tenth is for clocks that drift apart. */
int64_t guard_wait_us(const struct node *n)
{
	int64_t lease_us = n->guard.bound_ms * US_PER_MS;

	return lease_us + lease_us / 10 + guard_bite_ms(n) * US_PER_MS + MARGIN_MS * US_PER_MS;
}

struct line guard_wait_text(const struct node *n)
{
	const struct guard_terms *t = &n->terms;
	bool by_profile = guard_ttl_ms(t) == t->least_ms;
	bool untested = n->guard.bite_ms && !watchdog_has_passed(n, t->text);
	const struct {
		const char *name;
		int64_t ms;
	} parts[] = {
		{ "planned absence ", (int64_t)n->guard.bound_ms - guard_ttl_ms(t) },
		{ "lease ", by_profile ? t->least_ms : 0 },
		{ "corosync's timings ", by_profile ? 0 : t->ring_ms },
		{ "slow ledger disk ", by_profile ? 0 : t->disk_ms },
		{ untested ? "untested watchdog " : "watchdog ", guard_bite_ms(n) },
	};
	int64_t rest_ms = guard_wait_us(n) / US_PER_MS;
	struct line all;

	STRCPY(all.text, SAY(timing_seconds(rest_ms).text, " ("));
	for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
		if (parts[i].ms <= 0)
			continue;
		STRCPY(all.text,
		       SAY(all.text, parts[i].name, timing_seconds(parts[i].ms).text, ", "));
		rest_ms -= parts[i].ms;
	}
	STRCPY(all.text, SAY(all.text, "margins ", timing_seconds(rest_ms).text, ")"));
	return all;
}

bool guard_is_awaited(const struct model *m, const struct node *n)
{
	return n->guard.absent && guard_proves(n) && !fence_proven(n) && !m->disarmed.index &&
	       node_matters(m, n);
}

bool guard_has_expired(const struct node *n)
{
	return fence_proven(n) && n->proof.kind == PROOF_EXPIRED;
}

bool guard_left_frozen(const struct model *m, const struct guest *g)
{
	const struct node *n = model_node(m, g->frozen_on);

	return n && guard_has_expired(n);
}

bool guard_left_locks(const struct model *m, const struct guest *g)
{
	return g->stale_locks || guard_left_frozen(m, g);
}

bool guard_lacks_locks(const struct guest *g)
{
	return g->owner.node && g->unlocked && g->unlocked == g->owner.epoch;
}

int guard_check_profile(const struct model *m, enum profile profile, struct err *ret_err)
{
	struct map_iter it = { 0 };
	const struct node *n;

	if (m->level < 9)
		return err_set(ret_err, -EBUSY,
			       "an older agent takes part in the cluster; update all nodes first");
	while (profile != m->timing.profile && (n = map_next(m->nodes, &it)))
		if (n->terms.lease_ms && n->terms.guardd != GUARDD_ADJUSTABLE)
			return err_set(ret_err, -EBUSY,
				       "%s runs an older domus-guardd; run `systemctl reload "
				       "domus-guardd` there",
				       n->name);
	return 0;
}
