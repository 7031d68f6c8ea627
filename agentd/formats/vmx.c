/* SPDX-License-Identifier: Apache-2.0
 * VMware's .vmx. Its SCSI disks come to SATA: a guest from VMware seldom has virtio's drivers. */
#include "draft.h"

#define DEFAULT_MIB 32
#define BOOLEAN     "TRUE=true FALSE=false"

static const char *const boot_words[DEVICE_KIND_MAX] = { "hdd", "cdrom", "ethernet" };

static const struct pair guest_pairs[] = {
	SAME("displayName", "name"),
	SAME("annotation", "description"),
	SAME("uuid/bios", "uuid"),
	SAME("memsize", "memory_mib"),
	SAME("numvcpus", "vcpus"),
	WORDS("firmware", "firmware", "bios=bios efi=uefi"),
	WORDS("uefi/secureBoot.enabled", "secure_boot", BOOLEAN),
	WORDS("rtc/diffFromUTC", "clock", "0=utc"),
	{ 0 },
};

static const struct pair nic_pairs[] = {
	WORDS("virtualDev", "model", "e1000=e1000 e1000e=e1000e vmxnet3=vmxnet3"),
	WORDS("startConnected", "link", "TRUE=up FALSE=down"),
	{ 0 },
};

static void read_path(struct item *it, json_t *source)
{
	_cleanup_(mem_freep) char *path = mem_strdup(item_take(it, "fileName"));

	for (char *p = path; (p = strchr(p, '\\'));)
		*p = '/';
	keys_put(source, "path", path);
}

static void read_drive(struct draft *d, struct item *it)
{
	bool image = item_is(it, "deviceType", "cdrom-image") ||
		     item_fits(item_peek(it, "fileName"), "*.iso");
	bool cdrom = item_is(it, "deviceType", "*cdrom*") || image ||
		     item_fits(item_peek(it, "fileName"), "*/devices/cdrom/*");
	struct device *drive = draft_device(d, it, cdrom ? DEVICE_CDROM : DEVICE_DISK, it->name);

	item_is(it, "startConnected", "true");
	if (cdrom) {
		if (!item_is(it, "startConnected", "false") && image &&
		    !item_is(it, "fileName", "emptyBackingString"))
			read_path(it, drive->source);
		return;
	}
	read_path(it, drive->source);
	item_is(it, "deviceType", "*disk");
	item_is(it, "mode", "persistent");
	if (item_is(it, "writeThrough", "true"))
		keys_put(drive->keys, "cache", "writethrough");
	keys_put(drive->keys, "bus", item_fits(it->name, "ide*") ? "ide" : "sata");
	if (item_fits(it->name, "scsi*|nvme*"))
		draft_warn(d, it,
			   "%s becomes a SATA disk: the guest needs its AHCI driver to find it",
			   it->name);
}

static void read_nic(struct draft *d, struct item *it)
{
	const char *network = item_take(item_first(it, "networkName|vnet"), "");
	struct device *nic =
		draft_nic(d, it, network, item_fits(network, "*br*[0-9]") ? network : "");
	bool fixed = item_is(it, "addressType", "static");
	struct item *mac =
		item_find(it, fixed ? "address" : "generatedAddress") ?: item_find(it, "address");

	item_is(it, "addressType", "generated|vpx");
	item_is(it, "connectionType", "bridged");
	keys_put(nic->keys, "model", "e1000");
	pairs_read(d, nic_pairs, it, nic->keys);
	draft_check_model(d, nic, item_find(it, "virtualDev"));
	if (mac)
		draft_set(d, mac, nic->keys, "mac", item_peek(mac, ""));
}

static void read_boot(struct draft *d, struct item *order)
{
	item_split(order, "device");
	for (ITEM_EACH(it, order, "device"))
		for (enum device_kind kind = 0; kind < DEVICE_KIND_MAX; kind++)
			if (item_is(it, "", boot_words[kind]))
				draft_boot(d, kind);
}

static void read_boot_disk(struct draft *d, struct item *order)
{
	_cleanup_(mem_freep) char *named = mem_strndup(
		item_take(order, ""), strspn(item_peek(order, ""), "acdeimnstv0123456789:"));

	d->boot_disk = draft_first_disk(
		d, (const char *[]){ named, "ide*", "scsi*", "sata*", "nvme*", NULL });
}

static bool is_present(struct item *it)
{
	_cleanup_(mem_freep) char *controller = mem_strndup(it->name, strcspn(it->name, ":"));

	return !item_is(item_find(it->parent, controller), "present", "false") &&
	       item_is(it, "present", "true");
}

/* By their numbers, wherever they stand in the file. */
static void read_nics(struct draft *d, struct item *root)
{
	char name[16];

	for (int n = 0; n < 10; n++) {
		snprintf(name, sizeof(name), "ethernet%d", n);
		if (item_is(item_find(root, name), "present", "true"))
			read_nic(d, item_find(root, name));
	}
}

