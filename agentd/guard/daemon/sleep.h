/* SPDX-License-Identifier: Apache-2.0
 * A sleeping host's watchdog stands still, and its guests wake together with domus-guardd (rule G7). */
#ifndef DOMUS_GUARDD_SLEEP_H
#define DOMUS_GUARDD_SLEEP_H

/*
 * Makes suspend and hibernation fail until the next boot. Returns NULL, or why that cannot be done, as
 * a static sentence. A second call changes nothing. Does not block.
 */
const char *sleep_forbid(void);

#endif
