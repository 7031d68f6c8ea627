/* SPDX-License-Identifier: Apache-2.0
 * The parts of a statement "guest". */
#ifndef DOMUS_CLI_SITE_GUEST_H
#define DOMUS_CLI_SITE_GUEST_H

#include "site_plan.h"

#include <string.h>

static inline const char *name_of(const struct statement *s)
{
	return s->cli.args[0];
}

/* "running", "stopped", "absent", or "" if the statement leaves that open. */
static inline const char *state_of(const struct statement *s)
{
	return s->cli.n_args > 1 && !strchr(s->cli.args[1], '=') ? s->cli.args[1] : "";
}

static inline bool wants(const struct statement *s, const char *state)
{
	return !strcmp(state_of(s), state);
}

/* As guest.show gives it, or NULL. Borrowed. */
static inline json_t *guest_of(const struct site_plan *p, const struct statement *s)
{
	return json_object_get(p->guests, name_of(s));
}

#endif
