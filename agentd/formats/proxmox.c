/* SPDX-License-Identifier: Apache-2.0
 * Proxmox's qm.conf(5): /etc/pve/qemu-server/NUMBER.conf. */
#include "draft.h"

#include "spec/spec.h"

#include <stdlib.h>

#define DEFAULT_MIB 512
#define DIGITS      "0123456789"

static const struct pair guest_pairs[] = {
	SAME("description", "description"),
	SAME("name", "name"),
	SAME("smbios1/uuid", "uuid"),
	WORDS("bios", "firmware", "seabios=bios ovmf=uefi"),
	WORDS("agent/enabled", "guest_agent", ONE_ZERO),
	WORDS("localtime", "clock", "0=utc 1=local"),
	WORDS("tablet", "tablet", ONE_ZERO),
	WORDS("reboot", "on_reboot", "1=restart 0=stop"),
	WORDS("vga/type", "vnc", "std=true none=false serial?=false"),
	SAME("vcpus", "vcpus"),
	SAME("startup/down", "stop_timeout_s"),
	{ 0 },
};

static const struct pair only_read[] = {
	SAME("memory/current", "memory_mib"),
	WORDS("machine/type", "machine", MACHINES),
	WORDS("efidisk0/pre-enrolled-keys", "secure_boot", ONE_ZERO),
	WORDS("tpmstate0/file", "tpm", "*=true"),
	{ 0 },
};

static const struct pair disk_pairs[] = {
	WORDS("cache", "cache", CACHES),
	WORDS("discard", "discard", "on=true ignore=false"),
	WORDS("ro", "readonly", "1=true"),
	SAME("serial", "serial"),
	SAME("iops", "iops"),
	SAME("mbps", "mib_per_s"),
	{ 0 },
};

static const struct pair nic_pairs[] = {
	WORDS("model", "model", MODELS " e1000-82540em=e1000"),
	SAME("macaddr", "mac"),
	SAME("tag", "vlan"),
	SCALED("rate", "mbit_per_s", 0.125),
	WORDS("link_down", "link", "0=up 1=down"),
	{ 0 },
};

/* Keys with fields, and the name of the field that may stand without one. */
static const char *const with_fields[][2] = {
	{ "memory", "current" }, { "machine", "type" },  { "vga", "type" },
	{ "agent", "enabled" },  { "cpu", "cputype" },   { "boot", "legacy" },
	{ "startup", "order" },  { "smbios1", "field" }, { "efidisk0", "file" },
	{ "tpmstate0", "file" },
};

/* Where Proxmox keeps STORAGE:VOLUME unless its storage.cfg says otherwise. */
static void usual_path(const char *storage, const char *volume, struct buf *out)
{
	const char *folder = strncmp(volume, "iso/", 4) ? "images" : "template";

	if (!strcmp(storage, "local"))
		buf_printf(out, "/var/lib/vz/%s/%s", folder, volume);
	else if (!strcmp(storage, "local-zfs"))
		buf_printf(out, "/dev/zvol/rpool/data/%s", volume);
	else if (strchr(volume, '/'))
		buf_printf(out, "/mnt/pve/%s/%s/%s", storage, folder, volume);
	else
		buf_printf(out, "/dev/%s/%s", strcmp(storage, "local-lvm") ? storage : "pve",
			   volume);
}

/* A linked clone's volume begins with its base: "100/base-100-disk-0.qcow2/101/vm-101-disk-0.qcow2". */
static const char *without_base(const char *volume)
{
	if (!item_fits(volume, "?(+([0-9])/)base-*/*"))
		return volume;
	return strchr(strcasestr(volume, "base-"), '/') + 1;
}

static void read_source(struct draft *d, struct device *drive, const char *file)
{
	_cleanup_(mem_freep) char *storage = mem_strndup(file, strcspn(file, ":"));
	_cleanup_(buf_free) struct buf path = { 0 };
	const char *colon = *file == '/' ? NULL : strchr(file, ':');
	const char *volume = colon ? without_base(colon + 1) : NULL;

	if (volume) {
		usual_path(storage, volume, &path);
		keys_put(drive->source, "pool", storage);
		keys_put(drive->source, "volume", basename(volume));
	}
	if (volume && volume != colon + 1 && strchr(volume, '/'))
		draft_note(d, drive->item,
			   "the disk is a linked clone, and needs its base: make one file of both "
			   "with `qemu-img convert`");
	keys_put(drive->source, "path", volume ? path.data : file);
}

