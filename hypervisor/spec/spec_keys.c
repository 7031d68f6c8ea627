/* SPDX-License-Identifier: Apache-2.0
 * The keys of a definition. A new key is a member in spec.h and a row here. */
#include "spec_keys.h"

#include "base/meant.h"

#include <string.h>

#define KEY_AS(name_, owner, member, type_, ...) \
	{ .name = name_, \
	  .type = &spec_##type_, \
	  .offset = offsetof(struct owner, member), \
	  .size = sizeof(((struct owner *)0)->member), \
	  __VA_ARGS__ }
#define TOP(member, ...)   KEY_AS(#member, guest_spec, member, __VA_ARGS__)
#define DISK(member, ...)  KEY_AS(#member, spec_disk, member, __VA_ARGS__)
#define NIC(member, ...)   KEY_AS(#member, spec_nic, member, __VA_ARGS__)
#define RANGE(least, most) .min = (least), .max = (most)
#define WORDS(...)         .words = ((const char *const[]){ __VA_ARGS__, NULL })
#define FIRST              .first = true
#define ALWAYS             .first = true, .always = true
#define MEMORY             RANGE(16, 16u * 1024 * 1024)

/* The ports begin at address 28. */
#define PLACE(owner, slots) \
	KEY_AS("address", owner, at.address, number, RANGE(2, 27)), \
		KEY_AS("port", owner, at.port, number, RANGE(1, SPEC_PORTS_MAX)), \
		KEY_AS("slot", owner, at.slot, number, .max = slots - 1, .always = true)

const struct spec_key spec_disk_keys[] = {
	DISK(bus, choice, WORDS("virtio", "scsi", "sata", "ide")),
	DISK(cache, choice, WORDS("none", "writeback", "writethrough", "directsync")),
	KEY_AS("discard", spec_disk, no_discard, unless),
	DISK(iops, number, .max = 100000000),
	DISK(iothread, flag),
	DISK(mib_per_s, number, .max = 1000000),
	DISK(pool, word, FIRST),
	DISK(readonly, flag, ALWAYS),
	DISK(serial, word),
	DISK(vdev, word),
	DISK(volume, word, FIRST, .required = true),
	PLACE(spec_disk, SPEC_DISKS_MAX),
	{ 0 },
};

const struct spec_key spec_volume_keys[] = {
	DISK(pool, word),
	DISK(volume, word),
	{ 0 },
};

const struct spec_key spec_nic_keys[] = {
	NIC(bridge, word, FIRST, .required = true),
	NIC(ips, ips),
	NIC(link, choice, WORDS("up", "down")),
	NIC(mac, mac, FIRST),
	NIC(mac_filter, flag),
	NIC(mbit_per_s, number, .max = 400000),
	NIC(model, choice, WORDS("virtio", "e1000", "e1000e", "rtl8139", "vmxnet3")),
	NIC(queues, number, RANGE(1, SPEC_QUEUES_MAX)),
	NIC(trunk, trunk),
	NIC(vhost, flag_or_auto),
	NIC(vlan, number, RANGE(1, 4094)),
	PLACE(spec_nic, SPEC_NICS_MAX),
	{ 0 },
};

