/* SPDX-License-Identifier: Apache-2.0
 * From a guest specification to QEMU's command line. Pure.
 *
 * What stands here is a promise: agents of other versions adopt such a process, and the other end
 * of a migration must have built the same machine. So devices stand in a fixed order (it gives
 * their PCI addresses), and -nodefaults keeps QEMU from adding any. */
#include "qemu_argv.h"

#include "qemu_parts.h"
#include "spec/spec_place.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Offered by every 64-bit host of the last 15 years, and by TCG without a warning. */
#define DEFAULT_CPU  "Nehalem"
#define DEFAULT_BITS 40

/* None of them depends on the host's CPU, or prevents a migration. QEMU 7.2 refuses them without KVM. */
#define HYPERV_FLAGS ",hv-relaxed=on,hv-vapic=on,hv-spinlocks=0x1fff,hv-vpindex=on,hv-synic=on,hv-time=on,hv-stimer=on"

#define PC_MACHINE "pc-i440fx-7.2"
#define FIRST_PORT 0x1c /* behind all addresses that layout 1 gives away; eight ports share one */

static void add(struct qemu_argv *argv, const char *arg)
{
	vec_push(&argv->args, mem_strdup(arg));
}

/* Option and value. The buffer is emptied. */
static void add_buf(struct qemu_argv *argv, const char *option, struct buf *value)
{
	add(argv, option);
	vec_push(&argv->args, buf_take(value));
}

static void add2(struct qemu_argv *argv, const char *option, const char *value)
{
	add(argv, option);
	add(argv, value);
}

