/* SPDX-License-Identifier: Apache-2.0
 * Reads libvirt's domain XML. */
#include "libvirt.h"

#include <ctype.h>
#include <limits.h>

const struct pair libvirt_guest_pairs[] = {
	SAME("name", "name"),
	SAME("uuid", "uuid"),
	SAME("description", "description"),
	WORDS("os/@firmware", "firmware", "efi=uefi"),
	WORDS("os/type/@machine", "machine", MACHINES),
	SAME("os/kernel", "kernel"),
	SAME("os/initrd", "initrd"),
	SAME("os/cmdline", "cmdline"),
	WORDS("clock/@offset", "clock", "utc=utc localtime=local"),
	WORDS("on_poweroff", "on_poweroff", ENDINGS),
	WORDS("on_reboot", "on_reboot", ENDINGS),
	WORDS("on_crash", "on_crash", ENDINGS),
	WORDS("devices/memballoon/@model", "balloon", "virtio=true none=false virtio-*|xen=true"),
	{ 0 },
};

const struct pair libvirt_disk_pairs[] = {
	WORDS("target/@bus", "bus", "virtio=virtio scsi=scsi sata=sata ide=ide"),
	WORDS("driver/@cache", "cache", CACHES),
	WORDS("driver/@discard", "discard", "unmap=true ignore=false"),
	SAME("serial", "serial"),
	SAME("iotune/total_iops_sec", "iops"),
	SCALED("iotune/total_bytes_sec", "mib_per_s", MIB),
	{ 0 },
};

const struct pair libvirt_nic_pairs[] = {
	SAME("mac/@address", "mac"),
	WORDS("model/@type", "model", MODELS " virtio-*|netfront=virtio"),
	WORDS("link/@state", "link", "up=up down=down"),
	SCALED("bandwidth/outbound/@average", "mbit_per_s", 125),
	{ 0 },
};

static const struct pair other_spellings[] = {
	WORDS("clock/@basis", "clock", "utc=utc localtime=local"),
	WORDS("os/@firmware", "firmware", "bios=bios"),
	WORDS("os/loader/@type", "firmware", "pflash=uefi"),
	WORDS("os/loader", "firmware", "*ovmf*=uefi"),
	{ 0 },
};

/* "KB" is 1000 bytes; "k" and "KiB" are 1024. */
static void read_size(struct draft *d, struct item *size, const char *key)
{
	const char *unit = *item_take(size, "@unit") ? item_peek(size, "@unit") : "k";
	double bytes = draft_value(d, size, 0);

	if (!item_fits(unit, "b|byte?(s)|[kmgt]?(b|ib)")) {
		draft_fail(d, size, "the unit %s is unknown", unit);
		return;
	}
	for (const char *p = "bkmgt"; *p != tolower(*unit); p++)
		bytes *= strlen(unit) == 2 ? 1000 : 1024;
	if (bytes > 0)
		draft_number(d, size, d->keys, key, bytes / MIB);
}

static void read_sizes(struct draft *d, struct item *domain)
{
	struct item *vcpu = item_find(domain, "vcpu"), *now = item_find(vcpu, "@current") ?: vcpu;

	read_size(d, item_find(domain, "memory"), "memory_max_mib");
	read_size(d, item_find(domain, "memory"), "memory_mib");
	read_size(d, item_find(domain, "currentMemory"), "memory_mib");
	/* libvirt cuts the current memory down to the most. */
	if (keys_number(d->keys, "memory_mib") > keys_number(d->keys, "memory_max_mib"))
		read_size(d, item_find(domain, "memory"), "memory_mib");
	draft_number(d, now, d->keys, "vcpus", draft_value(d, now, 1));
	draft_number(d, vcpu, d->keys, "vcpus_max", draft_value(d, vcpu, 1));
	item_is(vcpu, "@placement", "static");
}

/* The host's own processor stays unmarked: a guest that migrates needs the cluster's model. */
static void read_cpu(struct draft *d, struct item *cpu)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	if (!*item_peek(cpu, "model") || !item_is(cpu, "@mode", "|custom"))
		return;
	buf_str(&text, item_take(cpu, "model"));
	for (ITEM_EACH(feature, cpu, "feature"))
		if (item_is(feature, "@policy", "|require|force"))
			buf_printf(&text, ",+%s", item_take(feature, "@name"));
		else if (item_is(feature, "@policy", "disable|forbid"))
			buf_printf(&text, ",-%s", item_take(feature, "@name"));
	draft_set(d, cpu, d->keys, "cpu", text.data);
}

