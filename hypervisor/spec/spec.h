/* SPDX-License-Identifier: Apache-2.0
 * The guest specification: what a person writes to define a guest, as a checked value. */
#ifndef DOMUS_SPEC_SPEC_H
#define DOMUS_SPEC_SPEC_H

#include "base/buf.h"
#include "base/err.h"
#include "base/id.h"
#include "base/table.h"
#include "base/vec.h"

#include <stddef.h>
#include <stdint.h>

#define SPEC_NAME_MAX	 64		/* with the zero: [A-Za-z0-9][A-Za-z0-9._-]* */
#define SPEC_TEXT_MAX	 4096		/* a path or a kernel command line */
#define SPEC_JSON_MAX	 (16 << 10)	/* a whole specification; a ledger command must hold it */
#define SPEC_DISKS_MAX	 16
#define SPEC_NICS_MAX	 8
#define SPEC_RESOURCES_MAX 16
#define SPEC_PCI_MAX	 4
#define SPEC_CDROMS_MAX	 4
#define SPEC_SERIALS_MAX 4
#define SPEC_VOLUMES_MAX 16		/* disks, media, UEFI variables and TPM state together */
#define SPEC_PORTS_MAX	 (SPEC_DISKS_MAX + SPEC_NICS_MAX)
#define SPEC_PORTS_SPARE 8
#define SPEC_BOOT_MAX	 8
#define SPEC_VDEV_MAX	 8
#define SPEC_QUEUES_MAX	 8		/* of a NIC */

/* The slots of all drives form one row: first the disks. */
enum { SPEC_SLOT_CDROM = SPEC_DISKS_MAX, SPEC_SLOT_VARS = SPEC_SLOT_CDROM + SPEC_CDROMS_MAX, SPEC_SLOT_TPM, SPEC_DRIVES_MAX };

/* What follows when a guest ends by itself. */
enum spec_after { SPEC_AFTER_STOP, SPEC_AFTER_RESTART, SPEC_AFTER_MAX, SPEC_AFTER_INVALID = -1 };
TABLE_DECLARE(spec_after, enum spec_after);	/* "stop", "restart" */

/* In the following structs zero is the default of each member that has no other one named. */
enum spec_bus { SPEC_VIRTIO, SPEC_SCSI, SPEC_SATA, SPEC_IDE };
enum spec_cache { SPEC_CACHE_NONE, SPEC_WRITEBACK, SPEC_WRITETHROUGH, SPEC_DIRECTSYNC };
enum spec_model { SPEC_VIRTIO_NET, SPEC_E1000, SPEC_E1000E, SPEC_RTL8139, SPEC_VMXNET3 };
enum spec_link { SPEC_LINK_UP, SPEC_LINK_DOWN };
/* SPEC_NO_VHOST is off in a stored definition: see spec_vhost.h. */
enum spec_vhost { SPEC_NO_VHOST, SPEC_VHOST_OFF, SPEC_VHOST_ON, SPEC_VHOST_AUTO };
enum spec_firmware { SPEC_BIOS, SPEC_UEFI };
enum spec_silence { SPEC_SILENCE_CRASH, SPEC_SILENCE_REPORT };
/* SPEC_NO_HYPERVISOR is QEMU in a stored definition: see spec_settle_hypervisor. */
enum spec_hypervisor { SPEC_NO_HYPERVISOR, SPEC_QEMU, SPEC_XEN };
enum spec_xen_type { SPEC_NO_TYPE, SPEC_PVH, SPEC_PV, SPEC_HVM };
enum spec_tsc { SPEC_TSC_DEFAULT, SPEC_TSC_NATIVE, SPEC_TSC_EMULATED };
enum spec_clock { SPEC_UTC, SPEC_LOCAL_TIME };

/* Where a drive or a card sits (spec_place.h). Invariant: a PCI device has either @port or @address, and other devices have neither. */
struct spec_place {
	uint32_t slot;			/* the number in its name: disk1, net0 */
	uint32_t port;			/* from 1: it can be unplugged */
	uint32_t address;		/* on the main bus, which lets go of no device */
	bool given;			/* the text named a part of it */
};

/* A drive. An empty CD drive has no @volume. */
struct spec_disk {
	char pool[SPEC_NAME_MAX];	/* "default" when not given */
	char volume[SPEC_NAME_MAX];
	bool readonly, no_discard;
	bool iothread;
	enum spec_bus bus;
	enum spec_cache cache;
	uint32_t iops, mib_per_s;	/* of reading and writing together */
	char serial[21];
	char vdev[SPEC_VDEV_MAX];	/* Xen's name for it: see spec_xen.h */
	struct spec_place at;
};

struct spec_nic {
	char bridge[16];		/* an interface name of the host; in the ledger also a network */
	char mac[18];			/* given, or derived from the guest's uuid so that it never changes */
	enum spec_model model;
	enum spec_link link;
	uint32_t vlan, mbit_per_s;
	char trunk[128], ips[384];	/* lists with commas: see spec_net.h */
	bool mac_filter;
	uint32_t queues;		/* 0, 1: one */
	enum spec_vhost vhost;
	struct spec_place at;
};

struct spec_boot {
	char name[8];			/* "disk", "cdrom" or "net"; with a number: only that one */
};

