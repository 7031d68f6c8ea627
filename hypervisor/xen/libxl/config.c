/* SPDX-License-Identifier: Apache-2.0
 * A definition in libxl's structures. Both ends of a migration get the same from the same. */
#include "real.h"
#include "vif.h"

#include "spec/spec_keys.h"
#include "spec/spec_xen.h"

#include <libxl_utils.h>
#include <netinet/ether.h>
#include <stdio.h>
#include <unistd.h>

#define GRUB_PV  "/usr/lib/grub-xen/grub-x86_64-xen.bin"
#define GRUB_PVH "/usr/lib/grub-xen/grub-i386-xen_pvh.bin"

#define XEN_WEIGHT     256 /* for a cpu_weight of 100 */
#define XEN_WEIGHT_MAX 65535

/* Never qdisk, which would open the volume past its valve. */
void config_disk(const struct real *r, const struct machine *m, const struct spec_disk *drive,
		 libxl_device_disk *ret)
{
	char vdev[SPEC_VDEV_MAX];

	libxl_device_disk_init(ret);
	ret->pdev_path = mem_strdup(m->devices[drive->at.slot]);
	ret->vdev = mem_strdup(spec_xen_vdev(m->spec, drive, vdev));
	ret->backend = LIBXL_DISK_BACKEND_PHY;
	ret->format = LIBXL_DISK_FORMAT_RAW;
	ret->script = mem_strdup(r->hotplug);
	ret->readwrite = !drive->readonly;
	ret->is_cdrom = ret->removable = drive->at.slot >= SPEC_SLOT_CDROM;
	libxl_defbool_set(&ret->discard_enable, !drive->readonly && !drive->no_discard);
}

/* An HVM guest also gets an emulated NIC, which it unplugs if it has Xen's driver. */
void config_nic(const struct real *r, const struct machine *m, const struct spec_nic *nic,
		libxl_device_nic *ret)
{
	bool hvm = spec_xen_type(m->spec) == SPEC_HVM;
	char vlan[16];

	libxl_device_nic_init(ret);
	ret->devid = (libxl_devid)nic->at.slot;
	ether_aton_r(nic->mac, (struct ether_addr *)ret->mac);
	ret->bridge = mem_strdup(nic->bridge);
	ret->script = mem_strdup(r->hotplug);
	snprintf(vlan, sizeof(vlan), VIF_VLAN "%u", nic->vlan);
	ret->ip = nic->vlan ? mem_strdup(vlan) : NULL;
	ret->nictype = hvm ? LIBXL_NIC_TYPE_VIF_IOEMU : LIBXL_NIC_TYPE_VIF;
	if (hvm)
		ret->model = mem_strdup(
			spec_key_find(spec_nic_keys, "model")->words[nic->model ?: SPEC_E1000]);
}

void config_vcpus(const struct real *r, const struct guest_spec *spec, libxl_bitmap *ret)
{
	libxl_bitmap_init(ret);
	libxl_cpu_bitmap_alloc(r->libxl, ret, (int)spec_vcpus_max(spec));
	for (uint32_t i = 0; i < spec->vcpus; i++)
		libxl_bitmap_set(ret, (int)i);
}

int config_weight(const struct guest_spec *spec)
{
	uint32_t weight = (spec->cpu_weight ?: 100) * XEN_WEIGHT / 100;

	return weight < XEN_WEIGHT_MAX ? (int)weight : XEN_WEIGHT_MAX;
}

/* The firmware knows kinds of devices, not single ones. */
static char *boot_letters(const struct guest_spec *spec)
{
	struct buf letters = { 0 };
	const struct spec_boot *b;

	vec_each(b, &spec->boot) {
		const char *letter = b->name[0] == 'd' ? "c" : b->name[0] == 'c' ? "d" : "n";

		if (!strstr(buf_cstr(&letters), letter))
			buf_str(&letters, letter);
	}
	buf_str(&letters, letters.len ? "" : "cd");
	return buf_take(&letters);
}

