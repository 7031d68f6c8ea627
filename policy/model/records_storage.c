/* SPDX-License-Identifier: Apache-2.0
 * The rows of pools and volumes. records.c has the rules for their numbers. */
#include "policy/model.h"
#include "policy/records.h"
#include "policy/rows.h"

static const struct field sight_rows[] = {
	ROW(3, BOOL, pool_sight, lost, .since = 9),
	ROW(1, U32, pool_sight, node, ALWAYS),
	ROW(2, U32, pool_sight, site, ALWAYS),
	ENUM(5, pool_sight, trouble, POOL_TROUBLE_MAX, pool_trouble_text, .since = 10),
	ROW(4, BOOL, pool_sight, was_shared, .since = 9),
};
static const struct record_type sight_record = RECORD(pool_sight, sight_rows);

static const struct field pool_rows[] = {
	TEXT(3, pool, backend, ALWAYS),
	ROW(102, U64, pool, free),
	ROW(210, U32, pool, holders.first, .since = 6),
	ROW(211, U32, pool, holders.second, .since = 6),
	TEXT(212, pool, holders.secret, .since = 6),
	TEXT(150, pool, identity, .since = 5),
	ROW(105, U64, pool, lock.holder.epoch),
	ROW(104, ID, pool, lock.holder.incarnation),
	ROW(103, U32, pool, lock.holder.node),
	ROW(109, U64, pool, lock.next.epoch),
	ROW(108, ID, pool, lock.next.incarnation),
	ROW(107, U32, pool, lock.next.node),
	ROW(106, I64, pool, lock.since_us),
	TEXT(1, pool, name, ALWAYS),
	TEXT(4, pool, path, ALWAYS),
	ROW(2, U64, pool, revision, ALWAYS),
	LIST(151, pool, sights, MODEL_MEMBERS_MAX, sight_record, .since = 5),
	ROW(101, U64, pool, total),
};
const struct record_type pool_record = RECORD(pool, pool_rows);

static const struct field snapshot_rows[] = {
	ROW(50, U64, snapshot, index, .since = 9),
	TEXT(1, snapshot, name, ALWAYS),
	ROW(2, U64, snapshot, size, ALWAYS),
	ROW(3, I64, snapshot, time_us, ALWAYS),
};
static const struct record_type snapshot_record = RECORD(snapshot, snapshot_rows);

static const struct field task_rows[] = {
	TEXT(5, volume_task, at, ALWAYS),
	ROW(51, BOOL, volume_task, chain, .since = 9),
	TEXT(7, volume_task, file, ALWAYS),
	TEXT(8, volume_task, format, ALWAYS),
	TEXT(4, volume_task, from, ALWAYS),
	TEXT(13, volume_task, from_pool, ALWAYS),
	ROW(11, ID, volume_task, incarnation, ALWAYS),
	ROW(50, U64, volume_task, index, .since = 9),
	ENUM(1, volume_task, kind, OP_KIND_MAX, op_kind_text, ALWAYS),
	ROW(54, U32, volume_task, mib_per_s, .since = 9),
	TEXT(3, volume_task, name, ALWAYS),
	ROW(10, U32, volume_task, node, ALWAYS),
	ROW(52, I64, volume_task, retry_us, .since = 9),
	TEXT(9, volume_task, sha256, ALWAYS),
	ROW(2, U64, volume_task, size, ALWAYS),
	TEXT(53, volume_task, stored_as, .since = 9),
	ROW(6, BOOL, volume_task, thin, ALWAYS),
	ENUM(12, volume_task, wipe, WIPE_KINDS, wipe_text, ALWAYS),
};
static const struct record_type volume_task_record = RECORD(volume_task, task_rows);

static const struct field volume_rows[] = {
	ROW(8, BOOL, volume, again, ALWAYS),
	TEXT(103, volume, base),
	ROW(230, U64, volume, copied_with, .since = 6),
	ROW(53, U32, volume, copies.adopted_on, .since = 9),
	ROW(210, U32, volume, copies.deleted, .since = 6),
	TEXT(54, volume, copies.label, .since = 9),
	ROW(211, U64, volume, copies.made, .since = 6),
	ROW(212, U32, volume, copies.port, .since = 6),
	ROW(213, U32, volume, copies.stale, .since = 6),
	ROW(214, U64, volume, copies.turn, .since = 6),
	ROW(50, U64, volume, created, .since = 9),
	ROW(51, BOOL, volume, created_empty, .since = 9),
	ROW(61, I64, volume, created_us, .since = 9),
	ENUM(70, volume, draft, VOLUME_DRAFT_MAX, volume_draft_text, .since = 9),
	ROW(150, BOOL, volume, foreign, .since = 5),
	TEXT(101, volume, format),
	ROW(231, U32, volume, holders, .since = 6),
	TEXT(52, volume, made_from, .since = 9),
	ROW(220, BOOL, volume, medium, .since = 6),
	ROW(232, BOOL, volume, memory, .since = 6),
	ROW(71, BOOL, volume, moved, .since = 9),
	TEXT(2, volume, name, ALWAYS),
	ROW(7, U64, volume, operation, ALWAYS),
	ROW(104, U32, volume, per_cent),
	ROW(180, U64, volume, plugged, .since = 6),
	TEXT(1, volume, pool, ALWAYS),
	TEXT(9, volume, reason, ALWAYS),
	ROW(3, U64, volume, revision, ALWAYS),
	ROW(105, U64, volume, shared),
	ROW(153, U32, volume, site, .since = 5),
	ROW(4, U64, volume, size, ALWAYS),
	LIST(151, volume, snapshots, MODEL_SNAPSHOTS_MAX, snapshot_record),
	ROW(183, U64, volume, spare.epoch, .since = 6),
	ROW(182, U32, volume, spare.node, .since = 6),
	ROW(181, U32, volume, spare.site, .since = 6),
	ROW(102, BOOL, volume, sparse),
	ENUM(5, volume, state, VOLUME_STATE_MAX, volume_state_text, ALWAYS),
	ROW(152, OPTION, volume, task, .of = &volume_task_record),
	ROW(240, U32, volume, templates, .since = 8),
	ROW(154, BOOL, volume, unmade, .since = 5),
	ROW(6, BOOL, volume, was_failed, ALWAYS),
	ROW(60, U64, volume, work_bytes, .since = 9),
};
const struct record_type volume_record = RECORD(volume, volume_rows);
