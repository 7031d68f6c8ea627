/* SPDX-License-Identifier: Apache-2.0
 * One row for each member of the model's records, in the order of their JSON keys.
 *
 * A row's number is in every ledger: a new row takes one that its record has never had, and the
 * level that brings it as `since`. Numbers below 150 come from level 4, whose layout still has to be
 * read (agentd/engine/model_level4.c): 1 to 99 are its first part, 101 to 149 its second. */
#include "policy/records.h"

#include "policy/model.h"
#include "policy/mirror.h"
#include "policy/rows.h"

#include <string.h>

/* Against a snapshot that claims more than a cluster could hold. policy/apply sets far lower bounds. */
#define RECORDS_MAX  (1024 * 1024)
#define FAILURES_MAX (64 * 1024)

#define MAP(number, member, record, add) \
	ROW(number, MAP, model, member, .max = RECORDS_MAX, .of = &record, .put = add, ALWAYS)

/* ---- facts and needs ---- */

static const struct field fact_rows[] = {
	TEXT(1, fact, name, ALWAYS),
	ROW(3, I64, fact, number, ALWAYS),
	TEXT(4, fact, text, ALWAYS),
	ENUM(2, fact, type, FACT_TYPE_MAX, fact_type_text, ALWAYS),
};

static bool facts_rise(const void *list, size_t n)
{
	const struct fact *f = list;

	for (size_t i = 0; i < n; i++)
		if (strcmp(f[i].name, i ? f[i - 1].name : "") <= 0)
			return false;
	return true;
}

const struct record_type fact_record = { sizeof(struct fact), fact_rows, ARRAY_SIZE(fact_rows),
					 facts_rise };

static void show_facts(struct jsonw *j, const char *key, const void *member)
{
	(void)key;
	model_json_facts(j, member);
}

static const struct field need_rows[] = {
	ROW(2, U32, need, amount, ALWAYS),
	TEXT(1, need, name, ALWAYS),
};

static bool needs_rise(const void *list, size_t n)
{
	const struct need *need = list;

	for (size_t i = 0; i < n; i++)
		if (!need[i].amount || strcmp(need[i].name, i ? need[i - 1].name : "") <= 0)
			return false;
	return true;
}

static const struct record_type need_record = { sizeof(struct need), need_rows,
						ARRAY_SIZE(need_rows), needs_rise };

static void show_needs(struct jsonw *j, const char *key, const void *member)
{
	(void)key;
	model_json_needs(j, container_of(member, struct guest, needs));
}

/* ---- guests ---- */

static const struct field guest_volume_rows[] = {
	TEXT(2, guest_volume, name, ALWAYS),
	TEXT(1, guest_volume, pool, ALWAYS),
	ROW(3, BOOL, guest_volume, readonly, ALWAYS),
};
static const struct record_type guest_volume_record = RECORD(guest_volume, guest_volume_rows);

static const struct field failure_rows[] = {
	ROW(1, U32, failure, node, ALWAYS),
	ROW(3, BOOL, failure, start, ALWAYS),
	ROW(2, I64, failure, time_us, ALWAYS),
};
static const struct record_type failure_record = RECORD(failure, failure_rows);

static const struct field miss_rows[] = {
	ROW(2, U32, move_miss, count, ALWAYS),
	ROW(1, U32, move_miss, node, ALWAYS),
	ROW(3, I64, move_miss, until_us, ALWAYS),
};
static const struct record_type miss_record = RECORD(move_miss, miss_rows);

/* Rows of a struct event_body. Their keys lack the "body.": "text" is in the digests of all levels. */
#define BODY(number_, type_, owner, member, key_, ...) \
	{ .number = number_, \
	  .type = FIELD_##type_, \
	  .key = key_, \
	  .offset = offsetof(struct owner, body.member), \
	  __VA_ARGS__ }
#define BODY_TEXT(number, owner, member, key, ...) \
	BODY(number, TEXT, owner, member, key, .max = sizeof(((struct event_body *)0)->member), \
	     __VA_ARGS__)
#define BODY_ACTOR(owner) \
	BODY_TEXT(160, owner, actor.name, "actor.name", .since = 9), \
		BODY(161, U32, owner, actor.node, "actor.node", .since = 9), \
		BODY(162, ENUM, owner, actor.type, "actor.type", .max = ACTOR_TYPE_MAX, \
		     .word = actor_type_text, .since = 9)

static const struct field reason_rows[] = {
	BODY_ACTOR(reason),
	ROW(1, U64, reason, index, ALWAYS),
	BODY_TEXT(163, reason, state, "state", .since = 9),
	BODY_TEXT(3, reason, notice, "text", ALWAYS),
	ROW(2, I64, reason, time_us, ALWAYS),
};
static const struct record_type reason_record = RECORD(reason, reason_rows);

static const struct field offer_rows[] = { TEXT(1, offered, word, ALWAYS) };
const struct record_type offer_record = RECORD(offered, offer_rows);

