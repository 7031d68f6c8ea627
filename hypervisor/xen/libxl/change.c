/* SPDX-License-Identifier: Apache-2.0
 * Changes a running domain. It compares with what Xen has, so it can finish or undo a half-made change. */
#include "real.h"
#include "vif.h"

#include "spec/spec_xen.h"

#include <libxl_utils.h>
#include <stdio.h>

static const struct spec_disk *drive_named(const struct machine *m, const char *vdev)
{
	const struct spec_disk *drive;
	char name[SPEC_VDEV_MAX];

	for (size_t i = 0; (drive = spec_volume(m->spec, i)); i++)
		if (!strcmp(spec_xen_vdev(m->spec, drive, name), vdev))
			return drive;
	return NULL;
}

static int add_disk(struct real *r, uint32_t id, const struct machine *m,
		    const struct spec_disk *drive)
{
	_cleanup_(libxl_device_disk_dispose) libxl_device_disk disk;

	config_disk(r, m, drive, &disk);
	return libxl_device_disk_add(r->libxl, id, &disk, NULL);
}

static int change_disks(struct real *r, uint32_t id, const struct machine *m)
{
	int n = 0, rc = 0;
	libxl_device_disk *has = libxl_device_disk_list(r->libxl, id, &n);
	bool present[SPEC_DRIVES_MAX] = { false };
	const struct spec_disk *drive;

	for (int i = 0; rc == 0 && i < n; i++) {
		drive = drive_named(m, has[i].vdev);
		if (drive)
			present[drive->at.slot] = true;
		else if (!has[i].is_cdrom) /* xl may have given it an empty drive */
			rc = libxl_device_disk_safe_remove(r->libxl, id, &has[i], NULL);
	}
	libxl_device_disk_list_free(has, n);
	for (size_t i = 0; rc == 0 && (drive = spec_volume(m->spec, i)); i++)
		if (!present[drive->at.slot])
			rc = add_disk(r, id, m, drive);
	return rc;
}

/* Only a guest with Xen's driver sees it. An emulated twin comes with the next start. */
static int add_nic(struct real *r, uint32_t id, const struct machine *m,
		   const struct spec_nic *wanted)
{
	_cleanup_(libxl_device_nic_dispose) libxl_device_nic nic;

	config_nic(r, m, wanted, &nic);
	nic.nictype = LIBXL_NIC_TYPE_VIF;
	return libxl_device_nic_add(r->libxl, id, &nic, NULL);
}

static int rejoin(uint32_t id, const struct spec_nic *nic, struct err *ret_err)
{
	char name[32];

	snprintf(name, sizeof(name), "vif%u.%u", id, nic->at.slot);
	return vif_rejoin(name, nic->bridge, nic->vlan, ret_err);
}

static int change_nics(struct real *r, uint32_t id, const struct machine *m, struct err *ret_err)
{
	int n = 0, rc = 0;
	libxl_device_nic *has = libxl_device_nic_list(r->libxl, id, &n);
	bool present[SPEC_NICS_MAX] = { false };
	const struct spec_nic *nic;

	for (int i = 0; rc == 0 && i < n; i++) {
		nic = spec_nic_at(m->spec, (uint32_t)has[i].devid);
		if (nic)
			present[nic->at.slot] = true;
		rc = nic ? rejoin(id, nic, ret_err)
			 : real_result(r, libxl_device_nic_remove(r->libxl, id, &has[i], NULL),
				       ret_err);
	}
	libxl_device_nic_list_free(has, n);
	vec_each(nic, &m->spec->nics)
		if (rc == 0 && !present[nic->at.slot])
			rc = vif_check(nic->bridge, nic->vlan, ret_err)
				     ?: real_result(r, add_nic(r, id, m, nic), ret_err);
	return rc;
}

static int change_sizes(struct real *r, uint32_t id, const struct guest_spec *spec)
{
	_cleanup_(libxl_bitmap_dispose) libxl_bitmap vcpus;

	config_vcpus(r, spec, &vcpus);
	return libxl_set_memory_target(r->libxl, id, (int64_t)(spec->memory_mib * KIB_PER_MIB), 0,
				       1)
		       ?: libxl_set_vcpuonline(r->libxl, id, &vcpus, NULL);
}

int real_change(void *h, uint32_t id, const struct machine *m, struct err *ret_err)
{
	if (!real_libxl(h, ret_err))
		return -EIO;
	return real_result(h, change_sizes(h, id, m->spec) ?: change_disks(h, id, m), ret_err)
		       ?: change_nics(h, id, m, ret_err);
}
