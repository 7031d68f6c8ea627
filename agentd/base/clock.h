/* SPDX-License-Identifier: Apache-2.0
 * The monotonic clock, for programs that block and have no loop. All others ask their env. */
#ifndef DOMUS_BASE_CLOCK_H
#define DOMUS_BASE_CLOCK_H

#include "mono.h"

#include <time.h>

static inline struct mono clock_now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (struct mono){ t.tv_sec * US_PER_S + t.tv_nsec / 1000 };
}

#endif
