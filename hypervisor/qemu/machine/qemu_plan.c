/* SPDX-License-Identifier: Apache-2.0
 * What has to be done to a QEMU so that it fits another definition.
 *
 * The order keeps a failure cheap: first what the guest cannot see, then what it may refuse, and last
 * what only the guest's consent could take back. */
#include "qemu_plan.h"

#include "qemu_parts.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEVICES "/machine/peripheral"

void qemu_plan_free(qemu_plan *plan)
{
	for (size_t i = 0; i < plan->n; i++)
		free(plan->v[i].arguments);
	vec_free(plan);
}

struct qemu_action *qemu_plan_add(qemu_plan *plan, enum qemu_act act, const char *command,
				  const char *fmt, ...)
{
	struct qemu_action *action = vec_add(plan);
	json_auto_t *arguments = NULL;
	va_list ap;

	va_start(ap, fmt);
	arguments = json_vpack_ex(NULL, 0, fmt, ap);
	va_end(ap);
	*action = (struct qemu_action){ .act = act,
					.command = command,
					.arguments = json_dumps(arguments, JSON_COMPACT) };
	return action;
}

static json_t *numbered(const char *name, uint32_t n)
{
	return json_sprintf("%s%u", name, n);
}

/* The actions from @first on are only for a device that is missing. */
static void if_missing(qemu_plan *plan, size_t first, const char *name, uint32_t n)
{
	for (size_t i = first; i < plan->n; i++)
		snprintf(plan->v[i].without, sizeof(plan->v[i].without), "%s%u", name, n);
}

static void add_parts(qemu_plan *plan, const qemu_parts *parts)
{
	static const char *const commands[] = { [QEMU_OBJECT] = "object-add",
						[QEMU_BLOCKDEV] = "blockdev-add",
						[QEMU_DEVICE] = "device_add" };
	const struct qemu_part *part;

	vec_each(part, parts)
		if (part->options.len) {
			struct qemu_action *action =
				qemu_plan_add(plan, part->kind == QEMU_OBJECT ? ACT_TRY : ACT_CALL,
					      commands[part->kind], NULL);

			action->arguments = qemu_part_json(part);
			STRCPY(action->without, part->id);
		}
}

static void open_volumes(const struct qemu_argv_args *to, qemu_plan *plan)
{
	_cleanup_(qemu_parts_free) qemu_parts parts = { 0 };
	const struct spec_disk *d;

	for (size_t i = 0; (d = spec_volume(to->spec, i)); i++)
		qemu_volume_parts(to, d, &parts);
	add_parts(plan, &parts);
}

/* An unplugged device lets go of its volume a moment after it has left the list. */
static void close_node(qemu_plan *plan, const char *drive, const char *suffix)
{
	struct qemu_action *close = qemu_plan_add(plan, ACT_INSIST, "blockdev-del", "{s:s+}",
						  "node-name", drive, suffix);

	snprintf(close->with, sizeof(close->with), "%.23s%s", drive, suffix);
}

void qemu_plan_close(const struct spec_disk *drive, qemu_plan *plan)
{
	char node[32];

	close_node(plan, qemu_node_name(drive, node), "");
	close_node(plan, node, QEMU_DISK_LOCKED);
	close_node(plan, node, QEMU_DISK_BASE);
	qemu_plan_add(plan, ACT_TRY, "object-del", "{s:s+}", "id", node, "-secret");
}

static void close_rest(const struct guest_spec *from, const struct guest_spec *to, qemu_plan *plan)
{
	const struct spec_disk *d;
	const struct spec_nic *nic;

	for (size_t i = 0; (d = spec_volume(from, i)); i++)
		if (!spec_drive_with(to, d->pool, d->volume))
			qemu_plan_close(d, plan);
	vec_each(nic, &from->nics)
		if (!spec_nic_at(to, nic->at.slot))
			qemu_plan_add(plan, ACT_TRY, "netdev_del", "{s:o}", "id",
				      numbered("net", nic->at.slot));
}

/* QEMU refuses a second request while the first one is open. */
static void unplug(qemu_plan *plan, const char *name, uint32_t slot)
{
	struct qemu_action *await;

	qemu_plan_add(plan, ACT_TRY, "device_del", "{s:o}", "id", numbered(name, slot));
	await = qemu_plan_add(plan, ACT_AWAIT, "qom-list", "{s:s}", "path", DEVICES);
	snprintf(await->with, sizeof(await->with), "%s%u", name, slot);
}

