/* SPDX-License-Identifier: Apache-2.0
 * The two clocks of rule G7. */
#include "guard/link.h"

#include <time.h>

static int64_t read_us(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

struct guard_stamp guard_now(void)
{
	return (struct guard_stamp){ read_us(CLOCK_BOOTTIME), read_us(CLOCK_MONOTONIC_RAW) };
}
