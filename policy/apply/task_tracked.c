/* SPDX-License-Identifier: Apache-2.0
 * Migrations, drains, backups, imports, copies, moves, updates and runs of jobs as tasks. The record steers nothing:
 * its state is read from the guest, node, volume or update that it is about. */
#include "apply_priv.h"
#include "jobs.h"
#include "tasks.h"

/* Further work is not listed, so that submitted tasks find room. */
#define TRACKED_MAX (TASKS_OPEN_MAX / 4)

static enum task_state migration_state(const struct model *m, const struct task *t)
{
	const struct guest *g = model_guest(m, t->object.name);

	if (g && (g->wants_move || g->move.phase != MOVE_NONE))
		return TASK_RUNNING;
	return g && g->last_move.index > t->id ? TASK_DONE : TASK_FAILED;
}

static bool is_receiving(const struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->lookup->awake, &it)))
		if (guest_coming_to(g) == n->id)
			return true;
	return false;
}

static enum task_state drain_state(const struct model *m, const struct task *t)
{
	const struct node *n = model_node_named(m, t->object.name);

	if (!n || !n->drain)
		return TASK_FAILED;
	return node_owns_any(m, n) || is_receiving(m, n) ? TASK_RUNNING : TASK_DONE;
}

static enum task_state backup_state(const struct model *m, const struct task *t)
{
	const struct guest *g = model_guest(m, t->object.name);
	const struct backups *b = g ? g->backups : NULL;

	if (b && b->wanted == t->id)
		return TASK_RUNNING;
	return b && b->fulfilled == t->id ? TASK_DONE : TASK_FAILED;
}

static enum task_state volume_state(const struct model *m, const struct task *t)
{
	const struct volume *v = model_volume(m, t->object.pool, t->object.name);

	if (!v || v->created != t->id || v->draft == DRAFT_ABANDONED)
		return TASK_FAILED;
	if (v->state == VOLUME_CREATING || v->draft)
		return TASK_RUNNING;
	return v->state == VOLUME_READY && (t->kind != TASK_MOVE || v->moved) ? TASK_DONE
									      : TASK_FAILED;
}

static enum task_state update_state(const struct model *m, const struct task *t)
{
	static const enum task_state states[UPDATE_STATE_MAX] = {
		[UPDATE_NONE] = TASK_FAILED,         [UPDATE_RUNNING] = TASK_RUNNING,
		[UPDATE_STOPPED] = TASK_FAILED,      [UPDATE_REFUSED] = TASK_FAILED,
		[UPDATE_CANCELLED] = TASK_CANCELLED, [UPDATE_DONE] = TASK_DONE,
	};

	(void)t;
	return states[m->update.state];
}

static const struct tracker {
	enum object_type type;
	enum command_kind cancels;
	enum task_state (*state)(const struct model *m, const struct task *t);
	apply_fn *cancel;
} trackers[TASK_KIND_MAX] = {
	[TASK_MIGRATE] = { OBJECT_GUEST, CMD_GUEST_STAY, migration_state, apply_guest_stay },
	[TASK_DRAIN] = { OBJECT_NODE, CMD_NODE_ACTIVATE, drain_state, apply_node_activate },
	[TASK_BACKUP] = { OBJECT_GUEST, CMD_BACKUP_CANCEL, backup_state, apply_backup_cancel },
	[TASK_IMPORT] = { OBJECT_VOLUME, CMD_VOLUME_CANCEL, volume_state, apply_volume_cancel },
	[TASK_COPY] = { OBJECT_VOLUME, CMD_VOLUME_CANCEL, volume_state, apply_volume_cancel },
	[TASK_MOVE] = { OBJECT_VOLUME, CMD_VOLUME_CANCEL, volume_state, apply_volume_cancel },
	[TASK_UPDATE] = { OBJECT_CLUSTER, CMD_UPDATE_CANCEL, update_state, apply_update_cancel },
	[TASK_JOB] = { OBJECT_JOB, COMMAND_KIND_INVALID, job_task_state, job_task_cancel },
};

/* Zero, which is no tracked kind: the command begins nothing. */
static const enum task_kind begins[COMMAND_KIND_MAX] = {
	[CMD_GUEST_MIGRATE] = TASK_MIGRATE, [CMD_RESOURCE_MIGRATE] = TASK_MIGRATE,
	[CMD_MOVE_BEGIN] = TASK_MIGRATE,    [CMD_NODE_DRAIN] = TASK_DRAIN,
	[CMD_BACKUP_CREATE] = TASK_BACKUP,  [CMD_BACKUP_DUE] = TASK_BACKUP,
	[CMD_IMAGE_IMPORT] = TASK_IMPORT,   [CMD_VOLUME_CLONE] = TASK_COPY,
	[CMD_UPDATE_BEGIN] = TASK_UPDATE,   [CMD_VOLUME_MOVE] = TASK_MOVE,
};

static struct task_object object_of(const struct model *m, enum object_type type,
				    const struct command *c)
{
	struct task_object o = { .type = type };

	STRCPY(o.pool, c->pool);
	STRCPY(o.name, type == OBJECT_NODE      ? model_node_name(m, c->node)
		       : type == OBJECT_CLUSTER ? m->cluster
						: c->name);
	return o;
}

static bool is_tracked(const struct model *m, const struct task *like)
{
	const struct task *t;

	vec_each(t, &m->tasks)
		if (t->kind == like->kind && task_object_equal(&t->object, &like->object))
			return true;
	return false;
}

/* A move outlives the drain that has begun it, so it has its own record. */
void tracked_begin(struct model *m, const struct command *c)
{
	struct task like = { .id = m->index, .kind = begins[c->kind] };
	const struct tracker *tracker = &trackers[like.kind];

	if (!tracker->state || (c->by_task && like.kind != TASK_MOVE) || m->tasks.n >= TRACKED_MAX)
		return;
	like.object = object_of(m, tracker->type, c);
	if (tracker->state(m, &like) == TASK_RUNNING && !is_tracked(m, &like))
		task_add(m, like.kind)->object = like.object;
}

/* The newest event about it, if this entry has left one. */
static const char *last_words(const struct model *m, const struct task *t)
{
	for (size_t i = m->events.n; i-- > 0 && m->events.v[i].index == m->index;)
		if (!strcmp(m->events.v[i].subject, t->object.name))
			return m->events.v[i].body.notice;
	return "";
}

void tracked_follow(struct model *m, struct task *t, const struct command *c)
{
	const struct tracker *tracker = &trackers[t->kind];
	enum task_state state = tracker->state ? tracker->state(m, t) : TASK_FAILED;

	if (c && c->kind == tracker->cancels) {
		struct task_object o = object_of(m, tracker->type, c);

		if (task_object_equal(&o, &t->object))
			STRCPY(t->cancelled_by, c->actor.name[0] ? c->actor.name : "?");
	}
	if (state == TASK_FAILED && t->cancelled_by[0])
		state = TASK_CANCELLED;
	if (state != TASK_RUNNING)
		task_end(m, t, state, last_words(m, t));
}

int tracked_cancel(struct model *m, const struct task *t, const struct command *c,
		   struct err *ret_err)
{
	const struct tracker *tracker = &trackers[t->kind];
	const struct node *n = model_node_named(m, t->object.name);
	struct command cancel = { .kind = tracker->cancels, .actor = c->actor };

	STRCPY(cancel.reason, c->reason);
	STRCPY(cancel.pool, t->object.pool);
	STRCPY(cancel.name, t->object.name);
	cancel.node = n && tracker->type == OBJECT_NODE ? n->id : 0;
	return tracker->cancel(m, &cancel, ret_err);
}
