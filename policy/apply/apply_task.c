/* SPDX-License-Identifier: Apache-2.0
 * The life of a task with a process: it is submitted, claims what it changes, and ends. */
#include "apply_priv.h"
#include "jobs.h"
#include "tasks.h"

#include "policy/selftest.h"

struct task *task_add(struct model *m, enum task_kind kind)
{
	struct task *t;

	if (m->tasks.n >= TASKS_OPEN_MAX)
		return NULL;
	t = vec_add(&m->tasks);
	t->id = m->index;
	t->kind = kind;
	t->actor = m->actor;
	t->began_us = m->time_us;
	return t;
}

static struct line object_name(const struct task_object *o)
{
	return LINE(o->pool, o->pool[0] ? "/" : "", o->name);
}

/* An apply from cron that finds nothing to do is no news. Tracked work and jobs have events of its own. */
static void tell(struct model *m, const struct task *t, enum event_kind kind, struct notice cause)
{
	if (t->node && t->kind != TASK_JOB_PART && t->object.type != OBJECT_NONE &&
	    (t->has_changed || kind != EVENT_TASK_DONE))
		event_add(m, t->object.name,
			  notice_because(NOTICE_OF(kind, NUM(t->id), task_kind_text(t->kind),
						   object_name(&t->object).text),
					 cause));
}

/* The step after which a task of this kind cannot be taken back, and what is said of it then. */
static const struct {
	enum command_kind step;
	enum event_kind said;
} last_steps[TASK_KIND_MAX] = {
	[TASK_RESTORE] = { CMD_GUEST_RESTORE, EVENT_CAUSE_TASK_RESTORED },
	[TASK_DELETE] = { CMD_GUEST_UNDEFINE, EVENT_CAUSE_TASK_DELETED },
	[TASK_TEMPLATE_DELETE] = { CMD_TEMPLATE_DELETE, EVENT_CAUSE_TASK_DELETED },
};

static bool keeps(const struct task *t, const struct command *c)
{
	return (c->kind == CMD_TASK_KEEP && t->kind != TASK_SELFTEST) ||
	       (last_steps[t->kind].said && c->kind == last_steps[t->kind].step);
}

/* "Cancelled" and "lost" read as if nothing had happened. That a cancel kills the process is no news. */
static void tell_what_stays(const struct model *m, struct task *t)
{
	struct notice kept = NOTICE_OF(last_steps[t->kind].said ?: EVENT_CAUSE_TASK_KEPT);

	if (t->state == TASK_CANCELLED)
		STRCPY(t->result, t->has_kept ? notice_store(m->level, kept).text : "");
	if (t->state == TASK_LOST && t->has_kept)
		STRCPY(t->result,
		       notice_store(m->level, notice_because(kept, notice_load(t->result))).text);
}

void task_end(struct model *m, struct task *t, enum task_state state, const char *stored_result)
{
	static const enum event_kind kinds[TASK_STATE_MAX] = {
		[TASK_DONE] = EVENT_TASK_DONE,
		[TASK_FAILED] = EVENT_TASK_FAILED,
		[TASK_CANCELLED] = EVENT_TASK_CANCELLED,
		[TASK_LOST] = EVENT_TASK_LOST,
	};

	t->state = state;
	t->ended = m->index;
	t->ended_us = m->time_us;
	STRCPY(t->result, stored_result);
	if (t->node && t->kind != TASK_JOB_PART)
		tell_what_stays(m, t);
	leftovers_drop_planned(t);
	if (state == TASK_DONE)
		leftovers_keep(t);
	tell(m, t, kinds[state],
	     t->result[0] && state != TASK_DONE ? notice_load(t->result) : NO_NOTICE);
	if (t->kind == TASK_JOB_PART)
		part_task_ended(m, t);
}

bool task_awaits_proof(const struct model *m, const struct task *t)
{
	const struct node *n = model_node(m, t->node);

	return n && task_is_on(t, n) && !node_online(n) && !fence_proven(n);
}

static size_t count_on(const struct model *m, const struct node *n)
{
	const struct task *t;
	size_t count = 0;

	vec_each(t, &m->tasks)
		count += t->state == TASK_RUNNING && task_is_on(t, n);
	return count;
}

int apply_task_submit(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct node *n = apply_find_node(m, c->node, ret_err);
	enum task_kind kind = task_kind_parse(c->detail);
	struct task *t;

	if (!n)
		return -ENOENT;
	if (!task_kind_has_process(kind) || (kind == TASK_SELFTEST && m->level < SELFTEST_LEVEL))
		return err_set(ret_err, -EINVAL, "no task of this kind can be submitted");
	if (!node_online(n) || !id_equal(&n->incarnation, &c->incarnation))
		return err_set(ret_err, -EAGAIN, "%s is not online", n->name);
	if (kind == TASK_SELFTEST && selftest_check_submit(m, ret_err) < 0)
		return -EBUSY;
	t = count_on(m, n) < TASKS_PER_NODE ? task_add(m, kind) : NULL;
	if (!t)
		return err_set(ret_err, -EBUSY,
			       "too many tasks are running; see `domus task list`");
	t->node = n->id;
	t->incarnation = n->incarnation;
	t->has_probes = kind == TASK_SELFTEST;
	return 0;
}

