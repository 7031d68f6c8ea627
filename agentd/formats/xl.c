/* SPDX-License-Identifier: Apache-2.0
 * Xen's xl.cfg(5), and the files of xm before it. */
#include "draft.h"

#include <stdlib.h>

#define SERVERS "iscsi|drbd|nbd|enbd|rbd|gluster|sheepdog"
#define VIRIDIAN_DEFAULTS \
	"defaults|base|freq|time_ref_count|apic_assist|crash_ctl|no_vp_limit|cpu_hotplug"

static const struct pair guest_pairs[] = {
	SAME("name", "name"),
	SAME("uuid", "uuid"),
	SAME("memory", "memory_mib"),
	SAME("maxmem", "memory_max_mib"),
	SAME("vcpus", "vcpus"),
	SAME("maxvcpus", "vcpus_max"),
	WORDS("bios", "firmware", "seabios=bios rombios=bios ovmf=uefi"),
	WORDS("localtime", "clock", "0=utc 1=local false=utc true=local"),
	WORDS("on_poweroff", "on_poweroff", ENDINGS),
	WORDS("on_reboot", "on_reboot", ENDINGS),
	WORDS("on_crash", "on_crash", ENDINGS),
	WORDS("vnc", "vnc", ONE_ZERO),
	WORDS("viridian", "hyperv", ONE_ZERO),
	{ 0 },
};

static const struct pair xen_pairs[] = {
	WORDS("tsc_mode", "tsc_mode", "default=default native=native always_emulate=emulated"),
	{ 0 },
};

static const struct pair other_spellings[] = {
	WORDS("firmware", "firmware", "bios|seabios|rombios=bios uefi|ovmf=uefi"),
	SAME("description", "description"),
	{ 0 },
};

static const struct pair kernel_pairs[] = {
	SAME("kernel", "kernel"),
	SAME("ramdisk", "initrd"),
	SAME("cmdline", "cmdline"),
	{ 0 },
};

static const struct pair disk_pairs[] = {
	WORDS("access", "readonly", "rw=false ro=true w=false r=true"),
	{ 0 },
};

static const struct pair nic_pairs[] = {
	SAME("mac", "mac"),
	WORDS("model", "model", "virtio-net=virtio " MODELS),
	{ 0 },
};

/* The first element of the list @key, which may also be written as one text. */
static struct item *elements(struct item *root, const char *key)
{
	struct item *list = item_find(root, key);

	if (*item_take(list, ""))
		item_add(list, "", item_peek(list, ""), list->line);
	return item_first(list, "*");
}

/* A block script, or its name before the target, brings a disk from a server. */
static void read_server(struct item *it, struct device *drive)
{
	const char *script = basename(item_peek(it, "script")), *target = item_peek(it, "target");
	_cleanup_(mem_freep) char *prefix = mem_strndup(target, strcspn(target, ":"));

	if (item_fits(script, "block-@(" SERVERS ")"))
		draft_on_server(drive, strchr(basename(item_take(it, "script")), '-') + 1, target);
	else if (item_fits(prefix, SERVERS) && target[strlen(prefix)])
		draft_on_server(drive, prefix, target + strlen(prefix) + 1);
}

static void read_disk(struct draft *d, struct item *root, struct item *it, bool hvm)
{
	struct device *drive;

	xl_disk_split(it);
	item_is(it, "devtype", "disk");
	drive = draft_device(d, it, item_is(it, "devtype", "cdrom") ? DEVICE_CDROM : DEVICE_DISK,
			     item_take(it, "vdev"));
	if (!*drive->address || (drive->kind == DEVICE_DISK && !*item_peek(it, "target")))
		draft_fail(d, it,
			   "a disk needs its path and its device, as in '/dev/vg/a,raw,xvda,rw'");
	keys_put(drive->source, "path", item_take(it, "target"));
	keys_put(drive->source, "format", "raw");
	keys_put(drive->source, "format", item_take(it, "format"));
	item_is(it, "access", "");
	pairs_read(d, disk_pairs, it, drive->keys);
	if (!strcmp(item_take(it, "discard"), "0"))
		draft_set(d, it, drive->keys, "discard", "false");
	read_server(it, drive);
	if (drive->kind == DEVICE_DISK)
		xl_disk_attach(d, drive,
			       !hvm                              ? NULL
			       : item_is(root, "hdtype", "ahci") ? "sata"
								 : "ide");
}

/* "10Mb/s", "250KB/s@20ms"; the interval only says how finely Xen meters. */
static void read_rate(struct draft *d, struct item *rate, json_t *keys)
{
	char *unit;
	double n = strtod(item_peek(rate, ""), &unit);

	if (!item_fits(unit, "?([GMK])b/s?(@*)"))
		return;
	n *= *unit == 'G' ? 1e9 : *unit == 'M' ? 1e6 : *unit == 'K' ? 1e3 : 1;
	draft_number(d, rate, keys, "mbit_per_s", n * (strchr(unit, 'B') ? 8 : 1) / 1e6);
}

