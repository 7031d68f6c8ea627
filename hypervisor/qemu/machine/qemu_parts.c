/* SPDX-License-Identifier: Apache-2.0
 * Drives and cards as QEMU builds them. What stands here is a promise: see qemu_argv.c. */
#include "qemu_parts.h"

#include "base/net_disk.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NBD_WAIT_S 60                          /* QEMU tries after 1, 3, 7, 15, 31 and 47 s */
#define INITIATOR  "iqn.2008-11.org.linux-kvm" /* as QEMU calls itself, and its tools */

#define PC_FIXED 7 /* addresses of the i440FX that are kept for the devices of the machine itself */

void qemu_parts_free(qemu_parts *parts)
{
	for (size_t i = 0; i < parts->n; i++)
		buf_free(&parts->v[i].options);
	vec_free(parts);
}

/* The options stay valid until the next part is added. */
static struct buf *add_part(qemu_parts *out, enum qemu_part_kind kind, const char *id)
{
	struct qemu_part *part = vec_add(out);

	part->kind = kind;
	STRCPY(part->id, id);
	return &part->options;
}

static struct buf *add_device(qemu_parts *out, const char *driver, const char *name,
			      uint32_t number)
{
	struct buf *b;
	char id[32];

	snprintf(id, sizeof(id), "%s%u", name, number);
	b = add_part(out, QEMU_DEVICE, id);
	buf_printf(b, "%s,id=%s", driver, id);
	return b;
}

/* A drive's old and new medium are open at the same time, so their names differ: by FNV-1a. */
const char *qemu_node_name(const struct spec_disk *drive, char ret[static 32])
{
	uint64_t sum = UINT64_C(14695981039346656037);
	char volume[2 * SPEC_NAME_MAX];

	snprintf(volume, sizeof(volume), "%s/%s", drive->pool, drive->volume);
	for (const char *p = volume; *p; p++)
		sum = (sum ^ (uint8_t)*p) * UINT64_C(1099511628211);
	if (drive->at.slot >= SPEC_SLOT_CDROM && drive->at.slot < SPEC_SLOT_VARS)
		snprintf(ret, 32, "cd-%016" PRIx64, sum);
	else
		snprintf(ret, 32, "disk%u", drive->at.slot);
	return ret;
}

static size_t index_of(const struct qemu_argv_args *a, const struct spec_disk *drive)
{
	size_t i = 0;

	while (spec_volume(a->spec, i) != drive)
		i++;
	return i;
}

/*
 * A disk that QEMU reaches by itself. A server that restarts is waited for: an NBD one so many seconds, then the guest stands with an error; an
 * iSCSI one for as long as it takes. To iSCSI servers each guest is an initiator of its own, the same on all nodes: libiscsi draws a number for
 * each session, so that both ends of a migration have theirs.
 */
static void put_net(const struct qemu_argv_args *a, const struct net_disk *d, const char *secret,
		    struct buf *b)
{
	char uuid[ID_TEXT_SIZE];

	buf_char(b, ',');
	net_disk_options(d, secret, b);
	if (d->kind == NET_NBD)
		buf_printf(b, ",file.reconnect-delay=%d", NBD_WAIT_S);
	else
		buf_printf(b, ",file.initiator-name=" INITIATOR ":%s",
			   id_text(&a->spec->uuid, uuid));
}

/*
 * The image lock keeps a second QEMU away. A device's lock is its host's alone, so no other host's process can hold it. The TPM's volume is
 * swtpm's: QEMU only reads it, for snapshots.
 */
static void put_file(const struct qemu_argv_args *a, const struct spec_disk *drive, struct buf *b)
{
	size_t i = index_of(a, drive);
	char node[32];

	buf_str(b, a->disk_is_device[i] ? ",file.driver=host_device" : ",file.driver=file");
	if (a->disk_is_device[i] && a->disk_formats && strcmp(a->disk_formats[i], "raw") != 0)
		buf_printf(b, ",file.node-name=%s" QEMU_DISK_FILE, qemu_node_name(drive, node));
	buf_printf(b, ",file.locking=%s,file.aio=threads,file.filename=",
		   (a->unlocked && !a->disk_is_device[i]) || drive->at.slot == SPEC_SLOT_TPM
			   ? "off"
			   : "on");
	qemu_put_value(b, a->disk_paths[i]);
}

