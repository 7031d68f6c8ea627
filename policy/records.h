/* SPDX-License-Identifier: Apache-2.0
 * The rows of the model's records: a new member of one of them is declared in model.h and gets its row
 * in records.c; bytes, JSON, digests, copies and the end of a record follow from it. */
#ifndef DOMUS_POLICY_RECORDS_H
#define DOMUS_POLICY_RECORDS_H

#include "base/record.h"

extern const struct record_type model_record; /* struct model, with all that is in it */
extern const struct record_type guest_record, node_record, pool_record, volume_record,
	operation_record;
/* Parts that commands have as well. */
extern const struct record_type fact_record, fence_param_record;
extern const struct record_type definition_record, offer_record;
extern const struct record_type backups_record, memory_record, fencing_record;
extern const struct record_type template_version_record;
extern const struct record_type guest_snapshot_record;
extern const struct record_type network_record;                            /* network.c */
extern const struct record_type task_record;                               /* task.c */
extern const struct record_type user_record, token_record, allowed_record; /* user.c */
extern const struct record_type stored_job_record, job_spec_record,
	job_mark_record;                           /* records_job.c */
extern const struct record_type accounting_record; /* records_account.c */
/* web.c */
extern const struct record_type web_record, key_pair_record, session_record, ticket_record;
/* records_backup.c, as backups_record */
extern const struct record_type backup_job_record, repository_record, repository_task_record;
extern const struct record_type timed_step_record;

#endif
