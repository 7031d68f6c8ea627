/* SPDX-License-Identifier: Apache-2.0
 * The kind of an event or a reason in an agent's reply. */
#ifndef DOMUS_CLI_EVENT_KIND_H
#define DOMUS_CLI_EVENT_KIND_H

#include "cli.h"

#include "policy/level8.h"

/* The kind under @key. EVENT_TEXT if an older agent names none; EVENT_KIND_INVALID for a newer one's. */
static inline enum event_kind cli_event_kind(const json_t *object, const char *key)
{
	return *cli_str(object, key) ? event_kind_parse(cli_str(object, key)) : EVENT_TEXT;
}

#endif