/* So much of something that nodes have a fact of that name for: gpu, licences. Nothing that a driver sees to. */
struct spec_resource {
	char name[32];			/* begins with a letter; letters, digits, '_' and '-' */
	uint32_t amount;		/* 1 .. 1000000000 */
};

/* A PCI device of the host, by the name that root has given it. */
struct spec_pci {
	char name[28];			/* letters as in a resource's name */
};

struct guest_spec {
	char name[SPEC_NAME_MAX];
	struct id uuid;			/* given, or random at definition; never changes afterwards */
	uint32_t memory_mib;		/* 16 .. 16 TiB */
	uint32_t vcpus;			/* 1 .. 255 */
	char *kernel, *initrd, *cmdline;	/* direct kernel boot; NULL: boot from the first disk. Absolute paths. */
	char *cpu;			/* QEMU CPU model; NULL: one that every node of a cluster can offer */
	bool vnc;			/* a VNC server on a UNIX socket; default true */
	/* A port for an agent in the guest: by opening it the guest says that it is ready. Default false: it is another machine with it. */
	bool guest_agent;
	VEC(struct spec_disk) disks;
	VEC(struct spec_nic) nics;
	VEC(struct spec_resource) resources;	/* sorted by name */
	enum spec_after on_poweroff, on_reboot, on_crash;	/* default: stop, restart, restart */
	uint32_t stop_timeout_s;	/* how long a graceful stop may take before it is killed; default 60 */
	uint32_t restart_max, restart_window_s;	/* at most so many automatic restarts in this time on one node, then relocated; 0 .. 30, default 3 in 600 */

	/* Since ledger level 6: */
	char *description;
	char os[SPEC_NAME_MAX], hostname[254], machine[32];
	enum spec_firmware firmware;
	enum spec_clock clock;
	bool secure_boot, tpm, tablet, no_balloon, cloud_init;
	uint32_t vcpus_max, memory_max_mib, serials, ports, cpu_weight;
	VEC(struct spec_disk) cdroms;
	VEC(struct spec_boot) boot;
	struct spec_disk uefi_vars, tpm_state;

	/* Since ledger level 7: */
	bool watchdog;
	uint32_t agent_timeout_s;	/* how long its agent may be silent; 0: it is not asked */
	enum spec_silence on_silence;

	/* Since ledger level 9: */
	enum spec_hypervisor hypervisor;
	enum spec_xen_type type;
	enum spec_tsc tsc_mode;
	bool hyperv;			/* the CPU flags and timers that suit Windows */
	bool no_backup_freeze;
	VEC(struct spec_pci) pci_devices;	/* a name may repeat */
};

/*
 * Parses and checks @text: unknown keys, duplicate keys, wrong types, values out of range, more than @len > SPEC_JSON_MAX are
 * refused with the key's name and what is allowed. A missing uuid stays none (the
 * caller sets it), then call spec_complete. @len counts bytes.
 */
int spec_parse(const char *text, size_t len, struct guest_spec **ret_spec, struct err *ret_err);
/* Derives what was not given from uuid and name: MACs, and the volumes for UEFI variables and TPM state. */
void spec_complete(struct guest_spec *spec);
/* Canonical JSON: keys sorted, the defaults of level 4 written out and no later ones; spec_parse of it gives the same value. */
void spec_print(const struct guest_spec *spec, struct buf *out);
void spec_free(struct guest_spec *spec);
void spec_freep(struct guest_spec **spec);
struct guest_spec *spec_copy(const struct guest_spec *spec);
/* The first ledger level whose agents can read what spec_print writes: 4, 6, 7, 9 or 10. */
unsigned spec_level(const struct guest_spec *spec);

/* The drives that have a volume, counted from 0: disks, media, UEFI variables, TPM state. NULL behind the last. */
const struct spec_disk *spec_volume(const struct guest_spec *spec, size_t i);
/* The drive that has this volume, or NULL. */
const struct spec_disk *spec_drive_with(const struct guest_spec *spec, const char *pool, const char *volume);
const struct spec_nic *spec_nic_with(const struct guest_spec *spec, const char *mac);
/* The device in that slot, or NULL. */
const struct spec_disk *spec_disk_at(const struct guest_spec *spec, uint32_t slot);
const struct spec_nic *spec_nic_at(const struct guest_spec *spec, uint32_t slot);
size_t spec_disks_on(const struct guest_spec *spec, enum spec_bus bus);
/* Whether the machine is the i440FX, which has IDE; else it is the Q35. */
bool spec_is_pc(const struct guest_spec *spec);
/* A PCI device pins all memory, so its guest has no balloon. */
bool spec_has_balloon(const struct guest_spec *spec);
/* The limits, with their defaults. */
uint32_t spec_memory_max(const struct guest_spec *spec);
uint32_t spec_vcpus_max(const struct guest_spec *spec);
/* Appends the SMBIOS serial number that tells cloud-init the guest's uuid and hostname. */
void spec_cloud_serial(const struct guest_spec *spec, struct buf *out);

/* Whether a definition of level 4 has a key of this name at its top. No fact can have such a name. */
bool spec_has_key(const char *name);
bool spec_name_ok(const char *name);

#endif
