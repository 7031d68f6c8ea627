/* SPDX-License-Identifier: Apache-2.0
 * What domus-guardd decides. */
#include "guard/guard.h"

int64_t guard_held_us(struct guard_stamp since, struct guard_stamp now)
{
	int64_t boot = now.boot_us - since.boot_us, raw = now.raw_us - since.raw_us;

	return boot > raw ? boot : raw;
}

int64_t guard_waited_us(struct guard_stamp since, struct guard_stamp now)
{
	return -guard_held_us(now, since);
}

int64_t guard_left_us(const struct guard_lease *lease, struct guard_stamp now)
{
	if (!lease->length_us)
		return INT64_MAX;
	return (int64_t)lease->length_us - guard_held_us(lease->sent, now);
}

bool guard_expire(struct guard_state *s, struct guard_stamp now)
{
	if (s->phase != GUARD_RUNS || guard_left_us(&s->lease, now) > 0)
		return false;
	s->freezes++;
	s->phase = GUARD_STOPS;
	return true;
}

static void take_lease(struct guard_state *s, const struct guard_order *order)
{
	s->lease = order->lease;
	s->granted_s = order->watchdog_s;
	if (s->test != order->test)
		s->unfed = (struct guard_stamp){ 0 };
	s->test = order->test;
}

/* A fresh lease alone thaws nothing: the guests may have been given away meanwhile (rule G6). */
bool guard_obey(struct guard_state *s, const struct guard_order *order, struct guard_stamp now)
{
	if (order->lease.record)
		take_lease(s, order);
	if (s->phase == GUARD_RUNS || order->thaw != s->freezes ||
	    guard_left_us(&s->lease, now) <= 0)
		return false;
	s->phase = GUARD_RUNS;
	return true;
}

bool guard_may_feed(const struct guard_state *s, struct guard_stamp now)
{
	if (guard_starves(s))
		return false;
	if (s->phase == GUARD_RUNS)
		return guard_left_us(&s->lease, now) > 0;
	return s->phase == GUARD_STILL;
}

uint32_t guard_timeout_s(const struct guard_state *s)
{
	return s->granted_s ?: GUARD_WATCHDOG_S;
}

void guard_fed(struct guard_state *s, struct guard_stamp before)
{
	if (s->test && s->watchdog_s)
		s->unfed = before;
}

bool guard_starves(const struct guard_state *s)
{
	return s->unfed.boot_us != 0;
}