static void read_nic(struct draft *d, struct item *it, bool hvm)
{
	_cleanup_(mem_freep) char *bridge = NULL;
	struct device *nic;
	char *tag;

	item_split(it, "field");
	bridge = mem_strdup(item_take(it, "bridge"));
	/* Open vSwitch's script takes "BRIDGE.VLAN" and "BRIDGE:TRUNK". */
	tag = strstr(item_peek(it, "script"), "openvswitch") ? strpbrk(bridge, ".:") : NULL;
	if (tag) {
		item_put(it, *tag == '.' ? "vlan" : "trunk", "%s", tag + 1);
		*tag = '\0';
	}
	nic = draft_nic(d, it, bridge, *bridge ? bridge : "xenbr0");
	item_is(it, "script", "vif-bridge");
	item_is(it, "type", "ioemu");
	if (!item_is(it, "type", "vif|netfront") && hvm)
		keys_put(nic->keys, "model", "rtl8139");
	pairs_read(d, nic_pairs, it, nic->keys);
	draft_check_model(d, nic, item_find(it, "model"));
	if (item_is(it, "vlan", "+([0-9])"))
		draft_number(d, it, nic->keys, "vlan", atof(item_peek(it, "vlan")));
	read_rate(d, item_find(it, "rate"), nic->keys);
}

static void read_kernel(struct draft *d, struct item *root, bool hvm)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	struct item *kernel = item_find(root, "kernel"), *loader = item_find(root, "bootloader");

	if (item_is(kernel, "", "*hvmloader"))
		return;
	/* With a boot loader the kernel's path is one inside the guest. */
	if (*item_peek(loader, "") || item_fits(item_peek(kernel, ""), "|*grub*")) {
		if (d->wishes->xen) {
			item_is(loader, "", "*pygrub");
			item_is(kernel, "", "*grub*");
		}
		if (d->wishes->xen && *item_peek(loader, ""))
			draft_warn(d, loader,
				   "GRUB 2 inside the guest loads its kernel now: it needs "
				   "/boot/grub/grub.cfg");
		else if (!hvm && !d->wishes->xen)
			draft_warn(d, loader ?: kernel, XL_NEEDS_LOADER);
		return;
	}
	if (!item_find(root, "cmdline")) {
		if (*item_take(root, "root"))
			buf_printf(&line, "root=%s ", item_peek(root, "root"));
		buf_str(&line, item_take(root, "extra"));
		if (line.len)
			draft_set(d, kernel, d->keys, "cmdline", item_trim(line.data));
	}
	pairs_read(d, kernel_pairs, root, d->keys);
	if (!hvm && !d->wishes->xen)
		draft_warn(d, kernel,
			   "the kernel must run without Xen and know virtio; its console is ttyS0, "
			   "not hvc0");
}

static void read_small_devices(struct draft *d, struct item *root)
{
	for (struct item *it = elements(root, "serial"); it; it = it->next) {
		if (item_is(it, "", "none"))
			continue;
		if (!item_is(it, "", "pty"))
			draft_note(d, it, "the serial port leads to domus guest console instead");
		draft_serial(d, it);
	}
	for (struct item *it = elements(root, "usbdevice"); it; it = it->next)
		if (item_is(it, "", "tablet")) {
			draft_set(d, it, d->keys, "tablet", "true");
			item_is(root, "usb", "1");
		}
	for (struct item *it = elements(root, "vfb"); it; it = it->next) {
		item_split(it, "type");
		if (item_is(it, "type", "vnc") || item_is(it, "vnc", "1"))
			draft_set(d, it, d->keys, "vnc", "true");
	}
}

/* xm names the most processors "vcpus", and those that are on by the bits of vcpu_avail. */
static void read_vcpu_mask(struct draft *d, struct item *mask)
{
	if (!mask)
		return;
	draft_number(d, mask, d->keys, "vcpus_max", (double)keys_number(d->keys, "vcpus"));
	draft_number(d, mask, d->keys, "vcpus",
		     __builtin_popcountll((uint64_t)draft_value(d, mask, 1)));
}

/* A list names groups of enlightenments, and "!" takes one away. Domus has only the default set. */
static void read_viridian_groups(struct draft *d, struct item *viridian)
{
	for (struct item *group = viridian ? viridian->first : NULL; group; group = group->next) {
		if (item_fits(item_peek(group, ""), "[a-z]*"))
			draft_set(d, NULL, d->keys, "hyperv", "true");
		item_is(group, "", VIRIDIAN_DEFAULTS);
	}
}

