/* SPDX-License-Identifier: Apache-2.0
 * What the files about tasks share, and where other commands meet tasks. Private to policy/. */
#ifndef DOMUS_POLICY_TASKS_H
#define DOMUS_POLICY_TASKS_H

#include "policy/command.h"
#include "policy/notice.h"
#include "policy/task.h"

/* apply_task.c */

/* Before any command. -ESTALE: it comes from a task that has ended. -EBUSY: another task has its object. */
int tasks_check(const struct model *m, const struct command *c, struct err *ret_err);
/* After a command that was applied; NULL: after a change of members or voters. */
void tasks_follow(struct model *m, const struct command *c);
/*
 * Entries of the ledger may be missing, in which a guest took a task's volume and wrote to it. So
 * all tasks with a process are lost, and their volumes stay.
 */
void tasks_abandon(struct model *m);

/* A new record with the model's index, time and actor; NULL: too many are open. */
struct task *task_add(struct model *m, enum task_kind kind);
/* The one setter of a task's state. */
void task_end(struct model *m, struct task *t, enum task_state state, const char *stored_result);
/* Neither its agent nor a proof has said that its process cannot run any more (rule G4). */
bool task_awaits_proof(const struct model *m, const struct task *t);

/* task_leftovers.c */

/* Updates the leftovers of @t after @c, which may be NULL. */
void leftovers_follow(const struct model *m, struct task *t, const struct command *c);
/* All stays. */
void leftovers_keep(struct task *t);
void leftovers_drop_planned(struct task *t);
/* @v is deleted unless the task succeeds; if it has ended, in any case. */
void leftovers_add(struct task *t, const struct volume *v);
/* CMD_TASK_CLEAN would be taken now. */
bool leftovers_can_go(const struct model *m, const struct task *t);

/* task_selftest.c */

/* -EBUSY: a name that would belong to the self-test of this entry is in use. */
int selftest_check_submit(const struct model *m, struct err *ret_err);
/* Keeps a self-test to its own names, and others off them. @by is the task of @c, or NULL. */
int selftest_check_command(const struct model *m, const struct task *by, const struct command *c,
			   struct err *ret_err);
/* Updates the repositories of @t after @c, which may be NULL. */
void selftest_follow(const struct model *m, struct task *t, const struct command *c);
/* Whether the ended @t can take a step other than deleting a volume, and that step. */
bool selftest_can_clean(const struct model *m, const struct task *t);
int selftest_clean(struct model *m, struct task *t, struct err *ret_err);

/* task_tracked.c */

/* Adds a record if @c has begun work that is tracked. */
void tracked_begin(struct model *m, const struct command *c);
/* Ends @t if its work is over. */
void tracked_follow(struct model *m, struct task *t, const struct command *c);
/* Applies the command that cancels its work. */
int tracked_cancel(struct model *m, const struct task *t, const struct command *c,
		   struct err *ret_err);

#endif