static void read_drive(struct draft *d, struct item *it)
{
	_cleanup_(mem_freep) char *bus = mem_strndup(it->name, strcspn(it->name, DIGITS));
	struct device *drive;
	struct item *file;
	bool made_up;

	item_split(it, "file");
	file = item_first(it, "file|volume");
	made_up = item_fits(item_peek(file, ""), "cdrom|*[-:]cloudinit?(.qcow2|.raw|.vmdk)");
	item_is(it, "media", "disk");
	drive = draft_device(d, it,
			     item_is(it, "media", "cdrom") || made_up ? DEVICE_CDROM : DEVICE_DISK,
			     it->name);
	if (made_up)
		draft_warn(d, it, "the drive is empty: %s is a medium that Proxmox provides",
			   item_take(file, ""));
	else if (!item_is(file, "", "none"))
		read_source(d, drive, item_take(file, ""));
	keys_put(drive->source, "format", item_take(it, "format"));
	if (drive->kind == DEVICE_CDROM)
		return;
	draft_set(d, it, drive->keys, "bus", bus);
	draft_set(d, it, drive->keys, "discard", "false");
	item_is(it, "ro", "0");
	pairs_read(d, disk_pairs, it, drive->keys);
	if (!strcmp(bus, "scsi") && !item_is(it->parent, "scsihw", "virtio-scsi-*"))
		draft_warn_scsi(d, it);
}

static void read_nic(struct draft *d, struct item *it)
{
	struct device *nic;
	struct item *both;
	const char *bridge;

	item_split(it, "model");
	both = item_first(it, "virtio|e1000*|rtl8139|vmxnet3|i825*|ne2k*|pcnet");
	if (both) {
		item_put(it, "model", "%s", both->name);
		item_put(it, "macaddr", "%s", item_take(both, ""));
	}
	bridge = item_take(it, "bridge");
	nic = draft_nic(d, it, bridge, bridge);
	keys_put(nic->keys, "model", "e1000");
	nic->place = (int)strtol(it->name + strlen("net"), NULL, 10) + 1;
	pairs_read(d, nic_pairs, it, nic->keys);
	draft_check_model(d, nic, item_find(it, "model"));
}

static struct device *device_named(const struct draft *d, const char *name)
{
	struct device **p;

	vec_each(p, &d->devices)
		if (!strcmp((*p)->address, name))
			return *p;
	return NULL;
}

/* The old form has letters, and "c" stands for the one disk that bootdisk names. */
static void read_old_boot(struct draft *d, struct item *root)
{
	struct device *disk = device_named(d, item_peek(root, "bootdisk")), **p;
	const char *letters =
		item_find(root, "boot/legacy") ? item_peek(root, "boot/legacy") : "cdn";

	draft_boot_letters(d, item_find(root, "boot/legacy")
				      ?: item_put(root, "boot/legacy", "%s", letters));
	d->boot_disk =
		draft_first_disk(d, (const char *[]){ "ide*", "scsi*", "virtio*", "sata*", NULL });
	if (!disk)
		return;
	item_take(root, "bootdisk");
	vec_each(p, &d->devices) {
		const char *letter = strchr(letters, "cdn"[(*p)->kind]);

		if (letter && ((*p)->kind != DEVICE_DISK || *p == disk))
			(*p)->boot = (int)(letter - letters) + 1;
	}
}

static void read_boot(struct draft *d, struct item *order)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(item_take(order, ""));
	char *rest = copy, *name;

	for (int rank = 1; (name = strsep(&rest, rank < 64 ? ";" : "")); rank++)
		if (device_named(d, name))
			device_named(d, name)->boot = rank;
		else
			draft_note(d, order, "%s is left out of the boot order", name);
}

static void read_cpu(struct draft *d, struct item *root)
{
	struct item *cores = item_find(root, "cores"), *cpu = item_find(root, "cpu");
	double all = draft_value(d, cores, 1) * draft_value(d, item_find(root, "sockets"), 1);
	_cleanup_(buf_free) struct buf text = { 0 };

	draft_number(d, cores, d->keys, "vcpus", all);
	draft_number(d, cores, d->keys, "vcpus_max", all);
	/* These are Proxmox's own models, or would tie the guest to one kind of host. */
	if (item_fits(item_peek(cpu, "cputype"), "|host|max|x86-64-*|custom-*"))
		return;
	buf_printf(&text, "%s%s%s", item_take(cpu, "cputype"), item_find(cpu, "flags") ? "," : "",
		   item_take(cpu, "flags"));
	for (char *p = text.data; (p = strchr(p, ';'));)
		*p = ',';
	draft_set(d, cpu, d->keys, "cpu", text.data);
}

static void read_defaults(struct draft *d, struct item *root)
{
	draft_number(d, NULL, d->keys, "memory_mib", DEFAULT_MIB);
	draft_set(d, NULL, d->keys, "machine", "pc");
	if (!item_fits(item_peek(root, "vga/type"), "serial?|qxl*"))
		draft_set(d, NULL, d->keys, "tablet", "true");
	if (item_is(root, "ostype", "w*"))
		draft_windows(d, NULL);
	item_is(root, "numa", "0");
	item_is(root, "tpmstate0/version", "v2.0");
}