bool qemu_option_is_unlocked_file(const char *option)
{
	char tpm[32];

	snprintf(tpm, sizeof(tpm), ",node-name=disk%u,", (unsigned)SPEC_SLOT_TPM);
	return strstr(option, ",file.driver=file,file.locking=off,") && !strstr(option, tpm);
}

/*
 * cache.direct keeps the host's cache from holding what the target of a migration must read; without
 * it QEMU drops that cache at the hand-over. QEMU reads secrets itself, so no command line shows them.
 */
void qemu_volume_parts(const struct qemu_argv_args *a, const struct spec_disk *drive,
		       qemu_parts *out)
{
	size_t i = index_of(a, drive);
	bool cached = a->cache_writeback || drive->cache == SPEC_WRITEBACK ||
		      drive->cache == SPEC_WRITETHROUGH;
	char node[32], secret[32];
	struct net_disk net;
	bool remote = a->disk_paths && net_disk_in(a->disk_paths[i], &net);
	struct buf *b;

	snprintf(secret, sizeof(secret), "%.20s-secret", qemu_node_name(drive, node));
	b = add_part(out, QEMU_OBJECT, secret);
	if (remote)
		net_disk_object(&net, secret, b);
	b = add_part(out, QEMU_BLOCKDEV, node);
	if (!a->disk_paths)
		return;
	buf_printf(b, "driver=%s,node-name=%s,cache.direct=%s",
		   a->disk_formats ? a->disk_formats[i] : "raw", node, cached ? "off" : "on");
	if (drive->readonly || drive->at.slot == SPEC_SLOT_TPM)
		buf_str(b, ",read-only=on");
	else if (!drive->no_discard)
		buf_str(b, ",discard=unmap");
	if (remote)
		put_net(a, &net, secret, b);
	else
		put_file(a, drive, b);
}

static void put_place(const struct qemu_argv_args *a, const struct spec_place *at, struct buf *b)
{
	if (a->layout < 2)
		return;
	if (at->port && !spec_is_pc(a->spec))
		buf_printf(b, ",bus=pcie-port%u", at->port);
	else
		buf_printf(b, ",addr=0x%x", at->port ? PC_FIXED + at->port : at->address);
}

/* Which entry of the boot order names the device; -1: none. */
static int boot_rank(const struct guest_spec *spec, const char *kind, uint32_t number)
{
	static const struct spec_boot usual[] = { { "disk" }, { "cdrom" } };
	const struct spec_boot *order = spec->boot.n ? spec->boot.v : usual;
	char name[32];

	snprintf(name, sizeof(name), "%s%u", kind, number);
	for (size_t i = 0; !spec->kernel && i < (spec->boot.n ?: ARRAY_SIZE(usual)); i++)
		if (!strcmp(order[i].name, kind) || !strcmp(order[i].name, name))
			return (int)i;
	return -1;
}

/* Devices of one rank boot in the order of their list, and plugged ones after them. */
static void put_boot(int rank, size_t index, struct buf *b)
{
	if (rank >= 0)
		buf_printf(b, ",bootindex=%zu", (size_t)rank * 2 * SPEC_DISKS_MAX + index + 1);
}

static size_t disks_before(const struct guest_spec *spec, const struct spec_disk *disk)
{
	size_t n = 0;

	for (const struct spec_disk *d = spec->disks.v; d < disk; d++)
		n += d->bus == disk->bus;
	return n;
}

/* QEMU's default is a queue for each processor, and a migration's target may start with more processors than the source did. */
static void put_controller(const struct qemu_argv_args *a, const struct spec_disk *disk,
			   const char *queues, struct buf *b)
{
	put_place(a, &disk->at, b);
	if (a->layout >= 2)
		buf_printf(b, ",%s=%u", queues, spec_vcpus_max(a->spec));
	if (disk->iothread)
		buf_printf(b, ",iothread=io%u", disk->at.slot);
}

/* The thread outlives an unplugged disk, and serves the next one in that slot. */
static void add_iothread(const struct spec_disk *disk, qemu_parts *out)
{
	char id[32];

	snprintf(id, sizeof(id), "io%u", disk->at.slot);
	buf_printf(add_part(out, QEMU_OBJECT, id), "iothread,id=%s", id);
}

