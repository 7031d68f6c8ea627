/* SPDX-License-Identifier: Apache-2.0
 * From a guest specification to QEMU's command line, and back as far as adoption needs. Pure. */
#ifndef DOMUS_QEMU_ARGV_H
#define DOMUS_QEMU_ARGV_H

#include "qemu/accel.h"
#include "hypervisor/firmware.h"
#include "hypervisor/host_pci.h"
#include "hypervisor/slice.h"
#include "spec/spec.h"

struct qemu_argv_args {
	const struct guest_spec *spec; /* complete: with uuid and MACs */
	uint64_t epoch;
	uint32_t layout;               /* see domain_args */
	const char *cpu;               /* likewise */
	struct id generation;          /* likewise */
	const char *binary, *machine;
	enum accel accel;              /* ACCEL_KVM or ACCEL_TCG */
	const char *dir;               /* for the monitors' sockets and the pidfile */
	const char *console_dir;       /* for those of console and screen */
	const char *const *disk_paths; /* one for each spec_volume; NULL: not known */
	const char *const *disk_formats; /* likewise; NULL: all raw */
	const bool *disk_is_device;    /* a block device, not a file */
	const bool *disk_shared;       /* other guests write to it too; NULL: to none */
	const struct host_pci *pci;    /* one for each of the spec's pci_devices, inspected */
	int first_fd;                  /* the taps: from here on one for each queue of each NIC */
	bool incoming;                 /* waits for a migration stream */
	bool unlocked;                 /* see domain_args */
	bool has_vhost;                /* NICs with "vhost": "auto" get it here */
	bool cache_writeback;
	bool sandbox_off;
};

/* Ends with a NULL that is not counted, so that v can be executed. */
struct qemu_argv {
	VEC(char *) args;
	bool hyperv; /* the CPU has more flags under KVM */
};

void qemu_argv_build(const struct qemu_argv_args *a, struct qemu_argv *ret_argv);
/* For a command line that was built before it was known what KVM is worth. */
void qemu_argv_set_accel(struct qemu_argv *argv, enum accel accel);
void qemu_argv_free(struct qemu_argv *argv);

bool qemu_uses_vhost(const struct qemu_argv_args *a, const struct spec_nic *nic);
/* The model and its flags. */
const char *qemu_cpu(const struct qemu_argv_args *a);

#define QEMU_VARS_BYTES "540672" /* on a larger flash chip the firmware keeps nothing, and does not say so */
#define QEMU_SWTPM "/usr/bin/swtpm"

/* What a guest's files are called: DIR/UUID.SUFFIX, with DIR by kind. On the heap. */
char *qemu_path(const char *dir, const struct id *uuid, const char *suffix);
#define QEMU_AGENT_SOCKET  "agent.qmp" /* the agent's monitor */
#define QEMU_KEEP_SOCKET   "keep.qmp"  /* one for keepers, since layout 2 */
#define QEMU_SERIAL_SOCKET "serial"
#define QEMU_VNC_SOCKET    "vnc"
#define QEMU_PORT_SOCKET   "port" /* the host's end of the guest's port */
#define QEMU_TPM_SOCKET    "tpm"
#define QEMU_TPM_PIDFILE   "tpm.pid"
#define QEMU_HOME          "home"
#define QEMU_PIDFILE       "pid"

#define QEMU_PORT_CHARDEV  "port0" /* by which QEMU names that port, and whoever opens it */
#define QEMU_DISK_FILE	   "-file" /* behind disk0, disk1 ...: what is under an image on a device, see qemu_thin_grow.c */
#define QEMU_PORT_DEVICE   "vport0"

/*
 * True when @cmdline (the @len bytes of /proc/PID/cmdline) is of a QEMU that was started for @uuid,
 * from the same @dir.
 */
bool qemu_argv_is_for(const char *cmdline, size_t len, const char *dir, const struct id *uuid);
/* The uuid that such a command line names, or false when it names none. */
bool qemu_argv_uuid(const char *cmdline, size_t len, struct id *ret_uuid);

#endif