/*
 * secure='yes' only says that the firmware can check signatures. It does so if its variables hold
 * keys, as those of the firmware that libvirt chooses do, and those with these names.
 */
static void read_secure_boot(struct draft *d, struct item *os)
{
	static const char with_keys[] = "*[._-]@(ms|snakeoil)[._-]*|*VARS*secboot*";
	struct item *secure = item_find(os, "loader/@secure");
	const char *template = item_peek(os, "nvram/@template"), *loader = item_peek(os, "loader");

	if (!item_is(secure, "", "yes"))
		item_is(secure, "", "no");
	else if (*template ? item_fits(basename(template), with_keys)
			   : !*loader || item_fits(basename(loader), with_keys))
		draft_set(d, secure, d->keys, "secure_boot", "true");
	else if (!*template && !item_find(os, "firmware"))
		draft_warn(d, secure,
			   "Secure Boot is off, since the file does not show that the firmware has "
			   "keys; secure_boot=true turns it on");
}

/* A running guest of Xen names the temporary files that its boot loader has copied out. */
static void read_boot_loader(struct draft *d, struct item *loader)
{
	static const char *const keys[] = { "kernel", "initrd", "cmdline" };

	if (!loader)
		return;
	item_take(loader, "");
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		json_object_del(d->keys, keys[i]);
	if (!d->wishes->xen)
		draft_warn(d, loader, XL_NEEDS_LOADER);
}

static void read_os(struct draft *d, struct item *os)
{
	static const char *const words[DEVICE_KIND_MAX] = { "hd", "cdrom", "network" };
	struct item *type = item_find(os, "type");

	if (!item_is(type, "@arch", "|x86_64|i?86"))
		draft_fail(d, type, "the guest is for %s, and Domus runs x86 guests",
			   item_peek(type, "@arch"));
	if (item_is(type, "", "exe"))
		draft_fail(d, type, "the file describes a container, not a virtual machine");
	if (item_fits(item_peek(os ? os->parent : NULL, "@type"), "xen") &&
	    draft_keep_xen(d, type,
			   item_is(type, "", "hvm")                   ? "hvm"
			   : item_fits(item_peek(type, ""), "xenpvh") ? "pvh"
								      : "pv"))
		item_take(type, "");
	else if (!item_is(type, "", "|hvm"))
		draft_warn(d, type,
			   "the guest of type %s must boot without Xen now, and know virtio",
			   item_take(type, ""));
	for (ITEM_EACH(boot, os, "boot"))
		for (enum device_kind kind = 0; kind < DEVICE_KIND_MAX; kind++)
			if (item_is(boot, "@dev", words[kind]))
				draft_boot(d, kind);
	read_secure_boot(d, os);
	/* The firmware checks signatures only if it can and has keys, so each "no" wins. */
	for (int off = 0; off <= 1; off++)
		for (ITEM_EACH(feature, item_find(os, "firmware"), "feature"))
			if (item_is(feature, "@name", "secure-boot|enrolled-keys") &&
			    item_is(feature, "@enabled", off ? "no" : "yes"))
				draft_set(d, feature, d->keys, "secure_boot",
					  off ? "false" : "true");
}

static void read_rank(struct draft *d, struct device *device)
{
	double rank = draft_value(d, item_find(device->item, "boot/@order"), 0);

	device->boot = rank < INT_MAX ? (int)rank : INT_MAX;
}

static bool has_virtio_scsi(struct item *devices)
{
	for (ITEM_EACH(it, devices, "controller"))
		if (item_fits(item_peek(it, "@type"), "scsi") &&
		    item_fits(item_peek(it, "@model"), "virtio*"))
			return true;
	return false;
}

