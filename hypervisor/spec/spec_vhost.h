/* SPDX-License-Identifier: Apache-2.0
 * Which NICs use vhost-net where a node has it. Such a NIC is another device to its guest
 * (qemu_parts.c), so the definition records it, and NICs from before stay as they are. */
#ifndef DOMUS_SPEC_VHOST_H
#define DOMUS_SPEC_VHOST_H

#include "spec.h"

#define SPEC_VHOST_LEVEL 10 /* the first ledger level that knows "auto" */

/*
 * Gives "auto" to each new NIC that names no vhost. A NIC is not new if one of the guest's
 * definitions has its MAC, or if it names its place, as the NICs of a copy do. @spec is complete;
 * @runs and @next are as for spec_inherit.
 */
void spec_vhost_default(struct guest_spec *spec, const struct guest_spec *runs,
			const struct guest_spec *next);
/* A NIC that names no vhost keeps the "auto" that it has in @old, which may be NULL. */
void spec_vhost_inherit(struct guest_spec *spec, const struct guest_spec *old);
/* Drops "auto" where it means nothing: from other models than virtio, and under Xen. */
void spec_vhost_trim(struct guest_spec *spec);

#endif