static void read_proxmox(struct draft *d, struct item *root)
{
	if (item_find(root, "rootfs"))
		draft_fail(d, item_find(root, "rootfs"),
			   "the file describes a container, not a virtual machine");
	if (!item_is(root, "arch", "|x86_64"))
		draft_fail(d, item_find(root, "arch"),
			   "the guest is for %s, and Domus runs x86 guests",
			   item_peek(root, "arch"));
	for (size_t i = 0; i < ARRAY_SIZE(with_fields); i++)
		item_split(item_find(root, with_fields[i][0]), with_fields[i][1]);
	read_defaults(d, root);
	read_cpu(d, root);
	pairs_read(d, guest_pairs, root, d->keys);
	pairs_read(d, only_read, root, d->keys);
	if (item_is(root, "balloon", "0"))
		draft_set(d, NULL, d->keys, "balloon", "false");
	for (ITEM_EACH(it, root, "serial[0-3]"))
		if (item_is(it, "", "socket"))
			draft_serial(d, it);
	for (ITEM_EACH(it, root, "@(ide|sata|scsi|virtio|net)[0-9]?([0-9])"))
		if (it == item_find(root, it->name))
			(item_fits(it->name, "net*") ? read_nic : read_drive)(d, it);
	if (item_find(root, "boot/order"))
		read_boot(d, item_find(root, "boot/order"));
	else
		read_old_boot(d, root);
}

static struct item *add_numbered(struct item *root, const char *prefix, const char *value)
{
	char name[32];

	for (int n = 0;; n++) {
		snprintf(name, sizeof(name), "%s%d", prefix, n);
		if (!item_find(root, name))
			return item_add(root, name, value, 0);
	}
}

static struct item *write_device(const json_t *device, enum device_kind kind, struct item *root)
{
	const char *path = keys_text(device, "path");
	struct item *it;

	if (kind == DEVICE_CDROM)
		return item_put(add_numbered(root, "ide", *path ? path : "none"), "media", "cdrom")
			->parent;
	if (kind == DEVICE_DISK) {
		it = add_numbered(root, keys_text(device, "bus"), path);
		item_put(it, "format", "%s", keys_text(device, "format"));
	} else {
		it = add_numbered(root, "net", "");
		item_put(it, "bridge", "%s", keys_text(device, "bridge"));
	}
	pairs_write(kind == DEVICE_DISK ? disk_pairs : nic_pairs, device, it);
	return it;
}

static void write_devices(const json_t *guest, struct item *root)
{
	const struct item *ranked[SPEC_BOOT_MAX + 1] = { 0 };
	_cleanup_(buf_free) struct buf order = { 0 };
	const json_t *device;

	for (enum device_kind kind = 0; kind < DEVICE_KIND_MAX; kind++)
		for (KEYS_EACH(i, device, guest, device_lists[kind]))
			ranked[write_rank(guest, kind, i)] = write_device(device, kind, root);
	for (int rank = 1; rank <= SPEC_BOOT_MAX; rank++)
		if (ranked[rank])
			buf_printf(&order, "%s%s", order.len ? ";" : "", ranked[rank]->name);
	if (order.len)
		item_put(root, "boot/order", "%s", order.data);
	for (int i = 0; i < keys_number(guest, "serials"); i++)
		add_numbered(root, "serial", "socket");
}

static void write_proxmox(const json_t *guest, struct item *root)
{
	static const struct pair only_written[] = {
		SAME("memory", "memory_mib"),
		SAME("cores", "vcpus_max"),
		SAME("machine", "machine"),
		WORDS("balloon", "balloon", "0=false"),
		{ 0 },
	};
	const char *cpu = keys_text(guest, "cpu");

	pairs_write(guest_pairs, guest, root);
	pairs_write(only_written, guest, root);
	for (char *p = item_find(root, "name")->value.data; (p = strchr(p, '_'));)
		*p = '-'; /* the name has to be one for DNS */
	item_put(root, "tablet", "%d", keys_flag(guest, "tablet"));
	item_put(root, "scsihw", "virtio-scsi-pci");
	if (*cpu)
		item_put(root, "cpu", "%.*s", (int)strcspn(cpu, ","), cpu);
	write_devices(guest, root);
}

const struct format format_proxmox = {
	"proxmox",    syntax_proxmox_in, syntax_proxmox_out,
	read_proxmox, write_proxmox,     "meta|digest|parent|size|efitype|scsihw|ostype|hotplug",
};
