/* SPDX-License-Identifier: Apache-2.0
 * What a definition means under Xen. */
#include "spec_xen.h"

#include "spec_keys.h"
#include "spec_vhost.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#define LAST_IDE 'd' /* an HVM guest's firmware sees xvda to xvdd */

void spec_settle_hypervisor(struct guest_spec *spec, const struct guest_spec *old, bool only_xen)
{
	if (!spec->hypervisor && old) {
		spec->hypervisor = old->hypervisor;
		spec->type = old->type;
	} else if (!spec->hypervisor && only_xen) {
		spec->hypervisor = SPEC_XEN;
	}
	if (spec->hypervisor == SPEC_QEMU)
		spec->hypervisor = SPEC_NO_HYPERVISOR;
	spec_vhost_trim(spec);
}

enum spec_xen_type spec_xen_type(const struct guest_spec *spec)
{
	return spec->type ?: spec->kernel ? SPEC_PVH : SPEC_HVM;
}

const char *spec_xen_type_text(const struct guest_spec *spec)
{
	return spec_key_find(spec_keys, "type")->words[spec_xen_type(spec)];
}

const char *spec_xen_vdev(const struct guest_spec *spec, const struct spec_disk *drive,
			  char ret[static SPEC_VDEV_MAX])
{
	uint32_t slot = drive->at.slot;
	bool ide = slot >= SPEC_SLOT_CDROM && spec_xen_type(spec) == SPEC_HVM;

	if (drive->vdev[0])
		return memcpy(ret, drive->vdev, SPEC_VDEV_MAX);
	if (drive->readonly && 'a' + slot <= LAST_IDE && spec_xen_type(spec) == SPEC_HVM)
		slot += 'z' - LAST_IDE; /* an IDE disk cannot be read-only */
	snprintf(ret, SPEC_VDEV_MAX, "xvd%c",
		 ide ? LAST_IDE - (slot - SPEC_SLOT_CDROM) : 'a' + slot);
	return ret;
}

/* Lists of what Xen honours, so that a new key is refused until its driver knows it. */
bool spec_xen_takes(const struct spec_key *keys, const char *name, bool hvm)
{
	static const struct {
		const struct spec_key *keys;
		const char *all, *only_hvm;
	} rows[] = {
		{ spec_keys,
		  "@(balloon|boot|cdroms|cmdline|cpu_weight|description|disks|hypervisor|initrd|"
		  "kernel|memory_*|name|nics|on_crash|on_poweroff|on_reboot|os|ports|resources|"
		  "restart_*|stop_timeout_s|tsc_mode|type|uuid|vcpus|vcpus_max|vnc)",
		  "@(clock|cloud_init|hostname|hyperv|tablet)" },
		{ spec_disk_keys, "@(address|discard|pool|port|readonly|slot|vdev|volume)", "" },
		{ spec_nic_keys, "@(address|bridge|mac|port|slot|vlan)", "model" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (rows[i].keys == keys)
			return !fnmatch(rows[i].all, name, FNM_EXTMATCH) ||
			       (hvm && !fnmatch(rows[i].only_hvm, name, FNM_EXTMATCH));
	return false;
}

static const char *first_refused(const struct spec_key *keys, const void *base, bool hvm)
{
	json_auto_t *given = spec_object_write(keys, base);

	for (const struct spec_key *key = keys; key->name; key++)
		if (json_object_get(given, key->name) && !spec_xen_takes(keys, key->name, hvm))
			return key->name;
	return NULL;
}

static const char *unsupported_key(const struct guest_spec *s)
{
	const bool hvm = spec_xen_type(s) == SPEC_HVM;
	const char *key = first_refused(spec_keys, s, hvm);

	for (size_t i = 0; !key && i < s->disks.n; i++)
		key = first_refused(spec_disk_keys, &s->disks.v[i], hvm);
	for (size_t i = 0; !key && i < s->nics.n; i++)
		key = first_refused(spec_nic_keys, &s->nics.v[i], hvm);
	return key;
}

/* hda and xvda are one disk to the guest, and xvda1 is a part of it. */
static bool overlap(const char *a, const char *b)
{
	a = strchr(a, 'd') + 1;
	b = strchr(b, 'd') + 1;
	return a[0] == b[0] && (!a[1] || !b[1] || !strcmp(a, b));
}

static int check_vdevs(const struct guest_spec *s, struct err *ret_err)
{
	char names[SPEC_DRIVES_MAX][SPEC_VDEV_MAX];
	const struct spec_disk *drive;

	for (size_t i = 0; (drive = spec_volume(s, i)); i++) {
		if (fnmatch("@(xvd[a-z]|[hs]d[a-d])?([1-9]|1[0-5])",
			    spec_xen_vdev(s, drive, names[i]), FNM_EXTMATCH))
			return err_set(ret_err, -EINVAL,
				       "\"vdev\" must be a name such as xvda, xvda1 or hda");
		if (drive->readonly && drive->at.slot < SPEC_SLOT_CDROM &&
		    spec_xen_type(s) == SPEC_HVM &&
		    !fnmatch("@(xvd|hd)[a-d]", names[i], FNM_EXTMATCH))
			return err_set(
				ret_err, -EINVAL,
				"a read-only disk of an HVM guest needs a \"vdev\" from xvde on");
		for (size_t k = 0; k < i; k++)
			if (overlap(names[k], names[i]))
				return err_set(ret_err, -EINVAL,
					       "two drives would be %s in the guest; give a disk "
					       "another \"vdev\"",
					       names[i]);
	}
	return 0;
}

static const char *key_of_xen(const struct guest_spec *s)
{
	const struct spec_disk *disk;

	vec_each(disk, &s->disks)
		if (disk->vdev[0])
			return "vdev";
	return s->type ? "type" : s->tsc_mode ? "tsc_mode" : NULL;
}

int spec_xen_check(const struct guest_spec *s, struct err *ret_err)
{
	const char *key = s->hypervisor == SPEC_XEN ? unsupported_key(s) : key_of_xen(s);

	if (s->hypervisor != SPEC_XEN)
		return key ? err_set(ret_err, -EINVAL, "\"%s\" needs \"hypervisor\": \"xen\"", key)
			   : 0;
	if (key)
		return err_set(
			ret_err, -EINVAL,
			"\"%s\" is not supported for a Xen guest of type %s; see man 7 domus-xen",
			key, spec_xen_type_text(s));
	return check_vdevs(s, ret_err);
}
