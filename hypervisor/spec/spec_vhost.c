/* SPDX-License-Identifier: Apache-2.0
 * The key "vhost" of a NIC: true, false or "auto". */
#include "spec_vhost.h"

#include "spec_keys.h"

#include <string.h>

static int read_vhost(const struct spec_key *key, json_t *value, void *field, struct err *ret_err)
{
	enum spec_vhost *vhost = field;

	if (json_is_boolean(value))
		*vhost = json_is_true(value) ? SPEC_VHOST_ON : SPEC_VHOST_OFF;
	else if (!strcmp(json_string_value(value) ?: "", "auto"))
		*vhost = SPEC_VHOST_AUTO;
	else
		return spec_key_wants(key, "true, false or \"auto\"", ret_err);
	return 0;
}

static json_t *write_vhost(const struct spec_key *key, const void *field)
{
	enum spec_vhost vhost = *(const enum spec_vhost *)field;

	(void)key;
	if (vhost == SPEC_VHOST_AUTO)
		return json_string("auto");
	return vhost == SPEC_VHOST_ON ? json_true() : NULL;
}

const struct spec_type spec_flag_or_auto = { JSON_TRUE, read_vhost, write_vhost };

static const struct spec_nic *same_nic(const struct guest_spec *old, const struct spec_nic *nic)
{
	return old ? spec_nic_with(old, nic->mac) : NULL;
}

void spec_vhost_trim(struct guest_spec *spec)
{
	struct spec_nic *nic;

	vec_each(nic, &spec->nics)
		if (nic->vhost == SPEC_VHOST_AUTO &&
		    (nic->model != SPEC_VIRTIO_NET || spec->hypervisor == SPEC_XEN))
			nic->vhost = SPEC_VHOST_OFF;
}

void spec_vhost_inherit(struct guest_spec *spec, const struct guest_spec *old)
{
	struct spec_nic *nic;

	vec_each(nic, &spec->nics)
		if (!nic->vhost && (same_nic(old, nic) ?: nic)->vhost == SPEC_VHOST_AUTO)
			nic->vhost = SPEC_VHOST_AUTO;
	spec_vhost_trim(spec);
}

void spec_vhost_default(struct guest_spec *spec, const struct guest_spec *runs,
			const struct guest_spec *next)
{
	struct spec_nic *nic;

	vec_each(nic, &spec->nics)
		if (!nic->vhost && !nic->at.given && !same_nic(runs, nic) && !same_nic(next, nic))
			nic->vhost = SPEC_VHOST_AUTO;
	spec_vhost_trim(spec);
}
