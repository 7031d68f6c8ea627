/* SPDX-License-Identifier: Apache-2.0
 * Outlines: of a cluster, what planning needs, as JSON. The agent writes them (`domus export`), other programs may too; a program that
 * plans reads them into a model of its own, far from any agent. No secrets, no specifications, nothing that is under way.
 * domus-api(7) describes their members. Unknown ones are refused, since the plan would not heed them. What rules have to see for some time is
 * seen from the outline's time on. */
#ifndef DOMUS_OUTLINE_OUTLINE_H
#define DOMUS_OUTLINE_OUTLINE_H

#include "base/buf.h"
#include "base/err.h"
#include "policy/model.h"

#include <stddef.h>

#define OUTLINE_BYTES_MAX  (512 * 1024 * 1024)
#define OUTLINE_NODES_MAX  100000
#define OUTLINE_GUESTS_MAX 1000000

void outline_out(const struct model *m, struct buf *out);
/* Leaves out the dormant guests (policy/lookup.h), which change no plan, except the guest named @guest. */
void outline_brief_out(const struct model *m, const char *guest, struct buf *out);
/*
 * Hostile until checked. Gives a model in which all agents that are online are members of a term, ready for policy. -EINVAL with the place and the
 * fault in one line.
 */
int outline_in(const char *text, size_t len, struct model **ret, struct err *ret_err);

#endif