static void read_bus(struct draft *d, struct item *domain, struct device *disk)
{
	struct item *it = disk->item, *bus = item_find(it, "target/@bus");
	bool hvm = item_fits(item_peek(domain, "os/type"), "hvm");

	if (item_fits(item_peek(domain, "@type"), "xen") &&
	    item_fits(disk->address, "@(hd|sd|xvd)*") && item_is(bus, "", "|xen|ide|scsi")) {
		json_object_del(disk->keys, "bus");
		xl_disk_attach(d, disk, hvm ? "ide" : NULL);
		return;
	}
	if (!bus && item_fits(disk->address, "[hs]d*"))
		keys_put(disk->keys, "bus", *disk->address == 'h' ? "ide" : "scsi");
	if (bus && !bus->used)
		draft_warn(d, bus,
			   "the disk is on virtio instead of %s: the guest needs that driver to "
			   "find it",
			   item_take(bus, ""));
	if (keys_are(disk->keys, "bus", "scsi") && !has_virtio_scsi(it->parent))
		draft_warn_scsi(d, it);
}

static void read_disk(struct draft *d, struct item *domain, struct item *it)
{
	bool cdrom = item_is(it, "@device", "cdrom");
	struct device *drive = draft_device(d, it, cdrom ? DEVICE_CDROM : DEVICE_DISK,
					    item_take(it, "target/@dev"));

	item_is(it, "@device", "disk");
	item_is(it, "@type", "file|block|volume");
	item_is(it, "driver/@name", "qemu");
	keys_put(drive->source, "path",
		 item_take(item_first(item_find(it, "source"), "@file|@dev"), ""));
	keys_put(drive->source, "pool", item_take(it, "source/@pool"));
	keys_put(drive->source, "volume", item_take(it, "source/@volume"));
	keys_put(drive->source, "format", item_take(it, "driver/@type"));
	if (item_is(it, "@type", "network"))
		draft_on_server(drive, item_take(it, "source/@protocol"), "");
	if (item_find(it, "readonly"))
		draft_set(d, item_find(it, "readonly"), drive->keys, "readonly", "true");
	read_rank(d, drive);
	if (cdrom) {
		item_is(it, "target/@bus", "ide|sata");
		return;
	}
	draft_set(d, it, drive->keys, "discard", "false");
	pairs_read(d, libvirt_disk_pairs, it, drive->keys);
	read_bus(d, domain, drive);
}

static void read_nic(struct draft *d, struct item *it, bool emulated)
{
	const char *bridge = item_take(it, "source/@bridge"),
		   *network = item_take(it, "source/@network");
	struct item *tag = item_first(item_find(it, "vlan"), "tag");
	struct device *nic;

	item_is(it, "@type", "bridge|network");
	nic = draft_nic(d, it, *network ? network : bridge,
			!*bridge && !strcmp(network, "default") ? "virbr0" : bridge);
	if (emulated)
		keys_put(nic->keys, "model", "rtl8139");
	pairs_read(d, libvirt_nic_pairs, it, nic->keys);
	draft_check_model(d, nic, item_find(it, "model/@type"));
	if (tag && !tag->next && item_is(it, "vlan/@trunk", "|no") && !item_is(tag, "@id", "0"))
		draft_number(d, tag, nic->keys, "vlan", draft_value(d, item_find(tag, "@id"), 0));
	if (!strcmp(item_peek(it, "bandwidth/inbound/@average"),
		    item_peek(it, "bandwidth/outbound/@average")))
		item_take(it, "bandwidth/inbound/@average");
	read_rank(d, nic);
}

static void read_small_devices(struct draft *d, struct item *devices)
{
	/* An element whose @path has that value switches the key on. @usual says nothing more. */
	static const struct {
		const char *element, *path, *value, *key, *usual;
	} rows[] = {
		{ "graphics", "", "*", "vnc", "vnc" },
		{ "input", "@type", "tablet", "tablet", "usb" },
		{ "channel", "target/@name", "org.qemu.guest_agent.0", "guest_agent", "unix" },
		{ "watchdog", "@model", "i6300esb", "watchdog", "reset" },
		{ "tpm", "backend/@type", "emulator", "tpm", "tpm-tis|tpm-crb" },
	};

	draft_set(d, devices, d->keys, "vnc", "false");
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		for (ITEM_EACH(it, devices, rows[i].element)) {
			if (!item_is(it, rows[i].path, rows[i].value))
				continue;
			draft_set(d, it, d->keys, rows[i].key, "true");
			item_is(it, "target/@type", "virtio");
			item_is(it, "backend/@version", "2.0");
			for (ITEM_EACH(attribute, it, "@*"))
				item_is(attribute, "", rows[i].usual);
		}
	for (ITEM_EACH(it, devices, "serial")) {
		draft_serial(d, it);
		item_is(it, "@type", "pty");
		item_is(it, "target/@type", "isa-serial");
		item_is(it, "target/model/@name", "isa-serial");
		item_is(it, "target/@port",
			(char[]){ (char)('0' + keys_number(d->keys, "serials") - 1), 0 });
	}
}