const struct spec_key spec_keys[] = {
	TOP(agent_timeout_s, number, .max = 24 * 3600),
	KEY_AS("backup_freeze", guest_spec, no_backup_freeze, unless, .exact = true),
	KEY_AS("balloon", guest_spec, no_balloon, unless),
	TOP(boot, boot, .max = SPEC_BOOT_MAX),
	TOP(cdroms, cdroms, .max = SPEC_CDROMS_MAX),
	TOP(clock, choice, WORDS("utc", "local")),
	TOP(cloud_init, flag),
	TOP(cmdline, text, FIRST),
	TOP(cpu, cpu, FIRST),
	TOP(cpu_weight, number, RANGE(1, 10000)),
	TOP(description, text),
	TOP(disks, disks, ALWAYS, .max = SPEC_DISKS_MAX),
	TOP(firmware, choice, WORDS("bios", "uefi")),
	TOP(guest_agent, flag, FIRST),
	TOP(hostname, word),
	TOP(hyperv, flag, .exact = true),
	TOP(hypervisor, choice, WORDS("", "qemu", "xen"), .exact = true),
	TOP(initrd, path, FIRST),
	TOP(kernel, path, FIRST),
	TOP(machine, machine),
	TOP(memory_mib, number, FIRST, MEMORY, .required = true),
	TOP(memory_max_mib, number, MEMORY),
	TOP(name, word, FIRST, .required = true),
	TOP(nics, nics, ALWAYS, .max = SPEC_NICS_MAX),
	TOP(on_crash, choice, ALWAYS, WORDS("stop", "restart")),
	TOP(on_poweroff, choice, ALWAYS, WORDS("stop", "restart")),
	TOP(on_reboot, choice, ALWAYS, WORDS("stop", "restart")),
	TOP(on_silence, choice, WORDS("crash", "report")),
	TOP(os, word),
	TOP(pci_devices, pci_devices, .max = SPEC_PCI_MAX, .exact = true),
	TOP(ports, number, RANGE(1, SPEC_PORTS_MAX)),
	TOP(resources, resources, FIRST),
	TOP(restart_max, number, ALWAYS, .max = 30),
	TOP(restart_window_s, number, FIRST, RANGE(1, 7 * 24 * 3600)),
	TOP(secure_boot, flag),
	TOP(serials, number, RANGE(1, SPEC_SERIALS_MAX)),
	TOP(stop_timeout_s, number, FIRST, RANGE(1, 24 * 3600)),
	TOP(tablet, flag),
	TOP(tpm, flag),
	TOP(tpm_state, state),
	TOP(tsc_mode, choice, WORDS("default", "native", "emulated"), .exact = true),
	TOP(type, choice, WORDS("", "pvh", "pv", "hvm"), .exact = true),
	TOP(uefi_vars, state),
	TOP(uuid, uuid, FIRST),
	TOP(vcpus, number, FIRST, RANGE(1, 255)),
	TOP(vcpus_max, number, RANGE(1, 255)),
	TOP(vnc, flag, ALWAYS),
	TOP(watchdog, flag),
	{ 0 },
};

const struct spec_key *spec_key_find(const struct spec_key *keys, const char *name)
{
	for (; keys->name; keys++)
		if (!strcmp(keys->name, name))
			return keys;
	return NULL;
}

bool spec_has_key(const char *name)
{
	const struct spec_key *key = spec_key_find(spec_keys, name);

	return key && key->first;
}

const char *spec_key_near(const struct spec_key *keys, const char *name)
{
	/* What other programs call it. */
	static const struct {
		const char *word, *key;
	} others[] = {
		{ "bios", "firmware" },      { "uefi", "firmware" },
		{ "cores", "vcpus" },        { "ram", "memory_mib" },
		{ "memory", "memory_mib" },  { "maxmem", "memory_max_mib" },
		{ "maxvcpus", "vcpus_max" }, { "network", "nics" },
		{ "rate", "mbit_per_s" },    { "tag", "vlan" },
		{ "network", "bridge" },     { "ip", "ips" },
	};
	struct meant meant = meant_begin(name, strlen(name));

	if (spec_key_find(keys, name))
		return spec_key_find(keys, name)->name;
	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (!strcasecmp(name, others[i].word) && spec_key_find(keys, others[i].key))
			return others[i].key;
	if (spec_key_find(keys, "memory_mib"))
		meant_try(&meant, "memory");
	if (meant.best)
		return "memory_mib";
	for (; keys->name; keys++) {
		if (keys->exact)
			continue;
		if (strlen(name) > 2 && strcasestr(keys->name, name))
			return keys->name;
		meant_try(&meant, keys->name);
	}
	return meant.best;
}

int spec_key_unknown(const struct spec_key *keys, const char *name, struct err *ret_err)
{
	const char *near = spec_key_near(keys, name);

	if (near)
		return err_set(ret_err, -EINVAL, "unknown key \"%.40s\": did you mean \"%s\"?",
			       name, near);
	return err_set(ret_err, -EINVAL, "unknown key \"%.40s\"", name);
}

int spec_key_wants(const struct spec_key *key, const char *wanted, struct err *ret_err)
{
	return err_set(ret_err, -EINVAL, "\"%s\" must be %s", key->name, wanted);
}