/* Those rows of a guest that people define. */
static const struct field definition_rows[] = {
	ROW(181, U32, guest, balloon_mib, .since = 6),
	TEXT(182, guest, cpu, .since = 6),
	ROW(102, BOOL, guest, guest_agent, .since = 4),
	ROW(4, U32, guest, memory_mib, ALWAYS),
	TEXT(1, guest, name, ALWAYS),
	LIST(154, guest, needs, MODEL_NEEDS_MAX, need_record, .show = show_needs, .since = 4),
	ENUM(8, guest, on_crash, AFTER_MAX, after_text, ALWAYS),
	ENUM(6, guest, on_poweroff, AFTER_MAX, after_text, ALWAYS),
	ENUM(7, guest, on_reboot, AFTER_MAX, after_text, ALWAYS),
	ROW(10, U32, guest, restart_max, ALWAYS),
	ROW(11, U32, guest, restart_window_s, ALWAYS),
	ROW(156, STRING, guest, spec, .max = COMMAND_SPEC_MAX, ALWAYS),
	ROW(180, U32, guest, spec_level, .since = 6),
	ROW(9, U32, guest, stop_timeout_s, ALWAYS),
	ROW(2, ID, guest, uuid, ALWAYS),
	ROW(5, U32, guest, vcpus, ALWAYS),
	LIST(157, guest, volumes, COMMAND_VOLUMES_MAX, guest_volume_record, ALWAYS),
	LIST(183, guest, wants, MODEL_OFFERS_MAX, offer_record, .since = 6),
};
const struct record_type definition_record = RECORD(guest, definition_rows);

static const struct field memory_rows[] = {
	ROW(1, BOOL, memory, bare, ALWAYS),
	ROW(2, I64, memory, began_us, ALWAYS),
	ROW(3, U64, memory, bytes, ALWAYS),
	LIST(13, memory, dropped, MODEL_OFFERS_MAX, offer_record, .since = 9),
	ROW(4, I64, memory, ended_us, ALWAYS),
	LIST(14, memory, host, MODEL_OFFERS_MAX, offer_record, .since = 9),
	ROW(5, U64, memory, index, ALWAYS),
	ROW(6, U32, memory, layout, ALWAYS),
	ROW(7, OPTION, memory, machine, .of = &definition_record),
	TEXT(8, memory, pool, ALWAYS),
	ROW(9, BOOL, memory, ruled, ALWAYS),
	TEXT(10, memory, snapshot, ALWAYS),
	ROW(11, BOOL, memory, stands, ALWAYS),
	TEXT(12, memory, volume, ALWAYS),
};
const struct record_type memory_record = RECORD(memory, memory_rows);

static const struct field sent_rows[] = {
	ROW(1, ID, sent_definition, sum, ALWAYS),
	ROW(2, STRING, sent_definition, text, .max = MODEL_SENT_MAX, ALWAYS),
};
static const struct record_type sent_record = RECORD(sent_definition, sent_rows);

static const struct field guest_snapshot_rows[] = {
	ROW(1, OPTION, guest_snapshot, definition, .of = &definition_record),
	ROW(2, U64, guest_snapshot, index, ALWAYS),
	TEXT(4, guest_snapshot, job),
	TEXT(3, guest_snapshot, name, ALWAYS),
};

static bool snapshots_are_defined(const void *list, size_t n)
{
	const struct guest_snapshot *s = list;

	for (size_t i = 0; i < n; i++)
		if (!s[i].definition)
			return false;
	return true;
}

const struct record_type guest_snapshot_record = { sizeof(struct guest_snapshot),
						   guest_snapshot_rows,
						   ARRAY_SIZE(guest_snapshot_rows),
						   snapshots_are_defined };

