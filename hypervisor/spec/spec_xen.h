/* SPDX-License-Identifier: Apache-2.0
 * What a definition means under Xen. Pure. */
#ifndef DOMUS_SPEC_XEN_H
#define DOMUS_SPEC_XEN_H

#include "spec.h"

/*
 * Decides the hypervisor of a definition that names none: that of the guest's @old definition, or
 * without one Xen if @only_xen. Afterwards QEMU is SPEC_NO_HYPERVISOR, as in every release.
 */
void spec_settle_hypervisor(struct guest_spec *spec, const struct guest_spec *old, bool only_xen);

/* With its default: PVH with a kernel of the host, else HVM. */
enum spec_xen_type spec_xen_type(const struct guest_spec *spec);
const char *spec_xen_type_text(const struct guest_spec *spec);

/* The name by which the guest knows a drive of @spec, such as "xvda". Returns @ret. */
const char *spec_xen_vdev(const struct guest_spec *spec, const struct spec_disk *drive,
			  char ret[static SPEC_VDEV_MAX]);

/* Whether a Xen guest can have the key @name of the table @keys (spec_keys.h). */
struct spec_key;
bool spec_xen_takes(const struct spec_key *keys, const char *name, bool hvm);

/* -EINVAL names a key that the definition's hypervisor cannot honour. */
int spec_xen_check(const struct guest_spec *spec, struct err *ret_err);

#endif
