/* SPDX-License-Identifier: Apache-2.0
 * What the machine is like on which the agent runs, for `domus check`. */
#ifndef DOMUS_DAEMON_HOST_H
#define DOMUS_DAEMON_HOST_H

#include "engine/engine.h"

/* Does not block for long. */
void host_look(const char *state_dir, bool tcg_chosen, struct host_facts *ret);
/* Adds what concerns xendomains. It reads a few local files. */
void host_look_at_xen(struct host_facts *ret);

#endif