static void unplug_rest(const struct guest_spec *from, const struct guest_spec *to, qemu_plan *plan)
{
	const struct spec_disk *disk;
	const struct spec_nic *nic;

	vec_each(disk, &from->disks)
		if (!spec_disk_at(to, disk->at.slot))
			unplug(plan, disk->bus == SPEC_SCSI ? "scsi" : "vdisk", disk->at.slot);
	vec_each(nic, &from->nics)
		if (!spec_nic_at(to, nic->at.slot))
			unplug(plan, "nic", nic->at.slot);
}

static void change_media(const struct guest_spec *from, const struct guest_spec *to,
			 qemu_plan *plan)
{
	for (uint32_t i = 0; i < to->cdroms.n; i++) {
		json_auto_t *id = numbered("cdrom", i);
		char old[32], new[32];

		if (!strcmp(qemu_node_name(&from->cdroms.v[i], old),
			    qemu_node_name(&to->cdroms.v[i], new)))
			continue;
		qemu_plan_add(plan, ACT_CALL, "blockdev-open-tray", "{s:O, s:b}", "id", id, "force",
			      1);
		qemu_plan_add(plan, ACT_CALL, "blockdev-remove-medium", "{s:O}", "id", id);
		if (to->cdroms.v[i].volume[0])
			qemu_plan_add(plan, ACT_CALL, "blockdev-insert-medium", "{s:O, s:s}", "id",
				      id, "node-name", new);
		qemu_plan_add(plan, ACT_CALL, "blockdev-close-tray", "{s:O}", "id", id);
	}
}

static bool same_port(const struct spec_nic *a, const struct spec_nic *b)
{
	return a->vlan == b->vlan && !strcmp(a->trunk, b->trunk) &&
	       a->mbit_per_s == b->mbit_per_s && a->mac_filter == b->mac_filter &&
	       !strcmp(a->ips, b->ips);
}

/* @old NULL: the tap is new, and on its bridge. */
static void wire(const struct spec_nic *old, const struct spec_nic *nic, qemu_plan *plan)
{
	static const struct spec_nic plain;

	if (!same_port(old ?: &plain, nic) || (old && strcmp(old->bridge, nic->bridge)))
		qemu_plan_add(plan, ACT_WIRE, NULL, NULL)->nic = *nic;
}

static json_t *fd_name(const char *kind, const struct spec_nic *nic, uint32_t queue)
{
	return queue ? json_sprintf("%s%u-%u", kind, nic->at.slot, queue)
		     : numbered(kind, nic->at.slot);
}

/* Passes a descriptor for each queue. Returns their names as netdev_add takes them. */
static json_t *pass_fds(const struct spec_nic *nic, enum qemu_act act, qemu_plan *plan)
{
	_cleanup_(buf_free) struct buf names = { 0 };

	for (uint32_t i = 0; i < (nic->queues ?: 1); i++) {
		json_t *name = fd_name(act == ACT_TAP ? "net" : "vhost", nic, i);

		buf_printf(&names, "%s%s", i ? ":" : "", json_string_value(name));
		qemu_plan_add(plan, act == ACT_TAP && i ? ACT_QUEUE : act, "getfd", "{s:o}",
			      "fdname", name)
			->nic = *nic;
	}
	return json_string(names.data);
}

/* vhost-net comes first, so that a node without it leaves no tap behind. */
static void add_netdev(const struct spec_nic *nic, bool vhost, qemu_plan *plan)
{
	json_t *vhosts = vhost ? pass_fds(nic, ACT_VHOST, plan) : NULL;
	json_t *taps = pass_fds(nic, ACT_TAP, plan);
	bool several = nic->queues > 1;

	qemu_plan_add(plan, ACT_CALL, "netdev_add", "{s:s, s:o, s:o, s:b, s:o*}", "type", "tap",
		      "id", numbered("net", nic->at.slot), several ? "fds" : "fd", taps, "vhost",
		      vhost, several ? "vhostfds" : "vhostfd", vhosts);
}