static const struct field guest_rows[] = {
	ROW(74, I64, guest, advised_us, .since = 9),
	ROW(230, OPTION, guest, backups, .of = &backups_record, .since = 6),
	ROW(181, U32, guest, balloon_mib, .since = 6),
	ENUM(15, guest, before_loss, GUEST_STATE_MAX, guest_state_text, ALWAYS),
	TEXT(187, guest, change.failed, .since = 6),
	ROW(185, OPTION, guest, change.now, .of = &definition_record, .since = 6),
	ROW(186, OPTION, guest, change.then, .of = &definition_record, .since = 6),
	ROW(214, BOOL, guest, confirmed_off, .since = 10),
	TEXT(182, guest, cpu, .since = 6),
	ROW(188, U64, guest, defined, .since = 6),
	ENUM(12, guest, desired, DESIRED_MAX, desired_text, ALWAYS),
	ROW(50, BOOL, guest, downtime.alerted, .since = 9),
	ENUM(51, guest, downtime.kind, DOWNTIME_KIND_MAX, downtime_kind_text, .since = 9),
	ROW(52, U32, guest, downtime.lost_on, .since = 9),
	ROW(53, I64, guest, downtime.since_us, .since = 9),
	LIST(244, guest, dropped, MODEL_OFFERS_MAX, offer_record, .since = 9),
	ROW(75, I64, guest, expires_us, .since = 9),
	ROW(76, U32, guest, expiry_stage, .since = 9),
	LIST(150, guest, facts, FACTS_MAX, fact_record, .show = show_facts),
	LIST(151, guest, failures, FAILURES_MAX, failure_record, ALWAYS),
	ROW(250, OPTION, guest, fallback, .of = &definition_record, .since = 9),
	ROW(240, U32, guest, frozen_on, .since = 7),
	ROW(70, U64, guest, generation, .since = 9),
	TEXT(56, guest, group, .since = 9),
	ROW(57, U64, guest, grouped, .since = 9),
	ROW(59, I64, guest, grouped_us, .since = 9),
	ROW(102, BOOL, guest, guest_agent, .since = 4),
	ROW(160, U32, guest, home, .since = 5),
	TEXT(245, guest, hypervisor, .since = 9),
	TEXT(220, guest, install.answers, .since = 6),
	ROW(221, U32, guest, install.attempt, .since = 6),
	TEXT(222, guest, install.disk, .since = 6),
	ROW(71, U32, guest, install.empty_runs, .since = 9),
	ENUM(223, guest, install.phase, INSTALL_PHASE_MAX, install_phase_text, .since = 6),
	TEXT(224, guest, install.pool, .since = 6),
	ROW(72, BOOL, guest, install.unwritten, .since = 9),
	ROW(148, BOOL, guest, is_probe, .since = 10),
	ROW(35, U32, guest, last_move.downtime_ms, ALWAYS),
	ROW(33, U32, guest, last_move.from, ALWAYS),
	ROW(37, U64, guest, last_move.index, ALWAYS),
	ROW(38, I64, guest, last_move.time_us, ALWAYS),
	ROW(34, U32, guest, last_move.to, ALWAYS),
	ROW(36, U32, guest, last_move.total_ms, ALWAYS),
	ROW(152, U32, guest, last_node, .since = 5),
	ROW(189, U32, guest, layout, .since = 6),
	ROW(231, OPTION, guest, loading, .of = &memory_record, .since = 6),
	ENUM(170, guest, manager, MANAGER_MAX, manager_text, .since = 5),
	LIST(232, guest, memories, MODEL_SNAPSHOTS_MAX, memory_record, .since = 6),
	ROW(195, BOOL, guest, manner.brakes, .since = 6),
	ROW(246, BOOL, guest, manner.force, .since = 9),
	ROW(193, U32, guest, manner.mib_per_s, .since = 6),
	ROW(196, BOOL, guest, manner.new_way, .since = 6),
	ROW(192, BOOL, guest, manner.plain, .since = 6),
	ROW(248, BOOL, guest, manner.relayed, .since = 9),
	ROW(194, U32, guest, manner.streams, .since = 6),
	ROW(191, BOOL, guest, manner.with_disks, .since = 6),
	ROW(4, U32, guest, memory_mib, ALWAYS),
	ROW(73, OPTION, guest, mirror, .of = &mirror_record, .since = 9),
	LIST(153, guest, misses, MODEL_MISSES_MAX, miss_record, .since = 5),
	TEXT(24, guest, move.address, ALWAYS),
	ROW(29, I64, guest, move.began_us, ALWAYS),
	ROW(30, I64, guest, move.deadline_us, ALWAYS),
	ROW(27, U32, guest, move.downtime_ms, ALWAYS),
	ROW(31, BOOL, guest, move.drain, ALWAYS),
	TEXT(32, guest, move.failed, ALWAYS),
	ROW(23, U32, guest, move.from, ALWAYS),
	ROW(26, BOOL, guest, move.loaded, ALWAYS),
	ENUM(19, guest, move.phase, MOVE_PHASE_MAX, move_phase_text, ALWAYS),
	ROW(25, BOOL, guest, move.sent, ALWAYS),
	ROW(22, U64, guest, move.target.epoch, ALWAYS),
	ROW(21, ID, guest, move.target.incarnation, ALWAYS),
	ROW(20, U32, guest, move.target.node, ALWAYS),
	ROW(28, U32, guest, move.total_ms, ALWAYS),
	ROW(42, U32, guest, move_failures, ALWAYS),
	ROW(43, I64, guest, move_retry_us, ALWAYS),
	TEXT(1, guest, name, ALWAYS),
	LIST(154, guest, needs, MODEL_NEEDS_MAX, need_record, .show = show_needs, .since = 4),
	ROW(184, OPTION, guest, next, .of = &definition_record, .since = 6),
	ENUM(8, guest, on_crash, AFTER_MAX, after_text, ALWAYS),
	ENUM(6, guest, on_poweroff, AFTER_MAX, after_text, ALWAYS),
	ENUM(7, guest, on_reboot, AFTER_MAX, after_text, ALWAYS),
	ROW(39, U64, guest, operation, ALWAYS),
	ROW(241, U64, guest, origin.index, .since = 8),
	TEXT(242, guest, origin.name, .since = 8),
	ROW(243, U32, guest, origin.version, .since = 8),
	ROW(18, U64, guest, owner.epoch, ALWAYS),
	ROW(17, ID, guest, owner.incarnation, ALWAYS),
	ROW(16, U32, guest, owner.node, ALWAYS),
	ROW(45, BOOL, guest, ran, ALWAYS),
	ROW(101, BOOL, guest, ready),
	LIST(155, guest, reasons, MODEL_REASONS_MAX, reason_record, ALWAYS),
	ROW(190, BOOL, guest, reboots, .since = 6),
	ENUM(55, guest, recovery, RECOVERY_STATE_MAX, recovery_state_text, .since = 9),
	TEXT(171, guest, resource.address, .since = 5),
	ROW(172, U32, guest, resource.downtime_ms, .since = 5),
	ROW(173, U32, guest, resource.mib_per_s, .since = 5),
	TEXT(174, guest, resource.name, .since = 5),
	ROW(175, U32, guest, resource.stop_timeout_s, .since = 5),
	ROW(176, U32, guest, resource.target, .since = 5),
	ROW(10, U32, guest, restart_max, ALWAYS),
	ROW(11, U32, guest, restart_window_s, ALWAYS),
	ROW(44, I64, guest, resume_retry_us, ALWAYS),
	ROW(3, U64, guest, revision, ALWAYS),
	TEXT(233, guest, save_failed, .since = 6),
	ROW(234, OPTION, guest, saved, .of = &memory_record, .since = 6),
	ROW(235, OPTION, guest, saving, .of = &memory_record, .since = 6),
	ROW(58, OPTION, guest, sent, .of = &sent_record, .since = 9),
	LIST(54, guest, snapshots, MODEL_SNAPSHOTS_MAX, guest_snapshot_record, .since = 9),
	ROW(156, STRING, guest, spec, .max = COMMAND_SPEC_MAX, ALWAYS),
	ROW(180, U32, guest, spec_level, .since = 6),
	ROW(213, BOOL, guest, stale_locks, .since = 10),
	ENUM(14, guest, state, GUEST_STATE_MAX, guest_state_text, ALWAYS),
	ROW(13, BOOL, guest, stop_now, ALWAYS),
	ROW(9, U32, guest, stop_timeout_s, ALWAYS),
	ROW(177, NUMBERS, guest, sums, .max = MODEL_SUMS_MAX, .since = 5),
	ROW(82, U32, guest, timed.boot_ms, .since = 9),
	ROW(83, U32, guest, timed.dirty_kib_per_s, .since = 9),
	ROW(84, I64, guest, timed.ordered_us, .since = 9),
	ROW(80, U32, guest, timed.resent_mib, .since = 9),
	ROW(85, U32, guest, timed.retry_ms, .since = 9),
	ROW(81, U32, guest, timed.sent_mib, .since = 9),
	ROW(86, I64, guest, timed.started_us, .since = 9),
	ROW(87, U32, guest, timed.stop_ms, .since = 9),
	ROW(88, U32, guest, timed.used_mib, .since = 9),
	ROW(247, U64, guest, unlocked, .since = 9),
	ROW(249, U64, guest, untried, .since = 9),
	ROW(2, ID, guest, uuid, ALWAYS),
	ROW(5, U32, guest, vcpus, ALWAYS),
	LIST(157, guest, volumes, COMMAND_VOLUMES_MAX, guest_volume_record, ALWAYS),
	ROW(40, U32, guest, wanted_node, ALWAYS),
	LIST(183, guest, wants, MODEL_OFFERS_MAX, offer_record, .since = 6),
	ROW(41, BOOL, guest, wants_move, ALWAYS),
};
const struct record_type guest_record = RECORD(guest, guest_rows);

