/* SPDX-License-Identifier: Apache-2.0
 * Tasks: their words, their rows, and questions about them. */
#include "policy/task.h"

#include "policy/records.h"
#include "policy/rows.h"

static const char *const task_kind_names[TASK_KIND_MAX] = {
	[TASK_INSTALL] = "install",
	[TASK_DEFINE] = "define",
	[TASK_CLONE] = "clone",
	[TASK_TEMPLATE_CREATE] = "template-create",
	[TASK_TEMPLATE_INSTANCE] = "template-instance",
	[TASK_TEMPLATE_DELETE] = "template-delete",
	[TASK_RESTORE] = "restore",
	[TASK_CLUSTER_RESTORE] = "cluster-restore",
	[TASK_DELETE] = "delete",
	[TASK_POOL_DRAIN] = "pool-drain",
	[TASK_APPLY] = "apply",
	[TASK_MIGRATE] = "migrate",
	[TASK_DRAIN] = "drain",
	[TASK_BACKUP] = "backup",
	[TASK_IMPORT] = "import",
	[TASK_COPY] = "copy",
	[TASK_UPDATE] = "update",
	[TASK_MOVE] = "move",
	[TASK_JOB] = "job",
	[TASK_JOB_PART] = "job-part",
	[TASK_SELFTEST] = "selftest",
};
TABLE_DEFINE(task_kind, enum task_kind, TASK_KIND_MAX)

static const char *const task_state_names[TASK_STATE_MAX] = {
	[TASK_RUNNING] = "running",     [TASK_DONE] = "done", [TASK_FAILED] = "failed",
	[TASK_CANCELLED] = "cancelled", [TASK_LOST] = "lost",
};
TABLE_DEFINE(task_state, enum task_state, TASK_STATE_MAX)

static const char *const object_type_names[OBJECT_TYPE_MAX] = {
	[OBJECT_NONE] = "none",         [OBJECT_GUEST] = "guest", [OBJECT_VOLUME] = "volume",
	[OBJECT_TEMPLATE] = "template", [OBJECT_NODE] = "node",   [OBJECT_CLUSTER] = "cluster",
	[OBJECT_POOL] = "pool",         [OBJECT_JOB] = "job",
};
TABLE_DEFINE(object_type, enum object_type, OBJECT_TYPE_MAX)

static const char *const leftover_state_names[LEFTOVER_STATE_MAX] = {
	[LEFTOVER_DUE] = "due",
	[LEFTOVER_PLANNED] = "planned",
	[LEFTOVER_DELETING] = "deleting",
};
TABLE_DEFINE(leftover_state, enum leftover_state, LEFTOVER_STATE_MAX)

static const struct field leftover_rows[] = {
	ROW(1, U64, leftover, created, ALWAYS),
	TEXT(2, leftover, name, ALWAYS),
	TEXT(3, leftover, pool, ALWAYS),
	ENUM(4, leftover, state, LEFTOVER_STATE_MAX, leftover_state_text, ALWAYS),
};
static const struct record_type leftover_record = RECORD(leftover, leftover_rows);

static const struct field used_repository_rows[] = {
	TEXT(1, used_repository, name, ALWAYS),
	ROW(2, U64, used_repository, purge),
};
static const struct record_type used_repository_record =
	RECORD(used_repository, used_repository_rows);

static const struct field task_rows[] = {
	TEXT(1, task, actor.name),
	ROW(2, U32, task, actor.node),
	ENUM(3, task, actor.type, ACTOR_TYPE_MAX, actor_type_text),
	ROW(4, I64, task, began_us, ALWAYS),
	TEXT(5, task, cancelled_by),
	ROW(6, BOOL, task, defined),
	ROW(7, U64, task, ended),
	ROW(8, I64, task, ended_us),
	ROW(9, U32, task, exit_code),
	ROW(24, BOOL, task, has_changed),
	ROW(26, BOOL, task, has_kept),
	ROW(27, BOOL, task, has_probes, .since = 10),
	ROW(10, U64, task, id, ALWAYS),
	ROW(11, ID, task, incarnation),
	ENUM(12, task, kind, TASK_KIND_MAX, task_kind_text, ALWAYS),
	TEXT(13, task, new_guest),
	ROW(14, U32, task, node),
	TEXT(15, task, object.name),
	TEXT(16, task, object.pool),
	ENUM(17, task, object.type, OBJECT_TYPE_MAX, object_type_text),
	TEXT(18, task, part.name),
	TEXT(19, task, part.pool),
	ENUM(20, task, part.type, OBJECT_TYPE_MAX, object_type_text),
	ROW(25, BOOL, task, repeats),
	LIST(28, task, repositories, MODEL_REPOSITORIES_MAX, used_repository_record, .since = 10),
	TEXT(21, task, result),
	ENUM(22, task, state, TASK_STATE_MAX, task_state_text, ALWAYS),
	LIST(23, task, volumes, TASK_VOLUMES_MAX, leftover_record),
};
const struct record_type task_record = RECORD(task, task_rows);

static struct task *find_in(const task_list *list, uint64_t id)
{
	for (size_t i = list->n; i-- > 0;)
		if (list->v[i].id == id)
			return &list->v[i];
	return NULL;
}

struct task *task_find(const struct model *m, uint64_t id)
{
	return find_in(&m->tasks, id) ?: find_in(&m->past_tasks, id);
}

bool task_kind_has_process(enum task_kind kind)
{
	return (kind >= TASK_INSTALL && kind <= TASK_APPLY) || kind == TASK_SELFTEST;
}

bool task_has_leftovers(const struct task *t)
{
	return t->volumes.n || t->defined || t->has_probes || t->repositories.n;
}

bool task_is_on(const struct task *t, const struct node *n)
{
	return t->node == n->id && !id_is_none(&t->incarnation) &&
	       id_equal(&t->incarnation, &n->incarnation);
}

const struct task *task_running_on(const struct model *m, const struct node *n)
{
	const struct task *t;

	vec_each(t, &m->tasks)
		if (t->state == TASK_RUNNING && task_is_on(t, n))
			return t;
	return NULL;
}

bool task_needs_node(const struct model *m, const struct node *n)
{
	const struct task *t;

	vec_each(t, &m->tasks)
		if ((task_has_leftovers(t) || t->repeats) && task_is_on(t, n) &&
		    t->kind != TASK_SELFTEST)
			return true;
	return false;
}

bool task_object_equal(const struct task_object *a, const struct task_object *b)
{
	return a->type == b->type && !strcmp(a->name, b->name) && !strcmp(a->pool, b->pool);
}

bool task_has_object(const struct task *t, const struct task_object *object)
{
	return object->type != OBJECT_NONE &&
	       (task_object_equal(&t->object, object) || task_object_equal(&t->part, object));
}

const struct task *task_cleaning(const struct model *m, const struct task_object *object)
{
	const struct task *t;

	vec_each(t, &m->tasks)
		if (t->state != TASK_RUNNING && task_has_object(t, object))
			return t;
	return NULL;
}

static const struct volume *if_in_work(const struct volume *v)
{
	return v && (v->state == VOLUME_CREATING || v->draft) ? v : NULL;
}

const struct volume *task_volume_in_work(const struct model *m, const struct task *t)
{
	const struct leftover *last = t->volumes.n ? &t->volumes.v[t->volumes.n - 1] : NULL;

	if (t->state != TASK_RUNNING)
		return NULL;
	if (last)
		return if_in_work(model_volume(m, last->pool, last->name));
	return if_in_work(model_volume(m, t->object.pool, t->object.name));
}
