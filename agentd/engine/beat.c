/* SPDX-License-Identifier: Apache-2.0
 * When an agent ticks. */
#include "engine/beat.h"

/* A tick this close before the beat is not hurried: timers fire late, so it drifts onto the beat. */
#define EARLY_US (2 * US_PER_MS)

int64_t beat_delay_us(struct wall now)
{
	int64_t late = now.us % LEDGER_TICK_US;

	if (late < 0 || late >= LEDGER_TICK_US - EARLY_US)
		return LEDGER_TICK_US;
	return LEDGER_TICK_US - (late < BEAT_SLEW_US ? late : BEAT_SLEW_US);
}