/* Each SCSI disk has a controller of its own, which comes and goes with it. */
static struct buf *add_disk_device(const struct qemu_argv_args *a, const struct spec_disk *disk,
				   qemu_parts *out)
{
	static const char *const drivers[] = { [SPEC_VIRTIO] = "virtio-blk-pci",
					       [SPEC_SCSI] = "scsi-hd",
					       [SPEC_SATA] = "ide-hd",
					       [SPEC_IDE] = "ide-hd" };
	size_t n = disks_before(a->spec, disk);
	struct buf *b;

	if (disk->iothread)
		add_iothread(disk, out);
	if (disk->bus == SPEC_SCSI)
		put_controller(a, disk, "num_queues",
			       add_device(out, "virtio-scsi-pci", "scsi", disk->at.slot));
	b = add_device(out, drivers[disk->bus], "vdisk", disk->at.slot);
	if (disk->bus == SPEC_VIRTIO)
		put_controller(a, disk, "num-queues", b);
	else if (disk->bus == SPEC_SCSI)
		buf_printf(b, ",bus=scsi%u.0", disk->at.slot);
	else if (disk->bus == SPEC_SATA)
		buf_printf(b, ",bus=sata.%zu", n);
	else
		buf_printf(b, ",bus=ide.%zu,unit=%zu", n / 2, n % 2);
	return b;
}

/* A disk that fails stops the guest, which would take errors for the end of its file system. */
void qemu_disk_parts(const struct qemu_argv_args *a, const struct spec_disk *disk, bool plugged,
		     qemu_parts *out)
{
	struct buf *b = add_disk_device(a, disk, out);
	size_t i = index_of(a, disk);

	buf_printf(b, ",drive=disk%u,werror=stop,rerror=stop", disk->at.slot);
	put_boot(boot_rank(a->spec, "disk", disk->at.slot),
		 plugged ? SPEC_DISKS_MAX + disk->at.slot : i, b);
	if (a->disk_shared && a->disk_shared[i])
		buf_str(b, ",share-rw=on");
	if (disk->cache == SPEC_WRITETHROUGH || disk->cache == SPEC_DIRECTSYNC)
		buf_str(b, ",write-cache=off");
	if (disk->serial[0])
		buf_printf(b, ",serial=%s", disk->serial);
}

/* The Q35 calls the six ports of its own SATA controller ide.0 to ide.5. */
void qemu_cdrom_parts(const struct qemu_argv_args *a, const struct spec_disk *drive,
		      qemu_parts *out)
{
	uint32_t i = drive->at.slot - SPEC_SLOT_CDROM;
	size_t n = spec_disks_on(a->spec, SPEC_IDE) + i;
	struct buf *b = add_device(out, "ide-cd", "cdrom", i);
	char node[32];

	if (spec_is_pc(a->spec))
		buf_printf(b, ",bus=ide.%zu,unit=%zu", n / 2, n % 2);
	else
		buf_printf(b, ",bus=ide.%u", i);
	if (drive->volume[0])
		buf_printf(b, ",drive=%s", qemu_node_name(drive, node));
	put_boot(boot_rank(a->spec, "cdrom", i), i, b);
}

/* Only a card that may boot has a ROM: loading it costs start-up time. */
void qemu_nic_parts(const struct qemu_argv_args *a, const struct spec_nic *nic, bool plugged,
		    qemu_parts *out)
{
	static const char *const drivers[] = { [SPEC_VIRTIO_NET] = "virtio-net-pci",
					       [SPEC_E1000] = "e1000",
					       [SPEC_E1000E] = "e1000e",
					       [SPEC_RTL8139] = "rtl8139",
					       [SPEC_VMXNET3] = "vmxnet3" };
	struct buf *b = add_device(out, drivers[nic->model], "nic", nic->at.slot);
	int rank = boot_rank(a->spec, "net", nic->at.slot);

	put_place(a, &nic->at, b);
	buf_printf(b, ",netdev=net%u,mac=%s%s", nic->at.slot, nic->mac,
		   rank < 0 ? ",romfile=" : "");
	if (nic->queues >
	    1) /* an interrupt for each direction, for control and for configuration */
		buf_printf(b, ",mq=on,vectors=%u", 2 * nic->queues + 2);
	/* QEMU offers this feature itself, and vhost-net of Linux 6.1 does not. A guest that has taken it could not migrate there. */
	if (nic->vhost == SPEC_VHOST_AUTO)
		buf_str(b, ",queue_reset=off");
	put_boot(rank, plugged ? SPEC_NICS_MAX + nic->at.slot : (size_t)(nic - a->spec->nics.v), b);
}
