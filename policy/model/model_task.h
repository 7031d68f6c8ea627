/* SPDX-License-Identifier: Apache-2.0
 * The model's records about tasks; a part of model.h. Since level 9. */
#ifndef DOMUS_POLICY_MODEL_TASK_H
#define DOMUS_POLICY_MODEL_TASK_H

#include "base/id.h"
#include "base/vec.h"
#include "policy/model/model_event.h"

#define TASKS_KEPT       100  /* finished ones of each kind */
#define TASKS_PER_NODE   48   /* that run at once; each takes up to two connections */
#define TASKS_OPEN_MAX   1024 /* that run, or are being cleaned up */
#define TASK_VOLUMES_MAX 1024

/* The numbers of these enums are in every ledger: a new value goes to the end. */
enum task_kind {
	/* A process of `domus` does the work. */
	TASK_INSTALL,
	TASK_DEFINE,
	TASK_CLONE,
	TASK_TEMPLATE_CREATE,
	TASK_TEMPLATE_INSTANCE,
	TASK_TEMPLATE_DELETE,
	TASK_RESTORE,
	TASK_CLUSTER_RESTORE,
	TASK_DELETE,
	TASK_POOL_DRAIN,
	TASK_APPLY,
	/* Policy and the executors do it; the record only tracks it. */
	TASK_MIGRATE,
	TASK_DRAIN,
	TASK_BACKUP,
	TASK_IMPORT,
	TASK_COPY,
	TASK_UPDATE,
	TASK_MOVE,
	TASK_JOB,
	/* Policy starts its process. */
	TASK_JOB_PART,
	/* As the first ones; since level 10. */
	TASK_SELFTEST,
	TASK_KIND_MAX,
	TASK_KIND_INVALID = -1
};
TABLE_DECLARE(task_kind, enum task_kind);

enum task_state {
	TASK_RUNNING,
	TASK_DONE,
	TASK_FAILED,
	TASK_CANCELLED,
	TASK_LOST, /* its process, its agent or its node ended first */
	TASK_STATE_MAX,
	TASK_STATE_INVALID = -1
};
TABLE_DECLARE(task_state, enum task_state);

enum object_type {
	OBJECT_NONE,
	OBJECT_GUEST,
	OBJECT_VOLUME,
	OBJECT_TEMPLATE,
	OBJECT_NODE,
	OBJECT_CLUSTER,
	OBJECT_POOL,
	OBJECT_JOB,
	OBJECT_TYPE_MAX,
	OBJECT_TYPE_INVALID = -1
};
TABLE_DECLARE(object_type, enum object_type);

struct task_object {
	enum object_type type;
	char pool[MODEL_NAME_MAX]; /* of a volume */
	char name[MODEL_NAME_MAX];
};

enum leftover_state {
	LEFTOVER_DUE,      /* it is deleted unless the task succeeds */
	LEFTOVER_PLANNED,  /* it becomes due when the task deletes its guest or template */
	LEFTOVER_DELETING, /* policy has ordered that, and does so only once */
	LEFTOVER_STATE_MAX,
	LEFTOVER_STATE_INVALID = -1
};
TABLE_DECLARE(leftover_state, enum leftover_state);

/* A volume that a task would leave behind. */
struct leftover {
	char pool[MODEL_NAME_MAX], name[MODEL_NAME_MAX];
	uint64_t created; /* as in struct volume: a later volume of this name is another one */
	enum leftover_state state;
};

/* A repository in which a self-test may have backups. */
struct used_repository {
	char name[MODEL_NAME_MAX];
	uint64_t purge; /* the index of the repository_task that deletes them; 0: none yet */
};

struct task {
	uint64_t id; /* the ledger index at which it began */
	enum task_kind kind;
	enum task_state state;
	struct actor actor;
	uint32_t node; /* of its process; 0: it has none */
	/* The life in which that process may still run. None once its agent has reported its end. */
	struct id incarnation;
	/* What it has claimed first, and last. While its process runs no other task may change them. */
	struct task_object object, part;
	int64_t began_us, ended_us;
	uint64_t ended; /* ledger index */
	char cancelled_by[MODEL_NAME_MAX];
	uint32_t exit_code;
	char result[MODEL_TEXT_MAX]; /* of notice_store */

	VEC(struct leftover) volumes;
	/* A guest that is removed with the volumes, if the task defines it and nobody starts it. */
	char new_guest[MODEL_NAME_MAX];
	bool defined;
	bool has_changed; /* anything but its own record */
	bool has_kept;    /* a change that stays, however it ends */
	bool repeats;     /* elsewhere, once its node is proven off */

	/* Of a self-test; since level 10. */
	bool has_probes; /* it may have guests, and volumes that are not in @volumes */
	VEC(struct used_repository) repositories;
};
typedef VEC(struct task) task_list;

#endif
