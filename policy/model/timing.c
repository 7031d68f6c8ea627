/* SPDX-License-Identifier: Apache-2.0
 * The values of the timing profiles, and what follows from them. */
#include "policy/timing.h"

#include "base/mono.h"
#include "policy/device.h"
#include "policy/guard.h"

static const char *const profile_names[PROFILE_MAX] = {
	[PROFILE_FAST] = "fast",
	[PROFILE_STEADY] = "steady",
};
TABLE_DEFINE(profile, enum profile, PROFILE_MAX)

/* Steady's silence outlasts a disk that stalls for 20 s, and ends before a silent agent is fenced. */
static const struct timing timings[PROFILE_MAX] = {
	[PROFILE_FAST] = { .token_ms = 600, .watchdog_s = 4, .silence_ms = 1500 },
	[PROFILE_STEADY] = { .token_ms = 3000,
			     .lease_ms = 40000,
			     .watchdog_s = 10,
			     .fence_delay_s = 5,
			     .silence_ms = 25000 },
};

const struct timing *timing_of(enum profile profile)
{
	return &timings[profile];
}

int64_t timing_ring_us(const struct model *m)
{
	return m->timing.ring_ms * US_PER_MS;
}

static int64_t shorter(int64_t so_far, int64_t ms)
{
	if (ms < 0)
		return 0;
	return so_far < 0 || ms < so_far ? ms : so_far;
}

/*
 * The verdict comes token + consensus after a cut, and a node is back in the ring within one token time
 * after its network. A lease also has to last through a round of consensus that the return may meet.
 */
struct outage timing_outage(const struct model *m, uint32_t token_ms, uint32_t consensus_ms)
{
	int64_t delay_ms = timing_of(m->timing.profile)->fence_delay_s * INT64_C(1000);
	int64_t return_ms = (int64_t)token_ms + consensus_ms + GUARD_SLACK_MS;
	struct outage o = { -1, -1 };
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it))) {
		if (device_proves(n) && !n->arbiter && !m->disarmed.index)
			o.unfenced_ms = consensus_ms + delay_ms;
		if (guard_proves(n))
			o.unfrozen_ms = shorter(o.unfrozen_ms, guard_ttl_ms(&n->terms) - return_ms);
	}
	return o;
}

struct line timing_seconds(int64_t ms)
{
	int64_t tenths = (ms + 50) / 100;

	return line_join(
		(const char *const[]){ NUM(tenths / 10), ".", NUM(tenths % 10), " s", NULL });
}