static void read_vmx(struct draft *d, struct item *root)
{
	if (item_is(root, "guestOS", "arm-*"))
		draft_fail(d, item_find(root, "guestOS"),
			   "the guest is for ARM, and Domus runs x86 guests");
	if (item_find(root, "encryption/data") && !item_find(root, "memsize"))
		draft_fail(d, item_find(root, "encryption/data"),
			   "the file is encrypted: let VMware decrypt the guest first");
	if (!item_find(root, "memsize")) {
		draft_number(d, NULL, d->keys, "memory_mib", DEFAULT_MIB);
		draft_note(d, NULL, "without memsize the guest has %d MiB, as in VMware",
			   DEFAULT_MIB);
	}
	if (item_is(root, "guestOS", "win*"))
		draft_windows(d, item_find(root, "guestOS"));
	if (item_is(root, "vtpm/present", "true"))
		draft_set(d, item_find(root, "vtpm"), d->keys, "tpm", "true");
	pairs_read(d, guest_pairs, root, d->keys);
	read_boot(d, item_find(root, "bios/bootOrder"));
	for (ITEM_EACH(it, root, "*"))
		item_is(it, "present", "false");
	for (ITEM_EACH(it, root, "serial[0-3]"))
		if (is_present(it))
			draft_serial(d, it);
	for (ITEM_EACH(it, root, "@(ide|sata|scsi|nvme)[0-9]:[0-9]?([0-9])"))
		if (is_present(it))
			read_drive(d, it);
	read_nics(d, root);
	read_boot_disk(d, item_find(root, "bios/hddOrder"));
}

static struct item *add_present(struct item *root, const char *fmt, int a, int b)
{
	char name[32];

	snprintf(name, sizeof(name), fmt, a, b);
	return item_put(item_put(root, name, "%s", ""), "present", "TRUE")->parent;
}

static struct item *add_drive(struct item *root, bool ide, int place)
{
	if (ide)
		return add_present(root, "ide%d:%d", place / 2, place % 2);
	add_present(root, "sata%d", 0, 0);
	return add_present(root, "sata%d:%d", 0, place);
}

static void write_drives(const json_t *guest, struct item *root)
{
	const json_t *drive;

	for (KEYS_EACH(i, drive, guest, "disks")) {
		bool ide = keys_are(drive, "bus", "ide");
		struct item *it =
			add_drive(root, ide, write_count(guest, i, ide ? "ide" : "!(ide)"));

		item_put(it, "fileName", "%s", keys_text(drive, "path"));
		if (i == write_boot_disk(guest))
			item_put(root, "bios/hddOrder", "%s", it->name);
	}
	for (KEYS_EACH(i, drive, guest, "cdroms")) {
		struct item *it =
			add_drive(root, true, write_count(guest, SIZE_MAX, "ide") + (int)i);
		const char *path = keys_text(drive, "path");

		item_put(it, "deviceType", "cdrom-image");
		item_put(it, "fileName", "%s", *path ? path : "emptyBackingString");
		item_put(it, "startConnected", *path ? "TRUE" : "FALSE");
	}
}

static void write_nic(const json_t *nic, struct item *it)
{
	item_put(it, "networkName", "%s", keys_text(nic, "bridge"));
	item_put(it, "virtualDev", "e1000");
	pairs_write(nic_pairs, nic, it);
	if (*keys_text(nic, "mac")) {
		item_put(it, "addressType", "static");
		item_put(it, "address", "%s", keys_text(nic, "mac"));
		item_put(it, "checkMACAddress", "FALSE");
	}
}

/* "56 4d 15 d4 d0 62 fe 9a-80 f5 ..." */
static void write_uuid(const char *uuid, struct item *root)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	for (int i = 0; *uuid; i++, uuid += 2) {
		uuid += *uuid == '-';
		buf_printf(&text, "%s%.2s", i == 8 ? "-" : i ? " " : "", uuid);
	}
	if (text.len)
		item_put(root, "uuid/bios", "%s", text.data);
}

static void write_vmx(const json_t *guest, struct item *root)
{
	static const char *const fixed[][2] = {
		{ ".encoding", "UTF-8" },         { "config/version", "8" },
		{ "virtualHW/version", "14" },    { "guestOS", "other-64" },
		{ "pciBridge4/present", "TRUE" }, { "pciBridge4/virtualDev", "pcieRootPort" },
		{ "pciBridge4/functions", "8" },
	};
	const json_t *nic;

	for (size_t i = 0; i < ARRAY_SIZE(fixed); i++)
		item_put(root, fixed[i][0], "%s", fixed[i][1]);
	pairs_write(guest_pairs, guest, root);
	write_uuid(keys_text(guest, "uuid"), root);
	write_boot(guest, boot_words, ",", root, "bios/bootOrder");
	write_drives(guest, root);
	for (KEYS_EACH(i, nic, guest, "nics"))
		write_nic(nic, add_present(root, "ethernet%d", (int)i, 0));
}

const struct format format_vmx = {
	"vmx",
	syntax_vmx_in,
	syntax_vmx_out,
	read_vmx,
	write_vmx,
	".encoding|config|virtualHW|pciBridge?|pciSlotNumber|vmci?|hpet?|nvram|powerType|tool*|"
	"uuid|vc|vm|"
	"extendedConfigFile|cleanShutdown|softPowerOff|replay|redo|vmotion|migrate|monitor|svga|"
	"guestOS|"
	"?*CPUID|generatedAddressOffset|checkMACAddress|swap.*|autosize.*|@(scsi|sata|nvme)?",
};