static void open_taps(const struct guest_spec *from, const struct qemu_argv_args *to,
		      qemu_plan *plan)
{
	const struct spec_nic *nic;

	vec_each(nic, &to->spec->nics) {
		json_auto_t *id = numbered("net", nic->at.slot);
		size_t first = plan->n;

		for (uint32_t i = 0; i < (nic->queues ?: 1); i++)
			qemu_plan_add(plan, ACT_TRY, "closefd", "{s:o}", "fdname",
				      fd_name("net", nic, i));
		qemu_plan_add(plan, ACT_TRY, "netdev_del", "{s:O}", "id", id);
		add_netdev(nic, qemu_uses_vhost(to, nic), plan);
		wire(NULL, nic, plan);
		if_missing(plan, first, "nic", nic->at.slot);
		wire(spec_nic_at(from, nic->at.slot) ?: nic, nic, plan);
	}
}

static void plug(const struct qemu_argv_args *to, qemu_plan *plan)
{
	_cleanup_(qemu_parts_free) qemu_parts parts = { 0 };

	for (size_t i = 0; i < to->spec->disks.n; i++)
		qemu_disk_parts(to, &to->spec->disks.v[i], true, &parts);
	for (size_t i = 0; i < to->spec->nics.n; i++)
		qemu_nic_parts(to, &to->spec->nics.v[i], true, &parts);
	add_parts(plan, &parts);
}

static bool is_limited(const struct spec_disk *disk)
{
	return disk && (disk->iops || disk->mib_per_s);
}

static void limit(const struct spec_disk *disk, qemu_plan *plan)
{
	json_t *id = json_sprintf(DEVICES "/vdisk%u%s", disk->at.slot,
				  disk->bus == SPEC_VIRTIO ? "/virtio-backend" : "");

	qemu_plan_add(plan, ACT_CALL, "block_set_io_throttle",
		      "{s:o, s:I, s:i, s:i, s:i, s:i, s:i}", "id", id, "bps",
		      (json_int_t)disk->mib_per_s << 20, "bps_rd", 0, "bps_wr", 0, "iops",
		      (int)disk->iops, "iops_rd", 0, "iops_wr", 0);
}

/* Sets each value that is not the default in one of the two. */
static void tune(const struct guest_spec *from, const struct guest_spec *to, qemu_plan *plan)
{
	const struct spec_disk *disk;
	const struct spec_nic *nic;

	vec_each(disk, &to->disks)
		if (is_limited(disk) || is_limited(spec_disk_at(from, disk->at.slot)))
			limit(disk, plan);
	vec_each(nic, &to->nics)
		if (nic->link == SPEC_LINK_DOWN ||
		    (spec_nic_at(from, nic->at.slot) ?: nic)->link == SPEC_LINK_DOWN)
			qemu_plan_add(plan, ACT_CALL, "set_link", "{s:o, s:b}", "name",
				      numbered("nic", nic->at.slot), "up",
				      nic->link == SPEC_LINK_UP);
	if (to->memory_mib != spec_memory_max(to) || to->memory_mib != from->memory_mib)
		qemu_plan_add(plan, ACT_CALL, "balloon", "{s:I}", "value",
			      (json_int_t)to->memory_mib << 20);
}

static void add_processors(const struct guest_spec *from, const struct qemu_argv_args *to,
			   qemu_plan *plan)
{
	const char *cpu = qemu_cpu(to);

	for (uint32_t i = from->vcpus; i < to->spec->vcpus; i++) {
		qemu_plan_add(plan, ACT_CALL, "device_add", "{s:s%+, s:o, s:i, s:i, s:i}", "driver",
			      cpu, strcspn(cpu, ","), "-x86_64-cpu", "id", numbered("cpu", i),
			      "socket-id", 0, "core-id", (int)i, "thread-id", 0);
		if_missing(plan, plan->n - 1, "cpu", i);
	}
}

void qemu_plan_start(const struct qemu_argv_args *a, qemu_plan *out)
{
	for (size_t i = 0; i < a->spec->nics.n; i++)
		wire(NULL, &a->spec->nics.v[i], out);
	tune(a->spec, a->spec, out);
}

void qemu_plan_change(const struct guest_spec *from, const struct qemu_argv_args *to,
		      qemu_plan *out)
{
	qemu_plan_add(out, ACT_LOOK, "qom-list", "{s:s}", "path", DEVICES);
	qemu_plan_add(out, ACT_LOOK, "query-named-block-nodes", "{s:b}", "flat", 1);
	open_volumes(to, out);
	open_taps(from, to, out);
	unplug_rest(from, to->spec, out);
	change_media(from, to->spec, out);
	close_rest(from, to->spec, out);
	plug(to, out);
	tune(from, to->spec, out);
	add_processors(from, to, out);
}