/* ---- nodes ---- */

static const struct field fence_param_rows[] = {
	TEXT(1, fence_conf_param, key, ALWAYS),
	TEXT(2, fence_conf_param, value, ALWAYS),
};
const struct record_type fence_param_record = RECORD(fence_conf_param, fence_param_rows);

static const struct field device_rows[] = {
	TEXT(1, fence_device, agent, ALWAYS),
	ROW(2, U32, fence_device, level, ALWAYS),
	LIST(3, fence_device, params, MODEL_PARAMS_MAX, fence_param_record, ALWAYS),
	ROW(4, I64, fence_device, state.asked_us),
	ROW(5, U32, fence_device, state.off_s),
	ROW(6, U64, fence_device, state.set),
	ENUM(7, fence_device, state.trust, FENCE_TRUST_MAX, fence_trust_text),
	ROW(9, I64, fence_device, state.unsettled_us),
	TEXT(8, fence_device, state.why),
};
static const struct record_type device_record = RECORD(fence_device, device_rows);

static const struct field fencing_rows[] = {
	ROW(1, I64, fencing, began_us, ALWAYS),
	TEXT(2, fencing, by, ALWAYS),
	ROW(3, I64, fencing, ended_us, ALWAYS),
	TEXT(4, fencing, node, ALWAYS),
	ENUM(5, fencing, proof, PROOF_KIND_MAX, proof_kind_text, ALWAYS),
	ROW(6, U32, fencing, repeats, ALWAYS),
	TEXT(7, fencing, text, ALWAYS),
	TEXT(8, fencing, why, ALWAYS),
};
const struct record_type fencing_record = RECORD(fencing, fencing_rows);