/* Older programs name Windows in the metadata, and give it no enlightenments. */
static void read_hyperv(struct draft *d, struct item *domain)
{
	struct item *hyperv = item_find(domain, "features/hyperv");
	bool wanted = item_fits(item_peek(domain, "metadata/libosinfo/os/@id"),
				"http://microsoft.com/win/*") ||
		      item_is(hyperv, "@mode", "passthrough|host-model");

	item_is(hyperv, "@mode", "custom");
	for (ITEM_EACH(it, hyperv, "relaxed|vapic|spinlocks|vpindex|synic|stimer"))
		if (item_is(it, "@state", "on")) {
			wanted = true;
			item_is(it, "@retries", "8191");
		}
	for (ITEM_EACH(it, item_find(domain, "features"), "viridian")) {
		wanted = true;
		item_take(it, "");
	}
	if (wanted)
		draft_set(d, hyperv, d->keys, "hyperv", "true");
}

/* What each guest of Domus has anyway. */
static void take_usual(struct item *domain, struct item *devices)
{
	/* The element, a path and a value by which it is known, and two more that say nothing new. */
	static const char *const usual[][7] = {
		{ "input", "@bus", "ps2", "@type", "mouse", "@type", "keyboard" },
		{ "console", "target/@type", "serial", "@type", "pty", "target/@port", "0" },
		{ "rng", "backend", "/dev/urandom", "@model", "virtio", "backend/@model",
		  "random" },
	};

	item_is(domain, "@type", "kvm|qemu");
	for (ITEM_EACH(it, item_find(domain, "features"), "acpi|apic|pae"))
		item_take(it, "");
	for (size_t i = 0; i < ARRAY_SIZE(usual); i++)
		for (ITEM_EACH(it, devices, usual[i][0]))
			if (item_is(it, usual[i][1], usual[i][2])) {
				item_is(it, usual[i][3], usual[i][4]);
				item_is(it, usual[i][5], usual[i][6]);
			}
}

static void read_libvirt(struct draft *d, struct item *root)
{
	struct item *domain = item_find(root, "domain"), *devices = item_find(domain, "devices");

	if (!domain)
		draft_fail(d, root->first,
			   "<%s> is neither libvirt's <domain> nor OVF's <Envelope>",
			   root->first->name);
	if (!d->wishes->xen)
		draft_set(d, NULL, d->keys, "machine", "pc");
	pairs_read(d, libvirt_guest_pairs, domain, d->keys);
	pairs_read(d, other_spellings, domain, d->keys);
	read_os(d, item_find(domain, "os"));
	read_boot_loader(d, item_find(domain, "bootloader"));
	read_sizes(d, domain);
	read_cpu(d, item_find(domain, "cpu"));
	read_small_devices(d, devices);
	read_hyperv(d, domain);
	take_usual(domain, devices);
	for (ITEM_EACH(it, devices, "disk"))
		if (strcmp(item_peek(it, "@device"), "floppy"))
			read_disk(d, domain, it);
	for (ITEM_EACH(it, devices, "interface"))
		read_nic(d, it, !strcmp(item_peek(domain, "os/type"), "hvm"));
}

const struct format format_libvirt = {
	"libvirt",
	syntax_xml_in,
	syntax_xml_out,
	read_libvirt,
	libvirt_write,
	"address|alias|controller|emulator|metadata|resource|@index|@autoport|@match|@check|@"
	"fallback|@readonly|smm|vmport",
};
