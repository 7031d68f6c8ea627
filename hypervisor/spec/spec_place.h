/* SPDX-License-Identifier: Apache-2.0
 * Where disks and cards sit. A guest names its cards by their PCI addresses, and both ends of a
 * migration must agree on all addresses. So a device keeps its place for as long as it is defined. */
#ifndef DOMUS_SPEC_PLACE_H
#define DOMUS_SPEC_PLACE_H

#include "spec.h"

/*
 * For spec_parse: devices whose text names no place get the one that layout 1 gives them. -EINVAL
 * when the text gives one place to two devices.
 */
int spec_place_fill(struct guest_spec *spec, struct err *ret_err);
/* Whether all devices sit where layout 1 puts them. */
bool spec_place_is_plain(const struct guest_spec *spec);

/*
 * Completes @spec as the successor of the guest's definitions: the one that it @runs with, and
 * the one for its @next start. Either may be NULL. Known devices keep their places and state volumes
 * their names, and NICs their "vhost": "auto"; new devices get free ports.
 */
void spec_inherit(struct guest_spec *spec, const struct guest_spec *runs,
		  const struct guest_spec *next);

/*
 * Before spec_inherit, for a change that no running process has to take: a new disk that stands in
 * the list where a dropped one stood gets that one's place. So the guest numbers its disks as before.
 */
void spec_replace_disks(struct guest_spec *spec, const struct guest_spec *runs,
			const struct guest_spec *next);

/* How many ports the machine has, with the empty ones. */
uint32_t spec_ports(const struct guest_spec *spec);
/* Whether a device of @spec sits on this port. */
bool spec_port_is_used(const struct guest_spec *spec, uint32_t port);

#endif