static const struct field pci_device_rows[] = {
	TEXT(1, pci_device, address, ALWAYS),
	TEXT(2, pci_device, guest, ALWAYS),
	TEXT(3, pci_device, id, ALWAYS),
	TEXT(4, pci_device, name, ALWAYS),
};
static const struct record_type pci_device_record = RECORD(pci_device, pci_device_rows);

static const struct field node_rows[] = {
	ROW(26, BOOL, node, arbiter, ALWAYS),
	ROW(150, I64, node, away_until_us, .since = 5),
	ROW(104, U64, node, born),
	ROW(17, U32, node, cpus, ALWAYS),
	ROW(151, I64, node, device.asked_us, .since = 5),
	ROW(152, U32, node, device.off_s, .since = 5),
	ROW(153, U64, node, device.set, .since = 5),
	ENUM(154, node, device.trust, FENCE_TRUST_MAX, fence_trust_text, .since = 5),
	ROW(155, I64, node, device.unsettled_us, .since = 5),
	TEXT(156, node, device.why, .since = 5),
	LIST(81, node, discovered, FACTS_MAX, fact_record, .since = 9),
	TEXT(82, node, discovery_problem, .since = 9),
	ROW(102, I64, node, doubt_us),
	ROW(7, BOOL, node, drain, ALWAYS),
	ROW(181, BOOL, node, drains_disks, .since = 6),
	LIST(157, node, facts, FACTS_MAX, fact_record, .show = show_facts),
	ROW(200, I64, node, fence.began_us, .since = 7),
	ROW(201, U64, node, fence.cut, .since = 7),
	ROW(202, U32, node, fence.delay_s, .since = 7),
	LIST(203, node, fence.more, MODEL_DEVICES_MAX - 1, device_record, .since = 7),
	ROW(204, U32, node, fence.patience_s, .since = 7),
	ROW(205, U32, node, fence.retries, .since = 7),
	TEXT(206, node, fence.why, .since = 7),
	TEXT(18, node, fence_agent, ALWAYS),
	ROW(22, U32, node, fence_attempts, ALWAYS),
	ROW(21, U64, node, fence_operation, ALWAYS),
	LIST(158, node, fence_params, MODEL_PARAMS_MAX, fence_param_record, ALWAYS),
	ROW(19, BOOL, node, fence_power_on, ALWAYS),
	ROW(23, I64, node, fence_retry_us, ALWAYS),
	ROW(20, BOOL, node, fence_wanted, ALWAYS),
	ENUM(28, node, going, GOING_MAX, going_text, ALWAYS),
	ROW(238, U64, node, guard.absent, .since = 7),
	ROW(50, U32, node, guard.bite_ms, .since = 9),
	ROW(239, U32, node, guard.bound_ms, .since = 7),
	ROW(240, I64, node, guard.grace_us, .since = 7),
	ROW(241, U64, node, guard.index, .since = 7),
	ROW(242, BOOL, node, guard.kept, .since = 7),
	ROW(1, U32, node, id, ALWAYS),
	ROW(4, ID, node, incarnation, ALWAYS),
	ROW(5, U64, node, last_term, ALWAYS),
	ROW(8, BOOL, node, leaving, ALWAYS),
	ROW(16, U64, node, memory_mib, ALWAYS),
	ROW(207, BOOL, node, missed, .since = 7),
	TEXT(2, node, name, ALWAYS),
	LIST(180, node, offers, MODEL_OFFERS_MAX, offer_record, .since = 6),
	LIST(80, node, pci_devices, MODEL_PCI_MAX, pci_device_record, .since = 9),
	TEXT(15, node, proof.by, ALWAYS),
	ROW(11, ID, node, proof.incarnation, ALWAYS),
	ROW(13, U64, node, proof.index, ALWAYS),
	ENUM(10, node, proof.kind, PROOF_KIND_MAX, proof_kind_text, ALWAYS),
	ROW(12, U64, node, proof.term, ALWAYS),
	ROW(14, I64, node, proof.time_us, ALWAYS),
	ROW(3, U64, node, revision, ALWAYS),
	ROW(101, BOOL, node, ruled),
	ENUM(103, node, shutdown, SHUTDOWN_MAX, shutdown_text),
	ROW(27, BOOL, node, silent, ALWAYS),
	ROW(9, I64, node, since_us, ALWAYS),
	ENUM(6, node, state, NODE_STATE_MAX, node_state_text, ALWAYS),
	TEXT(25, node, successor, ALWAYS),
	ROW(243, U32, node, terms.away_s, .since = 7),
	ROW(244, U32, node, terms.disk_ms, .since = 7),
	ENUM(51, node, terms.guardd, GUARDD_KIND_MAX, guardd_kind_text, .since = 9),
	ROW(245, U32, node, terms.lease_ms, .since = 7),
	ROW(52, U32, node, terms.least_ms, .since = 9),
	ROW(246, BOOL, node, terms.leaves, .since = 7),
	ROW(247, U32, node, terms.ring_ms, .since = 7),
	TEXT(248, node, terms.text, .since = 7),
	ROW(53, BOOL, node, terms.updates, .since = 9),
	ROW(249, U32, node, terms.watchdog_s, .since = 7),
	TEXT(24, node, version, ALWAYS),
	TEXT(54, node, watchdog.aborted, .since = 9),
	ROW(55, BOOL, node, watchdog.failed, .since = 9),
	ROW(56, BOOL, node, watchdog.gone, .since = 9),
	ROW(57, U32, node, watchdog.last.alive_ms, .since = 9),
	ROW(58, U64, node, watchdog.last.index, .since = 9),
	ROW(59, I64, node, watchdog.last.time_us, .since = 9),
	ROW(60, U32, node, watchdog.last.timeout_s, .since = 9),
	TEXT(61, node, watchdog.last.watchdog, .since = 9),
	ROW(62, U32, node, watchdog.running.alive_ms, .since = 9),
	ROW(63, U64, node, watchdog.running.index, .since = 9),
	ROW(64, I64, node, watchdog.running.time_us, .since = 9),
	ROW(65, U32, node, watchdog.running.timeout_s, .since = 9),
	TEXT(66, node, watchdog.running.watchdog, .since = 9),
};
const struct record_type node_record = RECORD(node, node_rows);

