/* SPDX-License-Identifier: Apache-2.0
 * Which part of a change a running guest can take at once. Pure. */
#ifndef DOMUS_SPEC_LIVE_H
#define DOMUS_SPEC_LIVE_H

#include "spec.h"

/*
 * A guest @runs with one definition, had @before for its next start, and is @wanted otherwise now
 * (after spec_inherit). Returns the new definition that it can run with. What has waited for the next
 * start before goes on waiting. Without @devices only keys change that the hypervisor never sees.
 */
struct guest_spec *spec_live(const struct guest_spec *runs, const struct guest_spec *before,
			     const struct guest_spec *wanted, bool devices);

bool spec_equal(const struct guest_spec *a, const struct guest_spec *b);

/* Appends one line for each difference: "vcpus 1 -> 2", "disk1 (data) added". */
void spec_diff(const struct guest_spec *a, const struct guest_spec *b, struct buf *out);

#endif
