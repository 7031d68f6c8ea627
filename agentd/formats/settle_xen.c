/* SPDX-License-Identifier: Apache-2.0
 * A draft for a guest that is to run on Xen. A file of another hypervisor gives an HVM guest. */
#include "draft.h"

#include "spec/spec_keys.h"
#include "spec/spec_xen.h"

#include <string.h>

/* Leaving these out changes nothing for the guest. */
#define HARMLESS "machine|serials|cache|firmware"

bool draft_keep_xen(struct draft *d, struct item *at, const char *type)
{
	if (d->wishes->xen)
		draft_set(d, at, d->keys, "type", type);
	else if (d->wishes->has_options)
		draft_note(d, at, "the guest will run on QEMU; --hypervisor xen keeps it on Xen");
	return d->wishes->xen;
}

/* @at: for the notes; NULL: each key has its own line. */
static void leave_out(struct draft *d, struct item *at, const struct spec_key *table, json_t *keys)
{
	bool hvm = keys_are(d->keys, "type", "hvm");
	const char *name;
	json_t *value;
	void *next;

	json_object_foreach_safe(keys, next, name, value) {
		struct item own = { .line = (int)keys_number(d->lines, name) };

		if (spec_xen_takes(table, name, hvm))
			continue;
		if (!strcmp(name, "bus"))
			draft_warn(d, at,
				   "the disk becomes a disk of Xen, which is IDE for a guest "
				   "without Xen's drivers");
		else if (!item_fits(name, HARMLESS) && !json_is_false(value))
			draft_warn(d, at ?: &own,
				   "\"%s\" is left out: Domus cannot give it to a Xen guest", name);
		json_object_del(keys, name);
	}
}

void draft_settle_xen(struct draft *d)
{
	struct device **p;

	keys_put(d->keys, "hypervisor", "xen");
	if (!*keys_text(d->keys, "type"))
		keys_put(d->keys, "type", "hvm");
	if (keys_are(d->keys, "firmware", "uefi"))
		draft_fail(d, NULL, "the guest boots by UEFI, which a Xen guest of Domus lacks");
	leave_out(d, NULL, spec_keys, d->keys);
	vec_each(p, &d->devices)
		if ((*p)->kind != DEVICE_CDROM)
			leave_out(d, (*p)->item,
				  (*p)->kind == DEVICE_NIC ? spec_nic_keys : spec_disk_keys,
				  (*p)->keys);
}