/* ---- operations ---- */

static const struct field operation_rows[] = {
	ROW(12, I64, operation, deadline_us, ALWAYS),
	ROW(6, U64, operation, epoch, ALWAYS),
	TEXT(5, operation, guest, ALWAYS),
	ROW(1, U64, operation, id, ALWAYS),
	ROW(4, ID, operation, incarnation, ALWAYS),
	ENUM(2, operation, kind, OP_KIND_MAX, op_kind_text, ALWAYS),
	ROW(3, U32, operation, node, ALWAYS),
	TEXT(7, operation, pool, ALWAYS),
	ROW(9, U32, operation, victim, ALWAYS),
	ROW(10, ID, operation, victim_incarnation, ALWAYS),
	ROW(11, U64, operation, victim_term, ALWAYS),
	TEXT(8, operation, volume, ALWAYS),
};
const struct record_type operation_record = RECORD(operation, operation_rows);

/* ---- alerts ---- */

static const struct field alert_rows[] = {
	ROW(1, U64, alert, id, ALWAYS),
	ROW(2, U64, alert, index, ALWAYS),
	ENUM(3, alert, kind, ALERT_KIND_MAX, alert_kind_text, ALWAYS),
	ROW(4, U32, alert, node, ALWAYS),
	TEXT(5, alert, subject, ALWAYS),
	TEXT(6, alert, text, ALWAYS),
	ROW(7, I64, alert, time_us, ALWAYS),
};
static const struct record_type alert_record = RECORD(alert, alert_rows);

static const struct field recipient_rows[] = {
	ROW(1, U32, recipient, box.failures),
	ROW(2, U64, recipient, box.last_id),
	TEXT(3, recipient, box.last_left),
	ROW(4, U32, recipient, box.left_out),
	LIST(5, recipient, box.queue, MODEL_ALERTS_MAX, alert_record),
	ROW(6, NUMBERS, recipient, box.recent, .max = RECORDS_MAX),
	ROW(7, I64, recipient, box.retry_us),
	ROW(8, I64, recipient, box.window_us),
	TEXT(9, recipient, failed),
	TEXT(10, recipient, name, ALWAYS),
	LIST(11, recipient, params, MODEL_PARAMS_MAX, fence_param_record),
	TEXT(12, recipient, program, ALWAYS),
	ROW(13, U64, recipient, tested),
	ROW(14, U32, recipient, turn),
};
static const struct record_type recipient_record = RECORD(recipient, recipient_rows);

/* ---- updates ---- */

