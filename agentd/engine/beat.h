/* SPDX-License-Identifier: Apache-2.0
 * When an agent ticks: on the beat, which is each multiple of LEDGER_TICK_US on the wall clock.
 *
 * After any message corosync's token circles 30 times before it rests. Ticks that all nodes send at
 * one moment share these rounds. Clocks that differ lose this saving and nothing else. */
#ifndef DOMUS_ENGINE_BEAT_H
#define DOMUS_ENGINE_BEAT_H

#include "cluster/ledger.h"

/* Silence is counted in ticks (rule L10), so no clock may hurry a tick by more than this. */
#define BEAT_SLEW_US (LEDGER_TICK_US / 20)

/* The time from a tick at @now to the next tick: LEDGER_TICK_US, less up to BEAT_SLEW_US. */
int64_t beat_delay_us(struct wall now);

#endif
