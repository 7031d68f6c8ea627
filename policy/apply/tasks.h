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
/* CMD_TASK_CLEAN would be taken now. */
bool leftovers_can_go(const struct model *m, const struct task *t);

/* task_tracked.c */

/* Adds a record if @c has begun work that is tracked. */
void tracked_begin(struct model *m, const struct command *c);
/* Ends @t if its work is over. */
void tracked_follow(struct model *m, struct task *t, const struct command *c);
/* Applies the command that cancels its work. */
int tracked_cancel(struct model *m, const struct task *t, const struct command *c,
		   struct err *ret_err);

#endif