static const struct field update_host_rows[] = {
	ROW(1, BOOL, update_host, changed),
	ROW(2, BOOL, update_host, drained),
	ROW(3, BOOL, update_host, guarded),
	ROW(4, U64, update_host, index),
	ROW(5, U64, update_host, installed),
	ROW(6, U32, update_host, needs),
	ROW(7, U32, update_host, node, ALWAYS),
	TEXT(8, update_host, packages),
	ENUM(9, update_host, step, HOST_STEP_MAX, host_step_text, ALWAYS),
};
static const struct record_type update_host_record = RECORD(update_host, update_host_rows);

static const struct field update_guest_rows[] = {
	TEXT(1, update_guest, name, ALWAYS),
};
static const struct record_type update_guest_record = RECORD(update_guest, update_guest_rows);

/* ---- templates ---- */

static const struct field template_version_rows[] = {
	TEXT(1, template_version, by, ALWAYS),
	ROW(2, OPTION, template_version, definition, .of = &definition_record),
	TEXT(3, template_version, guest, ALWAYS),
	ROW(4, U64, template_version, index, ALWAYS),
	TEXT(5, template_version, note, ALWAYS),
	ROW(6, U32, template_version, number, ALWAYS),
	ROW(7, I64, template_version, time_us, ALWAYS),
};

static bool versions_are_defined(const void *list, size_t n)
{
	const struct template_version *v = list;

	for (size_t i = 0; i < n; i++)
		if (!v[i].definition)
			return false;
	return true;
}

const struct record_type template_version_record = { sizeof(struct template_version),
						     template_version_rows,
						     ARRAY_SIZE(template_version_rows),
						     versions_are_defined };

static const struct field template_rows[] = {
	ROW(1, U32, guest_template, current, ALWAYS),
	ROW(2, U32, guest_template, last, ALWAYS),
	TEXT(3, guest_template, name, ALWAYS),
	LIST(4, guest_template, versions, MODEL_VERSIONS_MAX, template_version_record, ALWAYS),
};
static const struct record_type template_record = RECORD(guest_template, template_rows);

/* ---- the model ---- */

static const struct field event_rows[] = {
	BODY_ACTOR(event),
	ROW(150, I64, event, first_us, .since = 5),
	ROW(2, U64, event, index, ALWAYS),
	ROW(151, U32, event, repeats, .since = 5),
	ROW(1, U64, event, seq, ALWAYS),
	BODY_TEXT(163, event, state, "state", .since = 9),
	TEXT(4, event, subject, ALWAYS),
	BODY_TEXT(5, event, notice, "text", ALWAYS),
	ROW(3, I64, event, time_us, ALWAYS),
};
static const struct record_type event_record = RECORD(event, event_rows);

static const struct field member_rows[] = {
	ROW(2, ID, model_member, incarnation, ALWAYS),
	ROW(1, U32, model_member, node, ALWAYS),
};
static const struct record_type member_record = RECORD(model_member, member_rows);

static const struct field version_rows[] = {
	TEXT(3, policy_version, by, ALWAYS),
	ROW(1, U64, policy_version, index, ALWAYS),
	ROW(4, STRING, policy_version, text, .max = MODEL_POLICY_MAX, ALWAYS),
	ROW(2, I64, policy_version, time_us, ALWAYS),
};
static const struct record_type version_record = RECORD(policy_version, version_rows);

/* Each gives the record to its map and says whether it has a key. */
static bool put_guest(struct map *map, void *record)
{
	struct guest *g = record;

	map_put(map, g->name, g);
	return g->name[0];
}

static bool put_node(struct map *map, void *record)
{
	struct node *n = record;

	map_put_u64(map, n->id, n);
	return n->id != 0;
}

static bool put_pool(struct map *map, void *record)
{
	struct pool *p = record;

	map_put(map, p->name, p);
	return p->name[0];
}

static bool put_volume(struct map *map, void *record)
{
	struct volume *v = record;
	char key[VOLUME_KEY_SIZE] = "";

	volume_key(v->pool, v->name, key);
	map_put(map, key, v);
	return v->pool[0] && v->name[0];
}

static bool put_operation(struct map *map, void *record)
{
	struct operation *op = record;

	map_put_u64(map, op->id, op);
	return op->id != 0;
}

static const struct field key_rows[] = {
	ROW(1, U64, request_key, index, ALWAYS),   ROW(2, ID, request_key, key, ALWAYS),
	TEXT(3, request_key, name, ALWAYS),        ROW(4, ID, request_key, sum, ALWAYS),
	ROW(5, I64, request_key, time_us, ALWAYS),
};
static const struct record_type key_record = RECORD(request_key, key_rows);

static const struct field advice_rows[] = {
	TEXT(1, load_advice, cause),
	TEXT(2, load_advice, guest),
	ROW(3, U64, load_advice, revision),
	ROW(4, U32, load_advice, to),
};
static const struct record_type advice_record = RECORD(load_advice, advice_rows);

