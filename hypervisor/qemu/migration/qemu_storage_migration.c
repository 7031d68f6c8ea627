/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: disks that go along with a migration. The target exports its empty volumes by NBD,
 * and the source mirrors into them before it sends the memory.
 *
 * When the guest stands still for the last pass, QEMU waits for us. It is told to go on only after each
 * mirror has ended whole and flushed, so "sent" also means that the target has all of the disks. */
#include "qemu/qemu_int.h"
#include "qemu/machine/qemu_parts.h"

#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define LOOK_US         (50 * US_PER_MS)
#define RELAY_LOOK_US   (10 * US_PER_MS)
#define RELAY_LOOKS_MAX 1500
#define LAST_LOOK_US    (1 * US_PER_MS)

/* A TPM's state is in the stream. */
static bool is_carried(const struct domain *d, uint32_t slot)
{
	return slot != SPEC_SLOT_TPM && d->way.carried[slot].volume[0];
}

unsigned qemu_carry_count(const struct domain *d)
{
	unsigned n = 0;

	for (uint32_t slot = 0; slot < SPEC_DRIVES_MAX; slot++)
		n += is_carried(d, slot);
	return n;
}

static json_t *node_of(const struct domain *d, uint32_t slot)
{
	struct spec_disk drive = { .at.slot = slot };
	char name[32];

	if (slot == SPEC_SLOT_VARS) /* blockdev-mirror takes only the topmost node */
		return json_string("uefi-vars");
	STRCPY(drive.pool, d->way.carried[slot].pool);
	STRCPY(drive.volume, d->way.carried[slot].volume);
	return json_string(qemu_node_name(&drive, name));
}

/* By this name qemu_copy.c ends whatever is left. */
static json_t *copy_of(uint32_t slot)
{
	return json_sprintf("copy%u", slot);
}

static const char *credentials(const struct domain *d)
{
	return d->way.peer_key[0] ? QEMU_TLS : NULL;
}

/* ---- the target ---- */

void qemu_carry_plan(struct domain *d, const struct domain_args *args)
{
	const struct spec_disk *drive;

	for (size_t i = 0; (drive = spec_volume(args->spec, i)); i++) {
		json_auto_t *node = NULL;

		if (!drive->readonly || !is_carried(d, drive->at.slot))
			continue;
		node = json_pack("{s:s, s:o, s:s, s:s}", "driver", "file", "node-name",
				 copy_of(drive->at.slot), "filename", args->disk_paths[i],
				 "locking", "off");
		vec_push(&d->change.plan,
			 (struct qemu_action){ .act = ACT_CALL,
					       .command = "blockdev-add",
					       .arguments = json_dumps(node, JSON_COMPACT) });
		d->filled_aside |= UINT32_C(1) << drive->at.slot;
	}
}

static void serve_by_itself(struct domain *d, struct stream_in *second)
{
	json_t *address = json_pack("{s:s, s:o}", "host", stream_in_host(second), "port",
				    json_sprintf("%u", stream_in_port(second)));

	stream_in_close(second);
	qmp_conn_callf(d->qmp, "nbd-server-start", qemu_way_must, d, "{s:{s:s, s:o}, s:s*, s:i}",
		       "addr", "type", "inet", "data", address, "tls-creds", credentials(d),
		       "max-connections", 2 * SPEC_DRIVES_MAX);
}

static void serve_behind_relay(struct domain *d, struct stream_in *second)
{
	int listener = qemu_tunnel_disks_open(d, stream_in_listener(second));

	stream_in_close(second);
	if (listener < 0)
		return;
	qmp_conn_call_fd(d->qmp, "getfd", "{\"fdname\":\"disks\"}", listener, qemu_way_must, d);
	qmp_conn_callf(d->qmp, "nbd-server-start", qemu_way_must, d, "{s:{s:s, s:{s:s}}}", "addr",
		       "type", "fd", "data", "str", "disks");
}

void qemu_carry_export(struct domain *d, struct stream_in *second)
{
	(qemu_tunnel_is_used(d) ? serve_behind_relay : serve_by_itself)(d, second);
	for (uint32_t slot = 0; slot < SPEC_DRIVES_MAX; slot++)
		if (is_carried(d, slot))
			qmp_conn_callf(d->qmp, "block-export-add", qemu_way_must, d,
				       "{s:s, s:o, s:o, s:o, s:b}", "type", "nbd", "id",
				       copy_of(slot), "name", copy_of(slot), "node-name",
				       d->filled_aside >> slot & 1 ? copy_of(slot)
								   : node_of(d, slot),
				       "writable", 1);
}

void qemu_carry_close(struct domain *d)
{
	if (!d->record.carries || !d->qmp)
		return;
	qemu_tunnel_disks_end(d);
	qmp_conn_call(d->qmp, "nbd-server-stop", NULL, qmp_ignore, NULL);
	qemu_copies_end(d, qmp_ignore);
}

/* ---- the source ---- */

struct mirrors {
	unsigned ready, ended;
	uint64_t done, all;
	const char *error;
};

