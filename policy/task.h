/* SPDX-License-Identifier: Apache-2.0
 * Questions about tasks. domus-task(7) tells what they promise. */
#ifndef DOMUS_POLICY_TASK_H
#define DOMUS_POLICY_TASK_H

#include "policy/model.h"

#define TASK_LEVEL 9

/* An open or a finished one; NULL: none. Valid until the next command is applied. */
struct task *task_find(const struct model *m, uint64_t id);

/* One that a user can submit. */
bool task_kind_has_process(enum task_kind kind);
/* Something would have to be removed if it ended now. After its end: policy is still at that. */
bool task_has_leftovers(const struct task *t);
/* Its process runs on @node in that life, or may. */
bool task_is_on(const struct task *t, const struct node *n);
/* The first task whose process runs on @n; NULL: none. */
const struct task *task_running_on(const struct model *m, const struct node *n);
/* The last life of @n has a task whose leftovers or repetition wait for that life's return or proof.
 * Those of a self-test do not, since its data is worth nothing. */
bool task_needs_node(const struct model *m, const struct node *n);

bool task_object_equal(const struct task_object *a, const struct task_object *b);
/* It has claimed @object. */
bool task_has_object(const struct task *t, const struct task_object *object);
/* An ended task with that object whose leftovers are still being removed; NULL: none. */
const struct task *task_cleaning(const struct model *m, const struct task_object *object);

/* The volume that it is filling now; NULL: none. */
const struct volume *task_volume_in_work(const struct model *m, const struct task *t);

#endif
