/* SPDX-License-Identifier: Apache-2.0
 * The rows of the records about backups: see records.c. */
#include "policy/model.h"
#include "policy/records.h"
#include "policy/rows.h"

/* clang-format off */
static const struct field turn_rows[] = {
	ROW(1, I64, backup_turn, due_us, ALWAYS),
	TEXT(2, backup_turn, job, ALWAYS),
	ROW(3, I64, backup_turn, retry_us, ALWAYS),
};
static const struct record_type turn_record = RECORD(backup_turn, turn_rows);

static const struct field former_rows[] = {
	TEXT(1, former_name, name, ALWAYS),
};
static const struct record_type former_record = RECORD(former_name, former_rows);

static const struct field backups_rows[] = {
	ROW(23, BOOL, backups, compress, .since = 9),
	ROW(1, U32, backups, daily, ALWAYS),
	ROW(2, I64, backups, due_us, ALWAYS),
	TEXT(3, backups, failed, ALWAYS),
	LIST(16, backups, former, MODEL_FORMER_NAMES_MAX, former_record, .since = 9),
	ROW(4, U64, backups, fulfilled, ALWAYS),
	ROW(5, BOOL, backups, full, ALWAYS),
	ROW(17, U32, backups, hourly, .since = 9),
	ROW(18, BOOL, backups, inherited, .since = 9),
	TEXT(19, backups, job, .since = 9),
	ROW(20, U32, backups, keep_last, .since = 9),
	TEXT(6, backups, last, ALWAYS),
	TEXT(15, backups, last_in, ALWAYS),
	ROW(7, U32, backups, minute, ALWAYS),
	ROW(8, U32, backups, monthly, ALWAYS),
	ROW(21, BOOL, backups, overdue, .since = 9),
	TEXT(9, backups, place, ALWAYS),
	ROW(10, I64, backups, retry_us, ALWAYS),
	ROW(11, BOOL, backups, scheduled, ALWAYS),
	TEXT(12, backups, to, ALWAYS),
	LIST(22, backups, turns, MODEL_JOBS_MAX, turn_record, .since = 9),
	ROW(13, U64, backups, wanted, ALWAYS),
	ROW(14, U32, backups, weekly, ALWAYS),
};
const struct record_type backups_record = RECORD(backups, backups_rows);

static const struct field backup_job_rows[] = {
	TEXT(1, backup_job, at, ALWAYS),
	ROW(19, BOOL, backup_job, compress, ALWAYS),
	ROW(2, U32, backup_job, daily, ALWAYS),
	TEXT(3, backup_job, damaged, ALWAYS),
	ROW(4, BOOL, backup_job, disabled, ALWAYS),
	ROW(5, U32, backup_job, every_min, ALWAYS),
	TEXT(6, backup_job, except, ALWAYS),
	TEXT(7, backup_job, guests, ALWAYS),
	ROW(8, U32, backup_job, hourly, ALWAYS),
	ROW(9, U32, backup_job, keep_last, ALWAYS),
	ROW(10, U32, backup_job, mib_per_s, ALWAYS),
	ROW(11, U32, backup_job, monthly, ALWAYS),
	TEXT(12, backup_job, name, ALWAYS),
	TEXT(13, backup_job, repository, ALWAYS),
	TEXT(14, backup_job, tz, ALWAYS),
	ROW(15, U32, backup_job, verify_days, ALWAYS),
	ROW(16, I64, backup_job, verify_us, ALWAYS),
	ROW(17, U32, backup_job, weekly, ALWAYS),
	TEXT(18, backup_job, zone, ALWAYS),
};
const struct record_type backup_job_record = RECORD(backup_job, backup_job_rows);

static const struct field sight_rows[] = {
	ROW(1, U32, repository_sight, node, ALWAYS),
	ENUM(2, repository_sight, presence, PRESENCE_MAX, presence_text, ALWAYS),
};
static const struct record_type sight_record = RECORD(repository_sight, sight_rows);

static const struct field repository_rows[] = {
	ROW(1, I64, repository, adopted_us, ALWAYS),
	ROW(2, ID, repository, id, ALWAYS),
	TEXT(3, repository, key, ALWAYS),
	TEXT(4, repository, name, ALWAYS),
	TEXT(5, repository, path, ALWAYS),
	ROW(6, BOOL, repository, read_only, ALWAYS),
	ROW(7, U64, repository, revision, ALWAYS),
	TEXT(8, repository, salt, ALWAYS),
	LIST(9, repository, sights, MODEL_MEMBERS_MAX, sight_record, ALWAYS),
	TEXT(10, repository, stored.digest, ALWAYS),
	TEXT(11, repository, stored.problem, ALWAYS),
	ROW(12, I64, repository, stored.time_us, ALWAYS),
};
const struct record_type repository_record = RECORD(repository, repository_rows);

static const struct field repository_task_rows[] = {
	ENUM(1, repository_task, action, REPOSITORY_ACTION_MAX, repository_action_text, ALWAYS),
	TEXT(2, repository_task, backup, ALWAYS),
	TEXT(3, repository_task, by, ALWAYS),
	TEXT(4, repository_task, disk, ALWAYS),
	ROW(5, BOOL, repository_task, ended, ALWAYS),
	TEXT(6, repository_task, guest, ALWAYS),
	ROW(7, ID, repository_task, incarnation, ALWAYS),
	ROW(8, U64, repository_task, index, ALWAYS),
	TEXT(9, repository_task, job, ALWAYS),
	ROW(10, U32, repository_task, node, ALWAYS),
	ROW(11, BOOL, repository_task, ok, ALWAYS),
	TEXT(12, repository_task, repository, ALWAYS),
	TEXT(13, repository_task, result, ALWAYS),
};
const struct record_type repository_task_record = RECORD(repository_task, repository_task_rows);
/* clang-format on */