static bool made_volume(const struct task *t, const struct task_object *o)
{
	const struct leftover *l;

	vec_each(l, &t->volumes)
		if (!strcmp(l->pool, o->pool) && !strcmp(l->name, o->name))
			return true;
	return false;
}

static int refuse_claimed(const struct task *t, const struct task_object *o, struct err *ret_err)
{
	return err_set(ret_err, -EBUSY,
		       "%s %s is being changed by task %s (%s, by %s); see `domus task show %s`",
		       object_type_text(o->type), object_name(o).text, NUM(t->id),
		       task_kind_text(t->kind), t->actor.name, NUM(t->id));
}

static int check_unclaimed(const struct model *m, const struct task_object *o, uint64_t but,
			   struct err *ret_err)
{
	const struct task *t;

	vec_each(t, &m->tasks)
		if (t->id != but && t->node && t->state == TASK_RUNNING &&
		    (task_has_object(t, o) || made_volume(t, o)))
			return refuse_claimed(t, o, ret_err);
	return 0;
}

/* What a task's command changes, as far as tasks can claim it. */
static struct task_object object_of(const struct command *c)
{
	static const enum object_type types[COMMAND_KIND_MAX] = {
		[CMD_GUEST_DEFINE] = OBJECT_GUEST,       [CMD_GUEST_UNDEFINE] = OBJECT_GUEST,
		[CMD_GUEST_WANT] = OBJECT_GUEST,         [CMD_GUEST_CHANGE] = OBJECT_GUEST,
		[CMD_GUEST_RESTORE] = OBJECT_GUEST,      [CMD_GUEST_MANAGE] = OBJECT_GUEST,
		[CMD_FACTS_SET] = OBJECT_GUEST,          [CMD_TEMPLATE_INSTANCE] = OBJECT_GUEST,
		[CMD_TEMPLATE_ADD] = OBJECT_TEMPLATE,    [CMD_TEMPLATE_USE] = OBJECT_TEMPLATE,
		[CMD_TEMPLATE_DELETE] = OBJECT_TEMPLATE,
	};
	struct task_object o = { .type = c->pool[0] ? OBJECT_VOLUME : types[c->kind] };

	STRCPY(o.pool, c->pool);
	STRCPY(o.name, c->guest && o.type == OBJECT_GUEST ? c->guest->name : c->name);
	return o;
}

int tasks_check_not_restoring(const struct model *m, const char *guest, struct err *ret_err)
{
	struct task_object o = { .type = OBJECT_GUEST };
	const struct task *t;

	STRCPY(o.name, guest);
	vec_each(t, &m->tasks)
		if (t->kind == TASK_RESTORE && t->state == TASK_RUNNING && task_has_object(t, &o))
			return refuse_claimed(t, &o, ret_err);
	return 0;
}

/*
 * A start or a rename would fail a restore at its very end. Pacemaker's start is let through,
 * since it may be a failover.
 */
static int check_spares_restores(const struct model *m, const struct command *c,
				 struct err *ret_err)
{
	const struct guest *g;

	if (c->kind == CMD_GUEST_RENAME && c->guest)
		return tasks_check_not_restoring(m, c->name, ret_err)
			       ?: tasks_check_not_restoring(m, c->guest->name, ret_err);
	if (c->kind != CMD_GUEST_WANT || c->desired != DESIRED_RUNNING)
		return 0;
	g = model_guest(m, c->name);
	return g && g->desired != DESIRED_STOPPED ? 0
						  : tasks_check_not_restoring(m, c->name, ret_err);
}

int tasks_check(const struct model *m, const struct command *c, struct err *ret_err)
{
	const struct task *t = c->by_task ? task_find(m, c->by_task) : NULL;
	struct task_object o;

	if (!c->by_task)
		return check_spares_restores(m, c, ret_err)
			       ?: selftest_check_command(m, NULL, c, ret_err);
	if (!t || !t->node || t->state != TASK_RUNNING)
		return err_set(ret_err, -ESTALE, "task %s has ended", NUM(c->by_task));
	o = object_of(c);
	return check_unclaimed(m, &o, t->id, ret_err) ?: part_check_command(m, c, ret_err) ?: selftest_check_command(m, t, c, ret_err);
}

struct task *apply_own_task(const struct model *m, const struct command *c, struct err *ret_err)
{
	struct task *t = c->by_task ? task_find(m, c->by_task) : NULL;

	if (!t)
		err_set(ret_err, -EINVAL, "only a task's process can request this");
	return t;
}