static void config_hvm(const struct machine *m, libxl_domain_build_info *b)
{
	char listen[PATH_MAX];

	b->u.hvm.boot = boot_letters(m->spec);
	b->u.hvm.serial = mem_strdup("pty");
	libxl_defbool_set(&b->localtime, m->spec->clock == SPEC_LOCAL_TIME);
	libxl_defbool_set(&b->u.hvm.viridian, m->spec->hyperv); /* libxl's default groups */
	libxl_defbool_set(&b->u.hvm.usb, m->spec->tablet);
	b->u.hvm.usbdevice = m->spec->tablet ? mem_strdup("tablet") : NULL;
	libxl_defbool_set(&b->u.hvm.vnc.enable, m->spec->vnc);
	libxl_defbool_set(&b->u.hvm.vnc.findunused, false);
	snprintf(listen, sizeof(listen), "unix:%s", m->vnc);
	b->u.hvm.vnc.listen = mem_strdup(listen);
	b->u.hvm.vga.kind =
		m->spec->vnc ? LIBXL_VGA_INTERFACE_TYPE_STD : LIBXL_VGA_INTERFACE_TYPE_NONE;
}

/* GRUB runs inside the guest. pygrub would parse the guest's disk in dom0. */
static int config_kernel(const struct guest_spec *spec, libxl_domain_build_info *b,
			 struct err *ret_err)
{
	enum spec_xen_type type = spec_xen_type(spec);
	const char *grub = type == SPEC_HVM ? NULL : type == SPEC_PV ? GRUB_PV : GRUB_PVH;

	b->kernel = mem_strdup(spec->kernel ?: grub);
	b->ramdisk = mem_strdup(spec->initrd);
	b->cmdline = mem_strdup(spec->cmdline);
	if (b->kernel && access(b->kernel, R_OK) < 0)
		return err_set(ret_err, -ENOENT, "this node lacks %s%s", b->kernel,
			       spec->kernel ? "" : " (apt-get install grub-xen-host)");
	return 0;
}

static int config_devices(const struct real *r, const struct machine *m, libxl_domain_config *c,
			  struct err *ret_err)
{
	const struct spec_disk *drive;
	const struct spec_nic *nic;
	int rc = 0;

	c->disks = mem_alloc0(SPEC_DRIVES_MAX * sizeof(*c->disks));
	c->nics = mem_alloc0(SPEC_NICS_MAX * sizeof(*c->nics));
	while ((drive = spec_volume(m->spec, (size_t)c->num_disks)))
		config_disk(r, m, drive, &c->disks[c->num_disks++]);
	vec_each(nic, &m->spec->nics) {
		config_nic(r, m, nic, &c->nics[c->num_nics++]);
		rc = rc ?: vif_check(nic->bridge, nic->vlan, ret_err);
	}
	return rc;
}

int config_domain(const struct real *r, const struct machine *m, libxl_domain_config *ret,
		  struct err *ret_err)
{
	static const libxl_domain_type types[] = { [SPEC_PVH] = LIBXL_DOMAIN_TYPE_PVH,
						   [SPEC_PV] = LIBXL_DOMAIN_TYPE_PV,
						   [SPEC_HVM] = LIBXL_DOMAIN_TYPE_HVM };
	static const libxl_tsc_mode clocks[] = { [SPEC_TSC_DEFAULT] = LIBXL_TSC_MODE_DEFAULT,
						 [SPEC_TSC_NATIVE] = LIBXL_TSC_MODE_NATIVE,
						 [SPEC_TSC_EMULATED] =
							 LIBXL_TSC_MODE_ALWAYS_EMULATE };
	const struct guest_spec *spec = m->spec;
	libxl_domain_build_info *b = &ret->b_info;

	libxl_domain_config_init(ret);
	ret->c_info.type = types[spec_xen_type(spec)];
	ret->c_info.name = mem_strdup(spec->name);
	memcpy(libxl_uuid_bytearray(&ret->c_info.uuid), spec->uuid.b, sizeof(spec->uuid.b));
	libxl_domain_build_info_init_type(b, ret->c_info.type);
	b->max_vcpus = (int)spec_vcpus_max(spec);
	config_vcpus(r, spec, &b->avail_vcpus);
	b->max_memkb = spec_memory_max(spec) * KIB_PER_MIB;
	b->target_memkb = spec->memory_mib * KIB_PER_MIB;
	b->tsc_mode = clocks[spec->tsc_mode];
	b->sched_params.weight = config_weight(spec);
	if (ret->c_info.type == LIBXL_DOMAIN_TYPE_HVM)
		config_hvm(m, b);
	return config_kernel(spec, b, ret_err) ?: config_devices(r, m, ret, ret_err);
}