static struct mirrors count_mirrors(const json_t *jobs)
{
	struct mirrors m = { 0 };
	const json_t *job;
	size_t i;

	json_array_foreach(jobs, i, job) {
		if (strcmp(jsonr_str(job, "type"), "mirror"))
			continue;
		m.ready += !strcmp(jsonr_str(job, "status"), "ready");
		m.ended += !strcmp(jsonr_str(job, "status"), "concluded");
		m.done += jsonr_u64(job, "offset");
		m.all += jsonr_u64(job, "len");
		m.error = qemu_mirror_error(job) ?: m.error;
	}
	return m;
}

static void call_each(struct domain *d, const char *command, const char *key)
{
	for (uint32_t slot = 0; slot < SPEC_DRIVES_MAX; slot++)
		if (is_carried(d, slot))
			qmp_conn_callf(d->qmp, command, qemu_way_must, d, "{s:o}", key,
				       copy_of(slot));
}

static void look(void *domain);

static void jobs_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct mirrors m = count_mirrors(data);
	struct domain *d = ctx;
	struct err why;

	qemu_way_must(d, err, NULL);
	if (d->info.state != DOMAIN_SENDING || d->send.ending || d->send.why[0])
		return;
	if (m.error || d->way_failed.code) {
		err_set(&why, 0, "its disks cannot be copied: %s", m.error ?: d->way_failed.text);
		qemu_send_stop(d, why.text);
	} else if (!d->send.ordered && m.ready == qemu_carry_count(d)) {
		qemu_send_memory(d);
	} else if (d->send.ordered && m.ended == qemu_carry_count(d)) {
		call_each(d, "job-dismiss", "id");
		call_each(d, "blockdev-del", "node-name");
		qmp_conn_call(d->qmp, "migrate-continue", "{\"state\":\"pre-switchover\"}",
			      qmp_ignore, NULL);
	} else {
		env_timer(&d->q->env, &d->send.mirrors, d->send.ordered ? LAST_LOOK_US : LOOK_US,
			  look, d);
		if (!d->send.ordered)
			qemu_send_disks_progress(d, m.done, m.all);
	}
}

static void look(void *domain)
{
	struct domain *d = domain;

	if (d->qmp)
		qmp_conn_call(d->qmp, "query-block-jobs", NULL, jobs_known, d);
	else
		env_timer(&d->q->env, &d->send.mirrors, LOOK_US, look, d);
}

static void mirror(struct domain *d, struct qemu_relay *r)
{
	qmp_conn_call_fd(d->qmp, "getfd", "{\"fdname\":\"relay\"}", r->socket, qemu_way_must, d);
	r->socket = -1;
	qmp_conn_callf(d->qmp, "blockdev-add", qemu_way_must, d, "{s:s, s:o, s:s, s:{s:s, s:s}}",
		       "driver", "nbd", "node-name", copy_of(r->slot), "discard", "unmap", "server",
		       "type", "fd", "str", "relay");
	qmp_conn_callf(d->qmp, "blockdev-mirror", qemu_way_must, d,
		       "{s:o, s:o, s:o, s:s, s:I, s:b, s:s}", "job-id", copy_of(r->slot), "device",
		       node_of(d, r->slot), "target", copy_of(r->slot), "sync", "full", "speed",
		       (json_int_t)(d->send.max_bytes_per_s / qemu_carry_count(d)), "auto-dismiss",
		       0, "on-target-error", "stop");
}

static void await_relays(void *domain)
{
	struct domain *d = domain;
	struct err why = { .text = "its disks cannot be copied: the target does not answer" };
	int ready = qemu_relays_ready(d, &why);

	if (!d->qmp || (ready == 0 && ++d->send.relay_looks < RELAY_LOOKS_MAX)) {
		env_timer(&d->q->env, &d->send.mirrors, RELAY_LOOK_US, await_relays, d);
	} else if (ready <= 0) {
		qemu_send_stop(d, why.text);
	} else {
		for (size_t i = 0; i < d->send.relays.n; i++)
			mirror(d, d->send.relays.v[i]);
		look(d);
	}
}

void qemu_carry_begin(struct domain *d)
{
	int tunnel = qemu_tunnel_is_used(d) ? qemu_tunnel_disks_open(d, -1) : -1;

	env_cancel(&d->q->env, &d->copies.timer);
	for (uint32_t slot = 0; slot < SPEC_DRIVES_MAX; slot++)
		if (is_carried(d, slot))
			qemu_relay_start(d, slot, tunnel);
	close(tunnel);
	env_timer(&d->q->env, &d->send.mirrors, RELAY_LOOK_US, await_relays, d);
}

/* This cancel lets a mirror that is ready copy its rest. An agent that has adopted the migration knows no mirrors. */
void qemu_carry_finish(struct domain *d)
{
	if (d->send.finishing || d->send.why[0])
		return;
	d->send.finishing = true;
	if (!qemu_carry_count(d)) {
		qemu_send_stop(d, "the source's agent restarted while the disks were being copied");
		return;
	}
	call_each(d, "block-job-cancel", "device");
	look(d);
}
