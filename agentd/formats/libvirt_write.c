/* SPDX-License-Identifier: Apache-2.0
 * Writes libvirt's domain XML. */
#include "libvirt.h"

static void write_cpu(const char *text, struct item *domain)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(text);
	char *rest = copy, *flag;
	struct item *cpu;

	if (item_fits(text, "host*|max*")) {
		item_put(domain, "cpu/@mode", "host-passthrough");
		return;
	}
	cpu = item_put(domain, "cpu/model", "%s", strsep(&rest, ","))->parent;
	while ((flag = strsep(&rest, ",")))
		if (*flag == '+' || *flag == '-') {
			struct item *feature = item_add(cpu, "feature", "", 0);

			item_put(feature, "@policy", *flag == '+' ? "require" : "disable");
			item_put(feature, "@name", "%s", flag + 1);
		}
}

static void write_os(const json_t *guest, struct item *os)
{
	const json_t *word;

	item_put(os, "type", "hvm");
	item_put(os, "type/@arch", "x86_64");
	if (keys_are(guest, "firmware", "uefi")) {
		item_put(os, "firmware/feature/@name", "enrolled-keys");
		item_put(os, "firmware/feature/@enabled",
			 keys_flag(guest, "secure_boot") ? "yes" : "no");
	}
	if (write_boots_by_device(guest))
		return;
	for (KEYS_EACH(i, word, guest, "boot")) {
		char kind = *json_string_value(word);

		item_put(item_add(os, "boot", "", 0), "@dev",
			 kind == 'd'   ? "hd"
			 : kind == 'c' ? "cdrom"
				       : "network");
	}
}

static struct item *add_device(const json_t *guest, enum device_kind kind, size_t i,
			       struct item *devices)
{
	struct item *it = item_add(devices, kind == DEVICE_NIC ? "interface" : "disk", "", 0);

	if (write_boots_by_device(guest) && write_rank(guest, kind, i))
		item_put(it, "boot/@order", "%d", write_rank(guest, kind, i));
	return it;
}

static void write_drive(const json_t *drive, const char *bus, int place, struct item *it)
{
	bool block = keys_are(drive, "path", "/dev/*");

	item_put(it, "@type", block ? "block" : "file");
	item_put(it, "driver/@name", "qemu");
	if (*keys_text(drive, "path")) {
		item_put(it, "driver/@type", "%s", keys_text(drive, "format"));
		item_put(it, block ? "source/@dev" : "source/@file", "%s",
			 keys_text(drive, "path"));
	}
	item_put(it, "target/@dev", "%cd%c", !strcmp(bus, "ide") ? 'h' : *bus, 'a' + place);
	item_put(it, "target/@bus", "%s", bus);
	pairs_write(libvirt_disk_pairs, drive, it);
	if (keys_flag(drive, "readonly"))
		item_add(it, "readonly", "", 0);
}

/* SATA and SCSI share the names sda, sdb and so on. */
static int place_on(const json_t *guest, size_t end, const char *bus)
{
	return write_count(guest, end, *bus == 's' ? "sata|scsi" : bus);
}

static void write_drives(const json_t *guest, struct item *devices)
{
	const char *cd_bus = keys_are(guest, "machine", "pc") ? "ide" : "sata";
	const json_t *drive;

	for (KEYS_EACH(i, drive, guest, "disks")) {
		const char *bus = keys_text(drive, "bus");

		write_drive(drive, bus, place_on(guest, i, bus),
			    add_device(guest, DEVICE_DISK, i, devices));
	}
	for (KEYS_EACH(i, drive, guest, "cdroms")) {
		struct item *it = add_device(guest, DEVICE_CDROM, i, devices);

		item_put(it, "@device", "cdrom");
		write_drive(drive, cd_bus, place_on(guest, SIZE_MAX, cd_bus) + (int)i, it);
	}
	if (write_count(guest, SIZE_MAX, "scsi")) {
		item_put(devices, "controller/@type", "scsi");
		item_put(devices, "controller/@model", "virtio-scsi");
	}
}

static void write_nic(const json_t *nic, struct item *it)
{
	item_put(it, "@type", "bridge");
	item_put(it, "source/@bridge", "%s", keys_text(nic, "bridge"));
	pairs_write(libvirt_nic_pairs, nic, it);
	if (keys_number(nic, "mbit_per_s"))
		item_put(it, "bandwidth/inbound/@average", "%s",
			 item_peek(it, "bandwidth/outbound/@average"));
	if (keys_number(nic, "vlan"))
		item_put(it, "vlan/tag/@id", "%lld", keys_number(nic, "vlan"));
}

static void write_devices(const json_t *guest, struct item *devices)
{
	static const struct pair flags[] = {
		WORDS("graphics/@type", "vnc", "vnc=true"),
		WORDS("input/@type", "tablet", "tablet=true"),
		WORDS("input/@bus", "tablet", "usb=true"),
		WORDS("channel/@type", "guest_agent", "unix=true"),
		WORDS("channel/target/@type", "guest_agent", "virtio=true"),
		WORDS("channel/target/@name", "guest_agent", "org.qemu.guest_agent.0=true"),
		WORDS("watchdog/@model", "watchdog", "i6300esb=true"),
		WORDS("tpm/backend/@type", "tpm", "emulator=true"),
		WORDS("tpm/backend/@version", "tpm", "2.0=true"),
		{ 0 },
	};
	const json_t *nic;

	write_drives(guest, devices);
	for (KEYS_EACH(i, nic, guest, "nics"))
		write_nic(nic, add_device(guest, DEVICE_NIC, i, devices));
	for (int i = 0; i < keys_number(guest, "serials"); i++)
		item_put(item_add(devices, "serial", "", 0), "@type", "pty");
	pairs_write(flags, guest, devices);
}

static void write_hyperv(const json_t *guest, struct item *domain)
{
	static const struct pair features[] = {
		WORDS("features/hyperv/relaxed/@state", "hyperv", "on=true"),
		WORDS("features/hyperv/vapic/@state", "hyperv", "on=true"),
		WORDS("features/hyperv/spinlocks/@state", "hyperv", "on=true"),
		WORDS("features/hyperv/spinlocks/@retries", "hyperv", "8191=true"),
		WORDS("features/hyperv/vpindex/@state", "hyperv", "on=true"),
		WORDS("features/hyperv/synic/@state", "hyperv", "on=true"),
		WORDS("features/hyperv/stimer/@state", "hyperv", "on=true"),
		WORDS("clock/timer/@name", "hyperv", "hypervclock=true"),
		WORDS("clock/timer/@present", "hyperv", "yes=true"),
		{ 0 },
	};

	pairs_write(features, guest, domain);
}

void libvirt_write(const json_t *guest, struct item *root)
{
	static const struct pair sizes[] = {
		SAME("name", "name"),
		SCALED("memory", "memory_max_mib", 1024),
		SCALED("currentMemory", "memory_mib", 1024),
		SAME("vcpu", "vcpus_max"),
		SAME("vcpu/@current", "vcpus"),
		{ 0 },
	};
	struct item *domain = item_put(root, "domain/@type", "kvm")->parent;

	pairs_write(sizes, guest, domain);
	item_put(domain, "features/acpi", "%s", "");
	if (*keys_text(guest, "cpu"))
		write_cpu(keys_text(guest, "cpu"), domain);
	pairs_write(libvirt_guest_pairs, guest, domain);
	write_hyperv(guest, domain);
	write_os(guest, item_find(domain, "os"));
	write_devices(guest, item_find(domain, "devices"));
}