static const struct field model_rows[] = {
	ROW(74, OPTION, model, accounting, .of = &accounting_record, .since = 9),
	LIST(75, model, advice, MODEL_ADVICE_MAX, advice_record, .since = 9),
	LIST(62, model, allowed, ALLOWED_MAX, allowed_record, .since = 9),
	LIST(54, model, backup_jobs, MODEL_JOBS_MAX, backup_job_record, .since = 9),
	TEXT(1, model, cluster, ALWAYS),
	LIST(150, model, events, MODEL_EVENTS_MAX, event_record, ALWAYS),
	/* Behind the events, against the order: exports of level 4 have a sum over this text. */
	TEXT(12, model, disarmed.by),
	ROW(10, U64, model, disarmed.index),
	ROW(11, I64, model, disarmed.time_us),
	ROW(76, U64, model, discovery, .since = 9),
	ROW(77, I64, model, expiry_us, .since = 9),
	LIST(250, model, fencings, MODEL_FENCINGS_MAX, fencing_record, .since = 7),
	TEXT(8, model, forced.at),
	ROW(6, U64, model, forced.index),
	TEXT(9, model, forced.off),
	ROW(7, I64, model, forced.time_us),
	ROW(240, BOOL, model, guard.on, .since = 7),
	ROW(241, BOOL, model, guard.softdog, .since = 7),
	MAP(151, guests, guest_record, put_guest),
	ROW(2, U64, model, index, ALWAYS),
	LIST(78, model, job_marks, JOB_MARKS_MAX, job_mark_record, .since = 9),
	LIST(79, model, jobs, JOBS_MAX, stored_job_record, .since = 9),
	LIST(57, model, keys, MODEL_KEYS_MAX, key_record, .since = 9),
	ROW(5, U32, model, level),
	LIST(152, model, members, MODEL_MEMBERS_MAX, member_record, ALWAYS),
	LIST(73, model, networks, NETWORKS_MAX, network_record, .since = 9),
	ROW(153, U64, model, next_event, ALWAYS),
	MAP(154, nodes, node_record, put_node),
	MAP(155, operations, operation_record, put_operation),
	LIST(59, model, past_tasks, (size_t)TASKS_KEPT *TASK_KIND_MAX, task_record, .since = 9),
	LIST(156, model, policies, MODEL_POLICIES_MAX, version_record),
	MAP(157, pools, pool_record, put_pool),
	LIST(251, model, recipients, MODEL_RECIPIENTS_MAX, recipient_record, .since = 7),
	LIST(55, model, repositories, MODEL_REPOSITORIES_MAX, repository_record, .since = 9),
	LIST(56, model, repository_tasks, MODEL_TASKS_MAX, repository_task_record, .since = 9),
	ROW(158, NUMBERS, model, ring, .max = MODEL_MEMBERS_MAX, ALWAYS),
	LIST(71, model, sessions, SESSIONS_MAX, session_record, .since = 9),
	LIST(58, model, tasks, TASKS_OPEN_MAX, task_record, .since = 9),
	LIST(212, model, templates, MODEL_TEMPLATES_MAX, template_record, .since = 8),
	ROW(3, U64, model, term, ALWAYS),
	LIST(72, model, tickets, TICKETS_MAX, ticket_record, .since = 9),
	ROW(4, I64, model, time_us, ALWAYS),
	LIST(80, model, timed, TIMED_MAX, timed_step_record, .since = 9),
	ROW(50, U64, model, timing.index, .since = 9),
	ENUM(51, model, timing.profile, PROFILE_MAX, profile_text, .since = 9),
	ROW(52, U32, model, timing.ring_ms, .since = 9),
	ROW(53, U32, model, timing.token_ms, .since = 9),
	LIST(61, model, tokens, TOKENS_MAX, token_record, .since = 9),
	ROW(159, I64, model, uneven_us),
	ROW(200, BOOL, model, update.cancels, .since = 8),
	LIST(201, model, update.guests, RECORDS_MAX, update_guest_record, .since = 8),
	LIST(202, model, update.hosts, RECORDS_MAX, update_host_record, .since = 8),
	ROW(203, U64, model, update.index, .since = 8),
	ROW(204, U64, model, update.revision, .since = 8),
	ROW(205, I64, model, update.since_us, .since = 8),
	ENUM(206, model, update.state, UPDATE_STATE_MAX, update_state_text, .since = 8),
	ROW(207, BOOL, model, update.touched, .since = 8),
	TEXT(208, model, update.why, .since = 8),
	ROW(209, BOOL, model, update.wish.dry_run, .since = 8),
	ROW(210, BOOL, model, update.wish.only_domus, .since = 8),
	ENUM(211, model, update.wish.reboots, REBOOTS_MAX, reboots_text, .since = 8),
	MAP(160, volumes, volume_record, put_volume),
	LIST(60, model, users, USERS_MAX, user_record, .since = 9),
	ROW(70, OPTION, model, web, .of = &web_record, .since = 9),
};
const struct record_type model_record = RECORD(model, model_rows);
