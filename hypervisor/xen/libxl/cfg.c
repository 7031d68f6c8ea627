/* SPDX-License-Identifier: Apache-2.0
 * A running domain's configuration as an xl.cfg, which the command line reads like any other. */
#include "real.h"

#include <libxl_utils.h>

static void put_text(struct buf *out, const char *key, const char *value)
{
	if (!value || !*value)
		return;
	buf_printf(out, "%s = \"", key);
	for (const unsigned char *c = (const unsigned char *)value; *c; c++)
		if (*c == '"' || *c == '\\' || *c < ' ' || *c > '~')
			buf_printf(out, "\\x%02x", *c);
		else
			buf_char(out, (char)*c);
	buf_str(out, "\"\n");
}

static void put_flag(struct buf *out, const char *key, libxl_defbool value)
{
	if (!libxl_defbool_is_default(value))
		buf_printf(out, "%s = %d\n", key, libxl_defbool_val(value));
}

/* libxl keeps what the file has left out as unset. */
static void put_sizes(const libxl_domain_build_info *b, struct buf *out)
{
	uint64_t now = (b->target_memkb + KIB_PER_MIB / 2) / KIB_PER_MIB;
	uint64_t most = b->max_memkb == LIBXL_MEMKB_DEFAULT ? now : b->max_memkb / KIB_PER_MIB;
	int vcpus = b->avail_vcpus.size ? libxl_bitmap_count_set(&b->avail_vcpus) : 0;

	buf_printf(out, "memory = %llu\n", (unsigned long long)(now < most ? now : most));
	if (now < most)
		buf_printf(out, "maxmem = %llu\n", (unsigned long long)most);
	buf_printf(out, "vcpus = %d\n", vcpus ?: b->max_vcpus ?: 1);
	if (vcpus && vcpus < b->max_vcpus)
		buf_printf(out, "maxvcpus = %d\n", b->max_vcpus);
}

/* xl keeps viridian=1 as a flag, and a list as a bitmap of groups. */
static bool has_viridian(const libxl_domain_build_info *b)
{
	return (!libxl_defbool_is_default(b->u.hvm.viridian) &&
		libxl_defbool_val(b->u.hvm.viridian)) ||
	       !libxl_bitmap_is_empty(&b->u.hvm.viridian_enable);
}

static void put_hvm(const libxl_domain_build_info *b, struct buf *out)
{
	const char *usb = b->u.hvm.usbdevice_list ? b->u.hvm.usbdevice_list[0] : b->u.hvm.usbdevice;

	if (b->u.hvm.bios == LIBXL_BIOS_TYPE_OVMF)
		put_text(out, "bios", "ovmf");
	put_text(out, "boot", b->u.hvm.boot);
	put_text(out, "usbdevice", usb);
	put_flag(out, "vnc", b->u.hvm.vnc.enable);
	put_flag(out, "localtime", b->localtime);
	if (has_viridian(b))
		buf_str(out, "viridian = 1\n");
}

static void put_disks(const libxl_domain_config *c, const char *const *paths, struct buf *out)
{
	buf_str(out, "disk = [\n");
	for (int i = 0; i < c->num_disks; i++)
		if (*paths[i])
			buf_printf(out, "\"%s,raw,%s,%s\",\n", paths[i], c->disks[i].vdev,
				   c->disks[i].readwrite ? "rw" : "ro");
	buf_str(out, "]\n");
}

static void put_nics(const libxl_domain_config *c, struct buf *out)
{
	buf_str(out, "vif = [\n");
	for (const libxl_device_nic *nic = c->nics; nic < c->nics + c->num_nics; nic++) {
		buf_printf(out, "\"mac=" LIBXL_MAC_FMT ",bridge=%s", LIBXL_MAC_BYTES(nic->mac),
			   nic->bridge ?: "");
		if (nic->script)
			buf_printf(out, ",script=%s", basename(nic->script));
		if (nic->model && nic->nictype == LIBXL_NIC_TYPE_VIF_IOEMU)
			buf_printf(out, ",model=%s", nic->model);
		if (nic->rate_interval_usecs)
			buf_printf(out, ",rate=%lluB/s",
				   (unsigned long long)nic->rate_bytes_per_interval * 1000000 /
					   nic->rate_interval_usecs);
		buf_str(out, "\",\n");
	}
	buf_str(out, "]\n");
}

void cfg_write(const libxl_domain_config *c, const char *const *paths, struct buf *out)
{
	const libxl_domain_build_info *b = &c->b_info;

	put_text(out, "name", c->c_info.name);
	buf_printf(out, "uuid = \"" LIBXL_UUID_FMT "\"\n", LIBXL_UUID_BYTES(c->c_info.uuid));
	put_text(out, "type", libxl_domain_type_to_string(c->c_info.type));
	put_sizes(b, out);
	put_text(out, "bootloader", b->bootloader);
	if (!b->bootloader) {
		put_text(out, "kernel", b->kernel);
		put_text(out, "ramdisk", b->ramdisk);
		put_text(out, "cmdline", b->cmdline);
	}
	if (b->tsc_mode != LIBXL_TSC_MODE_DEFAULT)
		put_text(out, "tsc_mode", libxl_tsc_mode_to_string(b->tsc_mode));
	if (c->c_info.type == LIBXL_DOMAIN_TYPE_HVM)
		put_hvm(b, out);
	put_disks(c, paths, out);
	put_nics(c, out);
}