static void read_xl(struct draft *d, struct item *root)
{
	bool hvm = item_is(root, "type", "hvm") | item_is(root, "builder", "hvm");

	if (!item_is(root, "type", "|hvm|pv|pvh"))
		draft_fail(d, item_find(root, "type"), "type must be \"hvm\", \"pv\" or \"pvh\"");
	item_is(root, "builder", "generic|linux");
	if (draft_keep_xen(d, item_find(root, "type"),
			   hvm                            ? "hvm"
			   : item_is(root, "type", "pvh") ? "pvh"
							  : "pv"))
		pairs_read(d, xen_pairs, root, d->keys);
	for (ITEM_EACH(it, root, "memory|maxmem|vcpus|maxvcpus"))
		if (item_fits(item_peek(it, ""), "0+([0-7])"))
			item_put(it, "", "%llu", strtoull(item_peek(it, ""), NULL, 8));
	for (ITEM_EACH(it, root, "acpi|apic|pae|nx|hap"))
		item_is(it, "", "1");
	pairs_read(d, guest_pairs, root, d->keys);
	pairs_read(d, other_spellings, root, d->keys);
	read_viridian_groups(d, item_find(root, "viridian"));
	read_vcpu_mask(d, item_find(root, "vcpu_avail"));
	read_kernel(d, root, hvm);
	draft_boot_letters(d, item_find(root, "boot"));
	read_small_devices(d, root);
	for (struct item *it = elements(root, "disk"); it; it = it->next)
		read_disk(d, root, it, hvm);
	for (struct item *it = elements(root, "vif"); it; it = it->next)
		read_nic(d, it, hvm);
}

static struct item *add_element(struct item *root, const char *key, const char *value)
{
	return item_add(item_put(root, key, "%s", ""), "", value, 0);
}

static void write_drive(const json_t *drive, const char *flag, const char *prefix, int place,
			struct item *root)
{
	struct item *it = add_element(root, "disk", flag);

	if (*keys_text(drive, "vdev"))
		item_put(it, "vdev", "%s", keys_text(drive, "vdev"));
	else
		item_put(it, "vdev", "%s%c", prefix, 'a' + place);
	pairs_write(disk_pairs, drive, it);
	if (*keys_text(drive, "path")) {
		item_put(it, "format", "%s", keys_text(drive, "format"));
		item_put(it, "target", "%s", keys_text(drive, "path"));
	}
}

/* hda and xvda are one place, and only the first four places are emulated. */
static void write_drives(const json_t *guest, struct item *root)
{
	int cdroms = (int)json_array_size(json_object_get(guest, "cdroms"));
	int disks = write_count(guest, SIZE_MAX, "*"),
	    before = disks + cdroms > 4 ? 4 - cdroms : disks;
	const json_t *drive;

	if (write_count(guest, SIZE_MAX, "sata"))
		item_put(root, "hdtype", "ahci");
	for (KEYS_EACH(i, drive, guest, "disks")) {
		int place = (int)i < before ? (int)i : (int)i + cdroms;
		const char *prefix = place < 4 && keys_are(drive, "bus", "ide|sata") ? "hd" : "xvd";

		write_drive(drive, keys_flag(drive, "discard") ? "" : "no-discard",
			    keys_are(drive, "bus", "scsi") ? "sd" : prefix, place, root);
	}
	for (KEYS_EACH(i, drive, guest, "cdroms"))
		write_drive(drive, "cdrom", "hd", before + (int)i, root);
}

static void write_nic(const json_t *nic, struct item *it)
{
	item_put(it, "bridge", "%s", keys_text(nic, "bridge"));
	pairs_write(nic_pairs, nic, it);
	if (keys_number(nic, "vlan"))
		item_put(it, "vlan", "%lld", keys_number(nic, "vlan"));
	if (keys_number(nic, "mbit_per_s"))
		item_put(it, "rate", "%lldMb/s", keys_number(nic, "mbit_per_s"));
}

static const char *xen_type_of(const json_t *guest)
{
	return *keys_text(guest, "type")     ? keys_text(guest, "type")
	       : *keys_text(guest, "kernel") ? "pvh"
					     : "hvm";
}

static void write_xl(const json_t *guest, struct item *root)
{
	const json_t *nic;

	item_put(root, "type", "%s",
		 keys_are(guest, "hypervisor", "xen") ? xen_type_of(guest) : "hvm");
	pairs_write(guest_pairs, guest, root);
	pairs_write(kernel_pairs, guest, root);
	write_boot(guest, (const char *[]){ "c", "d", "n" }, "", root, "boot");
	for (int i = 0; i < keys_number(guest, "serials"); i++)
		add_element(root, "serial", "pty");
	if (keys_flag(guest, "tablet"))
		add_element(root, "usbdevice", "tablet");
	write_drives(guest, root);
	for (KEYS_EACH(i, nic, guest, "nics"))
		write_nic(nic, add_element(root, "vif", ""));
}

const struct format format_xl = {
	"xl",
	syntax_xl_in,
	syntax_xl_out,
	read_xl,
	write_xl,
	"device_model?(_version|_override)|backendtype|vncunused|vncconsole|sdl|shadow_memory|xen_"
	"platform_pci|vifname",
};
