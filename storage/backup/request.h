/* SPDX-License-Identifier: Apache-2.0
 * All work in a repository that is no backup of a guest. domus-keep does it for the agent, and domus
 * does it itself for a directory that root names.
 *
 * A request is {action, path, id?, claims?, ...}. With an id the directory must have that mark.
 *
 *	action  further keys            result
 *	mark                            {id?}; unless read_only, the directory has to pass
 *	                                trial.h, and gets new_id if it has no mark
 *	look                            {presence, text}, as in CMD_REPOSITORY_SEEN
 *	list    guest?, one_claim?      {backups, missing, total, free, configurations}; {} if the
 *	                                guest's own claim cannot judge them
 *	verify  guest?, backup?, disk?, {text, damaged, owner}; {} as for list
 *	        job?, one_claim?
 *	delete  guest, backup           {text, owner, newest_deleted, newest_left}
 *	prune   guest?                  {text, deleted}
 *	purge   guest                   {text}; removes all subdirectories with this self-test's prefix
 *	store   see configuration.h
 *
 * With a backup, guest is the subdirectory that holds it. */
#ifndef DOMUS_BACKUP_REQUEST_H
#define DOMUS_BACKUP_REQUEST_H

#include "backups.h"

#include "base/err.h"

#include <jansson.h>

#define REQUEST_MARK ".domus-repository"

/* Blocks, for hours if it verifies. 0 and a new @ret_result, or a negative errno. */
int request_run(const json_t *request, json_t **ret_result, struct err *ret_err);
/* The same for a process that is watched for progress. */
int request_run_counted(const json_t *request, shelf_removals *removals, json_t **ret_result,
			struct err *ret_err);
/* -ENODEV if the directory @path has no mark, and -EEXIST if it has another one than @id. */
int request_check_mark(const char *path, const char *id, struct err *ret_err);

#endif