int apply_task_claim(struct model *m, const struct command *c, struct err *ret_err)
{
	struct task *t = apply_own_task(m, c, ret_err);
	struct task_object o = { .type = object_type_parse(c->detail) };
	bool is_first = t && t->object.type == OBJECT_NONE;

	if (!t)
		return -EINVAL;
	if (o.type <= OBJECT_NONE || (o.type == OBJECT_VOLUME) != (c->pool[0] != '\0'))
		return err_set(ret_err, -EINVAL, "a task cannot claim such an object");
	STRCPY(o.pool, c->pool);
	STRCPY(o.name, o.type == OBJECT_CLUSTER ? m->cluster : c->name);
	if (check_unclaimed(m, &o, t->id, ret_err) < 0)
		return -EBUSY;
	*(is_first ? &t->object : &t->part) = o;
	leftovers_drop_planned(t);
	if (c->ok && o.type == OBJECT_GUEST && !t->defined)
		STRCPY(t->new_guest, o.name);
	return 0;
}

static struct task *find_running(const struct model *m, uint64_t id, struct err *ret_err)
{
	struct task *t = task_find(m, id);

	if (!t)
		err_set(ret_err, -ENOENT, "%s: no such task; see `domus task list`", NUM(id));
	else if (t->state != TASK_RUNNING)
		err_set(ret_err, -EINVAL, "task %s has already ended (%s)", NUM(id),
			task_state_text(t->state));
	return t && t->state == TASK_RUNNING ? t : NULL;
}

/* A process on an absent node hears nothing, so its task ends here and now. */
int apply_task_cancel(struct model *m, const struct command *c, struct err *ret_err)
{
	struct task *t = find_running(m, c->operation, ret_err);
	int rc;

	if (!t)
		return task_find(m, c->operation) ? -EINVAL : -ENOENT;
	rc = t->node ? 0 : tracked_cancel(m, t, c, ret_err);
	if (rc < 0)
		return rc;
	STRCPY(t->cancelled_by, c->actor.name[0] ? c->actor.name : "?");
	tell(m, t, EVENT_TASK_CANCEL_REQUESTED, NO_NOTICE);
	if (task_awaits_proof(m, t))
		task_end(m, t, TASK_CANCELLED, "");
	return 0;
}

static enum task_state outcome_of(const struct task *t, const struct command *c)
{
	if (c->ok && !c->size)
		return TASK_DONE;
	if (t->cancelled_by[0])
		return TASK_CANCELLED;
	return c->ok ? TASK_FAILED : TASK_LOST;
}

int apply_task_end(struct model *m, const struct command *c, struct err *ret_err)
{
	struct task *t = find_running(m, c->operation, ret_err);

	if (!t || !t->node || c->size > UINT8_MAX)
		return err_set(ret_err, -ESTALE, "task %s has no process", NUM(c->operation));
	if (c->node == t->node)
		t->incarnation = (struct id){ 0 };
	t->exit_code = (uint32_t)c->size;
	task_end(m, t, outcome_of(t, c), c->reason);
	return 0;
}

void tasks_abandon(struct model *m)
{
	struct task *t;

	jobs_abandon(m);
	vec_each(t, &m->tasks) {
		leftovers_keep(t);
		if (t->node && t->state == TASK_RUNNING)
			task_end(m, t, TASK_LOST,
				 notice_store(m->level, NOTICE(CAUSE_TASK_ABANDONED)).text);
	}
	drafts_keep(m);
	tasks_follow(m, NULL);
}

static void keep_as_past(struct model *m, const struct task *t)
{
	size_t count = 0, oldest = 0;

	for (size_t i = m->past_tasks.n; i-- > 0;)
		if (m->past_tasks.v[i].kind == t->kind) {
			count++;
			oldest = i;
		}
	if (count >= TASKS_KEPT) {
		vec_free(&m->past_tasks.v[oldest].volumes);
		vec_remove(&m->past_tasks, oldest);
	}
	vec_push(&m->past_tasks, *t);
}

void tasks_follow(struct model *m, const struct command *c)
{
	if (c && c->by_task)
		part_follow_command(m, c);
	for (size_t i = 0; i < m->tasks.n;) {
		struct task *t = &m->tasks.v[i];

		t->has_changed |= c && c->by_task == t->id && c->kind != CMD_TASK_CLAIM;
		t->has_kept |= c && c->by_task == t->id && keeps(t, c);
		if (t->kind == TASK_SELFTEST)
			selftest_follow(m, t, c);
		if (t->node)
			leftovers_follow(m, t, c);
		else if (t->state == TASK_RUNNING)
			tracked_follow(m, t, c);
		if (t->state == TASK_RUNNING || task_has_leftovers(t)) {
			i++;
			continue;
		}
		vec_free(&t->volumes);
		vec_free(&t->repositories);
		keep_as_past(m, t);
		vec_remove(&m->tasks, i);
	}
	if (c && m->level >= TASK_LEVEL)
		tracked_begin(m, c);
}