__attribute__((format(printf, 3, 4))) static void addf(struct qemu_argv *argv, const char *option, const char *fmt, ...)
{
	char value[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(value, sizeof(value), fmt, ap);
	va_end(ap);
	add2(argv, option, value);
}

/* The list is emptied. */
static void add_parts(struct qemu_argv *argv, qemu_parts *parts)
{
	static const char *const options[] = { [QEMU_OBJECT] = "-object", [QEMU_BLOCKDEV] = "-blockdev", [QEMU_DEVICE] = "-device" };
	struct qemu_part *part;

	vec_each(part, parts)
		if (part->options.len)
			add_buf(argv, options[part->kind], &part->options);
	qemu_parts_free(parts);
}

static void put_path(struct buf *b, const struct qemu_argv_args *a, const char *dir,
		     const char *suffix)
{
	_cleanup_(mem_freep) char *path = qemu_path(dir, &a->spec->uuid, suffix);

	qemu_put_value(b, path);
}

char *qemu_path(const char *dir, const struct id *uuid, const char *suffix)
{
	struct buf b = { 0 };
	char text[ID_TEXT_SIZE];

	buf_str(&b, dir);
	buf_char(&b, '/');
	buf_str(&b, id_text(uuid, text));
	buf_char(&b, '.');
	buf_str(&b, suffix);
	return buf_take(&b);
}

/* The epoch stands behind the name, where query-name and ps both show it; names hold no '@'. */
static void put_identity(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	struct buf b = { 0 };
	char uuid[ID_TEXT_SIZE];

	buf_str(&b, "guest=");
	buf_str(&b, a->spec->name);
	buf_char(&b, '@');
	buf_u64(&b, a->epoch);
	buf_str(&b, ",debug-threads=on");
	add_buf(argv, "-name", &b);
	add2(argv, "-uuid", id_text(&a->spec->uuid, uuid));
	/* cloud-init prefers this to its seed, so a clone is another instance with the same seed. */
	if (a->spec->cloud_init) {
		buf_str(&b, "type=1,serial=");
		spec_cloud_serial(a->spec, &b);
		add_buf(argv, "-smbios", &b);
	}
}

static const char *machine_of(const struct qemu_argv_args *a)
{
	if (strchr(a->spec->machine, '-'))
		return a->spec->machine;
	return spec_is_pc(a->spec) ? PC_MACHINE : a->machine;
}

/* Without tb-size a TCG guest may take a GiB more for translated code. */
static const char *accel_option(enum accel accel)
{
	return accel == ACCEL_KVM ? "kvm" : "tcg,thread=multi,tb-size=64";
}

/*
 * QEMU before 9.0 loses pages that an emulated guest writes during a migration: the quick way of
 * reading the log of written pages, 64 at a time, does not tell TCG, so that the next write is
 * not logged. It is taken for memory of whole times 64 pages only, so with TCG there are 8 KiB
 * more, the least that is not rounded away.
 */
static char *memory_option(uint64_t mib, enum accel accel)
{
	struct buf b = { 0 };

	buf_u64(&b, mib * 1024 + (accel == ACCEL_KVM ? 0 : 8));
	buf_char(&b, 'K');
	return buf_take(&b);
}

/*
 * A guest that suspends itself (desktops do when nobody types) looks dead, and nobody is there to wake it. Both ends of a migration may differ in this: it is no
 * device, and what the firmware has told the guest about it moves along. The chip that says so depends on the machine.
 */
static void put_no_sleep(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	static const struct {
		const char *machine, *option;
	} rows[] = {
		{ "pc-q35", "ICH9-LPC.disable_s3=1" },
		{ "q35", "ICH9-LPC.disable_s3=1" },
		{ "pc", "PIIX4_PM.disable_s3=1" },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
		if (strncmp(machine_of(a), rows[i].machine, strlen(rows[i].machine)) == 0) {
			add2(argv, "-global", rows[i].option);
			return;
		}
}

/*
 * QEMU's processors have 40 address bits. Memory shares them with 34 GiB for devices, and on AMD
 * hosts with a hole at 1012 GiB: memory that would reach the hole begins at 1 TiB instead. The
 * number depends on the guest alone, so that both ends of a migration find the same.
 */
static unsigned address_bits(uint64_t memory_mib)
{
	uint64_t end_gib = (memory_mib + 1023) / 1024 + 34;
	unsigned bits = DEFAULT_BITS;

	while (end_gib > 1012 && (1024 + end_gib) << 30 > UINT64_C(1) << bits)
		bits++;
	return bits;
}

const char *qemu_cpu(const struct qemu_argv_args *a)
{
	return a->spec->cpu ?: a->cpu ?: DEFAULT_CPU;
}

/* @cpu with the Hyper-V flags at its end, or without them. */
static char *hyperv_option(const char *cpu, enum accel accel)
{
	const char *flags = strstr(cpu, HYPERV_FLAGS);
	struct buf b = { 0 };

	buf_add(&b, cpu, flags && !strcmp(flags, HYPERV_FLAGS) ? (size_t)(flags - cpu) : strlen(cpu));
	buf_str(&b, accel == ACCEL_KVM ? HYPERV_FLAGS : "");
	return buf_take(&b);
}

/*
 * The model "host" has the host's bits. So has a guest with PCI devices, which never migrates: OVMF does
 * not believe 40 bits from an Intel CPU, and then has no address for a BAR of 32 GiB.
 */
static void put_cpu(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	const char *model = qemu_cpu(a);
	unsigned bits = address_bits(spec_memory_max(a->spec));
	struct buf b = { 0 };

	buf_str(&b, model);
	if (bits > DEFAULT_BITS && strncmp(model, "host", 4) != 0 && !strstr(model, "phys-bits"))
		buf_printf(&b, ",phys-bits=%u", bits);
	if (a->spec->pci_devices.n && !strstr(model, "phys-bits"))
		buf_str(&b, ",host-phys-bits=on");
	if (argv->hyperv && a->accel == ACCEL_KVM)
		buf_str(&b, HYPERV_FLAGS);
	add_buf(argv, "-cpu", &b);
}

/* Windows keeps its time by counting ticks. The RTC can deliver those that it has missed; the HPET cannot. */
static void put_clock(const struct guest_spec *spec, struct qemu_argv *argv)
{
	addf(argv, "-rtc", "base=%s%s", spec->clock == SPEC_LOCAL_TIME ? "localtime" : "utc", argv->hyperv ? ",driftfix=slew" : "");
	if (argv->hyperv)
		add2(argv, "-machine", "hpet=off");
}

static void put_machine(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	const struct guest_spec *spec = a->spec;
	struct buf b = { 0 };

	buf_str(&b, machine_of(a));
	buf_str(&b, ",usb=off,vmport=off,dump-guest-core=off");
	add_buf(argv, "-machine", &b);
	put_no_sleep(a, argv);
	add2(argv, "-accel", accel_option(a->accel));
	put_cpu(a, argv);
	buf_u64(&b, spec->vcpus);
	if (a->layout >= 2)
		buf_printf(&b, ",maxcpus=%u,sockets=1,threads=1", spec_vcpus_max(spec));
	add_buf(argv, "-smp", &b);
	add(argv, "-m");
	vec_push(&argv->args, memory_option(spec_memory_max(spec), a->accel));
	put_clock(spec, argv);
}

/*
 * The vCPUs wait for our word (-S), the process outlives the guest so that the cause can be read,
 * and a panic shows. The sandbox has to let QEMU change its user, which it can do only once.
 */
static void put_manners(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	bool in_place = a->spec->on_reboot == SPEC_AFTER_RESTART;

	add(argv, "-nodefaults");
	add(argv, "-no-user-config");
	add(argv, "-no-shutdown");
	add2(argv, "-action",
	     in_place ? "panic=pause,reboot=reset" : "panic=pause,reboot=shutdown");
	add(argv, "-S");
	add2(argv, "-msg", "timestamp=off");
	if (!a->sandbox_off)
		add2(argv, "-sandbox", "on,obsolete=deny,spawn=deny,resourcecontrol=deny");
}

static void put_socket(const struct qemu_argv_args *a, struct qemu_argv *argv, const char *id,
		       const char *dir, const char *suffix)
{
	struct buf b = { 0 };

	buf_str(&b, "socket,id=");
	buf_str(&b, id);
	buf_str(&b, ",path=");
	put_path(&b, a, dir, suffix);
	buf_str(&b, ",server=on,wait=off");
	add_buf(argv, "-chardev", &b);
}

static void put_sockets(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	put_socket(a, argv, "agent", a->dir, QEMU_AGENT_SOCKET);
	add2(argv, "-mon", "chardev=agent,mode=control");
	put_socket(a, argv, "guard", a->dir, QEMU_GUARD_SOCKET);
	add2(argv, "-mon", "chardev=guard,mode=control");
	if (a->layout >= 2) {
		put_socket(a, argv, "keep", a->dir, QEMU_KEEP_SOCKET);
		add2(argv, "-mon", "chardev=keep,mode=control");
	}
	put_socket(a, argv, "serial0", a->console_dir, QEMU_SERIAL_SOCKET);
	add2(argv, "-serial", "chardev:serial0");
}

static void put_display(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	struct buf b = { 0 };

	if (!a->spec->vnc) {
		add2(argv, "-display", "none");
		return;
	}
	buf_str(&b, "unix:");
	put_path(&b, a, a->console_dir, QEMU_VNC_SOCKET);
	add_buf(argv, "-vnc", &b);
	add2(argv, "-device", "VGA,id=video0");
}

static bool is_on_pci(const struct spec_disk *disk)
{
	return disk->bus == SPEC_VIRTIO || disk->bus == SPEC_SCSI;
}

static void put_disks(const struct qemu_argv_args *a, struct qemu_argv *argv, bool on_pci)
{
	const struct spec_disk *disk;
	qemu_parts parts = { 0 };

	vec_each(disk, &a->spec->disks)
		if (is_on_pci(disk) == on_pci) {
			qemu_volume_parts(a, disk, &parts);
			qemu_disk_parts(a, disk, false, &parts);
		}
	add_parts(argv, &parts);
}

static void put_cdroms(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	const struct spec_disk *drive;
	qemu_parts parts = { 0 };

	vec_each(drive, &a->spec->cdroms) {
		if (drive->volume[0])
			qemu_volume_parts(a, drive, &parts);
		qemu_cdrom_parts(a, drive, &parts);
	}
	add_parts(argv, &parts);
}

bool qemu_uses_vhost(const struct qemu_argv_args *a, const struct spec_nic *nic)
{
	return nic->vhost == SPEC_VHOST_ON || (nic->vhost == SPEC_VHOST_AUTO && a->has_vhost);
}

/* Returns the next NIC's descriptor. QEMU opens /dev/vhost-net itself, while it is still root. */
static int put_netdev(const struct qemu_argv_args *a, const struct spec_nic *nic, int fd, struct qemu_argv *argv)
{
	struct buf b = { 0 };

	buf_printf(&b, "tap,id=net%u,%s=%d", nic->at.slot, nic->queues > 1 ? "fds" : "fd", fd++);
	for (uint32_t i = 1; i < nic->queues; i++)
		buf_printf(&b, ":%d", fd++);
	buf_str(&b, qemu_uses_vhost(a, nic) ? ",vhost=on" : ",vhost=off");
	add_buf(argv, "-netdev", &b);
	return fd;
}

static void put_nics(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	int fd = a->first_fd;

	for (size_t i = 0; i < a->spec->nics.n; i++) {
		qemu_parts parts = { 0 };

		fd = put_netdev(a, &a->spec->nics.v[i], fd, argv);
		qemu_nic_parts(a, &a->spec->nics.v[i], false, &parts);
		add_parts(argv, &parts);
	}
}

/* The i440FX needs none: its main bus takes devices while it runs. */
static void put_root_ports(const struct guest_spec *spec, struct qemu_argv *argv)
{
	for (uint32_t i = 0; !spec_is_pc(spec) && i < spec_ports(spec); i++)
		addf(argv, "-device", "pcie-root-port,id=pcie-port%u,chassis=%u,addr=0x%x.%u%s", i + 1, i + 1, FIRST_PORT + i / 8, i % 8,
		     i % 8 ? "" : ",multifunction=on");
}

static void put_uefi(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	qemu_parts parts = { 0 };

	addf(argv, "-blockdev", "driver=file,node-name=uefi-code,read-only=on,filename=" QEMU_OVMF "OVMF_CODE_4M%s.fd",
	     a->spec->secure_boot ? ".secboot" : "");
	qemu_volume_parts(a, &a->spec->uefi_vars, &parts);
	add_parts(argv, &parts);
	addf(argv, "-blockdev", "driver=raw,node-name=uefi-vars,file=disk%d,size=" QEMU_VARS_BYTES, SPEC_SLOT_VARS);
	add2(argv, "-machine", "pflash0=uefi-code,pflash1=uefi-vars");
	if (a->spec->secure_boot) {
		add2(argv, "-machine", "smm=on");
		add2(argv, "-global", "driver=cfi.pflash01,property=secure,value=on");
	}
}

static void put_tpm(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	qemu_parts parts = { 0 };
	struct buf b = { 0 };

	qemu_volume_parts(a, &a->spec->tpm_state, &parts);
	add_parts(argv, &parts);
	buf_str(&b, "socket,id=swtpm,path=");
	put_path(&b, a, a->dir, QEMU_TPM_SOCKET);
	add_buf(argv, "-chardev", &b);
	add2(argv, "-tpmdev", "emulator,id=tpm0,chardev=swtpm");
	add2(argv, "-device", "tpm-tis,tpmdev=tpm0");
}

static void put_serials(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	for (uint32_t i = 1; i < a->spec->serials; i++) {
		char id[32];

		snprintf(id, sizeof(id), QEMU_SERIAL_SOCKET "%u", i);
		put_socket(a, argv, id, a->console_dir, id);
		addf(argv, "-serial", "chardev:%s", id);
	}
}

/* The last of all devices, so that a guest that gets one finds its disks and NICs where they were. */
static void put_port(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	if (!a->spec->guest_agent)
		return;
	put_socket(a, argv, QEMU_PORT_CHARDEV, a->dir, QEMU_PORT_SOCKET);
	add2(argv, "-device", "virtio-serial-pci,id=vserial0,max_ports=2");
	add2(argv, "-device",
	     "virtserialport,id=" QEMU_PORT_DEVICE ",bus=vserial0.0,nr=1,chardev=" QEMU_PORT_CHARDEV ",name=org.qemu.guest_agent.0");
}

static void put_layout1(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	put_display(a, argv);
	put_disks(a, argv, true);
	put_nics(a, argv);
	put_port(a, argv);
}

/* First the devices that name their addresses. The others fill the gaps, which no hot-plug changes. */
static void put_layout2(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	const struct guest_spec *spec = a->spec;

	put_root_ports(spec, argv);
	put_disks(a, argv, true);
	put_nics(a, argv);
	put_display(a, argv);
	put_port(a, argv);
	if (spec_has_balloon(spec))
		add2(argv, "-device", "virtio-balloon-pci,id=balloon0");
	if (spec_disks_on(spec, SPEC_SATA))
		add2(argv, "-device", "ich9-ahci,id=sata");
	put_disks(a, argv, false);
	put_cdroms(a, argv);
	if (spec->tablet) {
		add2(argv, "-device", "piix3-usb-uhci,id=usb"); /* older systems have no driver for xHCI */
		add2(argv, "-device", "usb-tablet,id=tablet0");
	}
	put_serials(a, argv);
	if (spec->firmware == SPEC_UEFI)
		put_uefi(a, argv);
	if (spec->tpm)
		put_tpm(a, argv);
	if (spec->boot.n)
		add2(argv, "-boot", "strict=on");
}

/*
 * The ID is no part of a migration's stream: QEMU tells the guest when it has loaded memory that holds another one.
 * The device has no PCI address. It needs a firmware interface that some machine types of QEMU 2 lack.
 */
static void put_generation(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	const char *version = strrchr(machine_of(a), '-');
	char id[ID_TEXT_SIZE];

	if (!version || atoi(version + 1) >= 3)
		addf(argv, "-device", "vmgenid,guid=%s", id_text(&a->generation, id));
}

/*
 * Its port is one of the chipset's four free functions. That is behind all other ports, so the buses of disks and NICs
 * keep their numbers.
 */
static void put_host_device(const struct host_pci *d, size_t i, struct qemu_argv *argv)
{
	addf(argv, "-device", "pcie-root-port,id=host-port%zu,chassis=%zu,addr=0x1f.%zu,hotplug=off", i, SPEC_PORTS_MAX + 1 + i, 4 + i);
	addf(argv, "-device", "vfio-pci,host=%s,bus=host-port%zu,addr=0.0%s", d->address, i, d->companions ? ",multifunction=on" : "");
	for (int f = 1; f < HOST_PCI_FUNCTIONS; f++)
		if (d->companions >> f & 1)
			addf(argv, "-device", "vfio-pci,host=%.*s%d,bus=host-port%zu,addr=0.%d", (int)strlen(d->address) - 1, d->address, f, i, f);
}

static void put_devices(const struct qemu_argv_args *a, struct qemu_argv *argv)
{
	add2(argv, "-device", "pvpanic");
	add2(argv, "-object", "rng-random,id=rng0,filename=/dev/urandom");
	add2(argv, "-device", "virtio-rng-pci,id=vrng0,rng=rng0");
	(a->layout < 2 ? put_layout1 : put_layout2)(a, argv);
	if (a->layout >= 3)
		put_generation(a, argv);
	for (size_t i = 0; i < a->spec->pci_devices.n; i++)
		put_host_device(&a->pci[i], i, argv);
	if (a->spec->watchdog) {
		add2(argv, "-device", "i6300esb,id=watchdog0");
		add2(argv, "-action", "watchdog=pause");	/* as after a panic: a later agent sees it too */
	}
}

static void put_kernel(const struct guest_spec *spec, struct qemu_argv *argv)
{
	if (spec->kernel)
		add2(argv, "-kernel", spec->kernel);
	if (spec->initrd)
		add2(argv, "-initrd", spec->initrd);
	if (spec->cmdline)
		add2(argv, "-append", spec->cmdline);
}

void qemu_argv_build(const struct qemu_argv_args *a, struct qemu_argv *ret_argv)
{
	_cleanup_(mem_freep) char *pidfile = qemu_path(a->dir, &a->spec->uuid, QEMU_PIDFILE);
	struct qemu_argv argv = { .hyperv = a->layout >= 3 && a->spec->hyperv };

	add(&argv, a->binary);
	put_identity(a, &argv);
	put_machine(a, &argv);
	put_manners(a, &argv);
	put_sockets(a, &argv);
	put_devices(a, &argv);
	put_kernel(a->spec, &argv);
	if (a->incoming)
		add2(&argv, "-incoming", "defer");
	add2(&argv, "-pidfile", pidfile);
	vec_push(&argv.args, NULL);
	argv.args.n--;
	*ret_argv = argv;
}

void qemu_argv_set_accel(struct qemu_argv *argv, enum accel accel)
{
	for (size_t i = 0; i + 1 < argv->args.n; i++) {
		char **value = &argv->args.v[i + 1], *old = *value;

		if (strcmp(argv->args.v[i], "-accel") == 0)
			*value = mem_strdup(accel_option(accel));
		else if (strcmp(argv->args.v[i], "-m") == 0)
			*value = memory_option(strtoull(old, NULL, 10) / 1024, accel);
		else if (strcmp(argv->args.v[i], "-cpu") == 0 && argv->hyperv)
			*value = hyperv_option(old, accel);
		else
			continue;
		free(old);
	}
}

void qemu_argv_free(struct qemu_argv *argv)
{
	for (size_t i = 0; i < argv->args.n; i++)
		free(argv->args.v[i]);
	vec_free(&argv->args);
}

bool qemu_argv_uuid(const char *cmdline, size_t len, struct id *ret_uuid)
{
	static const char option[] = "\0-uuid"; /* with a zero at either end */
	const char *at = memmem(cmdline, len, option, sizeof(option));
	char text[ID_TEXT_SIZE];

	if (!at || (size_t)(cmdline + len - at) < sizeof(option) + sizeof(text))
		return false;
	memcpy(text, at + sizeof(option), sizeof(text));
	return text[sizeof(text) - 1] == '\0' && id_parse(text, ret_uuid) == 0;
}

/* True when the words @option @value stand in @cmdline one after the other. */
static bool has_option(const char *cmdline, size_t len, const char *option, const char *value)
{
	struct buf want = { 0 };
	bool found;

	buf_char(&want, '\0');
	buf_add(&want, option, strlen(option) + 1);
	buf_add(&want, value, strlen(value) + 1);
	found = memmem(cmdline, len, want.data, want.len) != NULL;
	buf_free(&want);
	return found;
}

bool qemu_argv_is_for(const char *cmdline, size_t len, const char *dir, const struct id *uuid)
{
	_cleanup_(mem_freep) char *pidfile = qemu_path(dir, uuid, QEMU_PIDFILE);
	char text[ID_TEXT_SIZE];

	return has_option(cmdline, len, "-uuid", id_text(uuid, text)) &&
	       has_option(cmdline, len, "-pidfile", pidfile);
}
